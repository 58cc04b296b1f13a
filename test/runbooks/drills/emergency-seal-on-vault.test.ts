import { expect, it, jest } from "@jest/globals";
import type { OpenBaoCluster, OpenBaoNode } from "../../../src/sandbox/openbao/openbao.ts";
import { openBaoForTest } from "../../support/openbao.ts";
import { describeWith } from "../../support/real.ts";
import { blockAudit } from "./audit-faults.ts";
import { answeredBy, approvedBy, carryOut, doneBy, mended, skippedBy, type Script } from "./carry-out.ts";
import { startDrill } from "./drill-world.ts";
import { startIntruder } from "./intruder.ts";
import { pathOf } from "./path-of.ts";
import { endDrill } from "./record.ts";

jest.setTimeout(400_000);

const THREE = { product: "vault", nodes: 3, tls: false } as const;
const COMMAND = { command: "runbook emergency-seal prod" };
const begun = `/vault ${COMMAND.command}`;

/** It has no scene for a call of unknown outcome: that question fails the drill. */
const UNTIL_SEALED: Script = {
  measure: answeredBy("alice", "seal everything"),
  holders: doneBy("alice"),
  evidence: doneBy("erin"),
  healing: doneBy("alice"),
  seal_all: approvedBy("bob", "carol"),
  silent: doneBy("alice"),
};

describeWith(["vault", "openssl"], "emergency-seal on HashiCorp Vault", () => {
  it("seals while an audit device blocks, and has the last node restarted", async () => {
    await using world = await startDrill(THREE);
    const { cluster } = world;
    await using intruder = await startIntruder(cluster);
    await intruder.getsFrom();
    await using fault = await blockAudit(cluster, await cluster.activeNode());

    const carried = await carryOut(world, COMMAND, {
      ...UNTIL_SEALED,
      stop_open: mended(async () => await restart(await unsealed(cluster))),
      "rounds[0].guard": skippedBy("alice", "we open it"),
    });

    expect(carried.ended.run).toMatchObject({ status: "finished", result: "resolved" });
    for (const node of cluster.nodes)
      expect(await cluster.call(node, "GET", "sys/health")).toMatchObject({ statusCode: 503 });
    await intruder.getsNothing();
    await endDrill(world, carried, {
      name: "emergency-seal-vault-blocked-audit",
      fault: `a leaked token in use on every node, and on the leader ${fault.fault}`,
      cluster: "3 nodes, Shamir 2 of 3",
      begun,
      verified: "every node's own sys/health says sealed, and the leaked token gets nothing",
    });
  });

  it("seals a second time when automation restarts two nodes, with one alarm", async () => {
    await using kms = await openBaoForTest({ product: "vault", nodes: 1, clusterName: "kms", namePrefix: "kms" });
    await using world = await startDrill({ ...THREE, seal: { type: "transit", from: kms } });
    const { cluster } = world;
    const stopped = mended(
      async () => await Promise.all((await unsealed(cluster)).map(async (node) => await node.kill())),
    );

    const carried = await carryOut(world, COMMAND, {
      ...UNTIL_SEALED,
      stop_open: stopped,
      "rounds[0].guard": mended(async () => await restart(cluster.nodes.filter(({ pid }) => pid !== undefined))),
      "rounds[0].seal_again": approvedBy("bob", "carol"),
      "rounds[0].stop_again": stopped,
      "rounds[1].guard": skippedBy("alice", "we open it"),
    });

    expect(carried.ended.run).toMatchObject({ status: "finished", result: "resolved" });
    expect(pathOf(carried.ended).filter((step) => step.endsWith("alarm"))).toHaveLength(1);
    expect(carried.ended.run.gates).toHaveLength(2);
    expect(await unsealed(cluster)).toEqual([]);
    await endDrill(world, carried, {
      name: "emergency-seal-vault-transit",
      fault: "everything must be sealed; afterwards two nodes are restarted and unseal themselves",
      cluster: "3 nodes, auto-unseal by another cluster's transit key",
      begun,
      verified: "every node's own sys/health says sealed, or its process is gone",
    });
  });
});

async function unsealed(cluster: OpenBaoCluster): Promise<readonly OpenBaoNode[]> {
  const running = cluster.nodes.filter(({ pid }) => pid !== undefined);
  const answers = await Promise.all(running.map(async (node) => await cluster.call(node, "GET", "sys/health")));
  return running.filter((_, index) => answers[index]?.statusCode !== 503);
}

async function restart(nodes: readonly OpenBaoNode[]): Promise<void> {
  await Promise.all(nodes.map(async (node) => await node.kill()));
  await Promise.all(nodes.map(async (node) => await node.start()));
}
