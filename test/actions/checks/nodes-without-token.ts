import { clusterNodes } from "../../../src/actions/checks/cluster-nodes.ts";
import { systemClock } from "../../../src/app/system.ts";
import { createVaultCluster } from "../../../src/vault/create-cluster.ts";

/** `vault.cluster-nodes` as a sealwatch reads it that has no token and remembers nothing. */
export async function readNodesWithoutToken(nodes: readonly { readonly name: string; readonly address: string }[]) {
  const cluster = createVaultCluster(
    { name: "prod", product: "auto", nodes: nodes.map(({ name, address }) => ({ name, address })), tls: {} },
    { identityMemory: { load: () => undefined, save: () => {} } },
  );
  const context = { cluster, clock: systemClock, services: {}, signal: new AbortController().signal };
  try {
    return await clusterNodes.read(context, {});
  } finally {
    await cluster.close();
  }
}
