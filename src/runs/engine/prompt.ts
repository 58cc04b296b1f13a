import { sha256 } from "@noble/hashes/sha2.js";
import { bytesToHex, utf8ToBytes } from "@noble/hashes/utils.js";
import type { Person } from "../../people/access/person.ts";
import type { StepTarget } from "./commands.ts";
import { guardOf } from "./guard.ts";
import { latestRecord } from "./rounds.ts";
import type { OpenRun } from "./run.ts";
import { differs, shownAt } from "./shown.ts";

/**
 * Identifies a step's prompt. The id changes when the step begins again, is confirmed, is withdrawn or comes back, and
 * with each gate and call. It does not change with progress, notes or a restart. Buttons in posted messages contain the
 * id, so NEVER change how it is computed.
 */
export function promptId({ steps, gates, phase }: OpenRun, step: string): string {
  const isCurrent = "step" in phase && phase.step === step;
  const parts = [
    step,
    latestRecord({ steps }, step)?.attempts ?? 0,
    gates.filter(({ gate }) => gate.step === step).length,
    isCurrent ? (guardOf(phase)?.revision ?? 0) : 0,
    isCurrent && phase.name === "unknown" ? phase.attempt.id : "",
  ];
  return bytesToHex(sha256(utf8ToBytes(parts.join(" ")))).slice(0, 8);
}

/**
 * The step and prompt id that a button, form or command sends, so that it applies only to what the person saw. The
 * default is the current step.
 */
export function stepTarget(run: OpenRun, named?: string): Required<StepTarget> {
  const step = named ?? ("step" in run.phase ? run.phase.step : "");
  return { step, prompt: promptId(run, step) };
}

/**
 * SAFETY: whether the person may have seen something other than what the step asks now. A request without a prompt id
 * names only the step, which may show something new after an answer was changed. Such a request is accepted only from
 * the person who gave the new answer.
 */
export function isStale(run: OpenRun, { step, prompt, by }: StepTarget & { readonly by: Person }): boolean {
  if (prompt !== undefined) return prompt !== promptId(run, step) && prompt !== stepTarget(run).prompt;
  const record = latestRecord(run, step);
  const now = record === undefined ? {} : shownAt(run, record);
  return (run.undone ?? [])
    .filter(({ id, question, shown = {} }) => id === step && question !== step && differs(shown, now))
    .some(({ question }) => latestRecord(run, question)?.by?.id !== by.id);
}
