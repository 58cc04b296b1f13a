import type { TestExecution } from "../../../../src/runbook-test/execute.ts";
import { stepOf } from "../../../../src/runbook-test/run-suite.ts";
import type { CrashPoint } from "../../../../src/runbook-test/environment/test-environment.ts";
import { definitionPath } from "../../../../src/runbook/steps.ts";

/**
 * Chooses the crash points of one runbook's tests. It takes an append only if one of its events is the first of that
 * type at its step. It takes every call, because the recovery from a call depends on the state of the cluster.
 */
export function createStepFilter(): (points: readonly CrashPoint[], result: TestExecution) => readonly CrashPoint[] {
  const seen = new Set<string>();
  return (points, { appends }) =>
    points.filter(({ kind, number }) => {
      if (kind === "call") return true;
      const before = seen.size;
      for (const event of appends[number - 1] ?? []) seen.add(`${event.type} ${definitionPath(stepOf(event))}`);
      return seen.size > before;
    });
}
