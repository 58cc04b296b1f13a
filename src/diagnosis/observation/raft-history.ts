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
import { findRollback, isHolderInCharge, updateRollback, Rollback } from "./raft-rollback.ts";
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
  const before = stored ?? firstHistory(state);
  if (before.rollback !== undefined) return followRollback(state, before, before.rollback);
  if (wasUndone(state, before)) return { trackedSince: before.trackedSince, members: [], nonMembers: [] };
  const restore = findRestore(state, before);
  const base = restore === undefined ? before : { ...before, ...restore, leader: undefined };
  const history = { ...base, disks: updateDisks(state, base) };
  const rollback = findRollback(state, history, base);
  return rollback === undefined ? withLeader(history, state) : followRollback(state, history, rollback);
}

/** While a rollback lasts, the history keeps what the last rightful leader reported. */
function followRollback(state: HistoryInput, before: RaftHistory, suspected: Rollback): RaftHistory {
  const rollback = updateRollback(state, suspected);
  if (rollback !== undefined) {
    const others = rollback.staleNodes.filter((node) => before.nonMembers.every(({ name }) => name !== node));
    return { ...before, rollback, nonMembers: [...before.nonMembers, ...others.map((name) => ({ name }))] };
  }
  if (before.rollback === undefined) return withLeader(before, state);
  // If the owner has chosen the other side's data, nothing that was known of the disks applies any more.
  const isHolderKept = isHolderInCharge(state, suspected);
  const disks = (isHolderKept ? (before.disks ?? []) : []).map((disk) => {
    if (!suspected.staleNodes.includes(disk.name)) return { ...disk, index: 0 };
    return memberOf(state, disk.name) === undefined ? replaceDisk(disk) : { ...disk, staleSince: suspected.at };
  });
  const history = { ...before, disks, fork: isHolderKept ? before.fork : undefined, leader: undefined };
  return withLeader({ ...history, disks: updateDisks(state, history), rollback }, state);
}

/**
 * Detects that a recovery was undone: the last leader runs on an older copy of its data, and needs its old peers again.
 */
function wasUndone({ leaderStatus, nodes }: HistoryInput, history: RaftHistory): boolean {
  const { leader, nonMembers } = history;
  if (leader === undefined || leaderStatus.by === "itself" || nonMembers.length === 0) return false;
  if (diskOf(history, leader.name)?.wasEmpty === true) return false;
  const indexOf = (name: string): number => {
    const { raftCommittedIndex = 0, raftAppliedIndex = 0 } = viewOf(nodes, name)?.status?.leader ?? {};
    return Math.max(raftCommittedIndex, raftAppliedIndex);
  };
  return indexOf(leader.name) > 0 && nodes.every(({ name }) => indexOf(name) < leader.index);
}

function withLeader(before: RaftHistory, state: HistoryInput): RaftHistory {
  const leader = soleLeader(state);
  if (leader === undefined) return before;
  const listed = "value" in state.facts.members ? withMembers(before, state.facts.members, state) : undefined;
  const nonMembers = listed?.nonMembers ?? before.nonMembers.filter(({ name }) => !replicates(state, name, before));
  return {
    ...(listed ?? before),
    nonMembers: nonMembers.filter(({ name }) => name !== leader.name),
    leader: positionOf(leader, state, before.leader),
  };
}

/** A deposed leader that still claims the role does not move the position back. */
function positionOf(leader: NodeView, state: HistoryInput, last?: LeaderPosition): LeaderPosition | undefined {
  const index = leader.status?.leader?.raftAppliedIndex;
  if (index === undefined || newestIndex(leader) < (last?.index ?? 0)) return last;
  return { name: leader.name, index, since: activeSince(leader), term: termOf(state, leader) ?? last?.term };
}

/** Versions before 1.2.0 remembered only the last member list. */
function firstHistory(state: HistoryInput): RaftHistory {
  const empty = { trackedSince: state.at, members: [], nonMembers: [] };
  const { members } = state.last;
  return members === undefined || "value" in state.facts.members ? empty : withMembers(empty, members, state);
}

function withMembers(before: RaftHistory, list: Dated<readonly Member[]>, { nodes }: HistoryInput): RaftHistory {
  const members = list.value.flatMap(({ node, id }) =>
    node === undefined ? [] : { name: node, id, listedAt: list.at },
  );
  const left = before.members.filter(({ id }) => list.value.every((member) => member.id !== id));
  const known: readonly NonMember[] = [...left.map(({ name, listedAt }) => ({ name, listedAt })), ...before.nonMembers];
  const nonMembers = findNonMembers(nodes, list.value, known)
    .map((name) => known.find((each) => each.name === name) ?? { name })
    .slice(0, MAX_NON_MEMBERS);
  return { ...before, members, nonMembers };
}

/**
 * The nodes that are not among the leader's members. A member that matches no configured node could be any node. While
 * such a member exists, the result has only nodes that are known to have left and were not unsealed since.
 */
export function findNonMembers(
  nodes: readonly NodeView[],
  members: readonly Member[],
  known: readonly NonMember[],
): readonly string[] {
  if (members.length === 0) return [];
  const active = nodes.find(({ membership, status }) => membership !== "stranger" && status?.state === "active")?.name;
  const listed = members.map(({ node, leader }) => node ?? (leader ? active : undefined));
  const candidates = listed.includes(undefined)
    ? known.filter(({ name }) => viewOf(nodes, name)?.status?.leader === undefined)
    : [...nodes, ...known];
  return [...new Set(candidates.map(({ name }) => name))].filter((name) => !listed.includes(name));
}

/** Whether the node receives the leader's writes. Only a member does, so this shows a rejoin without a token. */
function replicates({ last }: HistoryInput, name: string, { leader }: RaftHistory): boolean {
  const { index = 0, movedAt } = last.progress?.value.nodes[name] ?? {};
  return movedAt !== undefined && index >= (leader?.index ?? Infinity);
}
