import { toFailure } from "../../lib/failure.ts";
import type { Timestamp } from "../../lib/clock.ts";
import { goalSteps } from "../../runbook/goal.ts";
import { valuesAt } from "./blocks.ts";
import type { RunEvent } from "./events.ts";
import { stepProgram, type Program } from "./program.ts";
import type { GoalReading, OpenRun, StepRecord } from "./run.ts";

/** Whether nothing is left but, at most, a closing `say`. That would announce success, so the goal is read before it. */
export function isClosing({ runbook }: OpenRun, next: StepRecord | undefined): boolean {
  const last = runbook.steps.at(-1);
  return next === undefined || (next.id === last?.id && "say" in last && last.finish !== "stopped");
}

/**
 * Asks for the next check of the goal; undefined if none is left, and the run may end as resolved. Only the goal of the
 * run's own runbook counts, not that of an included one.
 */
export function requestGoal(run: OpenRun, goal: GoalReading, program: Program): RunEvent | undefined {
  if (run.dryRun || run.cancelling !== undefined) return undefined;
  const at = goal.since;
  try {
    const next = goalSteps(run.runbook).find(
      ({ id }) => !Object.hasOwn(run.results, id) && stepProgram(program, id).when(valuesAt(run, id, at)),
    );
    if (next === undefined) return undefined;
    const call = { name: next.check, with: stepProgram(program, next.id).input(valuesAt(run, next.id, at)) };
    return { type: "CheckRequested", at, step: next.id, call, goal };
  } catch (error) {
    return notVerified(toFailure(error).message, at);
  }
}

export function notVerified(why: string, at: Timestamp): RunEvent {
  return { type: "RunFinished", at, result: "stopped", text: `Not verified: ${why}`, by: undefined };
}

/** What the goal's checks found; undefined if none was read. */
export function reachedText(run: OpenRun, at: Timestamp, program: Program): string | undefined {
  const sentences = goalSteps(run.runbook).flatMap(({ id }) => {
    const result = run.results[id];
    return result === undefined ? [] : (stepProgram(program, id).shows?.({ ...valuesAt(run, id, at), result }) ?? []);
  });
  return sentences.length === 0 ? undefined : sentences.join(" ");
}
