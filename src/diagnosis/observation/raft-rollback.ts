import { z } from "zod";
import { DAY_MS } from "../../lib/alert-thresholds.ts";
import { quorum } from "../../lib/raft.ts";
import type { Dated, Reading } from "../facts/fact.ts";
import type { Member } from "../facts/members.ts";
import { isNodeUnsealed } from "../facts/operations.ts";
import { viewOf, type LeaderStatus } from "./leader-status.ts";
import { isUnlisted } from "./membership.ts";
import type { Observation, NodeView } from "./observation.ts";

/** The last leader that was seen, and the raft index that it had applied. */
export const LeaderPosition = z.object({ name: z.string(), index: z.number() });

/** Nodes with old data have elected a leader, so the cluster has gone back to their data. */
export const Rollback = z.object({
  at: z.number(),
  staleNodes: z.array(z.string()),
  /** The nodes that still hold the lost writes, each with the raft index that it is known to have reached. */
  holders: z.array(z.object({ name: z.string(), index: z.number() })),
  /** When the stale nodes were last seen as members. */
  lostFrom: z.number().optional(),
  /** Since when all holders have been following the same leader as the stale nodes. */
  mergedAt: z.number().optional(),
});

export type Rollback = z.infer<typeof Rollback>;

export type RollbackInput = Observation & {
  readonly leaderStatus: LeaderStatus;
  readonly facts: { readonly members: Reading<readonly Member[]> };
  readonly last: { readonly raftHistory?: Dated<unknown> };
};

type History = {
  readonly members: readonly { readonly name: string }[];
  readonly nonMembers: readonly { readonly name: string; readonly listedAt?: number | undefined }[];
  readonly leader?: z.infer<typeof LeaderPosition> | undefined;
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

export function findRollback(state: RollbackInput, history: History): Rollback | undefined {
  return findFormerMemberLeading(state, history) ?? findNodeAheadOfQuorum(state);
}

function findFormerMemberLeading(
  state: RollbackInput,
  { nonMembers, members, leader: last }: History,
): Rollback | undefined {
  const { leaderStatus, nodes, at } = state;
  if (leaderStatus.by !== "itself" || last === undefined) return undefined;
  const former = nonMembers.find(({ name }) => name === leaderStatus.node || leaderStatus.rivals.includes(name));
  const leader = former && viewOf(nodes, former.name);
  const staleNodes = nonMembers.map(({ name }) => name).filter((name) => viewOf(nodes, name) !== undefined);
  if (leader?.membership !== "ours" || isSplitOff(state, leader, staleNodes)) return undefined;
  const holders = [...new Set([last, ...members].map(({ name }) => name))];
  const isBehind = newestIndex(leader) < last.index;
  const isSudden = at - (state.last.raftHistory?.at ?? 0) < REJOIN_MS && "value" in state.facts.members;
  if (!isBehind && !(isSudden && holders.every((name) => !follows(viewOf(nodes, name), leader)))) return undefined;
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
function isSplitOff({ leaderStatus, nodes }: RollbackInput, leader: NodeView, staleNodes: readonly string[]): boolean {
  const hasRival = soleLeader({ leaderStatus, nodes }) === undefined;
  return hasRival && staleNodes.length === 1 && nodes.every((node) => node === leader || !follows(node, leader));
}

/**
 * Finds a rollback without history or token. Raft applies an entry only when a quorum has it, so a node that is ahead
 * of a whole quorum has a different log. Followers of that quorum's leader are exempt, because they only look ahead
 * when they were queried a moment later.
 */
function findNodeAheadOfQuorum({ leaderStatus, nodes, at, facts }: RollbackInput): Rollback | undefined {
  const leader = soleLeader({ leaderStatus, nodes });
  if (leader === undefined) return undefined;
  const ours = nodes.filter(({ membership }) => membership === "ours");
  const followers = ours.filter((node) => follows(node, leader));
  const voters = "value" in facts.members ? facts.members.value.filter(({ voter }) => voter) : nodes;
  const newest = Math.max(...followers.map(newestIndex));
  const holders = ours
    .map(({ name, status }) => ({ name, index: status?.leader?.raftAppliedIndex ?? 0 }))
    .filter(({ name, index }) => index > newest && followers.every((node) => node.name !== name));
  if (followers.length < quorum(voters.length) || holders.length === 0) return undefined;
  return { at, holders, staleNodes: followers.map(({ name }) => name) };
}

/**
 * Returns undefined once people have resolved the rollback: a holder leads without the stale nodes, or every holder was
 * removed or wiped. Equal indexes prove nothing, because a holder applies the stale leader's later writes on top of its
 * own.
 */
export function updateRollback(state: RollbackInput, rollback: Rollback): Rollback | undefined {
  const { leaderStatus, nodes, at } = state;
  const leader = soleLeader({ leaderStatus, nodes });
  const holders = rollback.holders.filter(({ name, index }) => {
    const { status } = viewOf(nodes, name) ?? {};
    const isEmptied = status?.state === "uninitialized" || (status?.leader?.raftAppliedIndex ?? Infinity) < index;
    return !isEmptied && !(leader !== undefined && isUnlisted(state, name));
  });
  if (holders.length === 0) return undefined;
  if (leader === undefined) return { ...rollback, holders };
  if (holders.some(({ name }) => name === leader.name) && leadsWithout(state, rollback.staleNodes)) return undefined;
  const mergedAt = holders.every(({ name }) => follows(viewOf(nodes, name), leader))
    ? (rollback.mergedAt ?? at)
    : undefined;
  return at - (mergedAt ?? at) > MERGED_MS ? undefined : { ...rollback, holders, mergedAt };
}

function leadsWithout(state: RollbackInput, names: readonly string[]): boolean {
  return state.nodes.every(
    (node) => !names.includes(node.name) || !isNodeUnsealed(node) || isUnlisted(state, node.name),
  );
}

/** The node that says it is active, unless another says so too. */
export function soleLeader({
  leaderStatus,
  nodes,
}: Pick<RollbackInput, "leaderStatus" | "nodes">): NodeView | undefined {
  return leaderStatus.by === "itself" && leaderStatus.rivals.length === 0
    ? viewOf(nodes, leaderStatus.node)
    : undefined;
}

/** The node's committed raft index. It is infinite if unreported, so that such a node never counts as behind. */
function newestIndex({ status }: NodeView): number {
  return status?.leader?.raftCommittedIndex ?? Infinity;
}

function follows(node: NodeView | undefined, leader: NodeView): boolean {
  const address = node?.status?.leader?.leaderClusterAddress ?? "";
  return address !== "" && address === leader.status?.leader?.leaderClusterAddress;
}
