import { setTimeout as delay } from "node:timers/promises";
import { isJsonObject, type JsonObject } from "../../../../src/demo/slack/json-object.ts";
import type { StandInMessage, StandInView } from "../../../../src/demo/slack/workspace.ts";
import { waitFor } from "../../../../src/demo/wait-for.ts";
import { ACTIONS, BLOCKS, readTarget, readValue, VIEWS } from "../../../../src/slack/ids.ts";
import { RUNBOOK } from "./rolling-runbook.ts";
import { MEMBERS, type RollingFixture, type Who } from "./rolling-fixture.ts";
import { transitionsOf } from "./transitions.ts";

/** What one person pressed, and what they saw of it. */
export type Pressed = {
  readonly who: Who;
  readonly runId: string;
  /** The gate or the step. */
  readonly what: string;
  /** `done`: the run recorded it. `told`: the person got a private message. Anything else describes a lost click. */
  readonly seen: "done" | "told" | (string & {});
};

/** Scripted users who answer every prompt of a run, until they are stopped. */
export type People = AsyncDisposable & {
  readonly pressed: readonly Pressed[];
  /** Resolves at the moment when the next click is sent. It gives up after half a minute. */
  readonly nextClick: () => Promise<void>;
  /** Resolves when all actions in progress have finished. */
  readonly callOff: () => Promise<void>;
};

/** A click without a response after this many milliseconds is lost. The benchmarks measure response times. */
const RESPONSE_TIMEOUT_MS = 30_000;

/**
 * The buttons that each person presses. Some prompts get two clicks at once, and one person is then told that it is
 * already done.
 */
const JOBS: Readonly<Record<Who, readonly string[]>> = {
  alice: [ACTIONS.manualDone, ACTIONS.approve],
  bob: [ACTIONS.manualDone, ACTIONS.confirmGate],
  carol: [ACTIONS.approve, ACTIONS.confirmGate],
};

/** How long people look at a question before they press, and at a form before they submit it, in milliseconds. */
const THINK_MS = 4000;
const READ_MS = 700;
const POLL_MS = 50;
const MAX_TRIES = 3;

/** The confirmation that a run's starter gets; it is not a response to a click. */
const STARTED = /^Started run `(?<runId>[^`]+)`/u;

/** Starts a run as alice by a command, and returns the reply; replies about her other runs may arrive at the same time. */
export async function startRun(fixture: RollingFixture, cluster: string): Promise<string> {
  const { slack } = fixture;
  const before = slack.ephemerals(MEMBERS.alice).length;
  const command = `runbook ${RUNBOOK} ${cluster}`;
  const { outcome } = await send(fixture, async () => await slack.as(MEMBERS.alice).slash("/vault", command));
  if (outcome !== "acked") return `Slack said of the command: ${outcome}`;
  const response = async (): Promise<string | undefined> => {
    for (const { text } of slack.ephemerals(MEMBERS.alice).slice(before)) {
      const runId = STARTED.exec(text)?.groups?.["runId"];
      if (runId !== undefined && (await clusterOf(fixture, runId)) === cluster) return text;
    }
    return undefined;
  };
  return await waitFor("the answer to the command", response, { timeoutMs: RESPONSE_TIMEOUT_MS }).catch(() => {
    const others = slack
      .ephemerals(MEMBERS.alice)
      .slice(before)
      .filter(({ text }) => !STARTED.test(text));
    return `no run began on ${cluster}; alice read: ${others.map(({ text }) => text).join(" | ")}`;
  });
}

/**
 * Slack may deliver to a connection whose close frame is already on its way, and no app can acknowledge that. Slack
 * then tells the person, who tries once more. There is no second try for anything sent before the SIGTERM or after the
 * replica's exit.
 */
async function send<T extends { readonly outcome: string }>(
  fixture: RollingFixture,
  act: () => Promise<T>,
): Promise<T> {
  const mayMeetClose = fixture.isEnding();
  const first = await act();
  return first.outcome === "dispatch_failed" && mayMeetClose ? await act() : first;
}

/** Starts the scripted users. */
export function callPeople(fixture: RollingFixture): People {
  const ending = new AbortController();
  const pressed: Pressed[] = [];
  let clicking = Promise.withResolvers<void>();
  const clicked = (): void => {
    clicking.resolve();
    clicking = Promise.withResolvers<void>();
  };
  const work = async (who: Who): Promise<void> => {
    const tries = new Map<string, number>();
    while (!ending.signal.aborted) {
      const question = findQuestion(fixture, who, ({ id }) => (tries.get(id) ?? 0) < MAX_TRIES);
      if (question === undefined) {
        await delay(POLL_MS);
        continue;
      }
      await delay(THINK_MS);
      const { runId, what } = targetOf(question.value);
      const seen = await press(fixture, { who, ...question, clicked }).catch(
        (error: unknown) => `no way to go on: ${String(error)}`,
      );
      pressed.push({ who, runId, what, seen });
      // A person who got no response presses again. The run then continues, but the first click still counts as lost.
      const gotResponse = seen === "done" || seen === "told";
      tries.set(question.id, gotResponse ? MAX_TRIES : (tries.get(question.id) ?? 0) + 1);
    }
  };
  const hands = (Object.keys(JOBS) as Who[]).map(work);
  const callOff = async (): Promise<void> => {
    ending.abort();
    await Promise.all(hands);
  };
  return {
    pressed,
    nextClick: async () => await Promise.race([clicking.promise, delay(30_000, undefined, { ref: false })]),
    callOff,
    [Symbol.asyncDispose]: callOff,
  };
}

/** The timeline names a step without its prompt. */
function targetOf(value: string): Pick<Pressed, "runId" | "what"> {
  const { runId, what } = readValue(value);
  return { runId, what: readTarget(what).step };
}

type Question = {
  readonly id: string;
  readonly message: StandInMessage;
  readonly action: string;
  readonly value: string;
};

/** The oldest message with a button for this person that they still want to press. */
function findQuestion(
  { slack }: RollingFixture,
  who: Who,
  wants: (question: Question) => boolean,
): Question | undefined {
  for (const message of slack.messages())
    for (const { action, value } of buttonsOf(message)) {
      const question = { id: `${message.ts} ${action} ${value}`, message, action, value };
      if (JOBS[who].includes(action) && wants(question)) return question;
    }
  return undefined;
}

/** Gives the buttons that stand in a message. */
export function buttonsOf({ blocks }: StandInMessage): readonly { readonly action: string; readonly value: string }[] {
  const elements = blocks.flatMap((block) =>
    Array.isArray(block["elements"]) ? (block["elements"] as unknown[]) : [],
  );
  return elements
    .filter((element): element is JsonObject => isJsonObject(element) && element["type"] === "button")
    .map((button) => ({ action: String(button["action_id"]), value: String(button["value"]) }));
}

type Press = Omit<Question, "id"> & { readonly who: Who; readonly clicked: () => void };

/** Presses and gives what the person saw. The message is the one that they had before them, however old it is by now. */
async function press(
  fixture: RollingFixture,
  { who, message, action, value, clicked }: Press,
): Promise<Pressed["seen"]> {
  const { slack } = fixture;
  const { runId, what } = targetOf(value);
  const refusalCount = refusalsFor(fixture, who);
  const click = send(fixture, async () => await slack.as(MEMBERS[who]).click(message, action, value));
  clicked();
  const { outcome } = await click;
  if (outcome !== "acked") return `Slack said of the click: ${outcome}`;
  if (action !== ACTIONS.confirmGate) return await outcomeOf(fixture, { who, runId, what, told: refusalCount });
  const form = await formOf(fixture, who, refusalCount);
  if (typeof form === "string") return form;
  await delay(READ_MS);
  const values = { [BLOCKS.phrase]: await clusterOf(fixture, runId) };
  const submission = send(fixture, async () => await slack.as(MEMBERS[who]).submit(form.id, values));
  clicked();
  const submitted = await submission;
  if (submitted.outcome === "errors") {
    await slack.as(MEMBERS[who]).close(form.id);
    return "told";
  }
  if (submitted.outcome !== "closed") return `Slack said of the form: ${submitted.outcome}`;
  return await outcomeOf(fixture, { who, runId, what, told: refusalCount });
}

type PendingClick = { readonly who: Who; readonly runId: string; readonly what: string; readonly told: number };

/** Waits until the run has recorded a click, or the person has received a private message. */
async function outcomeOf(
  fixture: RollingFixture,
  { who, runId, what, told: refusalCount }: PendingClick,
): Promise<Pressed["seen"]> {
  const poll = async (): Promise<"done" | "told" | undefined> => {
    const events = (await fixture.store.runs.read(runId)).map(({ event }) => event);
    if (transitionsOf(events).some((each) => each.what === what && each.who === who)) return "done";
    return refusalsFor(fixture, who) > refusalCount ? "told" : undefined;
  };
  return await waitFor("an answer", poll, { timeoutMs: RESPONSE_TIMEOUT_MS }).catch(() => "no answer");
}

/** Waits for the form that a click opens. The person may get a notice or a private message instead, which says why. */
async function formOf(fixture: RollingFixture, who: Who, refusalCount: number): Promise<StandInView | Pressed["seen"]> {
  const shown = (): StandInView | undefined => fixture.slack.views(MEMBERS[who]).at(-1);
  const poll = async (): Promise<StandInView | "told" | undefined> => {
    const modal = shown();
    if (modal?.view["callback_id"] === VIEWS.confirmGate) return modal;
    if (modal === undefined || !JSON.stringify(modal.view).includes("is closed"))
      return refusalsFor(fixture, who) > refusalCount ? "told" : undefined;
    await fixture.slack.as(MEMBERS[who]).close(modal.id);
    return "told";
  };
  return await waitFor("a form", poll, { timeoutMs: RESPONSE_TIMEOUT_MS }).catch(
    () => `no form and no answer, but ${JSON.stringify(shown()?.view["blocks"] ?? "nothing").slice(0, 200)}`,
  );
}

/** Counts the private messages that this person got in response to clicks. */
function refusalsFor({ slack }: RollingFixture, who: Who): number {
  return slack.ephemerals(MEMBERS[who]).filter(({ text }) => !STARTED.test(text)).length;
}

async function clusterOf({ store }: RollingFixture, runId: string): Promise<string> {
  const [first] = await store.runs.read(runId);
  return first?.event.type === "RunStarted" ? first.event.cluster : "";
}
