import type { ReadyApp } from "../../src/app/app.ts";
import type { SlackStandIn } from "./slack/stand-in.ts";
import type { StandInMessage } from "../../src/demo/slack/workspace.ts";
import { waitFor } from "../../src/demo/wait-for.ts";
import type { LoadedRun } from "../../src/runs/runner/ports.ts";
import { stepTarget } from "../../src/runs/engine/prompt.ts";
import { exitLabels } from "../../src/runs/screen/exits.ts";
import { answerOptions } from "../../src/runs/screen/request.ts";
import { DEFAULT_COMMAND } from "../../src/vocabulary/slash-command.ts";
import { ACTIONS, BLOCKS, numbered, VIEWS, writeTarget, writeValue } from "../../src/slack/ids.ts";
import { PEOPLE, type PersonName } from "./slack-people.ts";

const PATIENCE_MS = 30_000;

/** sealwatch, the stand-in for Slack, and a function that sends an alert as Alertmanager would. */
export type SlackFixture = {
  readonly app: ReadyApp;
  readonly slack: SlackStandIn;
  readonly alert: (status: "firing" | "resolved", labels: Readonly<Record<string, string>>) => Promise<void>;
};

/** How a run begins: an alert's card and its button, or a typed command. */
export type StartOptions =
  | { readonly alert: string; readonly labels?: Readonly<Record<string, string>>; readonly by?: PersonName }
  | { readonly command: string; readonly by?: PersonName };

/** Begins a run in Slack and gives its id. */
export async function begin(fixture: SlackFixture, beginning: StartOptions): Promise<string> {
  const { by = "alice" } = beginning;
  if ("alert" in beginning) {
    await fixture.alert("firing", { alertname: beginning.alert, ...beginning.labels });
    return await openRunbook(fixture, by, [beginning.alert]);
  }
  return await newRunOf(fixture, by, async () => {
    const { outcome } = await fixture.slack.as(PEOPLE[by]).slash(DEFAULT_COMMAND, beginning.command);
    if (outcome !== "acked") throw new Error(`cannot type "${beginning.command}": Slack says ${outcome}`);
  });
}

/** Presses "Open runbook" on the alert's card that holds these texts, fills in these inputs if the card asks for some, and gives the id of the run. */
export async function openRunbook(
  fixture: Pick<SlackFixture, "app" | "slack">,
  person: PersonName,
  texts: readonly string[],
  inputs: Readonly<Record<string, string>> = {},
): Promise<string> {
  const values = Object.entries(inputs).map(([name, value]) => [BLOCKS.runInput(name), value] as const);
  const actions = [ACTIONS.openRunbook, ...(values.length === 0 ? [] : [ACTIONS.openRunbookForm])];
  const actionOf = (message: StandInMessage) => actions.find((id) => holds(message, ...texts, `"action_id":"${id}"`));
  const card = await fixture.slack.waitForMessage(
    (message) => message.threadTs === undefined && actionOf(message) !== undefined,
    PATIENCE_MS,
  );
  const action = actionOf(card) ?? ACTIONS.openRunbook;
  return await newRunOf(fixture, person, async () => {
    await press(fixture, person, card, action);
    if (action === ACTIONS.openRunbook) return;
    await submit(fixture, person, VIEWS.startRun, Object.fromEntries(values), "started");
  });
}

/**
 * Performs `action`, and returns the ID of the run that it starts. If another run is open, the person presses "Start
 * another".
 */
async function newRunOf(
  { app, slack }: Pick<SlackFixture, "app" | "slack">,
  person: PersonName,
  action: () => Promise<unknown>,
): Promise<string> {
  const before = new Set((await app.core.runs.list({ limit: 100 })).map(({ run }) => run.id));
  let seen = slack.ephemerals(PEOPLE[person]).length;
  await action();
  return await waitFor(
    "a new run",
    async () => {
      const replies = slack.ephemerals(PEOPLE[person]).slice(seen);
      seen += replies.length;
      const offer = replies.find(({ blocks }) => JSON.stringify(blocks).includes(ACTIONS.startAnother));
      if (offer !== undefined) await slack.as(PEOPLE[person]).click(offer.ts, ACTIONS.startAnother);
      return (await app.core.runs.list({ limit: 100 })).find(({ run }) => !before.has(run.id))?.run.id;
    },
    { timeoutMs: PATIENCE_MS },
  );
}

/** Presses "Done" under a manual step, or under the command for a call that failed. */
export async function confirmWork(fixture: SlackFixture, { run }: LoadedRun, person: PersonName): Promise<void> {
  const message = await findPrompt(fixture, run.id, questionOf(run));
  await press(fixture, person, message, ACTIONS.manualDone);
}

/**
 * Presses an answer's button, or types the answer into the form. Returns "answered", or the message that the person
 * got.
 */
export async function answer(
  fixture: SlackFixture,
  { run }: LoadedRun,
  person: PersonName,
  value: string,
): Promise<string> {
  const message = await findPrompt(fixture, run.id, questionOf(run));
  const options = run.status === "open" ? answerOptions(run) : [];
  if (options.length > 0) {
    await press(
      fixture,
      person,
      message,
      numbered(
        ACTIONS.choose,
        options.findIndex((option) => option.value === value),
      ),
    );
    return "answered";
  }
  await press(fixture, person, message, ACTIONS.answer);
  return await submit(fixture, person, VIEWS.answer, { [BLOCKS.answer]: value }, "answered");
}

/** Approves the gate that stands open, typing the phrase if one is asked for; gives "approved" or what the person was told. */
export async function approve(
  fixture: SlackFixture,
  { run }: LoadedRun,
  person: PersonName,
  phrase = "prod",
): Promise<string> {
  if (run.status !== "open" || run.phase.name !== "gate")
    throw new Error(`the run stands at no gate: ${run.status === "open" ? JSON.stringify(run.phase) : "it is over"}`);
  const { gate } = run.phase;
  const action = gate.phrase === undefined ? ACTIONS.approve : ACTIONS.confirmGate;
  const message = await fixture.slack.waitForMessage(
    (candidate) => holds(candidate, `"action_id":"${action}"`, `${run.id}:${gate.id}`),
    PATIENCE_MS,
  );
  await press(fixture, person, message, action);
  if (gate.phrase === undefined) return "approved";
  return await submit(fixture, person, VIEWS.confirmGate, { [BLOCKS.phrase]: phrase }, "approved");
}

/** Presses "Try again" where a step failed. */
export async function retry(fixture: SlackFixture, { run }: LoadedRun, person: PersonName): Promise<void> {
  const isTask = run.status === "open" && run.phase.name === "manual";
  const message = await findPrompt(fixture, run.id, isTask ? questionOf(run) : `stuck:${stepOf(run)}:`);
  await press(fixture, person, message, ACTIONS.retry);
}

/**
 * Presses "Skip", "Abort", or a decision about a call of unknown outcome, and enters the reason. Returns `how.what`, or
 * the message that the person got.
 */
export async function giveUp(
  fixture: SlackFixture,
  { run }: LoadedRun,
  person: PersonName,
  how: { readonly what: "skip" | "abort" | "markDone" | "retry"; readonly reason: string },
): Promise<string> {
  if (how.what === "skip" && run.status === "open" && exitLabels(run).skip !== undefined) {
    await press(fixture, person, await findPrompt(fixture, run.id, `manual:${stepOf(run)}:`), ACTIONS.leave);
    return how.what;
  }
  const action = how.what === "retry" ? ACTIONS.retryUnknown : ACTIONS[how.what];
  // The message of an earlier question keeps its buttons until Slack has applied the edit, so match the current
  // question.
  const question = how.what === "abort" ? "" : `run:${run.id}/${questionOf(run)}`;
  // A wait's button is on the card. The card may still show the previous wait, or the same wait from the previous
  // round.
  const step = run.status === "open" && run.phase.name === "waiting" ? writeTarget(stepTarget(run)) : `${stepOf(run)}@`;
  const target = how.what === "abort" ? run.id : writeValue(run.id, step);
  const message = await fixture.slack.waitForMessage(
    (candidate) =>
      JSON.stringify(candidate.metadata ?? {}).includes(question) &&
      holds(candidate, `"action_id":"${action}"`, target),
    PATIENCE_MS,
  );
  await press(fixture, person, message, action);
  return await submit(fixture, person, VIEWS[how.what], { [BLOCKS.reason]: how.reason }, how.what);
}

/** Presses "Reject" at the gate that stands open and says why; gives "rejected" or what the person was told. */
export async function reject(
  fixture: SlackFixture,
  { run }: LoadedRun,
  person: PersonName,
  reason: string,
): Promise<string> {
  const message = await fixture.slack.waitForMessage(
    (candidate) => holds(candidate, `"action_id":"${ACTIONS.reject}"`, run.id),
    PATIENCE_MS,
  );
  await press(fixture, person, message, ACTIONS.reject);
  return await submit(fixture, person, VIEWS.rejectGate, { [BLOCKS.reason]: reason }, "rejected");
}

async function press(
  { slack }: Pick<SlackFixture, "slack">,
  person: PersonName,
  { ts }: StandInMessage,
  action: string,
): Promise<void> {
  const { outcome } = await slack.as(PEOPLE[person]).click(ts, action);
  if (outcome !== "acked") throw new Error(`cannot press "${action}": Slack says ${outcome}`);
}

async function submit(
  fixture: Pick<SlackFixture, "slack">,
  person: PersonName,
  form: string,
  values: Readonly<Record<string, string>>,
  successText: string,
): Promise<string> {
  const [block = ""] = Object.keys(values);
  const view = await waitFor(
    `${form} of ${person}`,
    async () =>
      fixture.slack
        .views(PEOPLE[person])
        .find(({ view: rendered, id }) => id !== "" && JSON.stringify(rendered).includes(`"${block}"`)),
    { timeoutMs: PATIENCE_MS },
  );
  const hands = fixture.slack.as(PEOPLE[person]);
  const outcome = await hands.submit(view.id, values);
  if (outcome.outcome !== "errors") return successText;
  await hands.close(view.id);
  return Object.values(outcome.errors).join(" ");
}

async function findPrompt(fixture: SlackFixture, runId: string, key: string): Promise<StandInMessage> {
  return await fixture.slack.waitForMessage(
    (message) => JSON.stringify(message.metadata ?? {}).includes(`run:${runId}/${key}`) && holds(message, "action_id"),
    PATIENCE_MS,
  );
}

/** Whether a message's blocks hold all these texts. */
export function holds(message: StandInMessage, ...texts: readonly string[]): boolean {
  const json = JSON.stringify(message.blocks);
  return texts.every((text) => json.includes(text));
}

/** Returns the key prefix of the Slack message that holds the run's current prompt. */
function questionOf(run: LoadedRun["run"]): string {
  if (run.status !== "open") return "";
  if (run.phase.name === "waiting") return "card";
  return run.phase.name === "unknown" ? "unknown:" : `${run.phase.name}:${stepOf(run)}:`;
}

function stepOf(run: LoadedRun["run"]): string {
  return run.status === "open" && "step" in run.phase ? run.phase.step : "";
}

/** Waits until `fits` accepts the run, and returns the run. */
export async function seeRun(
  app: ReadyApp,
  runId: string,
  what: string,
  fits: (loaded: LoadedRun) => boolean,
  timeoutMs = 40_000,
): Promise<LoadedRun> {
  return await waitFor(
    `the run ${what}`,
    async () => {
      const loaded = await app.core.runs.get(runId);
      return loaded !== undefined && fits(loaded) ? loaded : undefined;
    },
    { timeoutMs },
  );
}
