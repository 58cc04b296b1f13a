/** A node's state. A reader that cannot tell some states apart uses a subset, and never a spelling of its own. */
export type NodeState =
  | ReportedState
  /** It does not respond to sealwatch, and may still run and vote. */
  | "unreachable"
  /** Its machine responds, but nothing listens on the port. */
  | "stopped"
  /** A pod that Kubernetes holds back. */
  | "waiting"
  /** It belongs to another cluster. */
  | "foreign"
  /** Something else responds, such as a rate limit or a proxy's page. NEVER treated as alive or as dead. */
  | "unknown";

/** The states that a node reports itself. `unsealed` leaves open whether it is active; `removed` means from raft. */
export type ReportedState = "active" | "standby" | "unsealed" | "sealed" | "uninitialized" | "removed";

/** The node runs, but has no data that its cluster can use. */
export const WITHOUT_DATA = ["uninitialized", "removed", "foreign"] as const satisfies readonly NodeState[];

/** True if the node serves requests, or could. */
export function isUnsealed(state: NodeState | undefined): boolean {
  return state === "unsealed" || state === "standby" || state === "active";
}

/** For counts and approvals, which an election must not change. */
export function withoutRole(state: ReportedState): Exclude<ReportedState, "active" | "standby"> {
  return state === "active" || state === "standby" ? "unsealed" : state;
}
