import { z } from "zod";
import { DAY_MS } from "../../vocabulary/alert-thresholds.ts";
import { quorum } from "../../vocabulary/raft.ts";
import { isNodeUnsealed } from "../facts/operations.ts";
import { viewOf } from "./leader-status.ts";
import { isUnlisted } from "./membership.ts";
import type { NodeView } from "./observation.ts";
import { diskOf, staleMembers, type DiskHistory } from "./raft-disks.ts";
import {
  appliedIndex,
  follows,
  isSuccessor,
  newestIndex,
  soleLeader,
  termOf,
  type LeaderPosition,
  type RaftObservation,
} from "./raft-leader.ts";

/** Nodes with old data have elected a leader, so the cluster has gone back to their data. */
export const Rollback = z.object({
  at: z.number(),
  staleNodes: z.array(z.string()),
  /** The nodes that still hold the lost writes, each with the raft index that it is known to have reached. */
  holders: z.array(z.object({ name: z.string(), index: z.number(), wasStopped: z.literal(true).optional() })),
  /** When the stale nodes were last seen as members. */
  lostFrom: z.number().optional(),
  /** Since when all holders have been following the same leader as the stale nodes. */
  mergedAt: z.number().optional(),
});

export type Rollback = z.infer<typeof Rollback>;

export type RollbackHistory = DiskHistory & {
  readonly members: readonly { readonly name: string }[];
  readonly nonMembers: readonly { readonly name: string; readonly listedAt?: number | undefined }[];
};

/**
 * If two observations are further apart, a node may have rejoined empty, become a voter and won an election between
 * them.
 */
const REJOIN_MS = 30_000;

/**
 * A rollback is forgotten this long after `mergedAt`. It cannot wait for proof, because a holder that was wiped and
 * rejoined between two observations looks the same as one that was not.
 */
const MERGED_MS = DAY_MS;

/** A rolling restart holds fewer elections than this, so such a jump of the term is none that sealwatch just missed. */
const MANY_ELECTIONS = 4;

/** `before` is the last poll's history, and `history` also has the disks as they are now. */
export function findRollback(
  state: RaftObservation,
  history: RollbackHistory,
  before: DiskHistory,
): Rollback | undefined {
  return (
    findFormerMemberLeading(state, history) ??
    findMemberLeadingWithOldData(state, history) ??
    findNodeAheadOfQuorum(state, history, before)
  );
}

/** Whether the last poll was too recent for a node to be replaced or a cluster to be rebuilt since. */
export function isSudden({ at, last }: RaftObservation): boolean {
  return at - (last.raftHistory?.at ?? 0) < REJOIN_MS;
}

/** The leader is a member under its old id and address, but runs on a disk from before a recovery or a replacement. */
function findMemberLeadingWithOldData(state: RaftObservation, history: RollbackHistory): Rollback | undefined {
  const { leader: last, fork } = history;
  const leader = soleLeader(state);
  if (leader?.membership !== "ours" || last === undefined) return undefined;
  const known = staleMembers(history);
  const isBehind = newestIndex(leader) < last.index;
  const hasOtherLog = isSuccessor(state, leader, last) && (isBehind || continuesOldLog(state, leader, history));
  if (!hasOtherLog && !known.includes(leader.name)) return undefined;
  const others = state.nodes.filter(({ name }) => name !== leader.name && !isUnlisted(state, name));
  const holders = findHolders(
    others.filter(({ name }) => !known.includes(name)),
    { ...history, leader: last },
    isBehind,
  );
  // A node that has run without a break may be as good as the holder, so it is not said to have old data.
  const isSuspect = (name: string): boolean =>
    known.includes(name) || fork === undefined || diskOf(history, name)?.beforeRestart !== undefined;
  const suspects = others.map(({ name }) => name).filter((name) => !holders.includes(name) && isSuspect(name));
  const staleNodes = state.nodes.map(({ name }) => name).filter((name) => [leader.name, ...suspects].includes(name));
  const replaced = staleNodes.flatMap((name) => diskOf(history, name)?.replacedAfter ?? []);
  return {
    at: state.at,
    staleNodes,
    holders: holders.map((name) => ({ name, index: name === last.name ? last.index : 0 })),
    lostFrom: fork?.at ?? (replaced.length === 0 ? undefined : Math.min(...replaced)),
  };
}

/** The most certain holders that there are. If every node is on an old disk, the last leader's other disk is the one. */
function findHolders(
  candidates: readonly NodeView[],
  history: DiskHistory & { readonly leader: LeaderPosition },
  isBehind: boolean,
): readonly string[] {
  const { leader: last } = history;
  const choices = [
    candidates.filter((node) => node.name === last.name || (isBehind && appliedIndex(node) >= last.index)),
    candidates.filter(({ name }) => diskOf(history, name)?.beforeRestart === undefined),
    candidates,
  ];
  return choices.find((nodes) => nodes.length > 0)?.map(({ name }) => name) ?? [last.name];
}

/** Both the index and the term have jumped past the end of the log that a restore gave up. */
function continuesOldLog(state: RaftObservation, leader: NodeView, { fork, leader: last }: DiskHistory): boolean {
  const term = termOf(state, leader);
  if (fork?.term === undefined || last?.term === undefined || term === undefined) return false;
  const hasJumped = last.index < fork.index && fork.index <= newestIndex(leader) && last.term < fork.term;
  return hasJumped && term > fork.term && (isSudden(state) || term - last.term >= MANY_ELECTIONS);
}

function findFormerMemberLeading(
  state: RaftObservation,
  { nonMembers, members, leader: last }: RollbackHistory,
): Rollback | undefined {
  const { leaderStatus, nodes, at } = state;
  if (leaderStatus.by !== "itself" || last === undefined) return undefined;
  const former = nonMembers.find(({ name }) => name === leaderStatus.node || leaderStatus.rivals.includes(name));
  const leader = former && viewOf(nodes, former.name);
  const staleNodes = nonMembers.map(({ name }) => name).filter((name) => viewOf(nodes, name) !== undefined);
  if (leader?.membership !== "ours" || isSplitOff(state, leader, staleNodes)) return undefined;
  const holders = [...new Set([last, ...members].map(({ name }) => name))];
  const isBehind = newestIndex(leader) < last.index;
  const cannotHaveJoined = isSudden(state) && "value" in state.facts.members;
  if (!isBehind && !(cannotHaveJoined && holders.every((name) => !follows(viewOf(nodes, name), leader))))
    return undefined;
  return {
    at,
    staleNodes,
    holders: holders.map((name) => ({ name, index: name === last.name ? last.index : 0 })),
    lostFrom: former?.listedAt,
  };
}

/**
 * True if a single stale node leads without followers, beside another leader. That node was started with its own
 * `peers.json`, and overwrites no other node's data.
 */
function isSplitOff(
  { leaderStatus, nodes }: RaftObservation,
  leader: NodeView,
  staleNodes: readonly string[],
): boolean {
  const hasRival = soleLeader({ leaderStatus, nodes }) === undefined;
  return hasRival && staleNodes.length === 1 && nodes.every((node) => node === leader || !follows(node, leader));
}

/**
 * Finds a rollback without history or token. Raft applies an entry only when a quorum has it, so a node that is ahead
 * of a whole quorum has a different log. A follower of that quorum's leader may only have been queried a moment later,
 * so it counts if it was that far ahead at the last poll too.
 */
function findNodeAheadOfQuorum(
  state: RaftObservation,
  history: DiskHistory,
  before: DiskHistory,
): Rollback | undefined {
  const { nodes, at, facts } = state;
  const leader = soleLeader(state);
  if (leader === undefined) return undefined;
  const ours = nodes.filter(({ name, membership }) => membership === "ours" && !staleMembers(history).includes(name));
  const staysAhead = (node: NodeView): boolean =>
    Math.min(appliedIndex(node), diskOf(before, node.name)?.index ?? 0) > newestIndex(leader);
  const following = ours.filter((node) => follows(node, leader));
  const followers = following.filter((node) => !staysAhead(node));
  const voters = "value" in facts.members ? facts.members.value.filter(({ voter }) => voter) : nodes;
  const newest = Math.max(...followers.map(newestIndex));
  const holders = ours
    .filter((node) => appliedIndex(node) > newest && !followers.includes(node))
    .map((node) => ({ name: node.name, index: appliedIndex(node) }));
  if (following.length < quorum(voters.length) || holders.length === 0) return undefined;
  return { at, holders, staleNodes: followers.map(({ name }) => name) };
}

/**
 * Returns undefined once people have resolved the rollback: a holder leads without the stale nodes, or every holder was
 * removed or wiped. Equal indexes prove nothing, because a holder applies the stale leader's later writes on top of its
 * own. Nor does a lower index on a holder that nobody has stopped, because that leader's snapshot may have replaced
 * its data.
 */
export function updateRollback(state: RaftObservation, rollback: Rollback): Rollback | undefined {
  const { nodes, at } = state;
  const leader = soleLeader(state);
  const holders = rollback.holders.flatMap((holder) => {
    const node = viewOf(nodes, holder.name);
    if (isEmptied(node, holder) || (leader !== undefined && isUnlisted(state, holder.name))) return [];
    const isStopped = at > rollback.at && (node?.contact === "closed" || node?.status?.state === "sealed");
    return isStopped ? { ...holder, wasStopped: true as const } : holder;
  });
  if (holders.length === 0) return undefined;
  if (leader === undefined) return { ...rollback, holders };
  if (leadsWithNewerData(state, { ...rollback, holders })) return undefined;
  const mergedAt = holders.every(({ name }) => follows(viewOf(nodes, name), leader))
    ? (rollback.mergedAt ?? at)
    : undefined;
  return at - (mergedAt ?? at) > MERGED_MS ? undefined : { ...rollback, holders, mergedAt };
}

function isEmptied(node: NodeView | undefined, { index, wasStopped }: Rollback["holders"][number]): boolean {
  const { state, leader } = node?.status ?? {};
  return state === "uninitialized" || (wasStopped === true && (leader?.raftAppliedIndex ?? Infinity) < index);
}

/** Whether a node that has the newer writes is the leader, and every stale node is down, sealed or out of raft. */
export function leadsWithNewerData(state: RaftObservation, { holders, staleNodes }: Rollback): boolean {
  const isOut = (node: NodeView): boolean => !isNodeUnsealed(node) || isUnlisted(state, node.name);
  return (
    holders.some(({ name }) => name === soleLeader(state)?.name) &&
    state.nodes.every((node) => !staleNodes.includes(node.name) || isOut(node))
  );
}
