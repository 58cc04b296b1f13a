import { cp } from "node:fs/promises";
import { join } from "node:path";
import type { OpenBaoCluster, OpenBaoNode } from "../../../src/demo/openbao/openbao.ts";
import { dataDirectory } from "../../../src/demo/openbao/server-config.ts";
import { waitFor } from "../../../src/demo/wait-for.ts";
import { openBaoForTest } from "../../support/openbao.ts";
import { temporaryDirectory } from "../../support/temporary-directory.ts";
import { forceRestore, saveSnapshot } from "./operator.ts";

/** Restores by force the snapshot of another cluster, which needs three of five key shares; gives that cluster's secrets. */
export async function restoreForeign(cluster: OpenBaoCluster) {
  await using folder = await temporaryDirectory();
  const seal = { type: "shamir", shares: 5, threshold: 3 } as const;
  await using other = await openBaoForTest({ product: cluster.product, nodes: 1, tls: false, seal });
  const file = join(folder.path, "other.snap");
  await saveSnapshot(other, file);
  await restoreAndSeal(cluster, cluster.rootToken, file);
  return { rootToken: other.rootToken, shares: other.unsealKeys.slice(0, seal.threshold) };
}

/**
 * Force-restores a foreign snapshot, and waits until every node has sealed itself because its key cannot decrypt the
 * data.
 */
export async function restoreAndSeal(cluster: OpenBaoCluster, token: string, file: string): Promise<void> {
  await waitUntilReplicated(cluster);
  const leader = await cluster.activeNode();
  await forceRestore(cluster, token, file);
  await waitUntilSealed(cluster, leader);
  for (const node of cluster.nodes)
    await waitUntilSealed(cluster, node, { timeoutMs: 20_000 }).catch(async () => await catchUp(node, leader));
}

async function waitUntilSealed(cluster: OpenBaoCluster, node: OpenBaoNode, limit = {}): Promise<void> {
  const isSealed = async () => (await cluster.call(node, "GET", "sys/health")).statusCode === 503 || undefined;
  await waitFor(`${node.name} sealed`, isSealed, limit);
}

/** The leader seals itself once a majority has the snapshot. A slower standby never gets it, so it is given the leader's data. */
async function catchUp(node: OpenBaoNode, leader: OpenBaoNode): Promise<void> {
  await node.kill();
  await node.removeData();
  await cp(dataDirectory(leader.directory), dataDirectory(node.directory), { recursive: true });
  await node.start();
}

export async function restartWith({ nodes }: OpenBaoCluster, shares: readonly string[]): Promise<void> {
  for (const node of nodes) {
    await node.kill();
    await node.start();
  }
  for (const node of nodes) for (const share of shares) await node.unsealWith(share);
}

/** A standby that has just come back would get the snapshot too late, and stay unsealed. Needs no token. */
async function waitUntilReplicated(cluster: OpenBaoCluster): Promise<void> {
  const indexOf = async (node: OpenBaoNode): Promise<number> => {
    const { body } = await cluster.call(node, "GET", "sys/leader", undefined, "");
    return (body as { raft_applied_index: number }).raft_applied_index;
  };
  const index = await indexOf(await cluster.activeNode());
  for (const node of cluster.nodes)
    await waitFor(`${node.name} at raft index ${index}`, async () =>
      (await indexOf(node)) >= index ? true : undefined,
    );
}
