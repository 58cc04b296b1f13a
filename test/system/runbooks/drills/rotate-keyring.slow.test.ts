import { describe, expect, it, jest } from "@jest/globals";
import type { OpenBaoCluster, OpenBaoNode } from "../../../../src/demo/openbao/openbao.ts";
import { waitFor } from "../../../../src/demo/wait-for.ts";
import { describeOnBoth } from "../../../support/real.ts";
import { waitUntilSettled } from "../../../support/settled.ts";
import { approve } from "../../../support/slack-actions.ts";
import { AUTO_UNSEALED, startAutoUnsealed, startKms } from "./auto-unsealed.ts";
import { approvedBy, runDrill, type StepHandler } from "./run-drill.ts";
import { startDrill } from "./drill-fixture.ts";
import { openShell } from "./operator-shell.ts";
import { textOf } from "./path-of.ts";
import { endDrill } from "./record.ts";
import { termAt } from "./inspect.ts";

jest.setTimeout(400_000);

const COMMAND = { command: "runbook rotate-keyring prod" };
const THREE = { cluster: "3 nodes, Shamir 2 of 3", begun: "/vault runbook" };

describeOnBoth(["vault", "openbao", "openssl"], "rotate-keyring on a real cluster", (product) => {
  it("from the alert's card: the term rises on every node, the old shares unseal, and the offered command works", async () => {
    await using fixture = await startDrill({ product, nodes: 3 });
    const { cluster } = fixture;
    await cluster.call(await cluster.activeNode(), "POST", "cubbyhole/before", { written: "with the old key" });

    const alert = { alert: "VaultKeyringOld", labels: { runbook: "rotate-keyring", severity: "warning" } };
    const carried = await runDrill(fixture, alert, { rotate: approvedBy("bob") });

    expect(carried.ended.run).toMatchObject({ status: "finished", result: "resolved" });
    for (const node of cluster.nodes) expect(await termAt(cluster, node)).toBe(2);
    const standby = await standbyOf(cluster);
    await standby.seal();
    await standby.unseal();
    const active = await cluster.activeNode();
    const before = await cluster.call(active, "GET", "cubbyhole/before");
    expect(before.body).toMatchObject({ data: { written: "with the old key" } });
    const [, offered = ""] = textOf(carried.ended, "done").split("```");
    const shell = await openShell(fixture);
    const login = `${product === "vault" ? "vault" : "bao"} login -no-print -address=${active.address}`;
    expect((await shell(login, cluster.rootToken)).code).toBe(0);
    expect((await shell(offered.trim())).code).toBe(0);
    const automatic = await cluster.call(active, "GET", "sys/rotate/config");
    expect(automatic.body).toMatchObject({ data: { enabled: true, interval: "4320h0m0s" } });
    await endDrill(fixture, carried, {
      ...THREE,
      name: "rotate-keyring-old-key",
      fault: "the cluster still has its first key",
      begun: "the card of VaultKeyringOld",
      verified:
        "sys/key-status has term 2; the old shares unseal a node; older data is read; the offered command sets the interval",
    });
  });

  describe("wrong turns", () => {
    it("rotates nothing while a node is sealed, nor while one is cut off and lags", async () => {
      await using fixture = await startDrill({ product, nodes: 3, links: true });
      const { cluster } = fixture;
      const standby = await standbyOf(cluster);

      await standby.seal();
      const sealed = await runDrill(fixture, COMMAND, {});
      await standby.unseal();
      await waitUntilSettled(cluster);
      standby.link?.cut();
      await waitUntilUnhealthy(cluster);
      const lagging = await runDrill(fixture, COMMAND, {});

      expect(sealed.ended.run).toMatchObject({
        text: expect.stringContaining(`Sealed: ${standby.name}. Start the runbook recover-cluster.`),
      });
      expect(lagging.ended.run).toMatchObject({ text: expect.stringMatching(/Nothing was rotated.+diagnose/u) });
      for (const { ended } of [sealed, lagging]) expect(ended.run).toMatchObject({ result: "stopped", gates: [] });
      expect(await termAt(cluster, await cluster.activeNode())).toBe(1);
      const story = { ...THREE, verified: "sys/key-status still has term 1" };
      await endDrill(fixture, sealed, { ...story, name: "rotate-keyring-sealed-node", fault: "a standby is sealed" });
      await endDrill(fixture, lagging, {
        ...story,
        name: "rotate-keyring-lagging-node",
        fault: "a standby is cut off from raft",
      });
    });

    it("does not rotate a second time if another operator rotates while people decide", async () => {
      await using fixture = await startDrill({ product, nodes: 1 });
      const { cluster } = fixture;
      const active = await cluster.activeNode();
      const overtaken: StepHandler = async (moment) => {
        await cluster.call(active, "PUT", "sys/rotate");
        await approve(moment.fixture, moment.loaded, "bob");
      };

      const carried = await runDrill(fixture, COMMAND, { rotate: overtaken });

      expect(carried.ended.run).toMatchObject({ status: "finished", result: "resolved" });
      expect(textOf(carried.ended, "done")).toContain("One rotation is enough.");
      expect(await termAt(cluster, active)).toBe(2);
      await endDrill(fixture, carried, {
        name: "rotate-keyring-term-moved",
        fault: "another operator rotates while the gate is open",
        cluster: "1 node, Shamir 2 of 3",
        begun: "/vault runbook",
        verified: "sys/key-status has term 2, not 3",
      });
    });

    it("with auto-unseal needs no key service for the rotation, and a node unseals itself afterwards", async () => {
      await using kms = await startKms(product);
      await using fixture = await startAutoUnsealed(kms);
      const { cluster } = fixture;
      const keyService = await kms.activeNode();
      const withoutKeyService: StepHandler = async (moment) => {
        await keyService.seal();
        await approvedBy("bob")(moment);
      };

      const carried = await runDrill(fixture, COMMAND, { rotate: withoutKeyService });

      expect(carried.ended.run).toMatchObject({ status: "finished", result: "resolved" });
      await keyService.unseal();
      await kms.activeNode();
      const standby = await standbyOf(cluster);
      await standby.kill();
      await standby.start();
      await waitFor(
        "the new term on the restarted node",
        async () => (await termAt(cluster, standby)) === 2 || undefined,
      );
      await endDrill(fixture, carried, {
        name: "rotate-keyring-key-service-away",
        fault: "the key service is sealed while the gate is open",
        cluster: AUTO_UNSEALED,
        begun: "/vault runbook",
        verified: "with the key service back, a restarted node unseals itself and answers with term 2",
      });
    });
  });
});

async function standbyOf(cluster: OpenBaoCluster): Promise<OpenBaoNode> {
  const active = await cluster.activeNode();
  return cluster.node(active.name === "vault-2" ? "vault-1" : "vault-2");
}

async function waitUntilUnhealthy(cluster: OpenBaoCluster): Promise<void> {
  const poll = async () => {
    const { body } = await cluster.call(await cluster.activeNode(), "GET", "sys/storage/raft/autopilot/state");
    return (body as { readonly data?: { readonly healthy: boolean } }).data?.healthy === false || undefined;
  };
  await waitFor("autopilot's judgement", poll, { timeoutMs: 90_000 });
}
