import { z } from "zod";
import { DAY_MS } from "../../vocabulary/alert-thresholds.ts";
import { isUnlisted } from "./membership.ts";
import type { NodeView } from "./observation.ts";
import { appliedIndex, newestIndex, soleLeader, type LeaderPosition, type RaftObservation } from "./raft-leader.ts";
import { clusterIndexOf, isUnread, Restart, startedOnOldDisk, startOf, type Fork } from "./raft-start.ts";

/** What is known of the data on one node. A sealed node reports nothing about its data. */
export const Disk = z.object({
  name: z.string(),
  /** The node's last applied index; 0 while its data is being replaced. */
  index: z.number(),
  /** When the node last served with this data under a leader. */
  seenAt: z.number().optional(),
  /** When the node last served with an earlier disk, which may still exist. */
  replacedAfter: z.number().optional(),
  /** The node ran empty while there was no leader, as in a rebuild. */
  wasEmpty: z.literal(true).optional(),
  beforeRestart: Restart.optional(),
  /** Since when the node is known to have data that a restore gave up. */
  staleSince: z.number().optional(),
});

export type Disk = z.infer<typeof Disk>;

export type DiskHistory = {
  readonly disks?: readonly Disk[] | undefined;
  readonly fork?: Fork | undefined;
  readonly leader?: LeaderPosition | undefined;
};

/** Discovery may drop a node for a while, so its record is kept. Replaced machines keep getting new names. */
const MAX_DISKS = 50;

/** Without the list of members, a node's removal and rejoin cannot be seen. It is then assumed after this long. */
const UNPROVEN_MS = DAY_MS;

export function diskOf({ disks }: DiskHistory | undefined = {}, name: string): Disk | undefined {
  return disks?.find((disk) => disk.name === name);
}

/** The members that are known to have data from before a restore. */
export function staleMembers({ disks = [] }: DiskHistory | undefined = {}): readonly string[] {
  return disks.flatMap(({ name, staleSince }) => (staleSince === undefined ? [] : name));
}

/** The nodes whose counters a poll reads besides the leader's. Undefined without a fork, when it reads nobody's. */
export function unreadRestarts(history: DiskHistory | undefined, at: number): readonly string[] | undefined {
  if (history?.fork === undefined) return undefined;
  return (history.disks ?? []).flatMap(({ name, beforeRestart, staleSince }) =>
    beforeRestart !== undefined && staleSince === undefined && isUnread(beforeRestart, at) ? name : [],
  );
}

export function updateDisks(state: RaftObservation, history: DiskHistory): Disk[] {
  const absent = history.disks?.filter((disk) => state.nodes.every(({ name }) => name !== disk.name)) ?? [];
  return [
    ...state.nodes.map((node) => updateDisk(state, history, node)),
    ...absent.map((disk) => (isUnlisted(state, disk.name) ? replaceDisk(disk) : disk)),
  ].slice(0, MAX_DISKS);
}

/** The record of a node that gets new data, while the old disk may still exist. */
export function replaceDisk({ name, seenAt, replacedAfter }: Disk): Disk {
  return { name, index: 0, replacedAfter: seenAt ?? replacedAfter };
}

function updateDisk(state: RaftObservation, history: DiskHistory, node: NodeView): Disk {
  const disk = diskOf(history, node.name) ?? { name: node.name, index: 0 };
  const isLed = soleLeader(state) !== undefined;
  const isEmpty = node.status?.state === "uninitialized";
  if (isUnlisted(state, node.name) || (isEmpty && isLed)) return replaceDisk(disk);
  // Without a leader, an empty node may only lack its volume.
  if (isEmpty || node.membership === "stranger") return { ...disk, index: 0, wasEmpty: true, staleSince: undefined };
  const index = appliedIndex(node);
  if (index === 0) return withRestart(disk, clusterIndexOf(state, history.leader));
  if (disk.staleSince !== undefined)
    return "value" in state.facts.members || state.at - disk.staleSince < UNPROVEN_MS ? disk : replaceDisk(disk);
  if (hasOldData(state, history, disk, index)) return { ...disk, staleSince: state.at };
  return { ...withReturn(state, disk, index), index, ...(isLed && { seenAt: state.at, wasEmpty: undefined }) };
}

function withRestart(disk: Disk, clusterIndex: number | undefined): Disk {
  const { seenAt: at, index } = disk;
  return at === undefined || index === 0 ? disk : { ...disk, beforeRestart: { at, index, clusterIndex } };
}

function withReturn(state: RaftObservation, disk: Disk, index: number): Disk {
  const { name, beforeRestart } = disk;
  if (beforeRestart === undefined) return disk;
  const read = startOf(state, name) && { wasRead: true as const };
  return { ...disk, beforeRestart: { ...beforeRestart, back: beforeRestart.back ?? { at: state.at, index }, ...read } };
}

/** Without a fork, an old disk has a part of the same log, and its node catches up like any other. */
function hasOldData(state: RaftObservation, history: DiskHistory, disk: Disk, index: number): boolean {
  const { fork, leader: last } = history;
  if (fork === undefined) return false;
  if (index < disk.index || startedOnOldDisk(state, fork, disk.name, disk.beforeRestart)) return true;
  const leader = soleLeader(state);
  if (leader === undefined || last === undefined) return false;
  const committed = newestIndex(leader);
  // Only a leader that has the restored data proves that a node ahead of it has other data.
  if (index <= committed || committed < last.index || (committed >= fork.index && leader.name !== last.name))
    return false;
  // A follower that was queried a moment after the leader may be ahead too, but not of the leader's next reading.
  return disk.index > committed || (committed < fork.index && index >= fork.index && disk.beforeRestart !== undefined);
}
