import { z } from "zod";
import type { ProcessStart } from "../facts/process-start.ts";
import { viewOf } from "./leader-status.ts";
import {
  appliedIndex,
  newestIndex,
  soleLeader,
  termOf,
  type LeaderPosition,
  type RaftObservation,
} from "./raft-leader.ts";

/** The last time that a node was seen down or sealed. */
export const Restart = z.object({
  /** When the node last served before that, and its index then. */
  at: z.number(),
  index: z.number(),
  /** The cluster's index when the node was last seen down or sealed. */
  clusterIndex: z.number().optional(),
  /** When the node was first seen again, and its index then. */
  back: z.object({ at: z.number(), index: z.number() }).optional(),
  /** The node's counters were read after that. */
  wasRead: z.literal(true).optional(),
});

export type Restart = z.infer<typeof Restart>;

/**
 * A restore has given up the end of the raft log, and the cluster writes other entries under the same indexes. Raft
 * cannot tell the two logs apart. `index` and `term` are the last that were seen of the old log, and `newIndex` is the
 * first that was seen of the new one.
 */
export const Fork = z.object({
  at: z.number(),
  index: z.number(),
  term: z.number().optional(),
  newIndex: z.number().optional(),
});

export type Fork = z.infer<typeof Fork>;

/**
 * How much too early a process's start can seem. Linux gives the machine's boot time in whole seconds, rounded down, and
 * the offset of the node's clock is known only to a second.
 */
const START_ERROR_MS = 2000;

/** For this long after its return, a standby is queried for its counters until it gives them. */
const READ_STANDBY_MS = 60_000;

/** Whether the node was seen down or sealed, and is to be queried for its counters now. */
export function isUnread({ back, wasRead }: Restart, at: number): boolean {
  return wasRead === undefined && at - (back?.at ?? at) < READ_STANDBY_MS;
}

/** The highest index that any disk of the cluster can have; undefined if neither the leader nor the last one says. */
export function clusterIndexOf(state: RaftObservation, last: LeaderPosition | undefined): number | undefined {
  const leader = soleLeader(state) ?? viewOf(state.nodes, last?.name ?? "");
  const index = leader === undefined || appliedIndex(leader) === 0 ? Infinity : newestIndex(leader);
  return index === Infinity ? undefined : Math.max(index, ...state.nodes.map(appliedIndex));
}

export function startOf({ facts: { processes } }: RaftObservation, name: string): ProcessStart | undefined {
  const { leaderStart, standbyStarts = [] } = "value" in processes ? processes.value : {};
  return [leaderStart, ...standbyStarts].find((start) => start?.node === name);
}

/** Whether the node's own counters show that its process started on a disk from before the fork. */
export function startedOnOldDisk(state: RaftObservation, fork: Fork, name: string, restart?: Restart): boolean {
  const [start, leader] = [startOf(state, name), soleLeader(state)];
  if (start === undefined) return false;
  // Each election adds an entry that is never applied, and there was at most one in each term.
  const elections = (leader && termOf(state, leader)) ?? Infinity;
  if (skippedWrites(start, fork, elections)) return true;
  return restart !== undefined && (startedBehind(start, restart) || startedAhead(start, restart, fork, elections));
}

/**
 * The divergence itself: the leader has replaced the old end of the node's log, but the node does not apply an index
 * twice. If both logs have the same terms, raft sees nothing to replace.
 */
function skippedWrites({ skipped }: ProcessStart, { newIndex = 0 }: Fork, elections: number): boolean {
  return skipped !== undefined && skipped.count > elections && skipped.after <= newIndex;
}

/** A node that was only sealed is still the process that started with less. */
function startedBehind({ startedAt, maxIndex }: ProcessStart, { at, index }: Restart): boolean {
  return startedAt > at - START_ERROR_MS && maxIndex < index;
}

/**
 * The disk had the end of the old log, which the cluster had not reached. A snapshot or an expired counter makes a start
 * seem later too, so only the poll interval in which the node came back counts.
 */
function startedAhead(start: ProcessStart, restart: Restart, fork: Fork, elections: number): boolean {
  const { clusterIndex = Infinity, back } = restart;
  const lowest = start.minIndex - elections;
  const hadOldEnd = clusterIndex < fork.index && fork.index <= start.maxIndex;
  return hadOldEnd && lowest > clusterIndex && lowest <= (back?.index ?? Infinity);
}
