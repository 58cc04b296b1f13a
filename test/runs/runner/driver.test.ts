import { describe, expect, it } from "@jest/globals";
import type { Timers } from "../../../src/lib/clock.ts";
import { FailureError } from "../../../src/lib/failure.ts";
import type { RunStore } from "../../../src/runs/runner/ports.ts";
import { settled, T0, type ManualTime } from "./manual-time.ts";
import {
  ABSENT,
  alice,
  approved,
  expectAccepted,
  bob,
  createRunnerFixture,
  eventTypes,
  openRun,
  REMOVE,
  runbookOf,
  phaseOrResult,
  started,
  voters,
} from "./runner-fixture.ts";

const SECOND = 1000;
const MINUTE = 60_000;
const WATCHED = {
  id: "gone",
  manual: "Is it gone?",
  watch: { check: "test.peers", until: "!result.known", every: "3s" },
};

describe("an instance that carries runs", () => {
  it("drives a run to its end: plans, asks, calls once, sees the effect", async () => {
    const fixture = createRunnerFixture();
    const first = await fixture.begun();
    const runId = await started(first);
    expect(await phaseOrResult(first, runId)).toBe("gate");
    await approved(first, runId);
    expect(await phaseOrResult(first, runId)).toBe("resolved");
    expect(fixture.asked).toEqual(["preconditions", "preconditions", "perform", "probe", "read"]);
  });

  it("polls once in the step's interval, whatever else wakes the run", async () => {
    const fixture = createRunnerFixture(runbookOf(ABSENT));
    const first = await fixture.begun();
    const runId = await started(first);
    expect(fixture.asked).toEqual(["read"]);
    await fixture.time.advance(4999);
    expect(fixture.asked).toHaveLength(1);
    await fixture.time.advance(1);
    expect(fixture.asked).toHaveLength(2);
    await fixture.time.advance(10 * SECOND);
    expect(fixture.asked).toHaveLength(4);
    expect(await eventTypes(fixture, runId)).toEqual(["RunStarted", "StepStarted", "WaitBegun", "Polled"]);
  });

  it("checks every second whether a call took effect that is not seen yet", async () => {
    const fixture = createRunnerFixture();
    fixture.outside.perform = async () => ({});
    const first = await fixture.begun();
    const runId = await started(first);
    await approved(first, runId);
    await fixture.time.advance(3 * SECOND);
    expect(fixture.asked.filter((what) => what === "probe")).toHaveLength(4);
    fixture.outside.probe = async () => ({ verdict: "done", evidence: "it is gone" });
    fixture.outside.read = async () => ({ known: false });
    await fixture.time.advance(SECOND);
    expect(await phaseOrResult(first, runId)).toBe("resolved");
    expect(fixture.asked.filter((what) => what === "perform")).toHaveLength(1);
  });

  it("cancels a read that takes longer than 10 s, and pauses before the next", async () => {
    const fixture = createRunnerFixture(runbookOf(ABSENT));
    fixture.outside.read = hanging;
    const first = await fixture.begun();
    const runId = await started(first);
    await fixture.time.advance(10 * SECOND);
    expect(fixture.asked).toHaveLength(1);
    expect((await openRun(first, runId)).phase).toMatchObject({ progress: "its time was over" });
    await fixture.time.advance(4999);
    expect(fixture.asked).toHaveLength(1);
    await fixture.time.advance(1);
    expect(fixture.asked).toHaveLength(2);
    await first.service.stop();
    expect(fixture.time.pending()).toBe(0);
  });

  it.each(["cli", "schedule"] as const)("tells an action whether its run is scheduled: %s", async (surface) => {
    const [fixture, seen] = [createRunnerFixture(), [] as unknown[]];
    fixture.outside.perform = async (_signal, _progress, isScheduled) => {
      seen.push(isScheduled);
      return {};
    };
    const first = await fixture.begun();
    await approved(first, await started(first, surface));
    expect(seen).toEqual([surface === "schedule"]);
  });

  it("cancels a call that takes longer than 30 s, and probes for its effect instead of calling again", async () => {
    const fixture = createRunnerFixture();
    fixture.outside.perform = hanging;
    const first = await fixture.begun();
    const runId = await started(first);
    await approved(first, runId);
    await fixture.time.advance(29_999);
    expect(await phaseOrResult(first, runId)).toBe("attempted");
    await fixture.time.advance(1);
    expect((await openRun(first, runId)).phase).toMatchObject({ name: "probing", cause: "no-answer" });
    await fixture.time.advance(MINUTE);
    expect(fixture.asked.filter((what) => what === "perform")).toHaveLength(1);
    expect((await openRun(first, runId)).phase).toMatchObject({ name: "gate", gate: { id: "remove.2", votes: [] } });
  });

  /** The process stalls for a minute during every limit in running time. */
  function stallDuringLimits({ timers }: ManualTime): void {
    const limit: Timers["after"] = (milliseconds, callback) => timers.after(milliseconds + MINUTE, callback);
    Object.assign(timers, { limit });
  }

  it("gives a read the time of a stall back (P20)", async () => {
    const fixture = createRunnerFixture(runbookOf(ABSENT));
    stallDuringLimits(fixture.time);
    const signals: AbortSignal[] = [];
    fixture.outside.read = async (signal) => {
      signals.push(signal);
      return await hanging(signal);
    };
    await started(await fixture.begun());

    await fixture.time.advance(30 * SECOND);

    expect(signals.map(({ aborted }) => aborted)).toEqual([false]);
  });

  it("ends a call on time despite a stall, and does not make it again (P20)", async () => {
    const fixture = createRunnerFixture();
    stallDuringLimits(fixture.time);
    fixture.outside.perform = hanging;
    const first = await fixture.begun();
    const runId = await started(first);
    await approved(first, runId);

    await fixture.time.leap(30 * SECOND);

    expect((await openRun(first, runId)).phase).toMatchObject({ name: "probing", cause: "no-answer" });
    await fixture.time.advance(2 * MINUTE);
    expect(fixture.asked.filter((what) => what === "perform")).toHaveLength(1);
  });

  it("cancels what is no longer wanted, and does not record its late result", async () => {
    const fixture = createRunnerFixture(runbookOf(WATCHED, ABSENT));
    const signals: AbortSignal[] = [];
    const late = Promise.withResolvers<{ known: boolean }>();
    fixture.outside.read = async (signal) => {
      signals.push(signal);
      return signals.length === 1 ? await late.promise : { known: true };
    };
    const first = await fixture.begun();
    const runId = await started(first);
    await expectAccepted(first, { type: "skip", runId, step: "gone", by: alice, reason: "it is known to be gone" });
    expect(signals.map(({ aborted }) => aborted)).toEqual([true, false]);
    const before = await eventTypes(fixture, runId);
    late.resolve({ known: false });
    await settled();
    expect(await eventTypes(fixture, runId)).toEqual(before);
    expect((await openRun(first, runId)).phase).toMatchObject({ name: "waiting", step: "absent" });
  });

  it("cancels the reads of a run that was aborted", async () => {
    const fixture = createRunnerFixture(runbookOf(ABSENT));
    let signal: AbortSignal | undefined;
    fixture.outside.read = async (given) => {
      signal = given;
      return await hanging(given);
    };
    const first = await fixture.begun();
    const runId = await started(first);
    await expectAccepted(first, { type: "abort", runId, by: alice, reason: "enough" });
    expect(signal?.aborted).toBe(true);
    // Only the sweep of the open runs is left.
    expect(fixture.time.pending()).toBe(1);
  });

  it("closes a gate at its expiry, not before and without a click", async () => {
    const fixture = createRunnerFixture();
    const first = await fixture.begun();
    const runId = await started(first);
    await fixture.time.advance(15 * MINUTE - 1);
    expect(await phaseOrResult(first, runId)).toBe("gate");
    await fixture.time.advance(1);
    expect(await phaseOrResult(first, runId)).toBe("stuck");
    expect(await eventTypes(fixture, runId)).toContain("GateExpired");
  });

  it("ends a wait at its deadline, though the check hangs", async () => {
    const fixture = createRunnerFixture(runbookOf({ ...ABSENT, timeout: "7s" }));
    fixture.outside.read = hanging;
    const first = await fixture.begun();
    const runId = await started(first);
    await fixture.time.advance(7 * SECOND);
    expect((await openRun(first, runId)).phase).toMatchObject({
      name: "stuck",
      failure: { message: 'waited 7s in vain for "absent" (test.peers); last seen: nothing' },
    });
  });

  it("says once that a run's cluster is not configured any more, and leaves the run open", async () => {
    const fixture = createRunnerFixture(runbookOf(ABSENT));
    const first = await fixture.begun();
    const runId = await started(first);
    await first.service.stop();
    const event = (await fixture.store.runs.read(runId))[0]?.event;
    if (event?.type !== "RunStarted") throw new Error("no start");
    await fixture.store.runs.append(
      "R-stage",
      0,
      [
        { ...event, runId: "R-stage", cluster: "stage" },
        { type: "StepStarted", at: T0, step: "absent", title: "t" },
        { type: "CheckRequested", at: T0, step: "absent", call: { name: "test.peers", with: {} } },
      ],
      {
        runbook: "lost-peer",
        cluster: "stage",
        state: "running",
        phase: "checking",
        startedAt: T0,
        startedBy: "alice",
        finishedAt: undefined,
        drill: false,
        driver: event.driver,
      },
    );
    await fixture.begun(1);
    await fixture.time.advance(10 * SECOND);
    expect(fixture.logged.filter((line) => line.includes("not configured any more"))).toHaveLength(1);
  });
});

describe("a cluster that leaves the configuration and comes back", () => {
  it("lets its run wait, and go on where it was", async () => {
    const fixture = createRunnerFixture(runbookOf(ABSENT));
    const first = await fixture.begun();
    const runId = await started(first);
    const [name = "", cluster] = [...fixture.clusters][0] ?? [];
    fixture.clusters.clear();
    await fixture.time.advance(10 * SECOND);
    const requestCount = fixture.asked.length;
    await fixture.time.advance(10 * SECOND);
    expect(fixture.asked).toHaveLength(requestCount);

    if (cluster !== undefined) fixture.clusters.set(name, cluster);
    await fixture.time.advance(10 * SECOND);

    expect(fixture.asked.length).toBeGreaterThan(requestCount);
    expect(await phaseOrResult(first, runId)).toBe("waiting");
    expect(fixture.logged.filter((line) => line.includes("not configured any more"))).toHaveLength(1);
  });
});

describe("an instance that is stopped", () => {
  it("cancels reads at once, records nothing of them and leaves no timer", async () => {
    const fixture = createRunnerFixture(runbookOf(ABSENT));
    fixture.outside.read = hanging;
    const first = await fixture.begun();
    const runId = await started(first);
    await first.service.stop();
    expect(fixture.time.pending()).toBe(0);
    expect(await eventTypes(fixture, runId)).toEqual(["RunStarted", "StepStarted", "WaitBegun"]);
  });

  it.each([
    { name: "between two polls", steps: [ABSENT] },
    { name: "at a gate", steps: [REMOVE] },
  ])("leaves no timer $name", async ({ steps }) => {
    const fixture = createRunnerFixture(runbookOf(...steps));
    const first = await fixture.begun();
    await started(first);
    expect(fixture.time.pending()).toBeGreaterThan(1);
    await first.service.stop();
    expect(fixture.time.pending()).toBe(0);
  });

  it("waits for a call that is under way, does not abort it, and records its response", async () => {
    const fixture = createRunnerFixture();
    const call = Promise.withResolvers<Record<string, never>>();
    let signal: AbortSignal | undefined;
    fixture.outside.perform = async (given) => {
      signal = given;
      return await call.promise;
    };
    const first = await fixture.begun();
    const runId = await started(first);
    await approved(first, runId);
    let stopped = false;
    const stopping = first.service.stop().then(() => (stopped = true));
    await settled();
    expect(stopped).toBe(false);
    expect(signal?.aborted).toBe(false);
    call.resolve({});
    await stopping;
    expect((await eventTypes(fixture, runId)).slice(-2)).toEqual(["StepAttempted", "ProbeBegun"]);
  });

  it("waits for the call of a run that was aborted meanwhile", async () => {
    const fixture = createRunnerFixture();
    const call = Promise.withResolvers<Record<string, never>>();
    fixture.outside.perform = async () => await call.promise;
    const first = await fixture.begun();
    const runId = await started(first);
    await approved(first, runId);
    await expectAccepted(first, { type: "abort", runId, by: alice, reason: "enough" });
    let stopped = false;
    const stopping = first.service.stop().then(() => (stopped = true));
    await settled();
    expect(stopped).toBe(false);
    call.resolve({});
    await stopping;
    expect(fixture.time.pending()).toBe(0);
  });

  it("leaves, so that another takes the run over at once", async () => {
    const fixture = createRunnerFixture(runbookOf(ABSENT));
    const first = await fixture.begun(1);
    const runId = await started(first);
    await first.service.stop();
    const second = await fixture.begun(2);
    expect(await openRun(second, runId)).toMatchObject({ driver: "host:2:x" });
  });
});

describe("a store that fails", () => {
  it("gets a call's response again and again until it takes it, and the call is made once", async () => {
    const fixture = createRunnerFixture();
    const { runs, fail } = failing(fixture.store.runs);
    const first = await fixture.begun(1, runs);
    const runId = await started(first);
    fixture.outside.perform = async () => {
      fail("append", 3);
      return {};
    };
    fixture.outside.probe = async () => ({ verdict: "done", evidence: "gone" });
    fixture.outside.read = async () => ({ known: false });
    await approved(first, runId);
    expect(await phaseOrResult(first, runId)).toBe("attempted");
    await fixture.time.advance(3 * SECOND);
    expect(await phaseOrResult(first, runId)).toBe("resolved");
    expect(fixture.asked.filter((what) => what === "perform")).toHaveLength(1);
    expect(fixture.logged.filter((line) => line.startsWith("cannot record an answer"))).toHaveLength(3);
  });

  it("that cannot be read for a moment after a poll does not end the polling", async () => {
    const fixture = createRunnerFixture(runbookOf(ABSENT));
    const { runs, fail } = failing(fixture.store.runs);
    const first = await fixture.begun(1, runs);
    await started(first);
    await fixture.time.advance(4 * SECOND);
    // From the second poll on, every read of the store fails for some seconds.
    fail("read", Number.POSITIVE_INFINITY);
    await fixture.time.advance(8 * SECOND);
    fail("read", 0);
    const polled = fixture.asked.length;
    await fixture.time.advance(15 * SECOND);
    expect(fixture.asked.length).toBeGreaterThanOrEqual(polled + 2);
  });

  it.each([1, 2, 3, 4, 5, 6])("at the %i. read after a poll goes on polling", async (nth) => {
    const fixture = createRunnerFixture(runbookOf(ABSENT));
    const { runs, fail } = failing(fixture.store.runs);
    const first = await fixture.begun(1, runs);
    await started(first);
    await fixture.time.advance(4999);
    fail("read", 1, nth);
    await fixture.time.advance(15 * SECOND);
    expect(fixture.asked.length).toBeGreaterThanOrEqual(3);
  });

  it("that cannot be listed for a moment is listed again", async () => {
    const fixture = createRunnerFixture(runbookOf(ABSENT));
    const first = await fixture.begun(1);
    await started(first);
    await first.service.stop();
    fixture.asked.length = 0;
    const { runs, fail } = failing(fixture.store.runs);
    fail("list", 1);
    await fixture.begun(2, runs);
    expect(fixture.asked).toEqual([]);
    await fixture.time.advance(2 * SECOND);
    expect(fixture.asked).toEqual(["read"]);
  });
});

describe("instances side by side", () => {
  it("take over the run of a dead one at the next sweep, and go on where it stood", async () => {
    const fixture = createRunnerFixture();
    const first = await fixture.begun(1);
    const runId = await started(first);
    const second = await fixture.begun(2);
    expect(await openRun(second, runId)).toMatchObject({ driver: "host:1:x" });
    fixture.alive.delete(1);
    await fixture.time.advance(2 * SECOND);
    expect(await openRun(second, runId)).toMatchObject({ driver: "host:2:x", phase: { name: "gate" } });
    await approved(second, runId);
    await fixture.time.advance(2 * SECOND);
    expect(await phaseOrResult(second, runId)).toBe("resolved");
  });

  it("never take a run of a living one", async () => {
    const fixture = createRunnerFixture();
    fixture.outside.perform = hanging;
    const first = await fixture.begun(1);
    const runId = await started(first);
    await approved(first, runId);
    const second = await fixture.begun(2);
    await fixture.time.advance(20 * SECOND);
    expect(await openRun(second, runId)).toMatchObject({ driver: "host:1:x", phase: { name: "attempted" } });
    expect(fixture.asked.filter((what) => what === "perform")).toHaveLength(1);
  });

  it("probe a call that a dead one may have made, and never make it again", async () => {
    const fixture = createRunnerFixture();
    fixture.outside.perform = async () => await new Promise<never>(() => {});
    const first = await fixture.begun(1);
    const runId = await started(first);
    await approved(first, runId);
    fixture.alive.delete(1);
    const second = await fixture.begun(2);
    expect((await openRun(second, runId)).phase).toMatchObject({ name: "probing", cause: "interrupted" });
    // The replica that seems dead may only be paused. Until the attempt's time limit, it could wake up and make the
    // call.
    await fixture.time.advance(20 * SECOND);
    expect((await openRun(second, runId)).phase).toMatchObject({ name: "probing" });
    await fixture.time.advance(15 * SECOND);
    expect((await openRun(second, runId)).phase).toMatchObject({ name: "gate", gate: { id: "remove.2", votes: [] } });
    expect(fixture.asked.filter((what) => what === "perform")).toHaveLength(1);
  });

  it("see at their next sweep what another has stored", async () => {
    const fixture = createRunnerFixture();
    const first = await fixture.begun(1);
    const runId = await started(first);
    const terminal = fixture.instance(2);
    await approved(terminal, runId);
    expect(fixture.asked).not.toContain("perform");
    await fixture.time.advance(2 * SECOND);
    expect(await phaseOrResult(first, runId)).toBe("resolved");
  });

  it("notify their subscribers of a change that another made", async () => {
    const fixture = createRunnerFixture();
    const first = await fixture.begun(1);
    const runId = await started(first);
    const notified: string[] = [];
    const end = first.service.subscribe((id) => notified.push(id));
    await fixture.time.advance(2 * SECOND);
    expect(notified).toEqual([]);
    const vote = { type: "approve", runId, gateId: "remove.1", by: bob, phrase: "prod" } as const;
    await expectAccepted(fixture.instance(2), vote);
    await fixture.time.advance(2 * SECOND);
    expect(notified).toEqual([runId]);
    end();
    await expectAccepted(first, { type: "abort", runId, by: alice, reason: "enough" });
    expect(notified).toEqual([runId]);
  });
});

describe("an instance that never began", () => {
  it("takes what people say and carries nothing", async () => {
    const fixture = createRunnerFixture();
    const terminal = fixture.instance(1);
    const runId = await started(terminal);
    await fixture.time.advance(MINUTE);
    expect(fixture.asked).toEqual([]);
    expect(fixture.time.pending()).toBe(0);
    expect(await phaseOrResult(terminal, runId)).toBe("locking");
    await expectAccepted(terminal, { type: "abort", runId, by: alice, reason: "enough" });
    expect(await phaseOrResult(terminal, runId)).toBe("aborted");
    await terminal.service.stop();
  });
});

describe("facts that change between the last yes and the call", () => {
  it("void the approval: nothing is called", async () => {
    const fixture = createRunnerFixture();
    const first = await fixture.begun();
    const runId = await started(first);
    fixture.outside.preconditions = async () => [voters(4)];
    await approved(first, runId);
    expect((await openRun(first, runId)).phase).toMatchObject({
      name: "gate",
      gate: { id: "remove.2", differences: ["was: 3 voters; is now: 4 voters"] },
    });
    expect(fixture.asked).not.toContain("perform");
  });
});

async function hanging(signal: AbortSignal): Promise<never> {
  return await new Promise((_resolve, reject) => {
    const end = (): void =>
      reject(new FailureError({ reason: "timeout", message: "its time was over", retryable: true }));
    signal.addEventListener("abort", end, { once: true });
  });
}

type Operation = "append" | "read" | "list";

/** A store whose next operations of a kind fail, from the nth on. */
function failing(inner: RunStore) {
  const left = { append: 0, read: 0, list: 0 };
  const skip = { append: 0, read: 0, list: 0 };
  const guard = (operation: Operation): void => {
    if (left[operation] <= 0) return;
    if (skip[operation] > 0) {
      skip[operation]--;
      return;
    }
    left[operation]--;
    throw new Error(`${operation} failed`);
  };
  const runs: RunStore = {
    ...inner,
    append: async (...given) => {
      guard("append");
      await inner.append(...given);
    },
    read: async (runId) => {
      guard("read");
      return await inner.read(runId);
    },
    list: async (filter) => {
      guard("list");
      return await inner.list(filter);
    },
  };
  return {
    runs,
    fail: (operation: Operation, times: number, nth = 1) => {
      left[operation] = times;
      skip[operation] = nth - 1;
    },
  };
}
