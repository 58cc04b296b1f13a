import { describe, expect, it, jest } from "@jest/globals";
import * as fc from "fast-check";
import type { Actor } from "../../../src/people/access/person.ts";
import type { Run } from "../../../src/runs/engine/run.ts";
import type { RunRequest, RunStore } from "../../../src/runs/runner/ports.ts";
import type { RunningService } from "../../../src/runs/runner/run-service.ts";
import { FULL_RUN } from "../../support/tiers.ts";
import { settled } from "./manual-time.ts";
import {
  createDeployment,
  eventsOf,
  person,
  runOf,
  type CallOutcome,
  type Fault,
  type StoreMood,
  type Deployment,
  type TownPlan,
} from "./promises-fixture.ts";

/*
 * Checks the promises P1 and P2 on the whole runner: the real engine, language, driver and timeline, with two replicas
 * and two runs that compete for one cluster (promises-fixture.ts).
 * test/runs/engine/promises.core.test.ts checks the engine alone, and test/system/acceptance/chaos checks real
 * processes on a real database.
 */
const SCENARIOS = Number(process.env["SEALWATCH_LIVES"] ?? (FULL_RUN ? 3000 : 1000));
/**
 * Finding the rarest fault takes about 700 scenarios. With this limit, one test run in a million would miss it. The
 * search stops at the first violation.
 */
const SCENARIOS_TO_FIND_A_FAULT = 10_000;

jest.setTimeout(10 * 60_000);

const alice = person("alice", "approver");
const bob = person("bob", "approver");
const carol = person("carol", "approver");
const dave = person("dave", "responder");
const erin = person("erin", "admin");
/**
 * Each run has its own starter. The starters are approvers too, but their approval must not count for their own run.
 */
const STARTERS = [alice, bob] as const;

type Slot = 0 | 1;
type Move = { readonly slot: Slot; readonly run: 0 | 1 } & (
  | { readonly type: "approve"; readonly by: Actor; readonly phrase: string }
  | { readonly type: "agree" }
  | { readonly type: "answer"; readonly request: "reject" | "retry" | "mark-done" | "abort" | "break-lock" | "skip" }
  | { readonly type: "later"; readonly milliseconds: number }
  | { readonly type: "clock"; readonly milliseconds: number }
  | { readonly type: "facts"; readonly voters: number }
  | { readonly type: "wake" }
);

const common = { slot: fc.constantFrom<Slot>(0, 1), run: fc.constantFrom<0 | 1>(0, 0, 1) };
const move: fc.Arbitrary<Move> = fc.oneof(
  { weight: 5, arbitrary: fc.record({ ...common, type: fc.constant("agree" as const) }) },
  {
    weight: 3,
    arbitrary: fc.record({
      ...common,
      type: fc.constant("approve" as const),
      by: fc.constantFrom(alice, bob, carol, dave),
      phrase: fc.constantFrom("prod", "prod", "prod", "stage"),
    }),
  },
  {
    weight: 4,
    arbitrary: fc.record({
      ...common,
      type: fc.constant("answer" as const),
      request: fc.constantFrom("retry", "retry", "retry", "reject", "mark-done", "abort", "break-lock", "skip"),
    }),
  },
  {
    weight: 4,
    arbitrary: fc.record({
      ...common,
      type: fc.constant("later" as const),
      milliseconds: fc.constantFrom(1000, 2000, 7000, 31_000, 31_000, 11 * 60_000, 16 * 60_000),
    }),
  },
  {
    weight: 1,
    arbitrary: fc.record({
      ...common,
      type: fc.constant("clock" as const),
      milliseconds: fc.constantFrom(-20 * 60_000, -40_000, 40_000, 20 * 60_000, 0),
    }),
  },
  {
    weight: 1,
    arbitrary: fc.record({ ...common, type: fc.constant("facts" as const), voters: fc.constantFrom(3, 4) }),
  },
  { weight: 1, arbitrary: fc.record({ ...common, type: fc.constant("wake" as const) }) },
);

type Scenario = TownPlan & { readonly moves: readonly Move[] };

const anyScenario: fc.Arbitrary<Scenario> = fc.record({
  fates: fc.array(fc.record({ point: fc.integer({ min: 0, max: 24 }), wakes: fc.boolean() }), { maxLength: 4 }),
  moods: fc.array(fc.constantFrom<StoreMood>("well", "well", "well", "well", "well", "well", "fails", "fails-after"), {
    maxLength: 60,
  }),
  moves: fc.array(move, { minLength: 6, maxLength: 24 }),
  answers: fc.array(fc.constantFrom<CallOutcome>("good", "lost-done", "lost-not-done", "denied"), {
    minLength: 1,
    maxLength: 4,
  }),
  probeKnows: fc.constantFrom(true, true, false),
  effect: fc.constantFrom("once", "once", "idempotent"),
});

/** Counts over all scenarios, so that a property that never gets near a call does not pass unnoticed. */
const seen = {
  calls: 0,
  secondCalls: 0,
  deaths: 0,
  woken: 0,
  failures: 0,
  interrupted: 0,
  aborted: 0,
  locksLost: 0,
  waited: 0,
};

/** Runs a scenario to its end, and describes the first broken promise. */
async function firstViolation(given: Scenario, fault?: Fault): Promise<string | undefined> {
  const deployment = createDeployment(given, fault);
  const runs: (string | undefined)[] = [undefined, undefined];
  for (const [index, by] of STARTERS.entries()) {
    const service = await deployment.replica(index as Slot);
    const inputs = { cluster: "prod", peer: `vault-${index}` };
    void service.start({ runbook: "lost-peer", inputs, by, origin: { surface: "cli" } }).catch(() => {});
    await settled();
  }
  for (const { id } of await deployment.truth.list({ limit: 10 })) {
    const run = await runOf(deployment.truth, id);
    if (run.status !== "none") runs[run.startedBy.id === alice.id ? 0 : 1] = id;
  }
  for (const each of given.moves) {
    // Replaces any replica that has died, so that both are running before each move.
    for (const slot of [0, 1] as const) await deployment.replica(slot);
    await makeMove(each, { service: await deployment.replica(each.slot), runId: runs[each.run], town: deployment });
    await settled();
  }
  await endWell(deployment);
  return await evaluate(deployment, given);
}

/** Stops the faults, wakes all replicas and lets time pass, so that every run ends unless it waits for people. */
async function endWell(deployment: Deployment): Promise<void> {
  deployment.settleDown();
  deployment.wakeAll();
  for (const slot of [0, 1] as const) await deployment.replica(slot);
  for (const wait of [31_000, 3000, 45 * 60_000, 3000, 180_000, 3000, 3000])
    await deployment.time[wait > 10_000 ? "leap" : "advance"](wait);
}

type Moving = { readonly service: RunningService; readonly runId: string | undefined; readonly town: Deployment };

async function makeMove(given: Move, { service, runId, town: deployment }: Moving): Promise<void> {
  const { type, slot } = given;
  if (type === "later")
    return await deployment.time[given.milliseconds > 10_000 ? "leap" : "advance"](given.milliseconds);
  if (type === "clock") return void (deployment.skew[slot] = given.milliseconds);
  if (type === "wake") return deployment.wakeAll();
  if (type === "facts") return void (deployment.facts.voters = given.voters);
  if (runId === undefined) return;
  const run = await runOf(deployment.truth, runId);
  const gateId = run.status === "none" ? "" : (run.gates.at(-1)?.gate.id ?? "");
  // The request is not awaited, because a replica that dies never responds. Errors from a failing store are expected.
  const send = (request: RunRequest): void => void service.request(request).catch(() => {});
  if (type === "approve") return send({ type, runId, gateId, by: given.by, phrase: given.phrase });
  if (type === "agree") {
    for (const by of [alice, bob, carol]) send({ type: "approve", runId, gateId, by, phrase: "prod" });
    return;
  }
  const { request } = given;
  const by = request === "break-lock" ? erin : carol;
  if (request === "reject") return send({ type: request, runId, gateId, by, reason: "no" });
  if (request === "abort" || request === "break-lock") return send({ type: request, runId, by, reason: "why" });
  send({ type: request, runId, step: "remove", by, reason: "why" });
}

/** Describes the first promise that the deployment has broken, or returns undefined. */
async function evaluate(deployment: Deployment, { effect }: Scenario): Promise<string | undefined> {
  if (!deployment.isQuiet()) return "the instances take a run from each other for ever";
  const listed = await deployment.truth.list({ limit: 10 });
  const wrong =
    wrongCalls(deployment, effect) ??
    (await firstOf(
      listed.map(async ({ id }) => (await wrongTimeline(deployment, id)) ?? (await wrongEnd(deployment, id))),
    ));
  seen.calls += deployment.calls.length;
  seen.secondCalls += deployment.calls.length - new Set(deployment.calls.map(({ runId }) => runId)).size;
  seen.deaths += deployment.counts.deaths;
  seen.woken += deployment.counts.woken;
  seen.failures += deployment.counts.failures;
  return wrong;
}

async function firstOf(all: readonly Promise<string | undefined>[]): Promise<string | undefined> {
  return (await Promise.all(all)).find((wrong) => wrong !== undefined);
}

function wrongCalls({ calls }: Deployment, effect: Scenario["effect"]): string | undefined {
  const left = calls.find(({ wrong }) => wrong !== undefined);
  if (left !== undefined) return `a call left although ${left.wrong}`;
  if (new Set(calls.map(({ attempt }) => attempt)).size < calls.length) return "one attempt was called twice";
  const gates = calls.map(({ runId, gate }) => `${runId} ${gate}`);
  return effect === "once" && new Set(gates).size < calls.length ? "one approval was called on twice" : undefined;
}

async function wrongTimeline({ truth, calls }: Deployment, runId: string): Promise<string | undefined> {
  if ((await truth.verify(runId)) !== undefined) return "the chain is broken";
  const events = await eventsOf(truth, runId);
  const starter = events[0]?.type === "RunStarted" ? events[0].by.id : "";
  for (const { gate } of calls.filter((call) => call.runId === runId)) {
    const voters = events.flatMap((event) => (event.type === "GateVoted" && event.gate === gate ? [event.by.id] : []));
    if (!events.some((event) => event.type === "GateAgreed" && event.gate === gate))
      return `${gate} was never agreed to`;
    if (new Set(voters).size < 2) return `${gate} was agreed to by too few`;
    if (voters.includes(starter)) return `${gate} was agreed to by who started the run`;
    if (voters.some((name) => ![alice, bob, carol].some(({ id }) => id === name)))
      return `${gate}: a vote of someone who may not`;
  }
  const cancelled = events.findIndex(({ type }) => type === "CancelBegun");
  if (cancelled >= 0 && events.slice(cancelled).some(({ type }) => type === "StepAttempted"))
    return "an aborted run attempted a call";
  const count = (type: string): number => events.filter((event) => event.type === type).length;
  seen.interrupted += events.filter((event) => event.type === "ProbeBegun" && event.cause === "interrupted").length;
  seen.aborted += count("CancelBegun");
  seen.locksLost += count("LockLost");
  seen.waited += count("LockAwaited");
  return undefined;
}

/** The phases in which a run may stay indefinitely, because it waits for people. */
const FOR_PEOPLE = ["gate", "stuck", "unknown"];

async function wrongEnd({ truth, locks }: Deployment, runId: string): Promise<string | undefined> {
  const run: Run = await runOf(truth, runId);
  const [held] = await locks.list();
  if (run.status === "none") return "a run is gone";
  if (run.status === "finished") return held?.runId === runId ? "a run that ended has the lock" : undefined;
  if (run.cancelling !== undefined) return "an abort does not end";
  // Known limitation: if an admin's process is paused while it releases a lock, it can later take that lock from a run
  // that has acquired it again. That run sends no call, because each call checks the lock in the store (`wrongCalls`
  // verifies this). People must break the lock again.
  const wasBroken = (await eventsOf(truth, runId)).some(({ type }) => type === "LockLost");
  if (run.locked && held?.runId !== runId && !wasBroken) return "a run believes to have the lock";
  if (run.phase.name === "locking")
    return held === undefined || held.runId === runId ? "a run waits for a lock that is free" : undefined;
  return FOR_PEOPLE.includes(run.phase.name) ? undefined : `a run stands at ${run.phase.name} for ever`;
}

describe("whatever dies, sleeps, fails or is set, and whenever", () => {
  it("P1 and P2: no call without its own approval, its lock and its run, none twice, and no run is left behind", async () => {
    const began = performance.now();
    await fc.assert(
      fc.property(anyScenario, async (given) => {
        expect(await firstViolation(given)).toBeUndefined();
      }),
      { numRuns: SCENARIOS, endOnFailure: process.env["SEALWATCH_SHRINK"] === undefined },
    );
    process.stdout.write(
      `${SCENARIOS} scenarios in ${Math.round((performance.now() - began) / 1000)} s: ${JSON.stringify(seen)}\n`,
    );
    for (const [what, count] of Object.entries(seen))
      expect(`${what}: ${count > SCENARIOS / 100}`).toBe(`${what}: true`);
  });
});

/** Plausible bugs in the store that the driver uses. */
const FAULTS: readonly { readonly name: string; readonly fault: Fault }[] = [
  {
    name: "appends whatever others appended meanwhile",
    fault: {
      runs: (truth) => ({
        ...truth,
        append: async (id, _expected, events, summary) =>
          await truth.append(id, (await truth.read(id)).length, events, summary),
      }),
    },
  },
  { name: "reads what was true when the call was announced", fault: { runs: readsWhatWas } },
  {
    name: "gives the lock to everybody",
    fault: {
      locks: (truth) => ({
        ...truth,
        acquire: async (cluster, runId, at) => {
          await truth.acquire(cluster, runId, at);
          return { runId, since: at };
        },
        list: async () => [],
      }),
    },
  },
  {
    name: "forgets the answer of a call",
    fault: {
      runs: (truth) => ({
        ...truth,
        append: async (id, expected, events, summary) => {
          if (events.some((event) => event.type === "ProbeBegun" && event.cause === "verify")) return;
          await truth.append(id, expected, events, summary);
        },
      }),
    },
  },
];

function readsWhatWas(truth: RunStore, holder: string): RunStore {
  const then = new Map<string, Awaited<ReturnType<RunStore["read"]>>>();
  return {
    ...truth,
    read: async (id) => {
      const stored = then.get(id) ?? (await truth.read(id));
      const last = stored.at(-1)?.event;
      if (last?.type === "StepAttempted" && last.attempt.holder === holder) then.set(id, stored);
      return stored;
    },
  };
}

describe("the witness", () => {
  // Verifies that the test above can detect these bugs. Finding the rarest one can take thousands of scenarios.
  (FULL_RUN ? it : it.skip).each(FAULTS)("would see it when a store $name", async ({ fault }) => {
    const search = fc.assert(
      fc.property(anyScenario, async (given) => (await firstViolation(given, fault)) === undefined),
      { numRuns: SCENARIOS_TO_FIND_A_FAULT, endOnFailure: true },
    );
    await expect(search).rejects.toThrow(Error);
  });
});
