import type { Evaluation } from "./evaluate.ts";
import { hasConfirmedLeader } from "../observation/leader-status.ts";

/** A cluster's overall condition, which every interface shows first. */
export type Condition = "Healthy" | "Degraded" | "Down" | "Unknown";

type HealthIndicators = {
  /** Every node is unsealed, one node is active, and no problem is critical. */
  readonly serves: boolean;
  /** An alert is firing that matches none of the problems found. */
  readonly isAlerting: boolean;
  /** A check that applies to this cluster could not be made. */
  readonly hasGaps: boolean;
};

/** Down needs evidence of an outage, and Healthy needs every check. */
export function conditionOf(
  { leaderStatus, problems, consequences, logs }: Evaluation,
  indicators: HealthIndicators,
): Condition {
  if (leaderStatus.by === "nobody" || [...problems, ...consequences].some(({ traits }) => traits?.impact === "outage"))
    return "Down";
  if (!hasConfirmedLeader(leaderStatus)) return "Unknown";
  if (!indicators.serves || indicators.isAlerting || problems.some(({ traits }) => traits?.impact !== "advisory"))
    return "Degraded";
  // A node's log may show a standing error before any problem is found.
  if (logs !== undefined && logs.standing.length > 0) return "Degraded";
  return indicators.hasGaps ? "Unknown" : "Healthy";
}
