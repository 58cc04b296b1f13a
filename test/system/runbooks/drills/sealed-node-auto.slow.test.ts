import { expect, it } from "@jest/globals";
import type { OpenBaoCluster, OpenBaoNode } from "../../../../src/demo/openbao/openbao.ts";
import { describeOnBoth } from "../../../support/real.ts";
import { AUTO_UNSEALED, isSealed, startAutoUnsealed, startKms } from "./auto-unsealed.ts";
import { answeredBy, runDrill, doneBy, fixedBy, inSequence, skippedBy } from "./run-drill.ts";
import { commandsOf } from "./operator-shell.ts";
import { endDrill } from "./record.ts";
import { standbysOf, stepsOf } from "./inspect.ts";

describeOnBoth(["vault", "openbao", "openssl"], "sealed-node on a real cluster with auto-unseal", (product) => {
  it("with the key service stopped: the node does not even start, nobody takes it for lost, and it is seen when both are back", async () => {
    await using kms = await startKms(product);
    await using fixture = await startAutoUnsealed(kms);
    const { cluster } = fixture;
    const [node] = await standbysOf(cluster);
    await kms.nodes[0]?.kill();
    await node.kill();
    await expect(node.start()).rejects.toMatchObject({ reason: "refused" });

    const carried = await runDrill(
      fixture,
      { command: `runbook sealed-node prod ${node.name}` },
      {
        start_node: inSequence(skippedBy("alice", "it exits again"), fixedBy(node.start)),
        works: answeredBy("alice", "no"),
        restore_kms: async (moment) => {
          await kms.nodes[0]?.start();
          await kms.nodes[0]?.unseal();
          await doneBy("alice")(moment);
        },
      },
    );

    expect(carried.ended.run).toMatchObject({ status: "finished", result: "resolved" });
    expect(stepsOf(carried.ended)).toMatchObject({
      listed: "done",
    });
    expect(Object.keys(stepsOf(carried.ended)).filter((step) => step.endsWith(".again"))).toEqual([]);
    expect(await isSealed(fixture, node)).toBe(false);
    await endDrill(fixture, carried, {
      name: "sealed-node-kms-stopped",
      fault: "the key service is stopped, and a node that was killed cannot start",
      cluster: AUTO_UNSEALED,
      begun: "command",
      verified: "the node's own sys/seal-status says unsealed",
    });
  }, 240_000);

  it("sealed by a call while the key service works: it is restarted, alone, and followed until it has caught up", async () => {
    await using kms = await startKms(product);
    await using fixture = await startAutoUnsealed(kms);
    const [node, other] = await sealOne(fixture.cluster);
    const untouched = other.pid;

    const carried = await runDrill(
      fixture,
      { alert: "VaultNodeSealed", labels: { vault_node: node.name } },
      {
        "kms.state": answeredBy("alice", "works"),
        "kms.restart.again": fixedBy(async () => {
          await node.kill();
          await node.start();
        }),
      },
    );

    expect(carried.ended.run).toMatchObject({ status: "finished", result: "resolved" });
    expect(stepsOf(carried.ended)).toMatchObject({
      "kms.freeze": "skipped",
      listed: "done",
    });
    expect(await isSealed(fixture, node)).toBe(false);
    expect(other.pid).toBe(untouched);
    await endDrill(fixture, carried, {
      name: "sealed-node-by-a-call-auto-unseal",
      fault: "one node sealed by a call; the key service works",
      cluster: AUTO_UNSEALED,
      begun: "alert VaultNodeSealed",
      verified: "the node's own sys/seal-status says unsealed, and the other standby has the process that it had",
    });
  }, 240_000);

  it("with the transit server sealed and two nodes exited: asks about the KMS once, then has both started", async () => {
    await using kms = await startKms(product);
    await using fixture = await startAutoUnsealed(kms);
    const { cluster } = fixture;
    const [first, second] = await standbysOf(cluster);
    await first.kill();
    await kms.node("kms-0").seal();
    await second.kill();
    await expect(second.start()).rejects.toMatchObject({ reason: "refused" });

    const carried = await runDrill(
      fixture,
      { command: `runbook sealed-node prod ${second.name}` },
      {
        works: answeredBy("alice", "no"),
        restore_kms: async (moment) => {
          await kms.node("kms-0").unseal();
          await doneBy("alice")(moment);
        },
        start_node: inSequence(skippedBy("alice", "it exits again"), async (moment) => {
          expect(commandsOf(moment)).toEqual([`systemctl start ${product}`]);
          await Promise.all(
            cluster.nodes.filter(({ pid }) => pid === undefined).map(async (node) => await node.start()),
          );
        }),
      },
    );

    expect(carried.ended.run).toMatchObject({ status: "finished", result: "resolved" });
    for (const node of cluster.nodes) expect(await isSealed(fixture, node)).toBe(false);
    await endDrill(fixture, carried, {
      name: "sealed-node-transit-sealed",
      fault: "the transit server is sealed, and two nodes have exited",
      cluster: AUTO_UNSEALED,
      begun: "command",
      verified: "sys/seal-status of every node says unsealed",
    });
  }, 240_000);
});

/**
 * Seals a node through the API, which on Vault works only for the leader. Returns that node and the remaining standby.
 */
async function sealOne(cluster: OpenBaoCluster): Promise<readonly [OpenBaoNode, OpenBaoNode]> {
  const sealed = cluster.product === "vault" ? await cluster.activeNode() : (await standbysOf(cluster))[0];
  await sealed.seal();
  const [first, second] = await standbysOf(cluster);
  return [sealed, first === sealed ? second : first];
}
