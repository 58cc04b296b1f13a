import type { AnswerSpec } from "../../runbook/input-schema.ts";
import { stepAtPath } from "../../runbook/steps.ts";
import { isWithdrawn } from "./guard.ts";
import type { OpenRun } from "./run.ts";

/** The labels of the answers that people may give instead of doing the current task, by answer value. */
export function taskAnswerLabels(run: OpenRun): Readonly<Record<string, string>> {
  const { phase } = run;
  const step = phase.name === "manual" && !isWithdrawn(phase) ? stepAtPath(run, phase.step) : undefined;
  return (step !== undefined && "manual" in step && step.instead) || {};
}

/** The answers that the current step takes; undefined if it takes none. */
export function currentAnswerSpec(run: OpenRun): AnswerSpec | undefined {
  if (run.phase.name === "asking") return run.phase.answer;
  const options = Object.keys(taskAnswerLabels(run));
  return options.length === 0 ? undefined : { type: "enum", options };
}
