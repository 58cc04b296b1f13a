import type { Marks } from "../../../../src/runbook/assembly/marks.ts";
import { loadTests } from "../../../../src/runbook-test/load-tests.ts";
import type { PreparedTest } from "../../../../src/runbook-test/test-file.ts";
import { definitionPath } from "../../../../src/runbook/steps.ts";
import { compileProgram } from "../../../../src/runs/runner/compile-program.ts";
import { createDice } from "../../../support/dice.ts";
import { shippedFile } from "../../../support/shipped-files.ts";
import { faultScenariosOf, runFaultScenario, waitsIn } from "./fault-scenario.ts";

/**
 * Loads a runbook's tests, with those that end as resolved first. Tests with `isolate` are left out, because the
 * simulator shows such a node as stopped.
 */
export async function testsOf(id: string): Promise<readonly PreparedTest[]> {
  const { suites } = await loadTests([shippedFile(`${id}.yaml`)]);
  const rank = ({ test }: PreparedTest): number => Number(test.expect.outcome !== "resolved");
  return suites
    .flatMap(({ tests }) => tests)
    .filter(({ test, setting }) => !test.dryRun && !JSON.stringify([test.changes, setting]).includes('"isolate"'))
    .toSorted((left, right) => rank(left) - rank(right));
}

export function withoutGuards(prepared: PreparedTest): PreparedTest {
  const { runbook } = prepared.entry;
  const bare = JSON.stringify({ runbook }, (key, value: unknown) => {
    if (key === "remedy") return undefined;
    // Without any goal, the skipped work would end the run as not verified.
    if (key === "goal" && Array.isArray(value)) return [{ ...value[0], expect: "true" }];
    const step = value as Marks | null;
    return step?.stops?.endsBlock === true ? { ...step, expect: "true" } : value;
  });
  const entry = { ...prepared.entry, ...(JSON.parse(bare) as object) };
  const program = compileProgram(entry.runbook, entry.included, prepared, prepared.actions);
  return { ...prepared, entry, compile: () => program };
}

export type Found = { readonly plays: number; readonly faults: readonly string[] };

/** Runs the fault scenarios of every wait in the first test that reaches it, or a `sample` of that many for each test. */
export async function searchFaultScenarios(
  tests: readonly PreparedTest[],
  seed: number,
  sample?: number,
): Promise<Found> {
  const dice = createDice(seed);
  const seen = new Set<string>();
  const faults: string[] = [];
  let plays = 0;
  for (const prepared of tests) {
    const plain = await runFaultScenario(prepared, { skips: [] });
    const waits = waitsIn(plain.events);
    const all = faultScenariosOf(prepared, waits, dice, sample === undefined).filter(
      ({ at = "" }) => !seen.has(definitionPath(at)),
    );
    for (const wait of waits) seen.add(definitionPath(wait));
    while (all.length > (sample ?? Infinity)) all.splice(dice.below(all.length), 1);
    faults.push(...plain.faults);
    for (const scenario of all) faults.push(...(await runFaultScenario(prepared, scenario)).faults);
    plays += all.length + 1;
  }
  return { plays, faults };
}
