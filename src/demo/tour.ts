import type { LoadedRun } from "../runs/runner/ports.ts";
import { numbered, ACTIONS, BLOCKS, VIEWS } from "../slack/ids.ts";
import { CLUSTER } from "./demo-cluster.ts";
import { PEOPLE, type DemoEnvironment } from "./demo-environment.ts";
import type { StandInMessage } from "./slack/workspace.ts";
import { createTourReporter, type Output, type TourReporter } from "./tour-reporter.ts";

/** Runs two incidents: a sealed node, and a lost peer with a gate. Throws at the first step that is not observed. */
export async function runTour(demo: DemoEnvironment, io: Output): Promise<void> {
  const reporter = createTourReporter(demo, io);
  const leader = await demo.cluster.leader();
  const [first = "", second = ""] = demo.cluster.nodes.map(({ name }) => name).filter((name) => name !== leader);
  await sealedNode(demo, reporter, first);
  await lostPeer(demo, reporter, second);
  io.out("\nEvery stage was observed. Try it yourself: npm run demo");
}

async function sealedNode(demo: DemoEnvironment, reporter: TourReporter, node: string): Promise<void> {
  const { cluster } = demo;
  reporter.title(`03:02  ${node} of cluster ${CLUSTER} becomes sealed. Vault's own metrics would not show it.`);
  await reporter.metric("before: the metric says that it is not sealed", "sealwatch_node_sealed", { node, value: 0 });
  await cluster.seal(node);
  await reporter.metric(`fault: sealwatch_node_sealed{vault_node="${node}"} is 1`, "sealwatch_node_sealed", {
    node,
    value: 1,
  });
  const card = await openCard(demo, reporter, "VaultNodeSealed");
  const runId = await openRunbook(demo, reporter, card);
  const waiting = await reporter.run("the run waits for the holders of the key shares", runId, isAtManual);
  showSteps(reporter, waiting);
  for (let holder = 0; holder < cluster.threshold; holder++) {
    await cluster.enterShare(node, holder);
    reporter.say(`a holder enters a key share at ${node} itself (never through Slack)`);
    if (holder + 1 < cluster.threshold)
      await reporter.message(`the thread shows ${holder + 1} of ${cluster.threshold}`, (message) =>
        showsProgress(message, holder + 1, cluster.threshold),
      );
  }
  await reporter.metric("repair: the metric is 0 again", "sealwatch_node_sealed", { node, value: 0 });
  const ended = await reporter.run(
    "the run verified it and is resolved",
    runId,
    ({ run }) => run.status === "finished" && run.result === "resolved",
  );
  showSteps(reporter, ended);
  await resolvedCard(reporter, card);
}

async function lostPeer(demo: DemoEnvironment, reporter: TourReporter, node: string): Promise<void> {
  const { cluster, slack } = demo;
  reporter.title(`04:10  ${node} is gone for good: the machine and its disk are destroyed.`);
  await cluster.destroy(node);
  await reporter.metric("fault: failure tolerance is 0, one more loss stops the cluster", "sealwatch_raft_margin", {
    value: 0,
  });
  const card = await openCard(demo, reporter, "VaultQuorumAtRisk");
  const runId = await openRunbook(demo, reporter, card);
  await reporter.run("the run asks a human whether the machine is gone for good", runId, isAtManual);
  const question = await reporter.message("its message has a button", hasButton(ACTIONS.manualDone, runId));
  await slack.as(PEOPLE.alice).click(question.ts, ACTIONS.manualDone);
  const gated = await reporter.run(
    "the run waits at a gate: nothing is called until two other people approve",
    runId,
    isAtGate,
  );
  showSteps(reporter, gated);
  const gate = await reporter.message("the gate is a message of its own", hasButton(ACTIONS.confirmGate, runId));
  reporter.show(gate);
  await refusedStarter(demo, reporter, gate);
  await wrongPhrase(demo, reporter, gate);
  await approve(demo, reporter, { person: "bob", runId, gate });
  await approve(demo, reporter, { person: "carol", runId, gate });
  await reporter.see(`repair: ${node} is gone from raft's configuration, read from the cluster itself`, async () =>
    (await cluster.members()).includes(node) ? undefined : true,
  );
  await declineReplacement(demo, reporter, runId);
  const ended = await reporter.run(
    "the run is resolved",
    runId,
    ({ run }) => run.status === "finished" && run.result === "resolved",
  );
  showSteps(reporter, ended);
  await resolvedCard(reporter, card);
}

/** The run offers to wait for a replacement node; the demo has none. */
async function declineReplacement(demo: DemoEnvironment, reporter: TourReporter, runId: string): Promise<void> {
  const finish = numbered(ACTIONS.choose, 1);
  const question = await reporter.message("it asks whether a replacement joins now", hasButton(finish, runId));
  await demo.slack.as(PEOPLE.alice).click(question.ts, finish);
}

async function openCard(demo: DemoEnvironment, reporter: TourReporter, alert: string): Promise<StandInMessage> {
  await reporter.see(`alert: ${alert} fires`, async () =>
    (await demo.app.core.store.alerts.list()).find(({ key, status }) => key.includes(alert) && status === "firing"),
  );
  const card = await reporter.message(
    "card: one message in the channel",
    (message) =>
      message.threadTs === undefined &&
      hasAction(message, ACTIONS.openRunbook) &&
      JSON.stringify(message.blocks).includes(alert),
  );
  reporter.show(card);
  return card;
}

async function openRunbook(demo: DemoEnvironment, reporter: TourReporter, card: StandInMessage): Promise<string> {
  const before = new Set((await demo.app.core.runs.list({ limit: 100 })).map(({ run }) => run.id));
  await demo.slack.as(PEOPLE.alice).click(card.ts, ACTIONS.openRunbook);
  return await reporter.see("alice presses Open runbook: the run starts in the card's thread", async () => {
    const runs = await demo.app.core.runs.list({ limit: 100 });
    return runs.find(({ run }) => !before.has(run.id))?.run.id;
  });
}

async function refusedStarter(demo: DemoEnvironment, reporter: TourReporter, gate: StandInMessage): Promise<void> {
  const alice = demo.slack.as(PEOPLE.alice);
  await alice.click(gate.ts, ACTIONS.confirmGate);
  await demo.slack.waitForView(PEOPLE.alice, VIEWS.confirmGate);
  const response = await alice.submit(VIEWS.confirmGate, { [BLOCKS.phrase]: CLUSTER });
  await reporter.see("alice, who started the run, may not approve it", async () =>
    response.outcome === "errors" ? true : undefined,
  );
  if (response.outcome === "errors") reporter.say(Object.values(response.errors).join(" "));
  await alice.close(VIEWS.confirmGate);
}

async function wrongPhrase(demo: DemoEnvironment, reporter: TourReporter, gate: StandInMessage): Promise<void> {
  const bob = demo.slack.as(PEOPLE.bob);
  await bob.click(gate.ts, ACTIONS.confirmGate);
  await demo.slack.waitForView(PEOPLE.bob, VIEWS.confirmGate);
  const response = await bob.submit(VIEWS.confirmGate, { [BLOCKS.phrase]: "stage" });
  await reporter.see("bob types another cluster's name and is refused", async () =>
    response.outcome === "errors" ? true : undefined,
  );
  await bob.close(VIEWS.confirmGate);
}

async function approve(
  demo: DemoEnvironment,
  reporter: TourReporter,
  { person, runId, gate }: { person: "bob" | "carol"; runId: string; gate: StandInMessage },
): Promise<void> {
  const hands = demo.slack.as(PEOPLE[person]);
  await hands.click(gate.ts, ACTIONS.confirmGate);
  await demo.slack.waitForView(PEOPLE[person], VIEWS.confirmGate);
  await hands.submit(VIEWS.confirmGate, { [BLOCKS.phrase]: CLUSTER });
  await reporter.run(`${person} types "${CLUSTER}" and approves`, runId, ({ run }) =>
    run.gates.some((record) => record.gate.votes.some((vote) => vote.by.name === person)),
  );
}

/** Waits until the card shows both the alert and the run as resolved. */
async function resolvedCard(reporter: TourReporter, card: StandInMessage): Promise<void> {
  const agreed = await reporter.message("resolved: alert, run and card agree", (message) => {
    const blocks = JSON.stringify(message.blocks);
    return (
      message.ts === card.ts &&
      /:white_check_mark: Resolved <!date/u.test(blocks.replaceAll("*", "")) &&
      /:book:[^"]*\*Resolved\*/u.test(blocks)
    );
  });
  reporter.show(agreed);
}

function showSteps(reporter: TourReporter, { run }: LoadedRun): void {
  for (const step of run.steps.filter(({ status }) => status !== "pending" && status !== "skipped")) {
    reporter.say(
      `${step.status === "done" ? "✔" : step.status === "unexpected" ? "≠" : "▸"} ${step.title}${step.text === undefined ? "" : `: ${step.text.split("\n")[0]}`}`,
    );
  }
}

function isAtManual({ run }: LoadedRun): boolean {
  return run.status === "open" && run.phase.name === "manual";
}

function isAtGate({ run }: LoadedRun): boolean {
  return run.status === "open" && run.phase.name === "gate";
}

function showsProgress(message: StandInMessage, entered: number, threshold: number): boolean {
  return message.threadTs !== undefined && JSON.stringify(message.blocks).includes(`progress ${entered}/${threshold}`);
}

function hasAction(message: StandInMessage, action: string): boolean {
  return JSON.stringify(message.blocks).includes(`"action_id":"${action}"`);
}

function hasButton(action: string, runId: string): (message: StandInMessage) => boolean {
  return (message) => hasAction(message, action) && JSON.stringify(message.blocks).includes(runId);
}
