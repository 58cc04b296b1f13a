import type { Timestamp } from "../lib/clock.ts";

/** The kinds of procedure that a run in charge of a cluster can carry out. Runs store these names. */
export const PROCEDURES = ["online", "outage", "reopening", "rollback", "rolling", "sealing", "upgrade"] as const;

export type Procedure = (typeof PROCEDURES)[number];

/** A node that one of these procedures takes down is in maintenance. The others belong to an emergency, or stop no node. */
export const PLANNED_PROCEDURES: ReadonlySet<Procedure> = new Set(["outage", "rollback", "rolling", "upgrade"]);

/** The nodes that a run has taken down on purpose, according to its events. */
export type PlannedDowntime = {
  readonly procedure: Procedure;
  /** Empty if the run takes one node down at a time without naming it. */
  readonly nodes: readonly string[];
  /** The run's first task or call that takes these nodes down. */
  readonly since: Timestamp;
  /** Its latest such task or call. */
  readonly requestedAt: Timestamp;
  readonly until: Timestamp;
};

/** The actions that seal a node or a cluster on purpose. */
export const SEALING_ACTIONS: ReadonlySet<string> = new Set([
  "vault.seal-cluster",
  "vault.seal-node",
  "kubernetes.scale-to-zero",
]);

/** How many nodes each procedure may take down at once. */
export const NODES_DOWN: Readonly<Record<Procedure, "none" | "one" | "all">> = {
  online: "none",
  rolling: "one",
  upgrade: "one",
  outage: "all",
  sealing: "all",
  reopening: "all",
  rollback: "all",
};

/** Sorts the procedure that may take more nodes down first. */
export function byReach(left: { readonly procedure: Procedure }, right: { readonly procedure: Procedure }): number {
  const order = ["all", "one", "none"];
  return order.indexOf(NODES_DOWN[left.procedure]) - order.indexOf(NODES_DOWN[right.procedure]);
}
