import { expect, it } from "@jest/globals";
import type { RunStore } from "../../../src/runs/runner/ports.ts";
import { createRecordedRuns } from "../../../src/runs/runner/recorded-runs.ts";
import { started } from "../../slack/timeline.ts";

const STARTED = {
  type: "RunStarted",
  at: 1,
  inputs: {},
  runbook: { id: "acme", steps: [{ id: "shipped", include: "upgrade" }] },
  included: { upgrade: { id: "upgrade", inCharge: { procedure: "upgrade" }, steps: [] } },
};
const ATTEMPT = {
  type: "StepAttempted",
  at: 2,
  plan: { call: { name: "vault.seal-node", with: { node: "a" } } },
  attempt: { deadline: 50 },
};
const PROBE = { type: "ProbeBegun", at: 3, deadline: 30 };

async function recorded(...events: readonly object[]) {
  const store = {
    list: async () => [{ id: "run-1", version: 1, summary: { finishedAt: 9 } }],
    read: async () => events.map((event) => ({ event })),
  };
  return await createRecordedRuns()(store as unknown as RunStore, "prod", 0);
}

it.each([
  ["has no answer yet", [], 50],
  [
    "a person has made instead",
    [
      { type: "StepStuck", at: 3, annotations: { fallback: true } },
      { type: "StepSucceeded", at: 70, result: {} },
    ],
    70,
  ],
  ["is being verified", [PROBE], 30],
  ["has an unclear outcome", [PROBE, { type: "OutcomeUnknown", at: 9 }], 9],
  ["may have had a part of its effect", [PROBE, { type: "StepStuck", at: 9 }], 9],
])("counts a call that %s", async (_name, later, until) => {
  expect(await recorded(STARTED, ATTEMPT, ...later)).toMatchObject([{ calls: [{ node: "a", at: 2, until }] }]);
});

it("counts neither a refused call nor a dry run", async () => {
  expect(await recorded(STARTED, ATTEMPT, { type: "StepStuck", at: 3 })).toMatchObject([{ calls: [] }]);
  expect(await recorded({ ...STARTED, dryRun: true })).toEqual([]);
});

it("counts an included runbook once the run has reached it", async () => {
  expect(await recorded(STARTED)).toMatchObject([{ procedures: [] }]);
  expect(await recorded(STARTED, { type: "IncludeBegun", step: "shipped", at: 5 })).toMatchObject([
    { procedures: [{ procedure: "upgrade", at: 5 }] },
  ]);
});

it.each([
  [{ leader_done: false, next_is_leader: false }, false],
  [{ leader_done: false, next_is_leader: true }, true],
  [{ leader_done: true, next_is_leader: false }, true],
])("knows after %j whether an included upgrade's version is required", async (result, isVersionRequired) => {
  const included = { type: "IncludeBegun", step: "shipped", inputs: { version: "2.7.2" } };
  const outage = { type: "StepSucceeded", result: { leader_done: false, next_is_leader: false } };

  expect(await recorded(STARTED, included, { ...outage, result }, outage)).toMatchObject([
    { version: "2.7.2", isVersionRequired },
  ]);
});

it("reads only the new events of an open run, and all of them if the store has been restored", async () => {
  const [first, reads] = [{ event: started("run-1"), hash: "start" }, [] as (number | undefined)[]];
  const attempt = (at: number) => ({ event: { ...ATTEMPT, at }, hash: `attempt at ${at}` });
  const read = createRecordedRuns();
  const callsIn = async (...stored: readonly object[]) => {
    const store = {
      list: async ({ open }: { open: boolean }) => (open ? [{ id: "run-1", version: stored.length, summary: {} }] : []),
      read: async (_id: string, from?: number) => (reads.push(from), stored.slice((from ?? 1) - 1)),
    };
    return (await read(store as unknown as RunStore, "prod", 0))[0]?.calls.map(({ at }) => at);
  };

  expect(await callsIn(first, attempt(2))).toEqual([2]);
  expect(await callsIn(first, attempt(2), attempt(3))).toEqual([2, 3]);
  expect(reads).toEqual([undefined, 2]);
  expect(await callsIn(first, attempt(4), attempt(5), attempt(6))).toEqual([4, 5, 6]);
});
