import type { ClusterStatusView } from "../diagnosis/status-view.ts";
import { cachedRead } from "../lib/cache.ts";
import { cacheAge, type Clock, type Timers, type Timestamp } from "../lib/clock.ts";
import { withDeadline } from "../lib/deadline.ts";
import { toFailure } from "../lib/failure.ts";
import type { VaultCluster } from "../vault/cluster.ts";
import type { Sources } from "./sources.ts";

/** Requests within this time after a read began share its result. */
const SHARED_MS = 2000;

/**
 * Caches each cluster's state, so that twenty people with the page open do not query a struggling Vault twenty times.
 */
export function createClusterReader(poll: Sources["poll"], clock: Clock): Sources["poll"] {
  const reads = new WeakMap<VaultCluster, () => Promise<ClusterStatusView>>();
  const keeping = { clock, forMs: SHARED_MS, keepsFailure: true };
  return async (cluster) => {
    const read = reads.get(cluster) ?? cachedRead(async () => await poll(cluster), keeping);
    reads.set(cluster, read);
    return await read();
  };
}

/** Spans two updates of a live page. An older reading does not stand in for a late one. */
const MAX_STALE_MS = 15_000;

export type PollWithin = (cluster: VaultCluster, timeoutMs: number) => Promise<ClusterStatusView>;

/** Never rejects. A late cluster is shown as it was last read, or as Unknown; its poll goes on for the next request. */
export function createPollWithin(poll: Sources["poll"], clock: Clock, timers: Timers | undefined): PollWithin {
  const latest = new WeakMap<VaultCluster, ClusterStatusView>();
  const read = async (cluster: VaultCluster): Promise<ClusterStatusView> => {
    const view = await poll(cluster).catch((error: unknown) =>
      unreadView(cluster, clock.now(), toFailure(error).message),
    );
    latest.set(cluster, view);
    return view;
  };
  return async (cluster, timeoutMs) =>
    await withDeadline(read(cluster), timers === undefined ? {} : { timers, timeoutMs }, () => {
      const last = latest.get(cluster);
      if (last !== undefined && cacheAge(last.at, clock.now()) <= MAX_STALE_MS) return last;
      return unreadView(cluster, clock.now(), "it is slow to respond, and is still being read");
    });
}

function unreadView({ name }: VaultCluster, at: Timestamp, why: string): ClusterStatusView {
  return {
    cluster: name,
    at,
    condition: "Unknown",
    state: "Unknown",
    serves: false,
    problems: [],
    doNot: [],
    prohibitions: [],
    nodes: [],
    gaps: `Not checked: ${why}.`,
    unknown: ["If this lasts, run `sealwatch doctor`."],
  };
}
