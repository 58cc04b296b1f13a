import type { Timestamp } from "../../lib/clock.ts";
import { defineFact, type Dated } from "./fact.ts";
import { viewOf, type LeaderStatus } from "../observation/leader-status.ts";
import { FOLLOWER_LAG } from "../evaluation/limits.ts";
import type { Observation } from "../observation/observation.ts";

export type Progress = {
  /** The leader's committed index; undefined if no leader reports it. */
  readonly leaderIndex: number | undefined;
  readonly nodes: Readonly<Record<string, NodeProgress>>;
};

export type NodeProgress = {
  /** The raft index that the node has applied. */
  readonly index: number;
  /** When the leader was first seen ahead of the node's current index. */
  readonly behindSince?: Timestamp | undefined;
  /**
   * Since when the node's index has stood still for too long, or too far behind, to be explained by entries in transit.
   */
  readonly standsSince: Timestamp | undefined;
  /** When the node's index was last seen growing. */
  readonly movedAt?: Timestamp | undefined;
};

/** A follower learns of a commit only with the leader's next message, and two polls may be a moment apart. */
const DELIVERY_MS = 4000;

/** Whether each node receives the leader's writes. Needs no token. */
export const progress = defineFact<Progress>({
  policy: [],
  read: async ({ observation }, before) => await Promise.resolve(updateProgress(observation, before)),
});

export function updateProgress(
  { nodes, leaderStatus, at }: Observation & { readonly leaderStatus: LeaderStatus },
  before: Dated<Progress> | undefined,
): Progress {
  const leaderIndex = committedIndexOf({ nodes, leaderStatus });
  const entries = nodes.flatMap(({ name, membership, status }) => {
    const index = status?.leader?.raftAppliedIndex;
    if (membership === "stranger" || index === undefined) return [];
    const last = before?.value.nodes[name];
    const wasBehind = last?.index === index && isBehind(index, before?.value.leaderIndex);
    const earlier = wasBehind ? { behindSince: before?.at, ...last } : undefined;
    return [[name, { index, movedAt: lastMove(last, index, at), ...lagOf(index, leaderIndex, earlier, at) }] as const];
  });
  return { leaderIndex, nodes: Object.fromEntries(entries) };
}

/** `earlier` is the last poll's progress, if the node was behind at the same index then. */
function lagOf(
  index: number,
  leaderIndex: number | undefined,
  earlier: NodeProgress | undefined,
  at: Timestamp,
): Pick<NodeProgress, "behindSince" | "standsSince"> {
  if (!isBehind(index, leaderIndex)) return { standsSince: undefined };
  if (earlier === undefined) return { behindSince: at, standsSince: undefined };
  const { behindSince = at, standsSince } = earlier;
  const isOverdue = at - behindSince >= DELIVERY_MS || (leaderIndex ?? 0) - index >= FOLLOWER_LAG.alert;
  return { behindSince, standsSince: standsSince ?? (isOverdue ? at : undefined) };
}

/** Undefined unless the leader itself reports it. */
export function committedIndexOf({
  nodes,
  leaderStatus,
}: Pick<Observation, "nodes"> & { readonly leaderStatus: LeaderStatus }): number | undefined {
  return leaderStatus.by === "itself"
    ? viewOf(nodes, leaderStatus.node)?.status?.leader?.raftCommittedIndex
    : undefined;
}

/** Updates a node's progress between two polls, from the index that it reports now. */
export function progressAt(
  last: NodeProgress | undefined,
  index: number | undefined,
  at: Timestamp,
): NodeProgress | undefined {
  // A stalled node stays stalled if it stops reporting its index.
  if (index === undefined) return last?.standsSince === undefined ? undefined : last;
  return last?.index === index ? last : { index, standsSince: undefined, movedAt: lastMove(last, index, at) };
}

function lastMove(last: NodeProgress | undefined, index: number, at: Timestamp): Timestamp | undefined {
  return last !== undefined && index > last.index ? at : last?.movedAt;
}

function isBehind(index: number, leaderIndex: number | undefined): boolean {
  return leaderIndex !== undefined && index < leaderIndex;
}

/** Raft's activity while no node is active. */
type LeaderlessState = {
  /** The node that was last active; undefined if none has been seen. */
  readonly lastLeader: string | undefined;
  /** Whether another node has been elected since then without becoming active. */
  readonly wasReplaced: boolean;
  /** The highest committed index that any node reports. */
  readonly committed: number;
  /** Whether a node was active, or may have been, at this poll. */
  readonly isLed: boolean;
  /** Since when the index has grown with no active node. Raft then has a majority, but each elected leader gives up. */
  readonly growsSince: Timestamp | undefined;
  readonly grewAt: Timestamp;
  /** When a leader that does not respond to us was last shown to serve others. */
  readonly servedAt?: Timestamp | undefined;
};

/**
 * Failing leaders give up about once a second, and each commits something first. A longer pause in the index's growth
 * means that the failures have ended.
 */
const PAUSE_MS = 10_000;

/** OpenBao waits longer after each failed leader: pauses of 12 s have been seen. */
const LATER_PAUSE_MS = 30_000;

/** Polls that are further apart say nothing about the time in between. */
const MAX_GAP_MS = 5 * 60_000;

/** Needs neither a token nor a leader. */
export const leaderless = defineFact<LeaderlessState>({
  policy: [],
  read: async ({ observation }, before) => await Promise.resolve(updateLeaderless(observation, before)),
});

export function updateLeaderless(
  { nodes, leaderStatus, at }: Observation & { readonly leaderStatus: LeaderStatus },
  before: Dated<LeaderlessState> | undefined,
): LeaderlessState {
  const last = before?.value;
  const committed = highestIndex(nodes);
  // A standby names a newly elected leader while it still hears the old one, so an unresponsive node does not count as
  // leading. A leader that we cannot reach does count, because it advances the index too.
  const servedAt = lastServed(leaderStatus, last, { committed, at });
  if ("node" in leaderStatus && (servedAt !== undefined || viewOf(nodes, leaderStatus.node)?.contact !== "silent")) {
    const led = { lastLeader: leaderStatus.node, wasReplaced: false, isLed: true };
    return { ...led, committed, growsSince: undefined, grewAt: at, servedAt };
  }
  return updateWithoutLeader(leaderStatus, last, { committed, at });
}

type IndexSample = { readonly committed: number; readonly at: Timestamp };

function updateWithoutLeader(
  lead: LeaderStatus,
  last: LeaderlessState | undefined,
  { committed, at }: IndexSample,
): LeaderlessState {
  const wasReplaced = isReplaced(last, lead);
  const now = { lastLeader: last?.lastLeader, wasReplaced, committed, isLed: false, growsSince: undefined, grewAt: at };
  // While the standbys still name the last leader, the index grows through that leader's writes and not through
  // elections.
  if (last === undefined || last.isLed || (lead.by === "others" && !wasReplaced)) return now;
  const isSameStory = at - last.grewAt < MAX_GAP_MS;
  // Sealed nodes report no index, so the first index after an unseal does not count as growth.
  if (last.committed === 0) return now;
  if (committed > last.committed) return { ...now, growsSince: (isSameStory ? last.growsSince : undefined) ?? at };
  // The node with the highest index may have stopped responding, so keep the previous index.
  return { ...last, wasReplaced, growsSince: isStillGrowing(last, at) ? last.growsSince : undefined };
}

/**
 * When the leader was last shown to serve other clients. Without a token, the proof is that it responds through a
 * standby while its writes are being committed.
 */
function lastServed(
  lead: LeaderStatus,
  last: LeaderlessState | undefined,
  { committed, at }: IndexSample,
): Timestamp | undefined {
  if (lead.by !== "others" || lead.throughStandby === undefined) return undefined;
  if (lead.throughStandby === "serves") return at;
  // At the first poll that finds the leader unresponsive, any growth of the index may date from before.
  if (last?.lastLeader !== lead.node || (last.isLed && last.servedAt === undefined)) return undefined;
  if (committed > last.committed) return at;
  return at - (last.servedAt ?? 0) < LATER_PAUSE_MS ? last.servedAt : undefined;
}

/**
 * Whether the index grew recently. The longer pause is allowed only after growth that has lasted, because a short burst
 * may be the writes of a single takeover.
 */
function isStillGrowing({ grewAt, growsSince = grewAt }: LeaderlessState, at: Timestamp): boolean {
  return at - grewAt < (grewAt - growsSince < PAUSE_MS ? PAUSE_MS : LATER_PAUSE_MS);
}

function isReplaced(last: LeaderlessState | undefined, lead: LeaderStatus): boolean {
  return last?.wasReplaced === true || (lead.by === "others" && lead.node !== last?.lastLeader);
}

function highestIndex(nodes: Observation["nodes"]): number {
  return Math.max(
    0,
    ...nodes.flatMap(({ membership, status }) =>
      membership === "stranger" ? [] : (status?.leader?.raftCommittedIndex ?? []),
    ),
  );
}
