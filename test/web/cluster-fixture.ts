import type { ClusterStatusView } from "../../src/diagnosis/views/status-view.ts";
import type { VaultCluster } from "../../src/vault/cluster.ts";
import { createFakeCluster } from "../actions/fake-cluster.ts";
import { SEALED, WELL } from "../slack/status-views.ts";

/** A cluster of which a page takes only the names. */
export function fakeCluster(name: string, nodes: readonly string[]): VaultCluster {
  const named = nodes.map((node) => ({ name: node }));
  return createFakeCluster(named, { name }).cluster;
}

/** Reports a sealed node for `prod`, and every other cluster as healthy. */
export async function pollFakeCluster({ name }: VaultCluster): Promise<ClusterStatusView> {
  return name === "prod" ? SEALED : { ...WELL, cluster: name };
}
