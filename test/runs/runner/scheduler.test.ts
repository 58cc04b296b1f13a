import { describe, expect, it } from "@jest/globals";
import { timetableOf } from "../../../src/config/timetable.ts";
import { viewRun } from "../../../src/runs/engine/view.ts";
import {
  abortUnattended,
  startIfDue,
  type RunSchedule,
  type SchedulerDeps,
} from "../../../src/runs/runner/scheduler.ts";
import { createScheduleMemory } from "../../../src/runs/store/schedule-memory.ts";
import { recordingLogger } from "../../app/recording-logger.ts";
import { settled } from "./manual-time.ts";
import {
  alice,
  expectAccepted,
  createRunnerFixture,
  openRun,
  phaseOrResult,
  started,
  type Instance,
} from "./runner-fixture.ts";

const MINUTE = 60_000;
const DAY = 24 * 60 * MINUTE;
/** Tests begin on 14 November 2023 at 22:13:20 UTC; this is 23:00. */
const FIRST = Date.UTC(2023, 10, 14, 23);

const DAILY: RunSchedule = {
  name: "daily",
  runbook: "lost-peer",
  inputs: { cluster: "prod" },
  timing: "0 23 * * * UTC",
  timetable: timetableOf({ when: "0 23 * * *", timeZone: "UTC" }),
  catchUpMs: 60 * MINUTE,
  mention: [],
  canStart: true,
};

/** A fixture in which the schedule has been seen once. Its runbook stops at a destructive gate. */
async function scheduledFixture() {
  const fixture = createRunnerFixture();
  const { store, time } = fixture;
  const { logger, entries } = recordingLogger();
  const depsOf = ({ service }: Instance): SchedulerDeps => ({
    memory: createScheduleMemory(store.records),
    timedLock: store.timedLock,
    locks: store.locks,
    store: store.runs,
    runs: async () => service,
    runIdOf: (text) => `run-${text.replace(" ", "-")}`,
    clock: time.clock,
    logger,
  });
  const instance = await fixture.begun();
  const deps = depsOf(instance);
  const keep = async (change: Partial<SchedulerDeps> = {}, schedule = DAILY) => {
    const record = await startIfDue(schedule, { ...deps, ...change });
    await settled();
    return record;
  };
  await keep();
  return {
    fixture,
    instance,
    deps,
    depsOf,
    keep,
    entries,
    goTo: async (at: number) => await time.leap(at - time.clock.now()),
    runIds: async () => (await store.runs.list({ limit: 10 })).map(({ id }) => id),
  };
}

const runAt = (dueAt: number): string => `run-daily-${dueAt}`;

describe("a schedule", () => {
  it("starts its run when it is due, makes up nothing from before it was configured, and waits at the gate", async () => {
    const { fixture, instance, keep, goTo, runIds } = await scheduledFixture();
    await goTo(FIRST - 1);
    expect(await keep()).toMatchObject({ skipped: { missed: 0 } });
    expect(await runIds()).toEqual([]);

    await goTo(FIRST);
    expect(await keep()).toMatchObject({ lastStartAt: FIRST });
    const run = await openRun(instance, runAt(FIRST));
    expect(run).toMatchObject({ startedBy: { name: "schedule daily" }, phase: { name: "gate" } });
    expect(JSON.stringify(viewRun(run))).not.toContain("not schedule daily");
    expect(fixture.asked).not.toContain("perform");
  });

  it("starts once when two replicas check at once, even if the lock fails them", async () => {
    const { fixture, depsOf, keep, goTo, runIds } = await scheduledFixture();
    const other = depsOf(await fixture.begun(2));
    const timedLock = { ...other.timedLock, acquire: async (name: string) => ({ name, epoch: 0 }) };
    await goTo(FIRST);
    await Promise.all([keep({ timedLock }), keep({ ...other, timedLock })]);
    expect(await runIds()).toEqual([runAt(FIRST)]);
  });

  it.each([
    { back: "at once", after: 0, skipped: { still_open: 0, missed: 0 } },
    { back: "a day later", after: DAY, skipped: { still_open: 1, missed: 0 } },
  ])("finds the start that a crash kept from being recorded, when it is back $back", async (expected) => {
    const { deps, keep, goTo, runIds } = await scheduledFixture();
    const put: SchedulerDeps["memory"]["put"] = async (key, record) => {
      if (record.lastStartAt !== undefined) throw new Error("crash");
      await deps.memory.put(key, record);
    };
    await goTo(FIRST);
    await expect(keep({ memory: { ...deps.memory, put } })).rejects.toThrow("crash");
    await goTo(FIRST + expected.after);
    expect(await keep()).toMatchObject({ lastStartAt: FIRST, skipped: expected.skipped });
    expect(await runIds()).toEqual([runAt(FIRST)]);
  });

  it("skips a start while its run is open, notifies that run, and does not make the start up", async () => {
    const { instance, keep, goTo, runIds } = await scheduledFixture();
    await goTo(FIRST);
    await keep();
    await goTo(FIRST + DAY);
    expect(await keep()).toMatchObject({ lastSkipAt: FIRST + DAY, skipped: { still_open: 1, missed: 0 } });
    expect((await openRun(instance, runAt(FIRST))).notes.at(-1)?.text).toMatch(
      /2023-11-15T23:00:00Z was skipped.*still open\./u,
    );

    await expectAccepted(instance, { type: "abort", runId: runAt(FIRST), by: alice, reason: "not today" });
    await keep();
    expect(await runIds()).toHaveLength(1);
    await goTo(FIRST + 2 * DAY);
    await keep();
    expect(await runIds()).toEqual([runAt(FIRST + 2 * DAY), runAt(FIRST)]);
  });

  it.each([
    { late: 60, runs: [runAt(FIRST + 2 * DAY)], missed: 2 },
    { late: 61, runs: [], missed: 3 },
  ])(
    "makes up only the latest start, and only within the limit: $late minutes late",
    async ({ late, runs, missed }) => {
      const { keep, goTo, runIds, entries } = await scheduledFixture();
      await goTo(FIRST + 2 * DAY + late * MINUTE);
      await keep();
      expect(await keep()).toMatchObject({ skipped: { still_open: 0, missed } });
      expect(await runIds()).toEqual(runs);
      expect(entries[0]).toMatchObject(["error", expect.stringContaining("missed"), { due: "2023-11-14T23:00:00Z" }]);
    },
  );

  it("keeps a refused start due until it can be made", async () => {
    const { keep, goTo, runIds } = await scheduledFixture();
    await goTo(FIRST);
    await keep({}, { ...DAILY, inputs: { cluster: "gone" } });
    expect(await runIds()).toEqual([]);
    await keep();
    expect(await runIds()).toEqual([runAt(FIRST)]);
  });
});

describe("a run whose gate expired while it holds the cluster's lock", () => {
  it("is aborted after 30 minutes if a schedule started it", async () => {
    const { fixture, instance, deps, keep, goTo } = await scheduledFixture();
    await goTo(FIRST);
    await keep();
    await goTo(FIRST + 29 * MINUTE);
    await abortUnattended(deps);
    expect(await phaseOrResult(instance, runAt(FIRST))).toBe("stuck");
    await goTo(FIRST + 30 * MINUTE);
    await abortUnattended(deps);
    expect([await phaseOrResult(instance, runAt(FIRST)), await fixture.store.locks.list()]).toEqual(["aborted", []]);
  });

  it("stays if a person has taken charge", async () => {
    const { instance, deps, keep, goTo } = await scheduledFixture();
    await goTo(FIRST);
    await keep();
    await expectAccepted(instance, {
      type: "assign",
      runId: runAt(FIRST),
      by: alice,
      to: { id: "alice", name: "alice" },
    });
    await goTo(FIRST + DAY);
    await abortUnattended(deps);
    expect(await phaseOrResult(instance, runAt(FIRST))).toBe("stuck");
  });

  it("stays if a person started it", async () => {
    const { instance, deps, goTo } = await scheduledFixture();
    const runId = await started(instance);
    await goTo(FIRST + DAY);
    await abortUnattended(deps);
    expect(await phaseOrResult(instance, runId)).toBe("stuck");
  });
});
