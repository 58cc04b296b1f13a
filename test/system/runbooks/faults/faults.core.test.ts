import { describe, expect, it, jest } from "@jest/globals";
import type { PreparedTest } from "../../../../src/runbook-test/test-file.ts";
import { RUNBOOKS } from "../../../support/results/subjects.ts";
import { runFaultScenario, type FaultScenario } from "./fault-scenario.ts";
import { searchFaultScenarios, testsOf, withoutGuards } from "./search.ts";
import { PROMISES } from "./truth.ts";

jest.setTimeout(120_000);

it("knows what every shipped runbook promises", () => {
  expect(Object.keys(PROMISES).toSorted()).toEqual(RUNBOOKS.toSorted());
});

it.each(RUNBOOKS)("%s ends truthfully and orders no harm in a sample of fault scenarios", async (id) => {
  const { plays, faults } = await searchFaultScenarios((await testsOf(id)).slice(0, 1), 1, 2);

  expect(faults).toEqual([]);
  expect(plays).toBeGreaterThan(0);
});

describe("only without goals and remedies", () => {
  it.each<[string, string, FaultScenario]>([
    ["sealed-node", "false Resolved", { skips: ["each[0].key_shares", "go_on"] }],
    ["upgrade", "forbidden instruction", { at: "rolling[1].stop_leader", change: { stop: ["vault-2"] }, skips: [] }],
    ["upgrade", "forbidden instruction", { at: "rolling[0].swap", change: { seal: ["vault-1"] }, skips: [] }],
  ])("%s gives a %s after %j", async (id, fault, scenario) => {
    const prepared = (await testsOf(id))[0] as PreparedTest;

    expect((await runFaultScenario(prepared, scenario)).faults).toEqual([]);
    expect((await runFaultScenario(withoutGuards(prepared), scenario)).faults).toContainEqual(
      expect.stringContaining(fault),
    );
  });
});
