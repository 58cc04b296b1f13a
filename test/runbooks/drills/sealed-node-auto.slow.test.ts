import { expect, it } from "@jest/globals";
import type { OpenBaoCluster, OpenBaoNode } from "../../../src/demo/openbao/openbao.ts";
import { waitFor } from "../../../src/demo/wait-for.ts";
import { describeOnBoth } from "../../support/real.ts";
import { AUTO_UNSEALED, isSealed, startAutoUnsealed, startKms } from "./auto-unsealed.ts";
import { answeredBy, runDrill, doneBy, fixedBy, skippedBy } from "./run-drill.ts";
import { endDrill } from "./record.ts";
import { standbysOf, stepsOf, allTextOf } from "./inspect.ts";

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
        "kms.state": answeredBy("alice", "unreachable"),
        "kms.freeze": doneBy("alice"),
        // What a supervisor does: it starts the process again and again.
        "kms.returns": fixedBy(async () => {
          await kms.nodes[0]?.start();
          await kms.nodes[0]?.unseal();
          await node.start();
        }),
      },
    );

    expect(carried.ended.run).toMatchObject({ status: "finished", result: "resolved" });
    expect(stepsOf(carried.ended)).toMatchObject({
      neighbour: "done",
      silent: "skipped",
      each: "skipped",
      caught_up: "done",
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
    expect(allTextOf(carried.ended)).toContain("2 of 3 nodes unsealed.");
    expect(stepsOf(carried.ended)).toMatchObject({
      "kms.freeze": "skipped",
      "kms.restart[0].again": "done",
      caught_up: "done",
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

  it("refuses the restart of a node that is only unreachable, with the arithmetic, when the others are too few", async () => {
    await using kms = await startKms(product);
    await using fixture = await startAutoUnsealed(kms);
    const { cluster } = fixture;
    const [sealed, hanging] = await sealOne(cluster);
    const process = hanging.pid;
    hanging.suspend();

    const carried = await runDrill(
      fixture,
      { command: `runbook sealed-node prod ${sealed.name}` },
      {
        "kms.state": answeredBy("alice", "works"),
        "kms.restart.again": skippedBy("alice", "its console cannot be reached"),
      },
    );
    hanging.resume();

    expect(carried.ended.run).toMatchObject({ status: "finished", result: "stopped" });
    expect(allTextOf(carried.ended)).toContain(
      `Do not restart \`${hanging.name}\`: it may be unsealed, and the quorum needs 2 nodes.`,
    );
    expect(hanging.pid).toBe(process);
    await waitFor("a leader, now that the node goes on", async () => await cluster.activeNode());
    expect(await isSealed(fixture, hanging)).toBe(false);
    await endDrill(fixture, carried, {
      name: "sealed-node-restart-refused",
      fault: "one node sealed by a call, and a standby hangs (SIGSTOP)",
      cluster: AUTO_UNSEALED,
      begun: "command",
      verified: "the hanging node goes on in the process that it had, is unsealed, and a leader is elected",
    });
  }, 240_000);
});

/** Seals a node by a call, which on Vault only the leader takes. Gives it, and the standby that is left. */
async function sealOne(cluster: OpenBaoCluster): Promise<readonly [OpenBaoNode, OpenBaoNode]> {
  const sealed = cluster.product === "vault" ? await cluster.activeNode() : (await standbysOf(cluster))[0];
  await sealed.seal();
  const [first, second] = await standbysOf(cluster);
  return [sealed, first === sealed ? second : first];
}
