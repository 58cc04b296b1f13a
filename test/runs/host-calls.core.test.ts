import { join } from "node:path";
import { beforeAll, describe, expect, it, jest } from "@jest/globals";
import { crashPoints } from "../../src/runbook-test/environment/test-environment.ts";
import { executeTest } from "../../src/runbook-test/execute.ts";
import { loadTests, type TestSuite } from "../../src/runbook-test/load-tests.ts";
import { formatTestResult, runSuite } from "../../src/runbook-test/run-suite.ts";
import type { PreconditionReading } from "../../src/runs/engine/commands.ts";
import { decide } from "../../src/runs/engine/decide.ts";
import type { RunEvent } from "../../src/runs/engine/events.ts";
import { replay } from "../../src/runs/engine/evolve.ts";
import { nextHostCall } from "../../src/runs/engine/host-sequence.ts";
import type { OpenRun, Plan } from "../../src/runs/engine/run.ts";
import { dangerOfCalls, describeOperations, hostCallOf } from "../../src/vocabulary/host-calls.ts";
import { root } from "../system/repository/planted-tree.ts";

jest.setTimeout(300_000);

let suites: readonly TestSuite[] = [];

beforeAll(async () => {
  const loaded = await loadTests([join(root, "test/fixtures/host-calls")]);
  expect(loaded.findings).toEqual([]);
  suites = loaded.suites;
});

function suiteOf(id: string): TestSuite {
  return suites.find(({ entry }) => entry.runbook.id === id) as TestSuite;
}

function hostAttempts(events: readonly RunEvent[]) {
  return events.flatMap((event) => (event.type === "StepAttempted" && hostCallOf(event.plan.call) ? [event] : []));
}

describe("the shipped runbooks on a cluster that names calls for its hosts", () => {
  it.each(["upgrade", "rolling-restart", "restart-standbys", "recover-cluster", "emergency-seal"])(
    "pass the tests of %s",
    async (id) => {
      const { tests } = await runSuite(suiteOf(id), { crashEverywhere: false, wanted: () => true });

      expect(
        tests
          .filter(({ flops }) => flops.length > 0)
          .flatMap(formatTestResult)
          .join("\n"),
      ).toBe("");
    },
  );

  it("make each call only after its attempt, and never twice on one approval, if sealwatch dies in a call", async () => {
    const [prepared] = suiteOf("restart-standbys").tests;
    const whole = await executeTest(prepared);
    const points = crashPoints(whole.boundaries).filter(({ kind }) => kind === "call");
    expect(points.length).toBeGreaterThanOrEqual(12);

    for (const point of points) {
      const { events, calls } = await executeTest(prepared, point);
      const attempts = hostAttempts(events).map((event) => ({
        gate: events.slice(0, events.indexOf(event)).findLast(({ type }) => type === "GateAgreed"),
        call: describeOperations([hostCallOf(event.plan.call)]),
      }));
      const arrived = calls.map(({ text }) => text);

      expect(new Set(attempts.map((attempt) => JSON.stringify(attempt))).size).toBe(attempts.length);
      expect(new Set(arrived).size).toBe(arrived.length);
      expect(attempts.map(({ call }) => call)).toEqual(expect.arrayContaining(arrived));
    }
  });
});

describe("a later call of an approved sequence", () => {
  /** Decides on a reading before the stop of the second standby, and gives the types of the events. */
  async function recheck(change: (reading: PreconditionReading) => PreconditionReading): Promise<readonly string[]> {
    const suite = suiteOf("restart-standbys");
    const prepared = suite.tests[0];
    const { events } = await executeTest(prepared);
    const attempt = hostAttempts(events)[2];
    const run = replay(events.slice(0, events.indexOf(attempt))) as OpenRun;
    const { clusterId, explain, preconditions } = attempt.plan;
    const people = ["starter", "starter", "approver"].map((name) => prepared.users.get(name));
    const own = preconditions.filter(({ name }) => name !== "task");
    const value = change({ clusterId, explain, preconditions: own, rights: { people } });
    const { step, at } = attempt;
    const command = {
      type: "record-preconditions",
      step,
      at,
      holder: run.driver,
      outcome: { ok: true, value },
    } as const;
    const decision = decide(command, run, suite.compile(run.runbook, run.included));
    return "events" in decision ? decision.events.map(({ type }) => type) : [];
  }

  const withFact = (name: string, fact: Partial<Plan["preconditions"][number]>) => (reading: PreconditionReading) => ({
    ...reading,
    preconditions: reading.preconditions.map((each) => (each.name === name ? { ...each, ...fact } : each)),
  });

  it("needs a new approval after an hour", async () => {
    const { events } = await executeTest(suiteOf("restart-standbys").tests[0]);
    const index = events.findLastIndex(({ type }) => type === "RecheckBegun");
    const run = replay(events.slice(0, index)) as OpenRun;
    const { closedAt } = run.gates[0];
    const nextAt = (age: number) => nextHostCall(run, run.hostWork, closedAt + age).map(({ type }) => type);

    expect(nextAt(59 * 60_000)).toEqual(["RecheckBegun"]);
    expect(nextAt(60 * 60_000)).toEqual(["GateVoided", "PlanRequested"]);
  });

  it("is made if nothing has changed", async () => {
    expect(await recheck((reading) => reading)).toEqual(["StepAttempted"]);
  });

  it.each<[string, (reading: PreconditionReading) => PreconditionReading]>([
    ["a call's definition", withFact("calls", { value: [] })],
    ["the leader", withFact("leader", { value: "vault-1" })],
    ["the members", withFact("members", { value: ["vault-0", "vault-2"] })],
    ["the health", withFact("health", { value: ["vault-1"] })],
    ["the verdict of the diagnosis", withFact("remedy", { ok: false })],
    ["the cluster's id", (reading) => ({ ...reading, clusterId: "another" })],
    [
      "the approver's rights",
      (reading) => ({ ...reading, rights: { people: reading.rights.people.map((by) => ({ ...by, role: "viewer" })) } }),
    ],
  ])("needs a new approval after a change of %s", async (_what, change) => {
    expect(await recheck(change)).toEqual(["GateVoided", "PlanRequested"]);
  });
});

describe("the danger of a gate's calls", () => {
  const call = (operation: "stop" | "start" | "restart" | "install") => ({
    operation,
    node: "a",
    version: "",
    call: "c",
  });

  it.each(["stop", "restart", "install"] as const)(
    "is disruptive for a %s that a team calls reversible",
    (operation) => {
      expect(dangerOfCalls([call("start"), call(operation)], () => "reversible", false)).toBe("disruptive");
    },
  );

  it("is disruptive for a start at a point of no return, and otherwise what the team declares", () => {
    expect(dangerOfCalls([call("start")], () => "reversible", true)).toBe("disruptive");
    expect(dangerOfCalls([call("start")], () => "reversible", false)).toBe("reversible");
    expect(dangerOfCalls([call("stop")], () => "destructive", false)).toBe("destructive");
  });
});
