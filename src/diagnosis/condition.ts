import type { Evaluation } from "./evaluate.ts";
import { isLed } from "./lead.ts";

/** A cluster's overall condition, which every interface shows first. */
export type Condition = "Healthy" | "Degraded" | "Down" | "Unknown";

type Signs = {
  /** Every node is unsealed, one leads, and no problem is critical. */
  readonly serves: boolean;
  /** An alert fires that no problem stands for. */
  readonly isAlerting: boolean;
  /** A check that applies to this cluster could not be made. */
  readonly hasGaps: boolean;
};

/** Down needs evidence of an outage, and Healthy needs every check. */
export function conditionOf({ lead, problems, consequences }: Evaluation, signs: Signs): Condition {
  if (lead.by === "nobody" || [...problems, ...consequences].some(({ traits }) => traits?.impact === "outage"))
    return "Down";
  if (!isLed(lead)) return "Unknown";
  if (!signs.serves || signs.isAlerting || problems.some(({ traits }) => traits?.impact !== "advisory"))
    return "Degraded";
  return signs.hasGaps ? "Unknown" : "Healthy";
}
