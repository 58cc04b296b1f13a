import { afterAll, beforeAll, expect, it, jest } from "@jest/globals";
import type { StandInMessage } from "../../../src/demo/slack/workspace.ts";
import { waitFor } from "../../../src/demo/wait-for.ts";
import type { LoadedRun } from "../../../src/runs/runner/ports.ts";
import { numbered, ACTIONS, BLOCKS, VIEWS } from "../../../src/slack/ids.ts";
import { describeWith } from "../../support/real.ts";
import { startNight, type NightFixture } from "./night-fixture.ts";
import { holds, seeRun } from "../../support/slack-actions.ts";
import { PEOPLE } from "../../support/slack-people.ts";

/*
 * Two nights on real servers: three OpenBao nodes with TLS, Prometheus with our rules, Alertmanager, the stand-in for Slack.
 * The token may do exactly what `sealwatch policy` prints.
 */
jest.setTimeout(240_000);

describeWith(["openbao", "prometheus", "alertmanager", "openssl"], "a night", () => {
  let night: NightFixture;
  beforeAll(async () => {
    night = await startNight({ nodes: 3, seal: { type: "shamir", shares: 3, threshold: 2 } });
  });
  afterAll(async () => {
    await night[Symbol.asyncDispose]();
  });

  it("with a sealed node: alert, card, runbook, key shares at the node, verified, resolved; card, thread and store agree", async () => {
    const { cluster, prometheus, slack, app } = night;
    const node = await aStandby(night);
    await cluster.node(node).seal();

    const [alert] = await prometheus.waitForAlert("VaultNodeSealed", "firing");
    expect(alert?.labels).toMatchObject({ vault_cluster: "prod", vault_node: node, runbook: "sealed-node" });
    const card = await slack.waitForMessage((message) => isCardOf(message, "VaultNodeSealed"), 20_000);
    expect(holds(card, node)).toBe(true);

    const runId = await openRunbook(night, card);
    const waiting = await seeRun(app, runId, "waits for key shares", atPhase("manual"));
    expect(waiting.run.inputs).toEqual({ cluster: "prod", node });
    await slack.waitForMessage((message) => message.threadTs === card.ts && holds(message, "operator unseal"), 20_000);

    await cluster.node(node).unsealWith(cluster.unsealKeys[0] ?? "");
    await slack.waitForMessage(
      (message) => message.threadTs === card.ts && holds(message, "Unseal progress 1/2"),
      20_000,
    );
    await cluster.node(node).unsealWith(cluster.unsealKeys[1] ?? "");

    const ended = await seeRun(app, runId, "is finished", isFinished);
    expect(ended.run).toMatchObject({ status: "finished", result: "resolved" });
    await prometheus.waitForAlert("VaultNodeSealed", "inactive");
    await everythingAgrees(night, card, runId);
  });

  it("with a node that is gone for good: two others agree, a changed fact voids it, and the peer is gone from what the cluster itself says", async () => {
    const { cluster, prometheus, slack, app } = night;
    const node = await aStandby(night);
    await cluster.node(node).kill();
    await cluster.node(node).removeData();

    const [alert] = await prometheus.waitForAlert("VaultQuorumAtRisk", "firing", 60_000);
    expect(alert?.labels).toMatchObject({ vault_cluster: "prod", vault_node: node, runbook: "lost-peer" });
    const card = await slack.waitForMessage((message) => isCardOf(message, "VaultQuorumAtRisk"), 20_000);
    const runId = await openRunbook(night, card);
    await seeRun(app, runId, "asks to start the node", atPhase("manual"), 60_000);
    await press(night, "alice", runId, numbered(ACTIONS.choose, 0));
    await press(night, "alice", runId, ACTIONS.manualDone);

    const gated = await seeRun(app, runId, "stands at a gate", atPhase("gate"), 60_000);
    expect(gated.run.gates[0]?.gate).toMatchObject({ approvals: 2, phrase: "prod", notTheStarter: true });
    expect(await approveInSlack(night, { person: "alice", runId, gate: "remove.1", phrase: "prod" })).toMatch(
      /may not approve|started this run/u,
    );
    expect(await approveInSlack(night, { person: "dave", runId, gate: "remove.1", phrase: "prod" })).toMatch(
      /dave may not approve/u,
    );
    expect(await approveInSlack(night, { person: "bob", runId, gate: "remove.1", phrase: "stage" })).toMatch(
      /type the cluster's name exactly/u,
    );
    expect(await approveInSlack(night, { person: "bob", runId, gate: "remove.1", phrase: "prod" })).toBe("approved");

    // Holds Prometheus, because a new leader reports a dead voter as healthy for some seconds. That would resolve the
    // alert and close the gate, which is not the subject of this test.
    prometheus.hold();
    // Changes a precondition that the approvers have seen, by making another node the leader.
    const leader = await cluster.activeNode();
    await cluster.call(leader, "PUT", "sys/step-down");
    await waitFor("another leader", async () => ((await cluster.activeNode()).name === leader.name ? undefined : true));
    expect(await approveInSlack(night, { person: "carol", runId, gate: "remove.1", phrase: "prod" })).toBe("approved");
    const voided = await seeRun(app, runId, "voids the approval", ({ run }) => run.gates[0]?.outcome === "voided");
    expect(voided.run.gates[0]?.text).toMatch(/is now:/u);
    expect(await membersOf(night)).toContain(node);

    // Once the new leader has missed the node for a while, the run asks for all approvals again.
    const again = await askAgain(night, runId);
    expect(await approveInSlack(night, { person: "bob", runId, gate: again, phrase: "prod" })).toBe("approved");
    expect(await approveInSlack(night, { person: "carol", runId, gate: again, phrase: "prod" })).toBe("approved");
    await seeRun(app, runId, "asks whether a replacement joins", atPhase("asking"), 60_000);
    await press(night, "alice", runId, numbered(ACTIONS.choose, 1));
    const ended = await seeRun(app, runId, "is finished", isFinished, 60_000);
    expect(ended.run).toMatchObject({ status: "finished", result: "resolved" });
    expect(await membersOf(night)).not.toContain(node);
    prometheus.goOn();
    await prometheus.waitForAlert("VaultQuorumAtRisk", "inactive", 60_000);
    await everythingAgrees(night, card, runId);
  });

  it("leaves no secret anywhere", async () => {
    const { cluster, slack, app, log, env } = night;
    const secrets = [...Object.values(env), cluster.rootToken, ...cluster.unsealKeys];
    const events = await Promise.all(
      (await app.core.runs.list({ limit: 100 })).map(async ({ run }) => await app.core.store.runs.read(run.id)),
    );
    const pages = await Promise.all(
      ["/metrics", "/", "/runbooks/lost-peer"].map(async (path) => await (await fetch(app.address + path)).text()),
    );
    const outputs = {
      log: log(),
      slack: JSON.stringify(slack.payloads()),
      store: JSON.stringify([events, await app.core.store.alerts.list()]),
      pages: pages.join("\n"),
    };
    for (const [source, text] of Object.entries(outputs)) {
      expect({ place: source, length: text.length > 0 }).toEqual({ place: source, length: true });
      for (const [index, secret] of secrets.entries())
        expect({ place: source, index, leaks: text.includes(secret) }).toEqual({ place: source, index, leaks: false });
    }
  });
});

async function aStandby({ cluster }: NightFixture): Promise<string> {
  const leader = await cluster.activeNode();
  const standby = cluster.nodes.find(({ name, pid }) => name !== leader.name && pid !== undefined);
  if (standby === undefined) throw new Error("no standby");
  return standby.name;
}

/** A card that fires: a resolved one has no button any more. */
function isCardOf(message: StandInMessage, alert: string): boolean {
  return message.threadTs === undefined && holds(message, alert, `"action_id":"${ACTIONS.openRunbook}"`);
}

async function openRunbook({ slack, app }: NightFixture, card: StandInMessage): Promise<string> {
  const before = new Set((await app.core.runs.list({ limit: 100 })).map(({ run }) => run.id));
  await slack.as(PEOPLE.alice).click(card.ts, ACTIONS.openRunbook);
  return await waitFor(
    "the run of the card",
    async () => (await app.core.runs.list({ limit: 100 })).find(({ run }) => !before.has(run.id))?.run.id,
  );
}

async function press(
  { slack }: NightFixture,
  person: keyof typeof PEOPLE,
  runId: string,
  action: string,
): Promise<void> {
  const message = await slack.waitForMessage((candidate) => holds(candidate, `"action_id":"${action}"`, runId), 20_000);
  await slack.as(PEOPLE[person]).click(message.ts, action);
}

type Approval = {
  readonly person: keyof typeof PEOPLE;
  readonly runId: string;
  readonly gate: string;
  readonly phrase: string;
};

/** Presses Approve, types the phrase, and returns "approved" or the message that the person got. */
async function approveInSlack({ slack }: NightFixture, { person, runId, gate, phrase }: Approval): Promise<string> {
  const message = await slack.waitForMessage(
    (candidate) => holds(candidate, `"action_id":"${ACTIONS.confirmGate}"`, `${runId}:${gate}`),
    30_000,
  );
  const link = `/p${message.ts.replace(".", "")}?`;
  await waitFor("bob's direct message", async () => slack.directMessages(PEOPLE.bob).find((each) => holds(each, link)));
  const hands = slack.as(PEOPLE[person]);
  await hands.click(message.ts, ACTIONS.confirmGate);
  const view = await slack.waitForView(PEOPLE[person], VIEWS.confirmGate);
  const response = await hands.submit(view.id, { [BLOCKS.phrase]: phrase });
  if (response.outcome !== "errors") return "approved";
  await hands.close(view.id);
  return Object.values(response.errors).join(" ");
}

/** Waits for a new gate after a voided approval. If the run is stuck on its preconditions, this retries the step. */
async function askAgain(night: NightFixture, runId: string): Promise<string> {
  return await waitFor(
    "a new gate",
    async () => {
      const loaded = await night.app.core.runs.get(runId);
      if (loaded?.run.status !== "open") throw new Error("the run has ended");
      const { phase } = loaded.run;
      if (phase.name === "gate") return phase.gate.id;
      if (phase.name === "stuck") await press(night, "alice", runId, ACTIONS.retry);
      return undefined;
    },
    { timeoutMs: 90_000, everyMs: 2000 },
  );
}

async function membersOf({ cluster }: NightFixture): Promise<readonly string[]> {
  const { body } = await cluster.call(await cluster.activeNode(), "GET", "sys/storage/raft/configuration");
  const { data } = body as { data: { config: { servers: readonly { node_id: string }[] } } };
  return data.config.servers.map(({ node_id: id }) => id);
}

/**
 * Expects the card to show the alert and the run as resolved, the thread to have one message per step that ran, and the
 * store's hash chain to be intact.
 */
async function everythingAgrees({ slack, app }: NightFixture, card: StandInMessage, runId: string): Promise<void> {
  await slack.waitForMessage(
    (message) =>
      message.ts === card.ts &&
      /Resolved\*? <!date/u.test(JSON.stringify(message.blocks)) &&
      /:book:[^"]*\*Resolved\*/u.test(JSON.stringify(message.blocks)),
    40_000,
  );
  const loaded = await app.core.runs.get(runId);
  await slack.waitForMessage(
    (message) => message.threadTs === card.ts && holds(message, `sha256:${loaded?.head}`),
    40_000,
  );
  expect(await app.core.store.runs.verify(runId)).toBeUndefined();
  const group = (await app.core.store.alerts.list()).find(({ key }) => key === loaded?.run.origin.alertGroup);
  expect({ run: loaded?.run.status, alert: group?.status }).toEqual({ run: "finished", alert: "resolved" });
  expect(slack.messages().filter((message) => message.threadTs === undefined && message.ts === card.ts)).toHaveLength(
    1,
  );
}

function atPhase(name: string): (loaded: LoadedRun) => boolean {
  return ({ run }) => run.status === "open" && run.phase.name === name;
}

function isFinished({ run }: LoadedRun): boolean {
  return run.status === "finished";
}
