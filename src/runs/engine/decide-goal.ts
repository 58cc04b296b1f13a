import { goalsOf } from "../../runbook/steps.ts";
import { advance, attemptEvaluation } from "./advance.ts";
import { enclosingInclude, valuesAt } from "./blocks.ts";
import type { Command } from "./commands.ts";
import { followedBy, emit, nothing, type Decision } from "./decision.ts";
import type { RunEvent } from "./events.ts";
import { summarizeFailure, withSummary } from "./failure-summary.ts";
import { finishInclude } from "./finish.ts";
import { notVerified, requestGoal, withResult } from "./goal.ts";
import { messageOf, resultMessage, stepProgram, type Message, type Program } from "./program.ts";
import type { GoalReading, OpenRun } from "./run.ts";

/** A read that may succeed later is repeated this long, which outlasts an election. */
const RETRY_FOR_MS = 20_000;

/** The first check of a goal that does not hold, proves too little or cannot be read ends the run as stopped. */
export function recordGoal(
  command: Command<"record-check">,
  run: OpenRun,
  goal: GoalReading,
  program: Program,
): Decision {
  const { step, at, outcome } = command;
  const include = enclosingInclude(run, step);
  const check = goalsOf(run, include).find(({ id }) => id === step);
  const stop = (...events: readonly RunEvent[]): Decision =>
    goal.deferred === undefined
      ? emit(...events)
      : emit({ ...goal.deferred, type: "StepSucceeded", at, by: undefined }, ...events);
  const isEarly = at < goal.since + (check?.timeout ?? -Infinity);
  if (!outcome.ok) {
    const { retryable, message } = outcome.failure;
    const summary = summarizeFailure(outcome.failure);
    return retryable && (isEarly || at < goal.since + RETRY_FOR_MS)
      ? nothing
      : stop({ ...notVerified(message, at), annotations: withSummary(summary && `Not verified: ${summary}`) });
  }
  const result = outcome.value;
  const evaluation = attemptEvaluation(() => {
    const compiled = stepProgram(program, step);
    const scope = { ...valuesAt(withResult(run, goal.deferred), step, at), result };
    const holds = compiled.condition(scope);
    const blindSpot = typeof result["blind_spot"] === "string" ? result["blind_spot"] : "";
    const doubt: Message = check?.otherwise === undefined ? { text: blindSpot } : messageOf(compiled, scope);
    if (holds && doubt.text !== "") return { holds: false, verdict: "Not verified", ...doubt };
    return { holds, verdict: "Not fixed", ...resultMessage(compiled, scope, holds) };
  });
  if (!evaluation.ok) return stop(notVerified(evaluation.failure.message, at));
  const { holds, verdict, text, annotations } = evaluation.value;
  if (!holds && isEarly) return nothing;
  const read = { type: "StepSucceeded", at, step, result, text, by: undefined } as const;
  if (holds)
    return emit(...followedBy(run, [read], (state) => continueRun(state, include, { ...goal, since: at }, program)));
  return stop(
    { ...read, unexpected: true },
    { type: "RunFinished", at, result: "stopped", text: `${verdict}: ${text}`, annotations, by: undefined },
  );
}

function continueRun(
  run: OpenRun,
  include: string | undefined,
  goal: GoalReading,
  program: Program,
): readonly RunEvent[] {
  const { since: at, ending: text, annotations, deferred } = goal;
  if (text === undefined) return advance(run, at, program);
  if (include !== undefined && deferred !== undefined) {
    const events = finishInclude(run, include, { since: at, ending: text, annotations, deferred }, program);
    return followedBy(run, events, (state) => advance(state, at, program));
  }
  return [
    requestGoal(run, goal, program) ?? {
      type: "RunFinished",
      at,
      result: "resolved",
      text,
      annotations,
      by: undefined,
    },
  ];
}
