import type { RunEvent } from "./events.ts";
import type { Phase, ProbingPhase, StepRecord, UnknownPhase } from "./run.ts";

type ProbeBegun = Extract<RunEvent, { type: "ProbeBegun" }>;

export function probingAfter(
  { step, plan, attempt }: Extract<Phase, { name: "attempted" }>,
  event: ProbeBegun,
): ProbingPhase {
  const { cause, output, deadline, answered } = event;
  return { name: "probing", step, plan, attempt, cause, output, deadline, ...(answered !== undefined && { answered }) };
}

export function unknownAfter({ step, plan, attempt, cause, output }: ProbingPhase, evidence: string): UnknownPhase {
  return { name: "unknown", step, plan, attempt, evidence, ...(cause === "verify" && { output }) };
}

/** Replaces the program output of an earlier call. */
export function withPrinted({ printed: _earlier, ...step }: StepRecord, printed: StepRecord["printed"]): StepRecord {
  return printed === undefined ? step : { ...step, printed };
}
