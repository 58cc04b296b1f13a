import type { ToldCluster } from "../diagnosis/told-cluster.ts";
import type { Clock } from "../lib/clock.ts";
import type { VaultCluster } from "../vault/cluster.ts";

/** Everybody who looks within this time after a look began shares it, in milliseconds. */
const SHARED_MS = 2000;

/** Tells how a cluster is. */
export type ClusterReader = (cluster: VaultCluster) => Promise<ToldCluster>;

/** Makes a reader that looks at a cluster at most once in 2 s, so that twenty people with the page open do not ask a struggling Vault twenty times. */
export function createClusterReader(look: ClusterReader, clock: Clock): ClusterReader {
  const latest = new Map<string, { readonly at: number; readonly told: Promise<ToldCluster> }>();
  return async (cluster) => {
    const at = clock.now();
    const held = latest.get(cluster.name);
    if (held !== undefined && Math.abs(at - held.at) < SHARED_MS) return await held.told;
    const told = look(cluster);
    latest.set(cluster.name, { at, told });
    return await told;
  };
}
