import { replicationOf, type ReplicationRole } from "../../src/sandbox/vault/replication.ts";
import type { FakeCluster } from "./fake-cluster.ts";

/** Makes a fake cluster a Vault Enterprise with these roles. */
export function replicating(
  fake: FakeCluster,
  {
    dr = "disabled",
    performance = "disabled",
  }: { readonly dr?: ReplicationRole; readonly performance?: ReplicationRole },
): FakeCluster {
  const data = { dr: replicationOf(dr), performance: replicationOf(performance) };
  const modes = { replicationDrMode: data.dr["mode"], replicationPerformanceMode: data.performance["mode"] };
  fake.answers.set("sys/replication/status", { data });
  for (const node of fake.cluster.nodes) {
    const { health } = node;
    Object.assign(node, { health: async () => ({ ...(await health()), ...modes, enterprise: true }) });
  }
  return fake;
}
