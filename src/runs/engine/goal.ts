import { toFailure } from "../../lib/failure.ts";
import type { Timestamp } from "../../lib/clock.ts";
import { mergeAnnotations } from "../../runbook/annotations.ts";
import { isRepeatMarker, PART_SUFFIX } from "../../runbook/assembly/marks.ts";
import { goalSteps } from "../../runbook/goal.ts";
import { allSteps, definitionPath, goalsOf, stepAtPath, plainPath } from "../../runbook/steps.ts";
import { isInside, runbookAt, valuesAt } from "./blocks.ts";
import type { RunEvent } from "./events.ts";
import { resultMessage, stepProgram, type Message, type Program } from "./program.ts";
import { latestRecord } from "./rounds.ts";
import type { GoalReading, OpenRun, StepEnd, StepRecord } from "./run.ts";

/** Whether a step is the closing `say` of its runbook. That would announce success, so the goal is read before it. */
export function isClosing(run: OpenRun, { id, kind }: StepRecord): boolean {
  if (kind !== "say" || isRepeatMarker(stepAtPath(run, id))) return false;
  const last = runbookAt(run, id).steps.at(-1);
  return last !== undefined && last === stepAtPath(run, id) && "say" in last && last.finish !== "stopped";
}

/**
 * Requests the next check of the goal of the runbook that `block` includes, or else of the run's own. Undefined if none
 * is left, and that runbook may end as resolved.
 */
export function requestGoal(run: OpenRun, goal: GoalReading, program: Program, block?: string): RunEvent | undefined {
  if (run.dryRun || run.cancelling !== undefined) return undefined;
  const at = goal.since;
  const missed = run.steps.find((step) =>
    block === undefined
      ? missesGoal(run, step) || isSkippedUnverified(run, step)
      : isInside(step.id, block) && missesGoal(run, step),
  );
  if (missed !== undefined) return notVerified(`"${missed.title}" was not carried out.`, at);
  try {
    const next = goalsOf(run, block).find(
      ({ id }) => !Object.hasOwn(run.results, id) && stepProgram(program, id).when(valuesAt(run, id, at)),
    );
    if (next === undefined) return undefined;
    const call = { name: next.check, with: stepProgram(program, next.id).input(valuesAt(run, next.id, at)) };
    return { type: "CheckRequested", at, step: next.id, call, goal };
  } catch (error) {
    return notVerified(toFailure(error).message, at);
  }
}

/** A block that could not begin has read none of the goals in it. One that was not needed has none to reach. */
function missesGoal(run: OpenRun, { id, kind, status, by }: StepRecord): boolean {
  const isLeftOut = status === "failed" || (status === "skipped" && by !== undefined);
  if (!isLeftOut || (kind !== "include" && kind !== "forEach")) return false;
  if (latestRecord(run, plainPath(id))?.status === "done") return false;
  const block = definitionPath(id);
  return allSteps(run).some(({ path }) => (path === block || isInside(path, block)) && goalsOf(run, path).length > 0);
}

/** A person has skipped this work, and no goal shows that it was not needed. A skip with its own label is an answer. */
function isSkippedUnverified(run: OpenRun, { id, kind, status, by }: StepRecord): boolean {
  if (status !== "skipped" || by === undefined || !WORK.has(kind)) return false;
  // A part runs alone only in its tests. Its goal is that of the runbook which uses it.
  if (run.runbook.id.endsWith(PART_SUFFIX)) return false;
  const step = stepAtPath(run, id);
  if (step !== undefined && "manual" in step && step.labels?.skip !== undefined) return false;
  if (latestRecord(run, plainPath(id))?.status === "done") return false;
  const around = allSteps(run).flatMap(({ path }) => (isInside(definitionPath(id), path) ? path : []));
  return [undefined, ...around].every((block) => goalsOf(run, block).length === 0);
}

const WORK: ReadonlySet<StepRecord["kind"]> = new Set(["do", "manual", "wait", "include", "forEach"]);

/** A goal may read the result of the step that ends its runbook. */
export function withResult(run: OpenRun, end: StepEnd | undefined): OpenRun {
  return end === undefined ? run : { ...run, results: { ...run.results, [end.step]: end.result } };
}

export function notVerified(why: string, at: Timestamp): RunEvent {
  return { type: "RunFinished", at, result: "stopped", text: `Not verified: ${why}`, by: undefined };
}

/** The last message of a run that has done every step: what the goal's checks found. */
export function reachedText(run: OpenRun, at: Timestamp, program: Program): Message {
  const messages = goalSteps(run.runbook).flatMap(({ id }) => {
    const result = run.results[id];
    return result === undefined ? [] : [resultMessage(stepProgram(program, id), { ...valuesAt(run, id, at), result })];
  });
  return {
    text: messages.length === 0 ? "Every step is done." : messages.map(({ text }) => text).join(" "),
    annotations: mergeAnnotations(...messages.map(({ annotations }) => annotations)),
  };
}
