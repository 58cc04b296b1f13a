import type { RunEvent } from "./events.ts";
import type { Fallback, OpenRun } from "./run.ts";

/** SAFETY: a rejection, an expiry or any new attempt ends the approval that a fallback rests on. */
const ENDING: ReadonlySet<RunEvent["type"]> = new Set([
  "StepStarted",
  "StepStuck",
  "StepHeld",
  "GateAgreed",
  "GateBroken",
  "GateRejected",
  "GateExpired",
  "GateVoided",
  "LockLost",
]);

export function withFallback(run: OpenRun, event: RunEvent): OpenRun {
  const { phase, fallback } = run;
  if (event.annotations?.fallback && "attempt" in phase)
    return { ...run, fallback: { step: phase.step, plan: phase.plan, attempt: phase.attempt } };
  if (fallback === undefined) return run;
  if (event.type === "Polled" && event.fallback !== undefined)
    return { ...run, fallback: { ...fallback, instruction: { text: event.progress, ...event.fallback } } };
  return ENDING.has(event.type) || (event.type === "Said" && event.restored) ? { ...run, fallback: undefined } : run;
}

/** The fallback is open at the failed step, and at the gate that asks to repeat a call that had no effect. */
export function openFallback({ phase, fallback }: OpenRun): Fallback | undefined {
  return (phase.name === "stuck" || phase.name === "gate") && phase.step === fallback?.step ? fallback : undefined;
}

/** The run waits for a person to make an approved call on a read-only cluster. Nothing has failed. */
export function isByHand({ phase }: OpenRun): boolean {
  return phase.name === "stuck" && phase.annotations?.byHand === true;
}

export function failureChoices(run: OpenRun): readonly ("confirm-manual" | "retry" | "skip")[] {
  return openFallback(run)?.instruction?.needsConfirmation ? ["confirm-manual", "retry", "skip"] : ["retry", "skip"];
}
