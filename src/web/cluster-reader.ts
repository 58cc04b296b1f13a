import type { ClusterStatusView } from "../diagnosis/views/status-view.ts";
import { unreadView } from "../diagnosis/views/unread-view.ts";
import { cachedRead } from "../lib/cache.ts";
import { cacheAge, type Clock, type Timers } from "../lib/clock.ts";
import { finishesInTime } from "../lib/deadline.ts";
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
    const read = reads.getOrInsertComputed(cluster, () => cachedRead(async () => await poll(cluster), keeping));
    return await read();
  };
}

/**
 * A cluster that responds late is shown with its last reading, if that is no older than this. The time covers two
 * updates of a live page.
 */
const MAX_STALE_MS = 15_000;

/**
 * How long to wait for half of the clusters, and then for the rest. The short wait begins only after half have
 * responded, so that a busy sealwatch does not show them all as Unknown.
 */
const WAIT_MS = { half: 10_000, rest: 1000 };

export type PollAll = (
  clusters: readonly VaultCluster[],
) => Promise<readonly (readonly [VaultCluster, ClusterStatusView])[]>;

/** Never rejects. A late cluster is shown as it was last read, or as Unknown; its poll goes on for the next request. */
export function createPollAll(poll: Sources["poll"], clock: Clock, timers: Timers | undefined): PollAll {
  const latest = new WeakMap<VaultCluster, ClusterStatusView>();
  const lateView = (cluster: VaultCluster): ClusterStatusView => {
    const last = latest.get(cluster);
    if (last !== undefined && cacheAge(last.at, clock.now()) <= MAX_STALE_MS) return last;
    return unreadView(cluster, clock.now(), "it is slow to respond, and is still being read");
  };
  return async (clusters) => {
    const fresh = new Map<VaultCluster, ClusterStatusView>();
    const half = Promise.withResolvers<void>();
    const all = Promise.all(
      clusters.map(async (cluster) => {
        const view = await poll(cluster).catch((error: unknown) =>
          unreadView(cluster, clock.now(), toFailure(error).message),
        );
        latest.set(cluster, view);
        fresh.set(cluster, view);
        if (fresh.size >= clusters.length / 2) half.resolve();
      }),
    );
    if (timers === undefined) await all;
    else if (await finishesInTime(Promise.race([half.promise, all]), { timers, timeoutMs: WAIT_MS.half }))
      await finishesInTime(all, { timers, timeoutMs: WAIT_MS.rest });
    return clusters.map((cluster) => [cluster, fresh.get(cluster) ?? lateView(cluster)]);
  };
}
