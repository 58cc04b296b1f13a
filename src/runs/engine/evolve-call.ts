import type { RunEvent } from "./events.ts";
import type { OpenRun, Phase, ProbingPhase, StepRecord, UnknownPhase } from "./run.ts";
import { afterPoll } from "./stall.ts";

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

export function polled(run: OpenRun, event: Extract<RunEvent, { type: "Polled" }>): OpenRun {
  const { phase } = run;
  const { progress, at, annotations } = event;
  if (phase.name === "probing") return { ...run, phase: { ...phase, progress, progressAt: at } };
  if (phase.name === "waiting") return { ...run, phase: { ...phase, progress, annotations } };
  if (phase.name === "manual") return { ...run, phase: afterPoll(phase, event) };
  return phase.name === "attempted" ? { ...run, phase: { ...phase, progress } } : run;
}
