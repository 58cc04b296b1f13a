import { fail } from "./advance.ts";
import type { Command } from "./commands.ts";
import { followedBy, emit, lacksRole, nothing, personOf, refusal, refuse, type Decision } from "./decision.ts";
import type { RunEvent } from "./events.ts";
import { guardOf } from "./guard.ts";
import { backToPerson } from "./host-task.ts";
import { openHostWork } from "./host-work.ts";
import type { Program } from "./program.ts";
import type { OpenRun } from "./run.ts";

/** Either this run got the lock, or another run holds it and this one waits. */
export function recordLock(command: Command<"record-lock">, run: OpenRun): Decision {
  const { phase } = run;
  if (phase.name !== "locking" || phase.step !== command.step || !command.outcome.ok) return nothing;
  const { step, at, outcome } = command;
  const holder = outcome.value;
  if (holder.runId === run.id) {
    return emit(
      { type: "LockTaken", at, step, since: holder.since },
      { type: "PlanRequested", at, step, call: phase.call },
    );
  }
  const work = openHostWork(run, step);
  // A task needs no lock, so its calls must not keep it waiting for one.
  if (work !== undefined) return emit(...backToPerson(work, refusal(`run ${holder.runId} has the cluster's lock`), at));
  if (phase.heldBy?.runId === holder.runId && phase.heldBy.since === holder.since) return nothing;
  return emit({ type: "LockAwaited", at, step, heldBy: holder });
}

/** Records the loss in this run's timeline first; only then does the run service release the lock. */
export function breakLock(command: Command<"break-lock">, run: OpenRun, program: Program): Decision {
  const denied = lacksRole(command.by, "admin", "break locks");
  if (denied !== undefined) return denied;
  const { at, by, reason } = command;
  const { phase } = run;
  if (!run.locked) return refuse("not-now", "this run does not hold the cluster's lock");
  if (reason.trim() === "") return refuse("reason-missing", "say why the lock is taken away");
  if (phase.name === "attempted" || phase.name === "probing" || phase.name === "unknown")
    return refuse("not-now", "what a call of this run did is not known yet; wait for it, or abort the run");
  const lost: RunEvent = { type: "LockLost", at, by: personOf(by), reason };
  if (phase.name !== "gate" && phase.name !== "rechecking" && phase.name !== "planning") return emit(lost);
  // A task needs no lock.
  if (guardOf(phase) !== undefined) return emit(lost);
  const why = `${by.name} took the cluster's lock away: ${reason}`;
  const voided: RunEvent[] =
    phase.name === "planning" ? [] : [{ type: "GateVoided", at, gate: phase.gate.id, differences: [why] }];
  const failure = refusal(`${why}; retry to wait for it again`);
  return emit(
    ...followedBy(run, [lost, ...voided], (state) => fail(state, { step: phase.step, failure, at, program })),
  );
}
