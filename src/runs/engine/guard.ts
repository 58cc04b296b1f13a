import type { Timestamp } from "../../lib/clock.ts";
import { prohibitionOf, REMEDY_CHECK } from "../../vocabulary/manual-remedy.ts";
import { losesData } from "../../vocabulary/remedy.ts";
import type { RunEvent } from "./events.ts";
import type { FinishedRun, Guard, OpenRun, Phase, ResolvedCall } from "./run.ts";

/**
 * The answer that passes a point of no return at which no name must be typed. To decline, people skip the step or
 * abort.
 */
export const CONTINUE = "continue";

/** The prefix of the note that records the confirmation. */
export const CONFIRMED = "Confirmed the point of no return";

export function newGuard(remedy: Guard["remedy"], title: string): Guard {
  return { remedy, title, state: "checking", revision: 0, isConfirmed: false, wasShown: false };
}

export function guardOf(phase: Phase): Guard | undefined {
  return "guard" in phase ? phase.guard : undefined;
}

/** The cluster's name, while the run waits at a point of no return where a person must type it. */
export function requiredPhrase({ phase, cluster }: OpenRun): string | undefined {
  const remedy = phase.name === "asking" ? phase.guard?.remedy : undefined;
  return remedy !== undefined && needsPhrase(remedy) ? cluster : undefined;
}

export function needsPhrase({ typed, kind }: Guard["remedy"]): boolean {
  return typed === true || losesData(kind);
}

/** Consults the diagnosis about the task again. */
export function checkAgain(step: string, before: Guard, at: Timestamp): RunEvent {
  const guard: Guard = { ...before, state: "checking", revision: before.revision + 1 };
  return { type: "CheckRequested", at, step, call: guardCall(guard), guard };
}

export function isWithdrawn(phase: Phase): boolean {
  return withdrawnIn(phase) !== undefined;
}

export function guardCall({ remedy: { kind, nodes, outage, despite }, wasShown }: Guard): ResolvedCall {
  return {
    name: REMEDY_CHECK,
    with: { kind, nodes: [...nodes], outage, ...(despite && { despite: [...despite] }), begun: wasShown },
  };
}

/**
 * A title such as "Shut the leader down" is an instruction too. So while the step is withdrawn, the prohibition
 * replaces its title.
 */
export function withGuardedTitle(before: OpenRun, after: OpenRun | FinishedRun): OpenRun | FinishedRun {
  const now = after.status === "open" ? withdrawnIn(after.phase) : undefined;
  const then = withdrawnIn(before.phase);
  const withdrawn = now ?? then;
  if (withdrawn === undefined) return after;
  const title = now === undefined ? withdrawn.title : prohibitionOf(now.remedy);
  return {
    ...after,
    steps: after.steps.map((step) => (step.id === withdrawn.step && !step.withdrawn ? { ...step, title } : step)),
  };
}

function withdrawnIn(phase: Phase): (Guard & { readonly step: string }) | undefined {
  return phase.name === "manual" && phase.guard?.state === "withdrawn"
    ? { ...phase.guard, step: phase.step }
    : undefined;
}
