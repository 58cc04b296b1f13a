import { afterEach, beforeEach, expect, it, jest } from "@jest/globals";
import { systemClock as clock } from "../../../src/app/system.ts";
import { wait, type Timers } from "../../../src/lib/clock.ts";
import { replay } from "../../../src/runs/engine/evolve.ts";
import type { LoadedRun } from "../../../src/runs/runner/ports.ts";
import { createStartGuard } from "../../../src/runs/runner/start-guard.ts";
import { createMemoryStore } from "../../../src/runs/store/sqlite/open.ts";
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

it.each([
  { name: "waits for a slow start on another replica", takesMs: 20_000, ids: ["first"] },
  { name: "starts when another replica's start hangs", takesMs: 3_600_000, ids: ["second"] },
])("$name", async ({ takesMs, ids }) => {
  const { timedLock } = createMemoryStore();
  const runs: LoadedRun[] = [];
  const startOnReplica = async (runId: string, ms: number) =>
    await createStartGuard({ list: async () => runs, timedLock, clock, timers })(request, async () => {
      await wait(ms, timers);
      runs.push({ run: replay([started(runId)]) } as LoadedRun);
      return { ok: true, runId };
    });

  void startOnReplica("first", takesMs);
  await Promise.all([startOnReplica("second", 0), jest.advanceTimersByTimeAsync(60_000)]);

  expect(runs.map(({ run }) => run.id)).toEqual(ids);
});
