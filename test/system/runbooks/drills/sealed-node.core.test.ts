import { expect, it } from "@jest/globals";
import type { OpenBaoNode } from "../../../../src/demo/openbao/openbao.ts";
import type { LoadedRun } from "../../../../src/runs/runner/ports.ts";
import { describeOnBoth } from "../../../support/real.ts";
import { begin } from "../../../support/slack-actions.ts";
import { runDrill, fixedBy, playOut, waitForRun, type StepHandler } from "./run-drill.ts";
import { startDrill, type DrillFixture } from "./drill-fixture.ts";
import { endDrill } from "./record.ts";
import { standbysOf, stepsOf } from "./inspect.ts";

const SHAMIR = { nodes: 3, seal: { type: "shamir", shares: 3, threshold: 2 } } as const;

/** Returns the node that the key holders must unseal in the current round of the loop. */
function nodeAt({ cluster }: DrillFixture, { run }: LoadedRun): OpenBaoNode {
  const step = run.status === "open" && "step" in run.phase ? run.phase.step : "";
  const round = Number(/\[(?<round>\d+)\]/u.exec(step)?.groups?.["round"]);
  const block = run.blocks["each"];
  const item = block !== undefined && "items" in block ? block.items[round] : undefined;
  return cluster.node(typeof item === "string" ? item : "");
}

/** Enough holders enter their shares at the node of this round. */
const holdersCome: StepHandler = async ({ fixture, loaded }) => await nodeAt(fixture, loaded).unseal();

/**
 * One holder enters a share, and somebody resets the unseal. The run must show both events, and the attempt's
 * identifier.
 */
const somebodyStartsOver: StepHandler = async ({ fixture, loaded }) => {
  const node = nodeAt(fixture, loaded);
  const runId = loaded.run.id;
  const shows = (text: string) => (seen: LoadedRun) =>
    seen.run.status === "open" && seen.run.phase.name === "manual" && seen.run.phase.progress?.includes(text) === true;
  const [first = ""] = fixture.cluster.unsealKeys;
  await node.unsealWith(first);
  await waitForRun(fixture, runId, "shows one share and its attempt", shows("Unseal progress 1/2, attempt "));
  await fixture.cluster.call(node, "PUT", "sys/unseal", { reset: true }, "");
  await waitForRun(fixture, runId, "shows that the share is gone", shows("Unseal progress 0/2"));
  await node.unseal();
};

describeOnBoth(["vault", "openbao", "openssl"], "sealed-node on a real cluster with a Shamir seal", (product) => {
  it("with one of three sealed: the holders enter their shares at the node, it is followed until it has caught up, and a second seal right after is a new run", async () => {
    await using fixture = await startDrill({ product, ...SHAMIR });
    const { cluster, app } = fixture;
    const [sealed] = await standbysOf(cluster);
    const labels = { vault_node: sealed.name };
    await sealed.seal();

    const carried = await runDrill(
      fixture,
      { alert: "VaultNodeSealed", labels },
      { "each.key_shares": fixedBy(async () => await sealed.unseal()) },
    );

    expect(carried.ended.run).toMatchObject({ status: "finished", result: "resolved" });
    expect(stepsOf(carried.ended)).toMatchObject({ listed: "done", kms: "skipped" });
    const { body } = await cluster.call(sealed, "GET", "sys/seal-status");
    expect(body).toMatchObject({ sealed: false });
    await endDrill(fixture, carried, {
      name: "sealed-node-one-of-three-shamir",
      fault: "one standby sealed",
      cluster: "3 nodes, Shamir 2 of 3",
      begun: "alert VaultNodeSealed",
      verified: "the node's own sys/seal-status says unsealed",
    });

    await fixture.alert("resolved", { alertname: "VaultNodeSealed", ...labels });
    await sealed.seal();
    const again = await begin(fixture, { alert: "VaultNodeSealed", labels });
    const second = await playOut(fixture, again, { "each.key_shares": fixedBy(async () => await sealed.unseal()) });

    expect(again).not.toBe(carried.ended.run.id);
    expect(second.ended.run).toMatchObject({ status: "finished", result: "resolved" });
    expect((await app.core.runs.get(carried.ended.run.id))?.run).toMatchObject({ status: "finished" });
    expect((await cluster.call(sealed, "GET", "sys/seal-status")).body).toMatchObject({ sealed: false });
    await endDrill(fixture, second, {
      name: "sealed-node-again-right-after",
      fault: "the standby is sealed again as soon as the run before was resolved",
      cluster: "3 nodes, Shamir 2 of 3",
      begun: "alert VaultNodeSealed, firing again",
      verified: "it is a run of its own, and the node's own sys/seal-status says unsealed",
    });
  }, 240_000);
});

describeOnBoth(["vault", "openbao", "openssl"], "sealed-node on a real cluster with a Shamir seal", (product) => {
  it("with all three sealed: node by node in one run, a reset of the shares is shown, and a leader comes with the second", async () => {
    await using fixture = await startDrill({ product, ...SHAMIR, multiplier: 2 });
    const { cluster } = fixture;
    const [first, second] = await standbysOf(cluster);
    for (const node of [first, second, await cluster.activeNode()]) await node.seal();

    const carried = await runDrill(
      fixture,
      { command: `runbook sealed-node prod ${first.name}` },
      {
        "each[0].key_shares": somebodyStartsOver,
        "each[1].key_shares": holdersCome,
        "each[2].key_shares": holdersCome,
      },
    );

    expect(carried.ended.run).toMatchObject({ status: "finished", result: "resolved" });
    for (const node of cluster.nodes)
      expect((await cluster.call(node, "GET", "sys/health")).body).toMatchObject({ sealed: false });
    const peers = await cluster.call(await cluster.activeNode(), "GET", "sys/storage/raft/autopilot/state");
    expect(peers.body).toMatchObject({ data: { healthy: true } });
    await endDrill(fixture, carried, {
      name: "sealed-node-all-three-shamir",
      fault: "all nodes sealed; in the middle somebody resets the unseal",
      cluster: "3 nodes, Shamir 2 of 3",
      begun: "command",
      verified: "sys/health of every node says unsealed, and autopilot calls all of them healthy",
    });
  }, 240_000);
});
