import type { Timestamp } from "../../lib/clock.ts";
import type { Failure } from "../../lib/failure.ts";
import type { Annotated } from "../../runbook/annotations.ts";
import { stepOf } from "./blocks.ts";
import type { RunEvent } from "./events.ts";
import { summarizeFailure, withSummary } from "./failure-summary.ts";
import { backToPerson } from "./host-task.ts";
import { openHostWork } from "./host-work.ts";
import type { Program } from "./program.ts";
import type { OpenRun } from "./run.ts";

export type StepFailure = Annotated & {
  readonly step: string;
  readonly failure: Failure;
  readonly at: Timestamp;
  readonly program: Program;
};

export function failOnce(run: OpenRun, { step, failure, annotations, at }: StepFailure): readonly RunEvent[] {
  const work = openHostWork(run, step);
  if (work !== undefined && run.cancelling === undefined && !run.dryRun) return backToPerson(work, failure, at);
  // A call that is left to a person has not failed yet, so the run waits for it.
  const onFailure = annotations?.byHand ? "ask" : stepOf(run, step).onFailure;
  const summary = summarizeFailure(failure);
  const failed: RunEvent = { type: "StepFailed", at, step, failure, annotations: withSummary(summary, annotations) };
  if (run.cancelling !== undefined || run.dryRun || onFailure === "continue") return [failed];
  if (onFailure === "ask") return [{ type: "StepStuck", at, step, failure: { ...failure, summary }, annotations }];
  const text = failure.message;
  const ending = withSummary(`${run.steps.find(({ id }) => id === step)?.title}: ${summary ?? text}`, annotations);
  return [failed, { type: "RunFinished", at, result: "failed", text, annotations: ending, by: undefined }];
}
