import { z } from "zod";
import type { Dated } from "../facts/fact.ts";
import type { Member } from "../facts/members.ts";
import type { Progress } from "../facts/progress.ts";
import { viewOf } from "./leader-status.ts";
import { memberOf } from "./membership.ts";
import type { NodeView } from "./observation.ts";
import { Disk, diskOf, replaceDisk, updateDisks } from "./raft-disks.ts";
import { activeSince, LeaderPosition, newestIndex, soleLeader, termOf, type RaftObservation } from "./raft-leader.ts";
import { findRestore } from "./raft-restore.ts";
import { findRollback, leadsWithNewerData, updateRollback, Rollback } from "./raft-rollback.ts";
import { Fork } from "./raft-start.ts";

const NonMember = z.object({
  name: z.string(),
  /** When a leader last listed the node as a member; absent if sealwatch never saw it listed. */
  listedAt: z.number().optional(),
});

export type NonMember = z.infer<typeof NonMember>;

/**
 * Records which nodes have the cluster's current data. After a recovery with `peers.json`, the nodes that were left out
 * still hold the old member list. Their reports must not replace what the recovered leader reported.
 */
export const RaftHistory = z.object({
  trackedSince: z.number(),
  /** The nodes that a leader last listed, with their raft ids. */
  members: z.array(z.object({ name: z.string(), id: z.string(), listedAt: z.number() })),
  nonMembers: z.array(NonMember),
  leader: LeaderPosition.optional(),
  rollback: Rollback.optional(),
  disks: z.array(Disk).optional(),
  fork: Fork.optional(),
});

export type RaftHistory = z.infer<typeof RaftHistory>;

type HistoryInput = RaftObservation & {
  readonly last: {
    readonly raftHistory?: Dated<RaftHistory>;
    readonly members?: Dated<readonly Member[]>;
    readonly progress?: Dated<Progress>;
  };
};

/**
 * A pod that discovery no longer finds can return with its volume, so its name is remembered. The list needs a limit,
 * because replaced machines keep getting new names.
 */
const MAX_NON_MEMBERS = 50;

/** Adds one observation to the history in `state.last`. */
export function updateRaftHistory(state: HistoryInput): RaftHistory {
  const stored = state.formerId === undefined ? state.last.raftHistory?.value : undefined;
  const previous = stored ?? initialHistory(state);
  if (previous.rollback !== undefined) return trackRollback(state, previous, previous.rollback);
  if (wasRecoveryUndone(state, previous)) return { trackedSince: previous.trackedSince, members: [], nonMembers: [] };
  const restore = findRestore(state, previous);
  const afterRestore = restore === undefined ? previous : { ...previous, ...restore, leader: undefined };
  const history = { ...afterRestore, disks: updateDisks(state, afterRestore) };
  const rollback = findRollback(state, history, afterRestore);
  return rollback === undefined ? recordLeader(history, state) : trackRollback(state, history, rollback);
}

/**
 * While the cluster runs on old data, the history keeps what the last leader before the rollback reported. When people
 * have resolved the rollback, the history follows the leader again.
 */
function trackRollback(state: HistoryInput, previous: RaftHistory, suspected: Rollback): RaftHistory {
  const rollback = updateRollback(state, suspected);
  if (rollback !== undefined) {
    const newNonMembers = rollback.staleNodes.filter((node) => previous.nonMembers.every(({ name }) => name !== node));
    return { ...previous, rollback, nonMembers: [...previous.nonMembers, ...newNonMembers.map((name) => ({ name }))] };
  }
  if (previous.rollback === undefined) return recordLeader(previous, state);
  // If people have kept the rolled-back data and given up the newer writes, the records of the disks are void.
  const keptNewerData = leadsWithNewerData(state, suspected);
  const disks = (keptNewerData ? (previous.disks ?? []) : []).map((disk) => {
    if (!suspected.staleNodes.includes(disk.name)) return { ...disk, index: 0 };
    return memberOf(state, disk.name) === undefined ? replaceDisk(disk) : { ...disk, staleSince: suspected.at };
  });
  const history = { ...previous, disks, fork: keptNewerData ? previous.fork : undefined, leader: undefined };
  return recordLeader({ ...history, disks: updateDisks(state, history), rollback }, state);
}

/**
 * Whether people have undone a recovery with `peers.json`: the last leader runs on an older copy of its data, and so
 * needs its old peers again.
 */
function wasRecoveryUndone({ leaderStatus, nodes }: HistoryInput, history: RaftHistory): boolean {
  const { leader, nonMembers } = history;
  if (leader === undefined || leaderStatus.by === "itself" || nonMembers.length === 0) return false;
  if (diskOf(history, leader.name)?.wasEmpty === true) return false;
  const indexOf = (name: string): number => {
    const { raftCommittedIndex = 0, raftAppliedIndex = 0 } = viewOf(nodes, name)?.status?.leader ?? {};
    return Math.max(raftCommittedIndex, raftAppliedIndex);
  };
  return indexOf(leader.name) > 0 && nodes.every(({ name }) => indexOf(name) < leader.index);
}

/** Records the position and the member list of the leader. Without exactly one leader, nothing changes. */
function recordLeader(previous: RaftHistory, state: HistoryInput): RaftHistory {
  const leader = soleLeader(state);
  if (leader === undefined) return previous;
  const withMembers = "value" in state.facts.members ? recordMembers(previous, state.facts.members, state) : undefined;
  const nonMembers =
    withMembers?.nonMembers ?? previous.nonMembers.filter(({ name }) => !isReplicating(state, name, previous));
  return {
    ...(withMembers ?? previous),
    nonMembers: nonMembers.filter(({ name }) => name !== leader.name),
    leader: leaderPosition(leader, state, previous.leader),
  };
}

/** The position never moves back, because a deposed leader may still report itself as active, with an older index. */
function leaderPosition(leader: NodeView, state: HistoryInput, last?: LeaderPosition): LeaderPosition | undefined {
  const index = leader.status?.leader?.raftAppliedIndex;
  if (index === undefined || newestIndex(leader) < (last?.index ?? 0)) return last;
  return { name: leader.name, index, since: activeSince(leader), term: termOf(state, leader) ?? last?.term };
}

/** Starts from the last stored member list, which is all that versions before 1.2.0 stored. */
function initialHistory(state: HistoryInput): RaftHistory {
  const empty = { trackedSince: state.at, members: [], nonMembers: [] };
  const { members } = state.last;
  return members === undefined || "value" in state.facts.members ? empty : recordMembers(empty, members, state);
}

function recordMembers(previous: RaftHistory, list: Dated<readonly Member[]>, { nodes }: HistoryInput): RaftHistory {
  const members = list.value.flatMap(({ node, id }) =>
    node === undefined ? [] : { name: node, id, listedAt: list.at },
  );
  const removed = previous.members.filter(({ id }) => list.value.every((member) => member.id !== id));
  const knownNonMembers: readonly NonMember[] = [
    ...removed.map(({ name, listedAt }) => ({ name, listedAt })),
    ...previous.nonMembers,
  ];
  const nonMembers = findNonMembers(nodes, list.value, knownNonMembers)
    .map((name) => knownNonMembers.find((each) => each.name === name) ?? { name })
    .slice(0, MAX_NON_MEMBERS);
  return { ...previous, members, nonMembers };
}

/**
 * The nodes that are not in the leader's member list. If a member matches no configured node, any node could be that
 * member. The result then has only the known non-members that have not been unsealed since they left.
 */
export function findNonMembers(
  nodes: readonly NodeView[],
  members: readonly Member[],
  knownNonMembers: readonly NonMember[],
): readonly string[] {
  if (members.length === 0) return [];
  const active = nodes.find(({ membership, status }) => membership !== "stranger" && status?.state === "active")?.name;
  const memberNames = members.map(({ node, leader }) => node ?? (leader ? active : undefined));
  const candidates = memberNames.includes(undefined)
    ? knownNonMembers.filter(({ name }) => viewOf(nodes, name)?.status?.leader === undefined)
    : [...nodes, ...knownNonMembers];
  return [...new Set(candidates.map(({ name }) => name))].filter((name) => !memberNames.includes(name));
}

/** Only a member receives the leader's writes, so this detects a rejoin even without a token to list the members. */
function isReplicating({ last }: HistoryInput, name: string, { leader }: RaftHistory): boolean {
  const { index = 0, movedAt } = last.progress?.value.nodes[name] ?? {};
  return movedAt !== undefined && index >= (leader?.index ?? Infinity);
}
