import { basename, join } from "node:path";
import { describe, expect, it } from "@jest/globals";
import { executeTest } from "../../../../src/runbook-test/execute.ts";
import { loadTests, type TestSuite } from "../../../../src/runbook-test/load-tests.ts";
import { crashAt, runSuite, type TestFailure } from "../../../../src/runbook-test/run-suite.ts";
import { watchRealWork } from "../../../runbook-test/real-work.ts";
import { RUNBOOKS } from "../../../support/results/subjects.ts";
import { SHIPPED_FILES, shippedFile } from "../../../support/shipped-files.ts";
import { crashedSteps, ownSteps, planCrashes, type CrashKinds, type Scenario } from "./crash-plan.ts";

/** Listed by runbook and not by test file, so that a runbook without tests fails. Its tests cover its sections. */
export const SHIPPED = [
  ...RUNBOOKS.map((id) => `${id}.yaml`),
  ...SHIPPED_FILES.filter((name) => /^[^.]+[.]part[.]yaml$/u.test(name)),
].map(shippedFile);
export const FIXTURES = ["every-action", "hand-over"].map((id) =>
  join(import.meta.dirname, `../../../fixtures/runbook-test/${id}.yaml`),
);

/** The soak tests play `upgrade` a thousand times. */
const PATIENCE_MS = 3_600_000;

/**
 * This runbook seals node by node. After a crash between two nodes the cluster is half sealed, and only people can
 * decide what to do.
 */
const HALF = "emergency-seal";

/** Vault shows nothing by which a rotation could be proven, so after a crash in it people decide. */
const UNPROVABLE = "rotate-database-root";

/** After a crash during the rotation, `reopen-after-seal` rightly adds a task that the play without a crash lacks. */
const ADDED_TASK = /ManualBegun .* The rotation got no answer/u;

/**
 * This runbook has one test that calls every action. It only checks that no action is called twice, whenever the
 * program dies.
 */
const SAMPLER = "every-action";

function describeEach(
  files: readonly string[],
  title: string,
  test: (suite: TestSuite, id: string) => Promise<void>,
): void {
  describe.each(files.map((file) => ({ id: basename(file, ".yaml"), file })))("the runbook $id", ({ id, file }) => {
    it(
      title,
      async () => {
        const { suites, findings } = await loadTests([file]);
        expect(findings).toEqual([]);
        await test(suites[0] as TestSuite, id);
      },
      PATIENCE_MS,
    );
  });
}

export function describeRunbookTests(files: readonly string[]): void {
  describeEach(files, "comes out as its tests say", async (suite, id) => {
    const { result, realWork } = await watchRealWork(
      async () => await runSuite(suite, { crashEverywhere: false, wanted: () => true }),
    );
    const { tests, coverage } = result;

    expect(realWork).toEqual([]);
    expect(tests.flatMap(({ name, flops }) => flops.map((failure) => formatFailure(name, failure)))).toEqual([]);
    // The branch "otherwise" counts only if the check was recorded as not green, so this also verifies that for every
    // `expect`.
    if (id !== SAMPLER) expect(coverage.missed).toEqual([]);
  });
}

export function describeCrashes(files: readonly string[], kindsIn: (entry: TestSuite["entry"]) => CrashKinds): void {
  describeEach(files, "comes out the same when the program is killed, at any step", async ({ entry, tests }, id) => {
    const scenarios: Scenario[] = [];
    for (const prepared of tests) scenarios.push({ prepared, whole: await executeTest(prepared) });
    const plan = planCrashes(scenarios, kindsIn(entry));
    const [failed, leftToPeople]: [string[], string[]] = [[], []];
    for (const { prepared, whole, points } of plan) {
      const { name } = prepared.test;
      const result = await crashAt(points, prepared, whole);
      failed.push(
        ...result.flops.flatMap((failure) => (waitsAtAddedTask(failure) ? [] : formatFailure(name, failure))),
      );
      if (result.leftToPeople > 0) leftToPeople.push(name);
    }

    expect(failed).toEqual([]);
    const crashed = crashedSteps(plan);
    expect(ownSteps(entry).filter((step) => !crashed.has(step))).toEqual([]);
    // Every other call has a conclusive probe, so nothing is left to people.
    if (![SAMPLER, HALF, UNPROVABLE].includes(id)) expect(leftToPeople).toEqual([]);
  });
}

function waitsAtAddedTask({ crash, differences, timeline }: TestFailure): boolean {
  const isOnlyOpen = differences.every(({ what }) => ["play", "path", "outcome"].includes(what));
  return crash !== undefined && isOnlyOpen && ADDED_TASK.test(timeline.at(-1) ?? "");
}

function formatFailure(name: string, { crash = "", differences, timeline }: TestFailure): string {
  return [`${name}: ${crash}`, ...differences.flatMap(({ what, lines }) => [what, ...lines]), ...timeline].join("\n");
}
