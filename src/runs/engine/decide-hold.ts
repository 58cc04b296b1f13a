import type { Danger } from "../../vocabulary/danger.ts";
import { requestCall } from "./advance.ts";
import type { Command } from "./commands.ts";
import { emit, lacksRole, nothing, personOf, refuse, type Decision } from "./decision.ts";
import type { RunEvent } from "./events.ts";
import type { Program } from "./program.ts";
import type { OpenRun } from "./run.ts";

/** A disruptive or destructive call is held back once the run's alert is resolved, until a person reopens the run. */
export function isHeld({ alert, reopened, cancelling }: OpenRun, danger: Danger): boolean {
  const hurts = danger === "disruptive" || danger === "destructive";
  return hurts && alert === "resolved" && !reopened && cancelling === undefined;
}

/** "resolved" voids the gate of a disruptive or destructive call; "firing" plans a held call again. */
export function noteAlert(command: Command<"note-alert">, run: OpenRun, program: Program): Decision {
  if (run.alert === command.status || run.origin.alertGroup === undefined) return nothing;
  const { at, status } = command;
  const { phase } = run;
  const noted: RunEvent = { type: "AlertNoted", at, status };
  if (status === "firing" && phase.name === "held")
    return emit(noted, requestCall(run, { path: phase.step, call: phase.call, at, program }));
  const isAtGate = phase.name === "gate" || phase.name === "rechecking";
  if (
    !isAtGate ||
    phase.guard !== undefined ||
    !isHeld({ ...run, alert: status, reopened: false }, phase.gate.plan.danger)
  )
    return emit(noted);
  const { gate, step } = phase;
  return emit(
    noted,
    { type: "GateVoided", at, gate: gate.id, differences: ["the alert was resolved"] },
    { type: "StepHeld", at, step, call: gate.plan.call },
  );
}

/** Plans a held call again although the alert is resolved. It needs a new approval. */
export function reopen(command: Command<"reopen">, run: OpenRun, program: Program): Decision {
  const denied = lacksRole(command.by, "responder", "re-open runs");
  if (denied !== undefined) return denied;
  const { phase } = run;
  const { at, by, step } = command;
  if (phase.name !== "held" || phase.step !== step) return refuse("not-now", "this step is not held back");
  return emit(
    { type: "RunReopened", at, by: personOf(by) },
    requestCall(run, { path: step, call: phase.call, at, program }),
  );
}
