import type { Timestamp } from "../../lib/clock.ts";
import { FailureError } from "../../lib/failure.ts";
import { marksOf } from "../../runbook/assembly/marks.ts";
import { stepOf, valuesAt } from "./blocks.ts";
import type { RunEvent } from "./events.ts";
import { stepProgram, type Program } from "./program.ts";
import type { OpenRun } from "./run.ts";

/** Nested loops multiply, so their rounds also have a limit together. */
const MAX_ROUNDS = 500;

/** Passes a marker of a `repeat`. Throws `FailureError` at the limit of rounds, or if an expression fails. */
export function passMarker(run: OpenRun, step: string, at: Timestamp, program: Program): RunEvent {
  const { remembers = [], repeat } = marksOf(stepOf(run, step));
  const passed = { type: "StepSucceeded", at, step, result: {}, text: "", by: undefined } as const;
  if (repeat === undefined)
    return { ...passed, result: { ...Object.fromEntries(remembers.map((name) => [name, ""])), round: 1 } };
  const { condition, gives } = stepProgram(program, step);
  const scope = valuesAt(run, step, at);
  if (run.dryRun || condition(scope)) return passed;
  const round = Number(scope.steps[repeat.block]?.["round"] ?? 1);
  const isRetry = run.phase.name === "stuck";
  if (!isRetry) {
    refuseAtLimit(round, repeat.max);
    refuseAtLimit((run.rounds ?? 0) + 1, MAX_ROUNDS);
  }
  return { ...passed, text: isRetry ? "Going on." : "", nextRound: { ...gives?.(scope), round: round + 1 } };
}

function refuseAtLimit(rounds: number, limit: number): void {
  if (rounds % limit !== 0) return;
  const message = `Still not done after ${rounds} ${rounds === 1 ? "round" : "rounds"}; retry to go on, or get help.`;
  throw new FailureError({ reason: "timeout", retryable: true, message, summary: message });
}
