import { describe, expect, it } from "@jest/globals";
import type { RunEvent } from "../../../src/runs/engine/events.ts";
import { gate, started, T0 } from "../../slack/timeline.ts";
import { checkCalls } from "./check-calls.ts";

/* Alice started the run. */
const { id, step, plan } = gate();
const CALL = { path: "sys/step-down", run: "R1", step };
const event = (fields: object) => ({ at: T0, ...fields }) as RunEvent;
const opened = (danger = "disruptive") => event({ type: "GateOpened", gate: { id, step, plan: { ...plan, danger } } });
const voted = (name: string) => event({ type: "GateVoted", gate: id, by: { id: name, name } });
const attempted = (change = {}) => event({ type: "StepAttempted", step, plan: { ...plan, effect: "once", ...change } });
const APPROVED = [opened(), voted("bob")];

const check = (events: readonly RunEvent[], calls: Parameters<typeof checkCalls>[0] = [CALL]) =>
  checkCalls(calls, new Map([["R1", [started("R1"), ...events]]]));

describe("the chaos run's check of calls", () => {
  it("accepts a call that was approved and recorded", () => {
    expect(check([...APPROVED, attempted()])).toEqual([]);
  });

  it.each([
    { name: "has no gate", events: [attempted()], says: "without a gate" },
    { name: "a viewer approved", events: [opened(), voted("dave"), attempted()], says: "approved by dave" },
    { name: "its starter approved", events: [opened(), voted("alice"), attempted()], says: "approved by alice" },
    {
      name: "one person approved twice",
      events: [opened("destructive"), voted("bob"), voted("bob"), attempted({ danger: "destructive" })],
      says: "is destructive, and was approved by bob",
    },
    {
      name: "follows a voided gate",
      events: [...APPROVED, event({ type: "GateVoided", gate: id }), attempted()],
      says: "after its gate had closed",
    },
    {
      name: "differs from the approved one",
      events: [...APPROVED, attempted({ call: { name: "vault.seal", with: {} } })],
      says: "another call",
    },
    { name: "reuses an approval", events: [...APPROVED, attempted(), attempted()], says: "twice with one approval" },
    { name: "was not recorded", events: APPROVED, says: "1 times, and recorded 0 attempts" },
  ])("finds a call that $name", ({ events, says }) => {
    expect(check(events)).toEqual([expect.stringContaining(says)]);
  });

  it("finds a call that arrived twice, and one whose token belongs to no run", () => {
    expect(check([...APPROVED, attempted()], [CALL, CALL, { path: "sys/rotate" }])).toEqual([
      expect.stringContaining("sys/step-down 2 times"),
      expect.stringContaining("sys/rotate 1 times"),
    ]);
  });
});
