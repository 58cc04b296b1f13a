import { hostCallOf, type HostCall, type HostCallInput } from "../../vocabulary/host-calls.ts";
import type { RunEvent } from "./events.ts";
import type { ApprovedSequence } from "./host-state.ts";
import type { HostWork, OpenRun } from "./run.ts";

/** The task's calls, also after the task has gone back to a person. */
export function hostWorkAt({ hostWork }: Pick<OpenRun, "hostWork">, step: string): HostWork | undefined {
  return hostWork?.step === step ? hostWork : undefined;
}

/** The task's calls, while sealwatch is the one to make them. */
export function openHostWork(run: Pick<OpenRun, "hostWork">, step: string): HostWork | undefined {
  const work = hostWorkAt(run, step);
  return work?.left === undefined ? work : undefined;
}

/** The calls of the current task went wrong, so people may have sealwatch try them again. */
export function mayRetryCalls(run: OpenRun): boolean {
  return run.phase.name === "manual" && hostWorkAt(run, run.phase.step)?.left === "all";
}

export function madeCalls({ calls, made }: HostWork): readonly HostCall[] {
  return calls.slice(0, made);
}

/** Keeps track of the current task's calls, and of the approval that covers later ones. */
export function withHostWork(run: OpenRun, event: RunEvent): OpenRun {
  const hostWork = hostWorkAfter(run.hostWork, event);
  const sequence = sequenceAfter(run, event);
  return hostWork === run.hostWork && sequence === run.sequence ? run : { ...run, hostWork, sequence };
}

function hostWorkAfter(work: HostWork | undefined, event: RunEvent): HostWork | undefined {
  if (event.type === "Said" && event.hostWork !== undefined) return { ...work, ...event.hostWork } as HostWork;
  if (work === undefined || event.type === "StepStarted") return undefined;
  if (event.type === "GateVoided") return { ...work, differences: event.differences };
  return event.type === "StepAttempted" ? { ...work, differences: [], tried: work.made + 1 } : work;
}

function sequenceAfter({ sequence, phase }: OpenRun, event: RunEvent): ApprovedSequence | undefined {
  const input = event.type === "StepAttempted" ? hostCallOf(event.plan.call) : undefined;
  if (input !== undefined && phase.name === "rechecking") return restOf(input, phase.gate.id);
  if (sequence === undefined || (event.type === "GateVoided" && event.gate === sequence.gate)) return undefined;
  const lapse = sequence.lapse ?? lapseBy(event);
  return lapse === sequence.lapse ? sequence : { ...sequence, lapse };
}

/** SAFETY: the position advances with the attempt, so one approval never covers the same call twice. */
function restOf({ sequence, position }: HostCallInput, gate: string): ApprovedSequence | undefined {
  return position + 1 < sequence.length ? { gate, next: position + 1 } : undefined;
}

/** Says why the approval does not cover the rest of its sequence after this event. */
function lapseBy(event: RunEvent): string | undefined {
  switch (event.type) {
    case "StepStuck":
      return "a step has failed since the approval";
    case "StepSkipped":
      return event.by === undefined ? undefined : "a step was skipped since the approval";
    case "StepSucceeded":
      return event.result["stopped"] === true ? "a fault has interrupted the sequence" : undefined;
    case "LockLost":
      return "the cluster's lock was taken away";
    case "Said":
      if (event.restored) return "the store was restored from a backup";
      return event.hostWork?.left === "all" ? "a task of the sequence went back to a person" : undefined;
    default:
      return undefined;
  }
}
