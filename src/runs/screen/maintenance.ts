import type { Timestamp } from "../../lib/clock.ts";
import { formatDuration } from "../../lib/duration.ts";
import { EXTENSION_MS, maintenanceOfRun } from "../engine/maintenance.ts";
import type { AnyRun } from "./remarks.ts";

export const EXTEND_LABEL = `Extend to ${formatDuration(EXTENSION_MS)} from now`;

/** The time limit stands between `before` and `after`, because each surface formats a time in its own way. */
export type MaintenanceNotice = {
  readonly before: string;
  readonly until: Timestamp;
  readonly after: string;
  readonly isExpired: boolean;
};

/** Undefined unless the run has taken a node down on purpose. */
export function maintenanceNotice(run: AnyRun, now: Timestamp): MaintenanceNotice | undefined {
  const maintenance = maintenanceOfRun(run);
  if (maintenance === undefined) return undefined;
  const { nodes, until } = maintenance;
  const subject = nodes.join(", ") || "the node whose turn it is";
  return now < until
    ? {
        before: `Maintenance: planned work on ${subject} pages no one until`,
        until,
        after: "Any other failure pages as usual.",
        isExpired: false,
      }
    : { before: "Maintenance expired at", until, after: `Alerts about ${subject} page again.`, isExpired: true };
}
