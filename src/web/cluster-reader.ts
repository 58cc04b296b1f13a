import type { ClusterStatusView } from "../diagnosis/status-view.ts";
import { cachedRead } from "../lib/cache.ts";
import type { Clock } from "../lib/clock.ts";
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
