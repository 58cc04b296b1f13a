import { ASIDE_KEYS } from "../../runbook/steps.ts";
import { briefingOf } from "./briefing.ts";
import { guardOf } from "./guard.ts";
import type { OpenRun, Phase, Shown, StepRecord } from "./run.ts";

/** What people see of a step. Only the step at which the run stands has a question, a task or a failure. */
export function shownAt(run: OpenRun, { id, title }: StepRecord): Shown {
  const { phase } = run;
  if (!("step" in phase) || phase.step !== id) return { title };
  const briefing = briefingOf(run, id);
  const asides = ASIDE_KEYS.map((key) => briefing[key]);
  return { title, context: JSON.stringify([guardOf(phase)?.remedy, asides]), ...requestIn(phase) };
}

function requestIn(phase: Phase): Shown {
  if (phase.name === "asking") return { question: phase.text };
  if (phase.name === "stuck") return { failure: phase.failure.message };
  if (phase.name !== "manual") return {};
  return { task: JSON.stringify([phase.text, phase.commands, phase.watch?.call.with["node"]]) };
}

/**
 * Parts that only one side has are ignored, because a step gains and loses parts when it goes from its confirmation to
 * its task, or fails.
 */
export function differs(earlier: Shown, now: Shown): boolean {
  return Object.entries(earlier).some(([part, text]) => (now[part] ?? text) !== text);
}
