import { describe, expect, it } from "@jest/globals";
import type { Runbook } from "../../../src/runbook/schema.ts";
import type { RunEvent } from "../../../src/runs/engine/events.ts";
import { newGuard } from "../../../src/runs/engine/guard.ts";
import { recordedChargeOf } from "../../../src/runs/runner/recorded-charge.ts";
import { started, T0 } from "../../slack/timeline.ts";
import { readShipped } from "../../support/shipped-runbook.ts";

const BOB = { id: "bob", name: "bob" };
const STEPS = [
  { id: "ask", manual: "Ask." },
  { id: "patch", phase: "Patch", manual: "Patch it." },
];

const book = (differs: object): Runbook =>
  ({ id: "patch-hosts", title: "Patch hosts", inputs: {}, steps: STEPS, ...differs }) as unknown as Runbook;
const start = (runbook: Runbook, more: object = {}): RunEvent =>
  ({ ...started("run-1"), runbook, ...more }) as RunEvent;

function task(step: string, more: object = {}): readonly RunEvent[] {
  return [
    { type: "StepStarted", at: T0 + 10, step, title: `Do \`${step}\`` },
    { type: "ManualBegun", at: T0 + 10, step, text: "", commands: [], watch: undefined, ...more },
  ];
}

describe("a run", () => {
  const always = book({ inCharge: true });

  it("names its current leader and task", () => {
    const handOver: RunEvent = { type: "Assigned", at: T0 + 20, by: BOB, to: BOB };
    const poll: RunEvent = { type: "Polled", at: T0 + 30, step: "ask", progress: "" };

    expect(recordedChargeOf([start(always), ...task("ask"), handOver, poll])).toMatchObject({
      procedure: "outage",
      leader: "bob",
      task: "Do ask",
      status: "open",
      activeAt: T0 + 20,
    });
  });

  it("stays in charge when a step has failed", () => {
    const failure = { reason: "timeout", retryable: true, message: "no answer" } as const;
    const stuck: RunEvent = { type: "StepStuck", at: T0 + 20, step: "ask", failure };

    expect(recordedChargeOf([start(always), ...task("ask"), stuck])).toMatchObject({ status: "failed" });
  });

  it.each<[string, RunEvent, ...RunEvent[]]>([
    ["declares nothing", start(book({}))],
    ["is a dry run", start(always, { dryRun: true })],
    ["is read-only", start(always, { readOnly: "assistant" })],
    ["has not reached its phase", start(book({ inCharge: { procedure: "outage", fromPhase: "Patch" } }))],
    ["opts out", start(book({ inCharge: false }))],
    ["only has the id of a shipped runbook", start(book({ id: "rollback-upgrade" }))],
    ["has ended", start(always), { type: "RunFinished", at: T0 + 20, result: "aborted", text: "", by: BOB }],
  ])("is not in charge if it %s", (_name, first, ...later) => {
    expect(recordedChargeOf([first, ...task("ask"), ...later])).toBeUndefined();
  });

  it("is in charge from an included runbook's phase until that runbook ends", () => {
    const included = { "patch-hosts": book({ inCharge: { procedure: "rolling", fromPhase: "Patch" } }) };
    const outer = book({ id: "outer", steps: [{ id: "inner", include: "patch-hosts" }, STEPS[0]] });
    const begun: readonly RunEvent[] = [
      start(outer, { included }),
      { type: "StepStarted", at: T0, step: "inner", title: "Inner" },
      { type: "IncludeBegun", at: T0, step: "inner", inputs: {} },
    ];
    const ended: RunEvent = { type: "StepSucceeded", at: T0 + 20, step: "inner", result: {}, text: "", by: undefined };

    expect(recordedChargeOf([...begun, ...task("inner.ask")])).toBeUndefined();
    expect(recordedChargeOf([...begun, ...task("inner.patch")])).toMatchObject({ task: "Do inner.patch" });
    expect(recordedChargeOf([...begun, ...task("inner.patch"), ended, ...task("ask")])).toBeUndefined();
  });

  it("works on the node of a remedy only once people have seen it", () => {
    const guard = newGuard({ kind: "restart", nodes: ["vault-1"], outage: false }, "Restart");
    const chargeAt = (more: object) =>
      recordedChargeOf([start(always), ...task("ask", { guard: { ...guard, ...more } })]);

    expect(chargeAt({ state: "shown", wasShown: true })).toMatchObject({ nodes: ["vault-1"] });
    expect(chargeAt({ state: "withdrawn" })).toMatchObject({ nodes: [], status: "paused" });
  });
});

it.each([
  ["rebuild-from-snapshot", "gone", "snapshot"],
  ["emergency-seal", "measure", "kubernetes"],
])("%s takes charge after %s, at %s", (id, before, first) => {
  const { runbook } = readShipped(id);

  expect(recordedChargeOf([start(runbook), ...task(before)])).toBeUndefined();
  expect(recordedChargeOf([start(runbook), ...task(first)])).toBeDefined();
});
