import { optionsOf } from "../../runbook/input-value.ts";
import type { Step } from "../../runbook/schema.ts";
import { isDecision, isRepeated, stepAtPath } from "../../runbook/steps.ts";
import { briefingOf } from "../engine/briefing.ts";
import { guardOf } from "../engine/guard.ts";
import type { OpenRun } from "../engine/run.ts";
import { currentStall, isWatchedFix } from "../engine/stall.ts";
import { taskAnswerLabels } from "../engine/task-answers.ts";
import { viewRun, type RunChoice } from "../engine/view.ts";
import { currentTitle } from "./request.ts";

const DONE = "Done";

/** The labels with which people finish or leave the current step. */
export type ExitLabels = {
  readonly done: string;
  /** A skip with a label needs no typed reason. */
  readonly skip: string | undefined;
  /**
   * The skip is one of two answers, and the other answer may give up data. So the skip comes first, and is never
   * hidden.
   */
  readonly isDecision: boolean;
  /** What people confirm before the skip; undefined if one press is enough. */
  readonly consequence: string | undefined;
};

export function exitLabels(run: OpenRun): ExitLabels {
  const { phase } = run;
  const plain = { done: DONE, skip: undefined, isDecision: false, consequence: skipConsequence(run) };
  if (phase.name !== "manual" && phase.name !== "asking") return plain;
  const step = stepAtPath(run, phase.step);
  if (phase.name === "asking") {
    const skip = phase.guard === undefined ? declineLabel(step) : "Do not continue";
    return { ...plain, skip, isDecision: skip !== undefined };
  }
  const { done = DONE, skip } = (step !== undefined && "manual" in step && step.labels) || {};
  if (!isDecision(step)) return { ...plain, done, skip };
  return { done, skip, isDecision: true, consequence: briefingOf(run, phase.step).ifSkipped || undefined };
}

/** The label for skipping a question. If the question has an option called `skip`, that label belongs to the option. */
function declineLabel(step: Step | undefined): string | undefined {
  if (step === undefined || !("ask" in step) || optionsOf(step.answer).includes("skip")) return undefined;
  return step.labels?.["skip"];
}

/** A way to end the current step that has a label of its own. `value` is the answer, or the reason of a skip. */
export type LabelledChoice = { readonly choice: RunChoice; readonly label: string; readonly value?: string };

/** In the order in which people see them. A question's own options are not among them. */
export function labelledChoices(run: OpenRun): readonly LabelledChoice[] {
  const { done, skip, isDecision: skipIsFirst } = exitLabels(run);
  const hasOwnDone = done !== DONE && viewRun(run).choices.includes("confirm-manual");
  const exits: readonly LabelledChoice[] = [
    ...(hasOwnDone ? [{ choice: "confirm-manual", label: done } as const] : []),
    ...(skip === undefined ? [] : [{ choice: "skip", label: skip, value: skip } as const]),
  ];
  return [
    ...(skipIsFirst ? exits.toReversed() : exits),
    ...Object.entries(taskAnswerLabels(run)).map(([value, label]) => ({ choice: "answer" as const, label, value })),
  ];
}

/** Whether the task has a Done button although only its watch ends it. */
export function mayReportDone(run: OpenRun): boolean {
  return isWatchedFix(run.phase) && currentStall(run) === undefined;
}

/** The text shown before a person confirms skipping the current step. */
export function skipConsequence(run: OpenRun): string {
  const step = "step" in run.phase ? run.phase.step : "";
  const title = guardOf(run.phase)?.title ?? currentTitle(run);
  return (
    briefingOf(run, step).ifSkipped ||
    `The run goes on without "${title}"${isRepeated(run, step) ? "" : ", and does not come back to it"}.`
  );
}
