import type { Judgement } from "./judge.ts";
import { isLed } from "./lead.ts";

/** The first word about a cluster, on every surface. */
export type Condition = "Healthy" | "Degraded" | "Down" | "Unknown";

/** With these, requests fail although a node may hold the lead. */
export const OUTAGES: ReadonlySet<string> = new Set([
  "empty-cluster",
  "failing-takeovers",
  "hanging-leader",
  "hanging-takeover",
  "leader-writes-nothing",
  "majority-lost",
  "majority-sealed",
  "no-audit-device-writes",
  "no-leader",
  "storage-down",
  "voteless-nodes",
  "waiting-pods",
]);

/** Work for the coming weeks. A cluster that was Degraded for months by these would teach people to ignore the word. */
export const ADVISORIES: ReadonlySet<string> = new Set([
  "certificate-ends-soon",
  "crl-expires",
  "issuer-expires",
  "keyring-old",
  "license-expires",
  "token-expires",
  "unfixed-version",
]);

/** These say nothing about how the cluster serves now. */
export const MAINTENANCE: ReadonlySet<string> = new Set([...ADVISORIES, "broken-backup", "stale-backup"]);

type Signs = {
  /** Every node is unsealed, one leads, and no problem is critical. */
  readonly serves: boolean;
  /** An alert fires that no problem stands for. */
  readonly isAlerting: boolean;
  /** A check that applies to this cluster could not be made. */
  readonly hasGaps: boolean;
};

/** Down needs evidence of an outage, and Healthy needs every check. */
export function conditionOf({ lead, problems, consequences }: Judgement, signs: Signs): Condition {
  if (lead.by === "nobody" || [...problems, ...consequences].some(({ name }) => OUTAGES.has(name))) return "Down";
  if (!isLed(lead)) return "Unknown";
  if (!signs.serves || signs.isAlerting || problems.some(({ name }) => !ADVISORIES.has(name))) return "Degraded";
  return signs.hasGaps ? "Unknown" : "Healthy";
}
