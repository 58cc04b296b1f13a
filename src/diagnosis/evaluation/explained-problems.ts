import { NODES_DOWN } from "../../vocabulary/procedure.ts";
import type { RunInCharge } from "../advice/recorded-run.ts";

/** The problems that can appear while one node is stopped, started and unsealed, and leadership moves. */
export const EXPLAINED_BY_RESTARTS: ReadonlySet<string> = new Set([
  "address-down",
  "balancer-down",
  "cut-off-standby",
  "forwarding-fails",
  "leader-restarts",
  "majority-lost",
  "majority-sealed",
  "mixed-versions",
  "no-leader",
  "no-standby",
  "outdated-seal",
  "outdated-version",
  "quorum-at-risk",
  "refusing-node",
  "sealed-node",
  "silent-node",
  "stalled-standby",
  "standby-fails",
  "stopped-node",
  "unheard-member",
  "unlike-shares",
  "unreached-node",
  "unseen-leader",
  "waiting-pods",
]);

/** The further problems that can appear while nodes are sealed, wiped, restored and joined. */
export const EXPLAINED_BY_OUTAGES: ReadonlySet<string> = new Set([
  "changed-cluster",
  "empty-cluster",
  "empty-node",
  "failing-takeovers",
  "foreign-node",
  "misplaced-member",
  "missing-key",
  "non-member",
  "rejected-shares",
  "removed-node",
  "sealed-on-purpose",
  "several-clusters",
  "stale-node",
  "too-few-voters",
  "two-leaders",
  "vote-without-node",
  "voteless-nodes",
]);

/** People cut off the KMS to make a seal last. The advice of these problems would restore it before a reopening. */
export const KMS_PROBLEMS: ReadonlySet<string> = new Set([
  "key-service-away",
  "kms-key-disabled",
  "seal-backend-fails",
]);

/** Whether the run's procedure can cause this problem, on whichever node. */
export function canExplain(
  { procedure, explains }: Pick<RunInCharge, "procedure" | "explains">,
  problem: string,
): boolean {
  return (
    explains.includes(problem) ||
    (procedure === "sealing" && KMS_PROBLEMS.has(problem)) ||
    (NODES_DOWN[procedure] !== "none" && EXPLAINED_BY_RESTARTS.has(problem)) ||
    (NODES_DOWN[procedure] === "all" && EXPLAINED_BY_OUTAGES.has(problem))
  );
}
