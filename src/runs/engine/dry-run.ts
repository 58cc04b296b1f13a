import type { Timestamp } from "../../lib/clock.ts";
import type { Annotations } from "../../runbook/annotations.ts";
import type { Placeholder } from "../../runbook/expression/evaluate.ts";
import type { StepKind } from "../../runbook/schema.ts";
import { stepOf } from "./blocks.ts";
import type { RunEvent } from "./events.ts";
import type { FinishedRun, OpenRun, StepRecord } from "./run.ts";

/** After these steps, a real run's cluster may differ from the one that a dry run reads. */
const CHANGING: ReadonlySet<StepKind> = new Set(["do", "manual", "wait", "forEach", "include"]);

/** The first step of a dry run at which a real run would stop. Always undefined for a real run. */
export function stoppingStep(run: OpenRun | FinishedRun): StepRecord | undefined {
  if (!run.dryRun) return undefined;
  return run.steps.find(({ id, status }) => status === "failed" && stepOf(run, id).onFailure !== "continue");
}

/** Whether a dry run has left out a change, so that its readings no longer show what a real run would find. */
export function leftOutChange(run: OpenRun): boolean {
  if (!run.dryRun) return false;
  return (
    run.steps.some(({ kind, status }) => status === "planned" && CHANGING.has(kind)) || stoppingStep(run) !== undefined
  );
}

/** Ends a step that a dry run leaves out, with a text about what a real run would do. */
export function plannedStep(
  step: string,
  text: string,
  at: Timestamp,
  annotations?: Annotations,
): Extract<RunEvent, { type: "StepPlanned" }> {
  return { type: "StepPlanned", at, step, text, annotations, plan: undefined };
}

/** Stands in for the result of a left-out step, so that later steps can say when the value will be known. */
export function withPlaceholder(run: OpenRun, step: string, $mayBeSkipped: boolean): OpenRun {
  const $known = "do" in stepOf(run, step) ? "known after the call" : "known only in a real run";
  const placeholder: Placeholder = { $known, $mayBeSkipped };
  return { ...run, results: { ...run.results, [step]: placeholder } };
}

/**
 * A real run passes a failed step only with a result (unless `onFailure: continue`), so a dry run pretends to have one.
 */
export function pastFailure(run: OpenRun, step: string): OpenRun {
  return run.dryRun && stepOf(run, step).onFailure !== "continue" ? withPlaceholder(run, step, false) : run;
}

export function stopText({ title, text = "" }: StepRecord): string {
  return `it would stop at "${title}": ${text}`;
}

export function endOfDryRun(run: OpenRun, at: Timestamp): RunEvent {
  const stop = stoppingStep(run);
  return stop === undefined
    ? { type: "RunFinished", at, result: "planned", text: "Dry run: nothing was changed.", by: undefined }
    : {
        type: "RunFinished",
        at,
        result: "failed",
        text: `Dry run: ${stopText(stop)}`,
        annotations: { summary: `Dry run: it would stop at "${stop.title}".` },
        by: undefined,
      };
}
