import { quorum } from "../../vocabulary/raft.ts";
import { isNodeUnsealed } from "../facts/operations.ts";
import { viewOf } from "./leader-status.ts";
import { isUnlisted } from "./membership.ts";
import type { NodeView } from "./observation.ts";
import { diskOf, replaceDisk, type Disk } from "./raft-disks.ts";
import { appliedIndex, isSuccessor, newestIndex, soleLeader, termOf, type RaftObservation } from "./raft-leader.ts";
import { isSudden, type RollbackHistory } from "./raft-rollback.ts";
import type { Fork } from "./raft-start.ts";

/**
 * Detects that people went back to older data on purpose: a rebuild from a snapshot, or `peers.json` on survivors that
 * lacked the newest writes. Returns the fork, and the records of the disks as they are after it.
 */
export function findRestore(
  state: RaftObservation,
  history: RollbackHistory,
): { readonly fork: Fork; readonly disks: Disk[] } | undefined {
  const { leader: last, disks = [] } = history;
  const leader = soleLeader(state);
  if (leader?.membership !== "ours" || last === undefined || !isSuccessor(state, leader, last)) return undefined;
  const isBehind = newestIndex(leader) < last.index;
  const isReformed = hasNewMembership(state, last.name, history);
  const isRebuilt = isReformed
    ? startedAfresh(state, leader, history)
    : isBehind && wentBackTogether(state, leader, history);
  if (!isRebuilt && !(isReformed && isBehind)) return undefined;
  const isSurvivor = ({ name }: Disk): boolean =>
    !isRebuilt && !isUnlisted(state, name) && appliedIndex(viewOf(state.nodes, name)) > 0;
  return {
    fork: { at: state.at, index: last.index, term: last.term, newIndex: appliedIndex(leader) },
    disks: disks.map((disk) =>
      isSurvivor(disk) ? { name: disk.name, index: 0, replacedAfter: disk.replacedAfter } : replaceDisk(disk),
    ),
  };
}

/** A survivor of `peers.json` keeps its disk, and its term only grows. */
function startedAfresh(state: RaftObservation, leader: NodeView, history: RollbackHistory): boolean {
  const hasLowerTerm = (termOf(state, leader) ?? Infinity) < (history.leader?.term ?? 0);
  return hasLowerTerm || diskOf(history, leader.name)?.wasEmpty === true;
}

/** Only people can make a node lead alone, without a quorum of the members, or without the last leader's membership. */
function hasNewMembership(state: RaftObservation, lastLeader: string, { members }: RollbackHistory): boolean {
  const unsealed = state.nodes.filter((node) => isNodeUnsealed(node) && !isUnlisted(state, node.name));
  const needed = Math.max(2, quorum(members.length || state.nodes.length));
  return isUnlisted(state, lastLeader) || unsealed.length < needed;
}

/**
 * A restore that sealwatch did not watch: every member is back, and none has newer data. Where old disks are known to
 * exist, those may have overwritten the others instead.
 */
function wentBackTogether(state: RaftObservation, leader: NodeView, history: RollbackHistory): boolean {
  const { fork, disks = [], leader: last } = history;
  const hasOldDisks = disks.some(({ replacedAfter }) => replacedAfter !== undefined);
  if ((hasOldDisks && isSudden(state)) || newestIndex(leader) >= (fork?.index ?? Infinity)) return false;
  return state.nodes.every(
    (node) => isUnlisted(state, node.name) || (isNodeUnsealed(node) && appliedIndex(node) < (last?.index ?? 0)),
  );
}
