import type { Facts } from "../facts/index.ts";
import { viewOf } from "./leader-status.ts";
import type { ClusterState } from "../evaluation/problem.ts";
import { waitingForSlowStorage } from "./storage-errors.ts";
import { topologyOf, votersInState, canElect } from "./topology.ts";

/**
 * A node that the other nodes name as leader, and that accepts connections but does not respond at all:
 * - `serves`: it serves requests through a standby, so only new connections to it fail.
 * - `hangs`: its heartbeats show that it leads.
 * - `takes-over`: it was elected and has not started to lead.
 * - `may-be-dead`: it was the last leader. Too few nodes are left to elect a new one, so they would name it even if
 *   it were dead.
 */
type UnresponsiveLeader = { readonly node: string; readonly does: "serves" | "hangs" | "takes-over" | "may-be-dead" };

export function findUnresponsiveLeader(
  state: ClusterState & Pick<Facts, "leaderless">,
): UnresponsiveLeader | undefined {
  const { nodes, leaderStatus, leaderless } = state;
  if (leaderStatus.by !== "others" || viewOf(nodes, leaderStatus.node)?.contact !== "silent") return undefined;
  const { node } = leaderStatus;
  if (waitingForSlowStorage(state).includes(node)) return undefined;
  const { lastLeader, wasReplaced, servedAt } = leaderless;
  if (servedAt !== undefined) return { node, does: "serves" };
  // HashiCorp's standbys keep reporting the old leader's heartbeat for 15 s after it is gone.
  if (leaderStatus.hearing.length > 0) return { node, does: (lastLeader ?? node) === node ? "hangs" : "takes-over" };
  if (lastLeader !== node || wasReplaced) return { node, does: "takes-over" };
  const topology = topologyOf(state);
  const others = votersInState(topology, "unsealed", "unreachable").filter((name) => name !== node);
  if (!canElect(topology, others)) return { node, does: "may-be-dead" };
  // The other nodes still hear the leader through raft, or they would have elected a new one. HashiCorp's separate
  // heartbeat may be gone already, because a step-down stops that heartbeat first.
  return { node, does: "hangs" };
}

/** True if even `sys/health` times out, whatever else the node still serves. */
export function hangsAtHealth(nodes: ClusterState["nodes"], name: string): boolean {
  return (
    viewOf(nodes, name)?.refusals.some(({ path, reason }) => path === "sys/health" && reason === "timeout") === true
  );
}
