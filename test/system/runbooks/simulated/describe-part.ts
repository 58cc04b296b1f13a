import { readdirSync } from "node:fs";
import { basename, join } from "node:path";
import { describe, expect, it } from "@jest/globals";
import { builtinRunbooks } from "../../../../src/lib/package/files.ts";
import { loadTests, type TestSuite } from "../../../../src/runbook-test/load-tests.ts";
import { runSuite, type TestFailure } from "../../../../src/runbook-test/run-suite.ts";
import { RUNBOOKS } from "../../../support/results/subjects.ts";
import { createStepFilter } from "./once-per-step.ts";

/** Listed by runbook and not by test file, so that a runbook without tests fails. */
export const SHIPPED = [
  ...RUNBOOKS.map((id) => `${id}.yaml`),
  ...readdirSync(builtinRunbooks).filter((name) => name.endsWith(".part.yaml")),
].map((name) => join(builtinRunbooks, name));
export const FIXTURES = ["every-action", "hand-over"].map((id) =>
  join(import.meta.dirname, `../../../fixtures/runbook-test/${id}.yaml`),
);

/** With crashes a runbook has thousands of plays: at every point, `upgrade` needs about 90 minutes. */
const PATIENCE_MS = 2 * 3_600_000;

/** Seals node by node: killed between two of them, the seal is half there, and only people can say what is to become of it. */
const HALF = "emergency-seal";

/** Vault shows nothing by which a rotation could be proven, so after a crash in it people decide. */
const UNPROVABLE = "rotate-database-root";

/** After a crash during the rotation, `reopen-after-seal` rightly adds a task that the play without a crash lacks. */
const ADDED_TASK = /ManualBegun .* The rotation got no answer/u;

/** What the half minute of a takeover rightly changes in these tests. Their calls must stay the same. */
const TIMED: Readonly<Record<string, readonly string[]>> = {
  // The new leader has led long enough before the old one returns.
  "people know that the leader's machine is sick, and the old leader comes back after ten seconds": ["path", "outcome"],
  // The election is over meanwhile.
  "the leader is lost during the fix although every node is unsealed": ["path"],
  // It has caught up meanwhile.
  "a replacement with the same name joins, is unsealed, and is followed until it has caught up": ["path"],
  // It has stood still for so long that its log is asked for at once.
  "the question about a loss is withdrawn when the node returns": ["path"],
  // The flapping has ended meanwhile, and the last leader has led long enough.
  "the lead comes and goes, and the network is mended": ["path"],
  "nobody says whether the leader shall hand over, so it does not": ["path"],
};

/** Has one test for all actions: what matters of it is that none is called twice, whenever the program dies. */
const SAMPLER = "every-action";

/** A third of the runbooks: each part is a file, so that they run beside each other. */
export function partOf(files: readonly string[], part: 0 | 1 | 2): readonly string[] {
  return files.filter((_, index) => index % 3 === part);
}

export function describeRunbookTests(
  files: readonly string[],
  { crashEverywhere, oncePerStep = false }: { crashEverywhere: boolean; oncePerStep?: boolean },
): void {
  describe.each(files.map((file) => ({ id: basename(file, ".yaml"), file })))("the runbook $id", ({ id, file }) => {
    it(
      `comes out as its tests say${crashEverywhere ? ", also when the program is killed on the way" : ""}`,
      async () => {
        const { suites, findings } = await loadTests([file]);
        expect(findings).toEqual([]);

        const { tests, coverage } = await runSuite(suites[0] as TestSuite, {
          crashEverywhere,
          wanted: () => true,
          ...(oncePerStep && { choosePoints: createStepFilter() }),
        });

        const failed = tests.flatMap(({ name, flops: failures }) =>
          failures
            .filter((failure) => !waitsAtAddedTask(failure) && !differsOnlyIn(failure, TIMED[name]))
            .map((failure) => `${name}: ${formatFailure(failure)}`),
        );
        expect(failed).toEqual([]);
        if (oncePerStep) expect(tests[0]?.crashes).toBeGreaterThan(0);
        else if (crashEverywhere) expect(tests.filter(({ crashes }) => crashes === 0)).toEqual([]);
        if (id === SAMPLER) return;
        // Every other call has a conclusive probe, so nothing is left to people, and no branch is left to chance.
        if (id !== HALF && id !== UNPROVABLE) expect(tests.filter(({ leftToPeople }) => leftToPeople > 0)).toEqual([]);
        // The branch "otherwise" counts only where the check was recorded as not green, so this holds that for every `expect`.
        expect(coverage.missed).toEqual([]);
      },
      PATIENCE_MS,
    );
  });
}

function differsOnlyIn({ crash, differences }: TestFailure, allowed?: readonly string[]): boolean {
  return crash !== undefined && allowed !== undefined && differences.every(({ what }) => allowed.includes(what));
}

function waitsAtAddedTask({ crash, differences, timeline }: TestFailure): boolean {
  const isOnlyOpen = differences.every(({ what }) => ["play", "path", "outcome"].includes(what));
  return crash !== undefined && isOnlyOpen && ADDED_TASK.test(timeline.at(-1) ?? "");
}

function formatFailure({ crash = "", differences, timeline }: TestFailure): string {
  return [crash, ...differences.flatMap(({ what, lines }) => [what, ...lines]), ...timeline].join("\n");
}
