import type { SysSealStatus } from "../../vault/endpoints/seal.ts";

/** A node's state. Code that cannot distinguish all states uses a subset of these names, and never invents its own. */
export type NodeState =
  | ReportedState
  /** The node does not respond to sealwatch, but may still be running and voting. */
  | "unreachable"
  /** The node's machine responds, but nothing listens on the port. */
  | "stopped"
  /** The node's pod has not been created, because Kubernetes waits for an earlier pod to become ready. */
  | "waiting"
  /** The node belongs to another cluster. */
  | "foreign"
  /** Something else responded, such as a rate limit or a proxy's error page. NEVER treated as alive or as dead. */
  | "unknown";

/**
 * The states that a node reports itself. `unsealed` does not say whether the node is active. `removed` means that the
 * node was removed from raft.
 */
export type ReportedState = "active" | "standby" | "unsealed" | "sealed" | "uninitialized" | "removed";

/** The node runs, but has no data that its cluster can use. */
export const WITHOUT_DATA = ["uninitialized", "removed", "foreign"] as const satisfies readonly NodeState[];

/** True if the node serves requests, or could. */
export function isUnsealed(state: NodeState | undefined): boolean {
  return state === "unsealed" || state === "standby" || state === "active";
}

/** Replaces `active` and `standby` by `unsealed`, so that an election does not change a count or an approval. */
export function withoutRole(state: ReportedState): Exclude<ReportedState, "active" | "standby"> {
  return state === "active" || state === "standby" ? "unsealed" : state;
}

/** Before OpenBao 2.4, and in Vault of the same age, an auto-unsealed node reports the type `shamir`. */
export function usesAutoUnseal({ recoverySeal, type }: Pick<SysSealStatus, "recoverySeal" | "type">): boolean {
  return recoverySeal || type !== "shamir";
}
