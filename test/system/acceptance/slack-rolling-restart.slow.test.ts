import { expect, it } from "@jest/globals";
import { waitFor } from "../../../src/demo/wait-for.ts";
import { describeWith } from "../../support/real.ts";
import { PREFIX } from "./rolling/rolling-runbook.ts";
import { CLUSTERS, startRollingFixture, type RollingFixture } from "./rolling/rolling-fixture.ts";
import { callPeople, startRun, type People, type Pressed } from "./rolling/scripted-people.ts";
import { transitionsOf } from "./rolling/transitions.ts";
import { watchTruth, type Mismatch } from "./rolling/truth-watch.ts";

/*
 * Two replicas on one PostgreSQL are replaced one after the other, twice, each at the moment of a click. Meanwhile
 * three people answer the runs' prompts: gates for one approver, gates at which two type the cluster's name, and manual
 * tasks. Some press the same button at the same time.
 */
/** How long Slack may show an outdated state after a change. */
const TRUE_WITHIN_MS = 5000;
/**
 * After this many edits within a minute, the sender spreads further edits over that minute to stay within Slack's
 * limit. These users cause about seventy edits a minute, so a sender reaches the limit when its successor is slow to
 * start.
 */
const BURST = { edits: 24, windowMs: 61_000 };
const REPLACEMENTS = 4;
/** From this replacement on, Slack delivers everything twice. */
const TWICE_FROM = 2;

describeWith(["postgresql"], "a rolling restart of two replicas in the middle of gates", () => {
  it("loses and doubles no click, and leaves no message untrue for more than five seconds while the rate limit allows an edit", async () => {
    await using fixture = await startRollingFixture();
    await using watch = watchTruth(fixture);
    await using people = callPeople(fixture);
    const starter = keepStarting(fixture);
    for (let replacement = 0; replacement < REPLACEMENTS; replacement += 1) {
      if (replacement === TWICE_FROM) fixture.slack.deliverTwice(true);
      await people.nextClick();
      await fixture.replace(replacement % 2 === 0 ? 0 : 1);
    }
    await starter.callOff();
    await allEnded(fixture);
    await people.callOff();
    await waitFor("messages that are true", async () => (watch.now().length === 0 ? true : undefined), {
      timeoutMs: BURST.windowMs + TRUE_WITHIN_MS,
    }).catch(() => undefined);
    const untrue = await watch.end();
    process.stdout.write(`${summary(fixture, people, untrue)}\n`);

    expect({
      notStarted: starter.answers().filter((response) => !response.startsWith("Started run")),
      lost: lostOf(people.pressed),
      untrue: untrue.filter((each) => each.ms > allowedMs(fixture, each)).map(({ what, ms }) => `${what}: ${ms} ms`),
      ...(await evaluateRuns(fixture, people.pressed)),
      errors: errorsIn(fixture.output()),
    }).toEqual({
      notStarted: [],
      lost: [],
      untrue: [],
      unfinished: [],
      brokenChains: [],
      doubled: [],
      unpressed: [],
      calls: [],
      errors: [],
    });
    // The test would prove little if nobody clicked during the restarts.
    expect(people.pressed.length).toBeGreaterThanOrEqual(2 * REPLACEMENTS);
    expect(people.pressed.some(({ seen }) => seen === "told")).toBe(true);
  }, 360_000);
});

/**
 * Returns how long Slack may stay outdated. Each replacement except the first stops the sender, and the edit count then
 * starts anew on the other replica.
 */
function allowedMs({ slack, took }: RollingFixture, { ms, until }: Mismatch): number {
  const began = until - ms;
  const takenOverAt = took.slice(1).findLast(({ at, end }) => at + end <= began)?.at ?? 0;
  const from = Math.max(takenOverAt, began - BURST.windowMs);
  const edits = slack.calls().filter(({ method, at }) => method === "chat.update" && at >= from && at < until);
  return TRUE_WITHIN_MS + (edits.length >= BURST.edits ? BURST.windowMs : 0);
}

/** Lets alice start a run on each cluster, and another as soon as it ended, until she is called off. */
function keepStarting(fixture: RollingFixture) {
  const ending = new AbortController();
  const responses: string[] = [];
  const starting = CLUSTERS.map(async (cluster) => {
    do {
      fixture.clusters.get(cluster)?.setLeases({ total: 1, irrevocable: {}, ids: [`${PREFIX}/one`] });
      responses.push(await startRun(fixture, cluster));
      await allEnded(fixture, cluster);
    } while (!ending.signal.aborted);
  });
  return {
    answers: (): readonly string[] => responses,
    callOff: async (): Promise<void> => {
      ending.abort();
      await Promise.all(starting);
    },
  };
}

async function allEnded({ store }: RollingFixture, cluster?: string): Promise<void> {
  const open = async () =>
    await store.runs.list({ open: true, limit: 100, ...(cluster === undefined ? {} : { cluster }) });
  // The timeout is ignored here, because the final assertion reports an unfinished run with all its details.
  await waitFor("the end of all runs", async () => ((await open()).length === 0 ? true : undefined), {
    timeoutMs: 60_000,
    everyMs: 100,
  }).catch(() => undefined);
}

/** On a busy machine a replica that starts may wait too long for its first connection to PostgreSQL; it tries again. */
function errorsIn(output: string): readonly string[] {
  const errors = output.match(/.*(?:"level":[56]0|unhandled|uncaught).*/giu) ?? [];
  return errors.filter((line) => !line.includes("Connection terminated due to connection timeout"));
}

/** The clicks that got no response, one line each: the CI's report shows only the first lines of a difference. */
function lostOf(pressed: readonly Pressed[]): readonly string[] {
  const lost = pressed.filter(({ seen }) => seen !== "done" && seen !== "told");
  return lost.map((each) => `${each.seen}: ${nameOf(each)}`);
}

/** Compares what people pressed with the timelines, and the timelines with the calls that reached the clusters. */
async function evaluateRuns({ store, clusters }: RollingFixture, pressed: readonly Pressed[]) {
  const done = new Set(pressed.filter(({ seen }) => seen === "done").map(nameOf));
  const found: string[] = [];
  const listed = await store.runs.list({ limit: 100 });
  const brokenChains: string[] = [];
  for (const { id } of listed) {
    const events = (await store.runs.read(id)).map(({ event }) => event);
    found.push(...transitionsOf(events).map((transition) => nameOf({ ...transition, runId: id })));
    if ((await store.runs.verify(id)) !== undefined) brokenChains.push(id);
  }
  return {
    unfinished: listed
      .filter(({ summary: { state } }) => state !== "resolved")
      .map(({ id, summary: { state } }) => ({ id, state })),
    brokenChains,
    doubled: found.filter((name, index) => found.indexOf(name) !== index),
    unpressed: [...found.filter((name) => !done.has(name)), ...[...done].filter((name) => !found.includes(name))],
    calls: [...clusters].flatMap(([name, { calls }]) => {
      const runs = listed.filter(({ summary: { cluster } }) => cluster === name).length;
      const revoked = calls.filter(({ method, path }) => method !== "GET" && path.includes("revoke-prefix")).length;
      return revoked === runs ? [] : [`${name}: ${revoked} calls of ${runs} runs`];
    }),
  };
}

const nameOf = ({ who, runId, what }: { who: string; runId: string; what: string }): string =>
  `${who} ${runId} ${what}`;

function summary({ slack, took }: RollingFixture, { pressed }: People, untrue: readonly Mismatch[]): string {
  const count = (seen: string): number => pressed.filter((each) => each.seen === seen).length;
  const calls = (method: string) => slack.calls().filter((call) => call.method === method);
  const minute = Math.max(...calls("chat.update").map((call) => since(calls("chat.update"), call.at)));
  const refused = slack
    .calls()
    .filter(({ ok }) => !ok)
    .map(({ method, error }) => `${method} ${error}`);
  return [
    `rolling restart: ${pressed.length} answers, ${count("done")} done, ${count("told")} told why not; longest untrue:`,
    ...untrue.slice(0, 5).map(({ what, ms }) => `${Math.round(ms)} ms: ${what}`),
    `a replica ended and began anew in ${took.map(({ end, begin }) => `${end} + ${begin}`).join(", ")} ms`,
    `${calls("chat.postMessage").length} posts, ${calls("chat.update").length} edits (${minute} in one minute), refused: ${refused.join(", ")}`,
  ].join("\n  ");
}

function since(calls: readonly { readonly at: number }[], at: number): number {
  return calls.filter((call) => call.at >= at && call.at < at + 60_000).length;
}
