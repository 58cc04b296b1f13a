import type { Timestamp } from "../../lib/clock.ts";
import type { RunEvent } from "./events.ts";
import { checkAgain } from "./guard.ts";
import type { Gate, OpenRun } from "./run.ts";

/** The run may have gone on after the backup was taken, so each of its later gates says this. */
export const RESTORE_WARNING =
  "sealwatch's store was restored from a backup, so this step may have been done already. Check that before you approve.";

/** What a run that is open in a restored store must record before it goes on. */
export function afterRestore({ phase }: OpenRun, at: Timestamp): readonly RunEvent[] {
  const text = "sealwatch's store was restored from a backup. What this run did after that backup is not recorded.";
  const said: RunEvent = { type: "Said", at, text, by: undefined, restored: true };
  if (phase.name !== "gate" && phase.name !== "rechecking") return [said];
  return [
    said,
    { type: "GateVoided", at, gate: phase.gate.id, differences: ["the store was restored from a backup"] },
    phase.guard === undefined
      ? { type: "PlanRequested", at, step: phase.step, call: phase.gate.plan.call }
      : checkAgain(phase.step, phase.guard, at),
  ];
}

/** Its approvals are void, also for repeating an idempotent call. */
export function predatesRestore({ gates, gatesAtRestore = 0 }: OpenRun, { id }: Gate): boolean {
  return gates.slice(0, gatesAtRestore).some(({ gate }) => gate.id === id);
}
