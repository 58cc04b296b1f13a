import { afterEach, beforeEach, expect, it, jest } from "@jest/globals";
import { systemClock as clock } from "../../../src/app/system.ts";
import { wait, type Timers } from "../../../src/lib/clock.ts";
import { replay } from "../../../src/runs/engine/evolve.ts";
import type { LoadedRun } from "../../../src/runs/runner/ports.ts";
import { createStartGuard } from "../../../src/runs/runner/start-guard.ts";
import { createMemoryStore } from "../../../src/runs/store/sqlite/open.ts";
import { summary } from "../store/run-fixtures.ts";
import { started } from "../../slack/timeline.ts";

const timers: Timers = {
  after: (ms, act) => {
    const timer = setTimeout(act, ms);
    return () => clearTimeout(timer);
  },
};
const by = { id: "bob", name: "bob", role: "responder", groups: [] } as const;
const request = {
  runbook: "sealed-node",
  cluster: "prod",
  inputs: {},
  by,
  origin: { surface: "cli" },
  unlessOpen: true,
} as const;

beforeEach(() => void jest.useFakeTimers());
afterEach(() => void jest.useRealTimers());

/** Simulates replicas that share a store. Each attempt to start a run takes `takesMs`. */
function createReplicas() {
  const store = createMemoryStore();
  const runs: LoadedRun[] = [];
  const start = async (runId: string, takesMs: number, runbook: string = request.runbook) => {
    const guard = createStartGuard({ list: async () => runs, timedLock: store.timedLock, clock, timers });
    return await guard({ ...request, runbook }, async (hold) => {
      await wait(takesMs, timers);
      await store.runs.append(runId, hold ?? 0, [started(runId)], summary());
      runs.push({ run: replay([started(runId)]) } as LoadedRun);
      return { ok: true, runId };
    });
  };
  return { timedLock: store.timedLock, start, runIds: () => runs.map(({ run }) => run.id) };
}

const HOUR_MS = 3_600_000;

it.each([
  { name: "waits for a start on another replica", firstMs: 3000, secondMs: 0, ids: ["first"] },
  { name: "replaces a start that hangs for an hour", firstMs: HOUR_MS, secondMs: 0, ids: ["second"] },
  { name: "makes one run when both replicas are slow", firstMs: 18_000, secondMs: 18_000, ids: [expect.any(String)] },
])("$name", async ({ firstMs, secondMs, ids }) => {
  const { start, runIds } = createReplicas();
  const responses = Promise.all([start("first", firstMs), start("second", secondMs)]);
  await jest.advanceTimersByTimeAsync(2 * HOUR_MS);

  expect(runIds()).toEqual(ids);
  expect((await responses).flatMap(({ alreadyOpen }) => alreadyOpen?.runId ?? [])).toEqual(runIds());
});

it("waits for the start of another runbook, whose run may do the same work", async () => {
  const { start, runIds } = createReplicas();
  await Promise.all([start("first", 3000, "kms-unavailable"), start("second", 0), jest.advanceTimersByTimeAsync(4000)]);

  expect(runIds()).toEqual(["first"]);
});

it("starts although a wrong clock has left the lock taken", async () => {
  const { timedLock, start, runIds } = createReplicas();
  await timedLock.acquire("start:prod", { at: clock.now() + 24 * HOUR_MS, ttlMs: 0 });
  await Promise.all([start("only", 0), jest.advanceTimersByTimeAsync(120_000)]);

  expect(runIds()).toEqual(["only"]);
});
