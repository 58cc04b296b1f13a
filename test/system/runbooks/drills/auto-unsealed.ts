import { expect } from "@jest/globals";
import type { OpenBaoCluster, OpenBaoNode, ServerProduct } from "../../../../src/demo/openbao/openbao.ts";
import { openBaoForTest, type TestClusterOptions } from "../../../support/openbao.ts";
import { startDrill, type DrillFixture } from "./drill-fixture.ts";

/** The description of these drills' clusters, for the drill records. */
export const AUTO_UNSEALED = "3 nodes, auto-unseal with a transit key of another cluster";

/** The other cluster, whose transit key unseals ours. */
export async function startKms(product: ServerProduct): Promise<OpenBaoCluster> {
  return await openBaoForTest({ product, nodes: 1, namePrefix: "kms", clusterName: "kms" });
}

/** A drill on three nodes that unseal themselves with that key. */
export async function startAutoUnsealed(kms: OpenBaoCluster): Promise<DrillFixture> {
  return await startDrill({ product: kms.product, nodes: 3, seal: { type: "transit", from: kms } });
}

/** Whether a node says of itself that it is sealed. */
export async function isSealed({ cluster }: DrillFixture, node: OpenBaoNode): Promise<boolean> {
  const { body } = await cluster.call(node, "GET", "sys/seal-status", undefined, "");
  return (body as { readonly sealed: boolean }).sealed;
}

/** Somebody restarts a node without its key: it stays sealed and tries again every five seconds. */
export async function restartSealed(fixture: DrillFixture, node: OpenBaoNode): Promise<void> {
  await node.kill();
  await node.start();
  expect(await isSealed(fixture, node)).toBe(true);
}

/** The simplest auto-unseal of each product. Vault uses transit, because it has no static seal. */
export function autoUnsealOf(kms: OpenBaoCluster): NonNullable<TestClusterOptions["seal"]> {
  return kms.product === "vault" ? { type: "transit", from: kms } : { type: "static" };
}
