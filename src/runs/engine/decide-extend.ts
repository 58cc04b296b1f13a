import { formatMinute } from "../../lib/iso-time.ts";
import type { Command } from "./commands.ts";
import { emit, lacksRole, nothing, personOf, refuse, type Decision } from "./decision.ts";
import { EXTENSION_MS, maintenanceOfRun } from "./maintenance.ts";
import type { OpenRun } from "./run.ts";

/** A request that would add less than this is a double click. */
const MIN_GAIN_MS = 60_000;

/** Moves the time limit of the run's maintenance, also after it has passed. */
export function extendMaintenance({ by, at }: Command<"extend">, run: OpenRun): Decision {
  const denied = lacksRole(by, "responder", "extend maintenance");
  if (denied !== undefined) return denied;
  const maintenance = maintenanceOfRun(run);
  if (maintenance === undefined)
    return refuse("not-now", "this run has no node in maintenance, so alerts page as usual; silence the alert instead");
  const until = at + EXTENSION_MS;
  if (until - maintenance.until < MIN_GAIN_MS) return nothing;
  const text = `${by.name} extended the maintenance until ${formatMinute(until)} UTC`;
  return emit({ type: "Said", at, kind: "extended", text, by: personOf(by) });
}
