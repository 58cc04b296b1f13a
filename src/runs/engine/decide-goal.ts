import { goalSteps } from "../../runbook/goal.ts";
import { advance, attemptEvaluation } from "./advance.ts";
import { valuesAt } from "./blocks.ts";
import type { Command } from "./commands.ts";
import { followedBy, happened, nothing, type Decision } from "./decision.ts";
import type { RunEvent } from "./events.ts";
import { notVerified, requestGoal } from "./goal.ts";
import { showValues, stepProgram, type Program } from "./program.ts";
import type { GoalReading, OpenRun } from "./run.ts";

/** A read that may succeed later is repeated this long, which outlasts an election. */
const RETRY_FOR_MS = 20_000;

/** The first check of the goal that does not hold, proves too little or cannot be read ends the run as stopped. */
export function recordGoal(
  command: Command<"record-check">,
  run: OpenRun,
  goal: GoalReading,
  program: Program,
): Decision {
  const { step, at, outcome } = command;
  const check = goalSteps(run.runbook).find(({ id }) => id === step);
  const isEarly = at < goal.since + (check?.timeout ?? -Infinity);
  if (!outcome.ok) {
    const { retryable, message } = outcome.failure;
    return retryable && (isEarly || at < goal.since + RETRY_FOR_MS) ? nothing : happened(notVerified(message, at));
  }
  const result = outcome.value;
  const judged = attemptEvaluation(() => {
    const { condition, shows, showsNo, text: unverified } = stepProgram(program, step);
    const scope = { ...valuesAt(run, step, at), result };
    const holds = condition(scope);
    const doubt = holds && (check?.otherwise === undefined ? result["blind_spot"] : unverified(scope));
    if (typeof doubt === "string" && doubt !== "") return { holds: false, verdict: "Not verified", text: doubt };
    return { holds, verdict: "Not fixed", text: (holds ? shows : showsNo)?.(scope) ?? showValues(result) };
  });
  if (!judged.ok) return happened(notVerified(judged.failure.message, at));
  const { holds, verdict, text } = judged.value;
  if (!holds && isEarly) return nothing;
  const read = { type: "StepSucceeded", at, step, result, text, by: undefined } as const;
  if (holds) return happened(...followedBy(run, [read], (state) => goOn(state, { ...goal, since: at }, program)));
  return happened(
    { ...read, unexpected: true },
    { type: "RunFinished", at, result: "stopped", text: `${verdict}: ${text}`, by: undefined },
  );
}

function goOn(run: OpenRun, goal: GoalReading, program: Program): readonly RunEvent[] {
  const { since: at, ending: text } = goal;
  if (text === undefined) return advance(run, at, program);
  return [requestGoal(run, goal, program) ?? { type: "RunFinished", at, result: "resolved", text, by: undefined }];
}
