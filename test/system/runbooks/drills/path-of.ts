import { plainPath } from "../../../../src/runbook/steps.ts";
import { latestRecord } from "../../../../src/runs/engine/rounds.ts";
import type { LoadedRun } from "../../../../src/runs/runner/ports.ts";

/** The steps that a run began, in the runbook's order. */
export function pathOf({ run }: LoadedRun): readonly string[] {
  return run.steps.filter(({ attempts }) => attempts > 0).map(({ id }) => plainPath(id));
}

/** What people read of a step. */
export function textOf({ run }: LoadedRun, step: string): string {
  return (latestRecord(run, step) ?? run.steps.find(({ id }) => id === step))?.text ?? "";
}
