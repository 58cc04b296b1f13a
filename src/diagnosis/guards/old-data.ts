import { isNodeUnsealed } from "../facts/operations.ts";
import type { Evaluation } from "../evaluation/evaluation.ts";
import { hasConfirmedLeader, viewOf } from "../observation/leader-status.ts";
import { staleMembers } from "../observation/raft-disks.ts";
import { canElect, votersInState } from "../observation/topology.ts";

/** Why a node must not be started or unsealed with the data that it has; undefined if it may. */
export function objectToOldData(
  { topology, leaderStatus, raftHistory, members, at }: Evaluation,
  node: string,
): string | undefined {
  if (staleMembers(raftHistory).includes(node))
    return `${node} has data from before a restore, and can only rejoin empty.`;
  if (topology.nonMembers.includes(node)) {
    if (raftHistory?.rollback !== undefined) return `${node} lacks the newest writes.`;
    return hasConfirmedLeader(leaderStatus)
      ? `${node} is not a raft member, and can only rejoin empty.`
      : `the last leader did not list ${node} as a raft member, so it can only rejoin empty.`;
  }
  const running = votersInState(topology, "unsealed", "unreachable");
  const isUnexplained = leaderStatus.by === "itself" && members?.at !== at && !canElect(topology, running);
  if (!isUnexplained || !votersInState(topology, "stopped", "sealed").includes(node)) return undefined;
  return `${leaderStatus.node} is active without a majority of the nodes, as after a recovery. Unless \`vault operator raft list-peers\` lists ${node}, it can only rejoin empty.`;
}

/**
 * An empty node that joins with a Shamir seal is sealed and unlisted, exactly like a node with old data. It is assumed
 * to be joining, unless it could elect a leader together with another node that has old data.
 */
export function mayBeJoining({ topology, leaderStatus, nodes, raftHistory }: Evaluation, node: string): boolean {
  const { status } = viewOf(nodes, node) ?? {};
  if (status?.state !== "sealed" || status.seal?.type !== "shamir") return false;
  if (!hasConfirmedLeader(leaderStatus) || !topology.nonMembers.includes(node)) return false;
  const wasMember = (name: string): boolean =>
    raftHistory?.nonMembers.some((each) => each.name === name && each.listedAt !== undefined) === true;
  return nodes
    .filter(({ name }) => name !== node && topology.nonMembers.includes(name))
    .every((other) => !isNodeUnsealed(other) && !(wasMember(node) && wasMember(other.name)));
}
