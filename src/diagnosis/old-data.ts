import { isOpen } from "./facts/operations.ts";
import type { Evaluation } from "./evaluation.ts";
import { isLed, viewOf } from "./lead.ts";
import { canElect, votersThatAre } from "./topology.ts";

/** Why a node must not be started or unsealed with the data that it has; undefined if it may. */
export function objectToOldData(
  { topology, lead, raftHistory, members, at }: Evaluation,
  node: string,
): string | undefined {
  if (topology.nonMembers.includes(node)) {
    if (raftHistory?.rollback !== undefined) return `${node} lacks the newest writes.`;
    return isLed(lead)
      ? `${node} is not a raft member, and can only rejoin empty.`
      : `the last leader did not list ${node} as a raft member, so it can only rejoin empty.`;
  }
  const running = votersThatAre(topology, "unsealed", "unreachable");
  const isUnexplained = lead.by === "itself" && members?.at !== at && !canElect(topology, running);
  if (!isUnexplained || !votersThatAre(topology, "stopped", "sealed").includes(node)) return undefined;
  return `${lead.node} is active without a majority of the nodes, as after a recovery. Unless \`vault operator raft list-peers\` lists ${node}, it can only rejoin empty.`;
}

/**
 * A node that joins empty with a Shamir seal is sealed and unlisted, exactly like one with old data. It gets the benefit
 * of the doubt unless it could elect a leader together with another node that has old data.
 */
export function mayBeJoining({ topology, lead, nodes, raftHistory }: Evaluation, node: string): boolean {
  const { status } = viewOf(nodes, node) ?? {};
  if (status?.state !== "sealed" || status.seal?.type !== "shamir") return false;
  if (!isLed(lead) || !topology.nonMembers.includes(node)) return false;
  const wasMember = (name: string): boolean =>
    raftHistory?.nonMembers.some((each) => each.name === name && each.listedAt !== undefined) === true;
  return nodes
    .filter(({ name }) => name !== node && topology.nonMembers.includes(name))
    .every((other) => !isOpen(other) && !(wasMember(node) && wasMember(other.name)));
}
