import type { Timestamp } from "../../lib/clock.ts";
import { attemptEvaluation, advance } from "./advance.ts";
import { valuesAt } from "./blocks.ts";
import type { Command, Outcome, RunCommand, StopReading } from "./commands.ts";
import { recordPoll } from "./decide-check.ts";
import { recordPreconditions } from "./decide-gate.ts";
import { emit, nothing, type Decision, followedBy } from "./decision.ts";
import { endBlock } from "./end-block.ts";
import type { RunEvent } from "./events.ts";
import { messageOf, resultMessage, stepProgram, type Program } from "./program.ts";
import type { OpenRun } from "./run.ts";
import { watchedStops } from "./stops.ts";

/** A stop condition is often read right after a restart or during an election, so a failed read is repeated this long. */
const RETRY_FOR_MS = 30_000;

/** Decides on readings of stop conditions. Undefined if the command takes its usual course. */
export function decideStop(command: RunCommand, run: OpenRun, program: Program): Decision | undefined {
  if (command.type === "record-preconditions") return beforeCall(command, run, program);
  if (command.type !== "record-check" && command.type !== "record-poll") return undefined;
  const { type, step, outcome, at } = command;
  const watch = run.stops?.find((each) => each.step === step);
  if (watch === undefined) return undefined;
  if (type === "record-check")
    return !outcome.ok && outcome.failure.retryable && at < watch.askedAt + RETRY_FOR_MS ? nothing : undefined;
  const evaluation = evaluateStop(command, run, at, program);
  const work = command.watched ? recordPoll({ type: "record-poll", ...command.watched, at }, run, program) : nothing;
  return !evaluation.ok || evaluation.value.length === 0 || isFinished(work) ? work : emit(...evaluation.value);
}

/** Work whose effect is there ends as done, although that effect may be what meets the stop condition. */
function isFinished(work: Decision): boolean {
  return "events" in work && work.events[0]?.type === "StepSucceeded";
}

/** SAFETY: an approved call is sent only if each stop condition was just read as false, or people have skipped it. */
function beforeCall(command: Command<"record-preconditions">, run: OpenRun, program: Program): Decision | undefined {
  for (const reading of command.stops ?? []) {
    const evaluation = evaluateStop(reading, run, command.at, program);
    if (evaluation.ok && evaluation.value.length > 0) return emit(...evaluation.value);
    const isWaived = run.steps.some(({ id, status }) => id === reading.step && status === "skipped");
    if (!evaluation.ok && !isWaived) return recordPreconditions({ ...command, outcome: evaluation }, run, program);
  }
  return undefined;
}

/** Returns the events that stop the run, and none while it may go on. */
function evaluateStop(
  { step, outcome }: StopReading,
  run: OpenRun,
  at: Timestamp,
  program: Program,
): Outcome<readonly RunEvent[]> {
  const watch = watchedStops(run).find((each) => each.step === step);
  if (watch === undefined) return { ok: true, value: [] };
  if (!outcome.ok) return outcome;
  return attemptEvaluation((): readonly RunEvent[] => {
    const compiled = stepProgram(program, step);
    const result = outcome.value;
    const scope = { ...valuesAt(run, step, at), result };
    if (compiled.condition(scope)) return [];
    const shown = resultMessage(compiled, scope);
    if (watch.endsBlock) {
      const events = endBlock(run, { step, result, ...shown, at }, messageOf(compiled, scope), program);
      return followedBy(run, events, (state) => advance(state, at, program));
    }
    return [
      ...withdraw(run, at),
      { type: "StepSucceeded", at, step, result, ...shown, by: undefined, unexpected: true },
      { type: "RunFinished", at, result: "stopped", ...messageOf(compiled, scope), by: undefined },
    ];
  });
}

function withdraw({ phase }: OpenRun, at: Timestamp): readonly RunEvent[] {
  if (phase.name === "between") return [];
  const text = phase.name === "manual" ? "Withdrawn. Do not do this now." : "Withdrawn: the run stopped.";
  const skipped: RunEvent = { type: "StepSkipped", at, step: phase.step, text, by: undefined };
  if (!("gate" in phase)) return [skipped];
  return [{ type: "GateVoided", at, gate: phase.gate.id, differences: ["the run's stop condition is met"] }, skipped];
}
