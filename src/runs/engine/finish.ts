import type { Timestamp } from "../../lib/clock.ts";
import { mergeAnnotations, type Annotated } from "../../runbook/annotations.ts";
import { childPath, stepAtPath } from "../../runbook/steps.ts";
import { enclosingInclude, isInside, valuesAt } from "./blocks.ts";
import type { RunEvent } from "./events.ts";
import { requestGoal, withResult } from "./goal.ts";
import { stepProgram, type Program } from "./program.ts";
import { shownSteps } from "./rounds.ts";
import type { FinishedRun, GoalReading, OpenRun, StepRecord, Values } from "./run.ts";

type SuccessEvent = Extract<RunEvent, { type: "StepSucceeded" }>;

/** A step that ends its runbook early: a check's `otherwise`, or a `say`. */
type EarlyFinish = Annotated & {
  readonly finish: "resolved" | "stopped";
  /** The step's end, if `message` follows as the run's final message. */
  readonly ended: SuccessEvent;
  readonly message: string;
  /** The step's text if only an included runbook ends. It includes `message`. */
  readonly fullText: string;
};

/** `resolved` in an included runbook ends only that runbook, and the run goes on behind it. */
export function finishEarly(
  run: OpenRun,
  { finish, ended, message, fullText, annotations }: EarlyFinish,
  program: Program,
): readonly RunEvent[] {
  const { type: _type, by: _by, at, ...deferred } = ended;
  const include = enclosingInclude(run, ended.step);
  if (include !== undefined && finish === "resolved")
    return finishInclude(run, include, { since: at, ending: fullText, annotations, deferred }, program);
  const reading =
    finish === "resolved" && requestGoal(withResult(run, ended), { since: at, ending: message, annotations }, program);
  if (reading) return [ended, reading];
  const text = run.dryRun ? `Dry run: it would end here (${finish}). ${message}` : message;
  return [
    ended,
    { type: "RunFinished", at, result: run.dryRun ? "planned" : finish, text, annotations, by: undefined },
  ];
}

/** Requests the remaining checks of an included runbook's goal, and then ends that runbook early. */
export function finishInclude(
  run: OpenRun,
  include: string,
  goal: Required<GoalReading>,
  program: Program,
): readonly RunEvent[] {
  const { since: at, ending: fullText, deferred } = goal;
  const ended: SuccessEvent = { ...deferred, type: "StepSucceeded", at, by: undefined };
  const after = withResult(run, deferred);
  const reading = requestGoal(after, goal, program, include);
  if (reading !== undefined) return reading.type === "RunFinished" ? [ended, reading] : [reading];
  const skipped = run.steps
    .filter(
      ({ id, status }) => id !== ended.step && isInside(id, include) && (status === "pending" || status === "running"),
    )
    .map(({ id }): RunEvent => ({ type: "StepSkipped", at, step: id, text: "not needed any more", by: undefined }));
  const result = { ...includeOutputs(after, include, at, program), result: "resolved" };
  return [
    { ...ended, text: fullText, annotations: mergeAnnotations(ended.annotations, goal.annotations) },
    ...skipped,
    { type: "StepSucceeded", at, step: include, result, text: fullText, by: undefined },
  ];
}

/** Evaluates the `gives` of an included runbook, as a step after its last one would. */
export function includeOutputs(run: OpenRun, include: string, at: Timestamp, program: Program): Values {
  return stepProgram(program, include).gives?.(valuesAt(run, childPath(include, "$gives"), at)) ?? {};
}

/**
 * Leaves out each `say` with `finish` that has not happened. Its title is a claim, such as "No node leads", and a tired
 * reader would believe it in a list of steps.
 */
export function listedSteps(run: OpenRun | FinishedRun): readonly StepRecord[] {
  return shownSteps(run).filter(({ id, kind, attempts }) => {
    const step = kind === "say" && attempts === 0 ? stepAtPath(run, id) : undefined;
    return step === undefined || !("finish" in step);
  });
}

/** The text of a `say` whose message became the run's final message. */
export const ENDS_HERE = "The run ends here.";
