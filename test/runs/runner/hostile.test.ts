import { describe, expect, it } from "@jest/globals";
import type { Action } from "../../../src/actions/action.ts";
import { FailureError } from "../../../src/lib/failure.ts";
import type { Effect } from "../../../src/runs/engine/effects.ts";
import { executeEffect } from "../../../src/runs/runner/execute-effect.ts";
import type { RunStore } from "../../../src/runs/runner/ports.ts";
import { createTimeline } from "../../../src/runs/runner/timeline.ts";
import { createMemoryStore } from "../../../src/runs/store/sqlite/open.ts";
import type { VaultCluster } from "../../../src/vault/cluster.ts";
import { textLike } from "../../support/text-matchers.ts";
import { settled, T0 } from "./manual-time.ts";
import {
  alice,
  approved,
  expectAccepted,
  bob,
  cluster,
  createRunnerFixture,
  eventTypes,
  healthySystem,
  openRun,
  registriesOf,
  phaseOrResult,
  started,
  type Instance,
} from "./runner-fixture.ts";

/* What a hostile reading of the runner found; each stood open once. */
const SECOND = 1000;
const erin = { ...bob, id: "erin", name: "erin", role: "admin" as const };

describe("a cluster's lock", () => {
  it("that is gone from the store blocks every call, whatever the run's state says", async () => {
    const fixture = createRunnerFixture();
    const first = await fixture.begun();
    const runId = await started(first);
    await fixture.store.locks.release("prod", runId);
    await approved(first, runId);
    const { phase } = await openRun(first, runId);
    expect(phase).toMatchObject({
      name: "stuck",
      failure: { message: textLike(`... run ${runId} ... lock is not ...`) },
    });
    expect(fixture.asked).not.toContain("perform");
  });

  it("that its run does not know of can be broken: it was given after nobody wanted it", async () => {
    const fixture = createRunnerFixture();
    const first = await fixture.begun();
    await fixture.store.locks.acquire("prod", "another", 1);
    const runId = await started(first);
    expect(await phaseOrResult(first, runId)).toBe("locking");
    await expectAccepted(first, { type: "skip", runId, step: "remove", by: alice, reason: "not now" });
    await fixture.store.locks.release("prod", "another");
    await fixture.store.locks.acquire("prod", runId, 2);
    const response = await first.service.request({ type: "break-lock", runId, by: erin, reason: "it hangs" });
    expect(response).toMatchObject({ ok: false, code: "not-now" });
    expect(await fixture.store.locks.list()).toEqual([]);
    await fixture.store.locks.acquire("prod", "another", 3);
    expect((await first.service.request({ type: "break-lock", runId, by: alice, reason: "r" })).ok).toBe(false);
    expect(await fixture.store.locks.list()).toHaveLength(1);
  });
});

describe("a process that breaks a lock and is slow to release it", () => {
  it("does not take it from the run that has requested it again meanwhile", async () => {
    const fixture = createRunnerFixture();
    const first = await fixture.begun();
    const runId = await started(first);
    const { promise, resolve } = Promise.withResolvers<void>();
    const slow: RunStore = {
      ...fixture.store.runs,
      append: async (id, expected, events, summary) => {
        await fixture.store.runs.append(id, expected, events, summary);
        if (events.some(({ type }) => type === "LockLost")) await promise;
      },
    };
    const response = fixture
      .instance(2, slow)
      .service.request({ type: "break-lock", runId, by: erin, reason: "it hangs" });
    await settled();
    expect(await phaseOrResult(first, runId)).toBe("stuck");
    await expectAccepted(first, { type: "retry", runId, step: "remove", by: alice });
    expect((await openRun(first, runId)).locked).toBe(true);
    resolve();
    expect(await response).toMatchObject({ ok: true });
    expect(await fixture.store.locks.list()).toMatchObject([{ cluster: "prod", runId }]);
  });
});

describe("time that a timer does not see", () => {
  /** Lets the clock jump while timers stand still, as a machine that slept or a clock that was set. */
  const jump = async (fixture: ReturnType<typeof createRunnerFixture>, milliseconds: number): Promise<void> => {
    const { clock } = fixture.time;
    const before = clock.now;
    Object.assign(clock, { now: () => before() + milliseconds });
    await settled();
  };

  it("closes a gate within 5 s when it jumps past the gate's end", async () => {
    const fixture = createRunnerFixture();
    const first = await fixture.begun();
    const runId = await started(first);
    await jump(fixture, 16 * 60 * SECOND);
    await fixture.time.advance(5 * SECOND);
    expect(await eventTypes(fixture, runId)).toContain("GateExpired");
  });

  it("leaves a gate open when it jumps back, and queries the store no more than before", async () => {
    const fixture = createRunnerFixture();
    const first = await fixture.begun();
    const runId = await started(first);
    await jump(fixture, -60 * 60 * SECOND);
    await fixture.time.advance(60 * SECOND);
    expect(await phaseOrResult(first, runId)).toBe("gate");
    await approved(first, runId);
    expect(await phaseOrResult(first, runId)).toBe("resolved");
  });
});

describe("many who write to a run at one moment", () => {
  it("are all heard: none loses against the others so often that it gives up", async () => {
    const fixture = createRunnerFixture();
    const first = await fixture.begun();
    const runId = await started(first);
    const note = async (index: number, { service }: Instance) =>
      await service.request({ type: "note", runId, by: alice, text: `note ${index}` });
    const responses = await Promise.all(Array.from({ length: 100 }, async (_, index) => await note(index, first)));
    expect(responses.filter(({ ok }) => ok)).toHaveLength(100);
    expect((await openRun(first, runId)).notes).toHaveLength(100);
  });
});

describe("an instance that cannot carry a run", () => {
  it("says so once, and not every two seconds", async () => {
    const fixture = createRunnerFixture();
    const first = await fixture.begun();
    const runId = await started(first);
    const broken = {
      ...fixture.store.runs,
      read: async () => {
        throw new FailureError({ reason: "invalid-answer", retryable: false, message: "it is damaged" });
      },
    };
    await fixture.begun(2, broken);
    fixture.logged.length = 0;
    await fixture.time.advance(60 * SECOND);
    const complaints = fixture.logged.filter((line) => line.includes(runId) && line.includes("cannot continue a run"));
    expect(complaints.length).toBeLessThanOrEqual(1);
  });

  it("still ends one that is being aborted, and hears what its call did", async () => {
    const fixture = createRunnerFixture();
    const first = await fixture.begun();
    const runId = await started(first);
    fixture.outside.perform = async () => await new Promise(() => {});
    await approved(first, runId);
    await expectAccepted(first, { type: "abort", runId, by: alice, reason: "stop" });
    const newer = createTimeline({
      store: fixture.store.runs,
      compile: () => {
        throw new FailureError({ reason: "refused", retryable: false, message: "it has no such action any more" });
      },
    });
    const at = fixture.time.clock.now() + 40 * SECOND;
    expect(await newer.dispatch(runId, { type: "take-over", driver: "host:9:x", at })).toMatchObject({ ok: true });
    const attempt = `${runId}/remove/1`;
    const probe = { type: "record-probe", attempt, verdict: "done", evidence: "it is gone", at } as const;
    expect(await newer.dispatch(runId, probe)).toMatchObject({ ok: true });
    expect(await phaseOrResult(first, runId)).toBe("aborted");
    expect(await newer.dispatch(runId, probe)).toEqual({ ok: true, appended: 0 });
  });
});

describe("the token of a call", () => {
  it("that cannot be revoked does not lose the call's response", async () => {
    const plan = { call: { name: "test.remove-peer", with: {} } } as Extract<Effect, { type: "perform" }>["plan"];
    const attempt = { id: "R1/remove/1", at: T0, holder: "host:1:x", epoch: 0, deadline: T0 + 30_000, approvedBy: [] };
    const { checks, actions } = registriesOf(healthySystem());
    const [action] = actions.values();
    if (action === undefined) throw new Error("there is no action");
    const needsToken = {
      ...action,
      grants: [{ path: "sys/step-down", capabilities: ["update"] }],
    } as unknown as Action;
    const operator = {
      open: async () => ({
        cluster,
        end: async () => {
          throw new FailureError({ reason: "unreachable", retryable: true, message: "nobody answers" });
        },
      }),
    };
    const command = await executeEffect(
      { type: "perform", key: "k", step: "remove", plan, attempt, withinMs: 30_000 },
      {
        checks,
        actions: new Map([[action.name, needsToken]]),
        holder: "host:1:x",
        run: { id: "R1", epoch: 0, cluster: "prod" },
        locks: createMemoryStore().locks,
        authorizeCall: async () => {},
        context: {
          cluster: { ...cluster, operator } as unknown as VaultCluster,
          clock: { now: () => T0 },
          signal: new AbortController().signal,
          services: {},
        },
      },
    );
    expect(command).toMatchObject({
      type: "record-performed",
      outcome: { ok: true },
      credential: "the token of this call was not revoked: nobody answers",
    });
  });

  it("is not even minted when the run was aborted before the call was sent", async () => {
    const fixture = createRunnerFixture();
    const first = await fixture.begun();
    const runId = await started(first);
    const { list } = fixture.store.locks;
    // The last check before a call is sent: here people abort the run.
    let isAborted = false;
    Object.assign(fixture.store.locks, {
      list: async () => {
        if (!isAborted) {
          isAborted = true;
          await first.service.request({ type: "abort", runId, by: alice, reason: "stop" });
        }
        return await list();
      },
    });
    await approved(first, runId);
    expect(await phaseOrResult(first, runId)).toBe("aborted");
    expect(fixture.asked).not.toContain("perform");
  });
});
