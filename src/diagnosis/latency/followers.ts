import { averageMs, type LatencyFacts, type LeaderMetrics, type TimeSpent } from "./measurements.ts";

/** If the followers report their disks, both limits are the time of the slowest one. */
type FollowerTimes = {
  /** The disks take at least this long. Use it to decide that they are slow. */
  readonly minDiskMs: number;
  /** The disks take at most this long. Use it to decide that they are fast. */
  readonly maxDiskMs: number;
  /** The followers reported their disks themselves. Otherwise the limits are estimates. */
  readonly isReported: boolean;
  readonly tripMs: number;
};

/**
 * An empty append is assumed to take between half as long and twice as long as a heartbeat. A quiet leader can send a
 * hundred empty appends for each write, so a small error in their time becomes a large error in the time of a write.
 */
const JITTER_FACTOR = 2;

/**
 * Splits the replication time into the followers' disks and the network. Vault's standbys do not report their disks,
 * but a heartbeat takes the same route as a write and touches no disk. Without reports or heartbeats, all times are 0.
 */
export function timeFollowers(worked: LeaderMetrics, { followers }: LatencyFacts): FollowerTimes {
  const { replication, heartbeats } = worked;
  const reported = followers.flatMap(({ disk }) => (disk === undefined ? [] : averageMs(disk)));
  const isReported = reported.length > 0;
  const tripMs = averageMs(heartbeats.count === 0 && isReported ? replication : heartbeats);
  if (isReported || heartbeats.count === 0) {
    const diskMs = Math.max(0, ...reported);
    return { minDiskMs: diskMs, maxDiskMs: diskMs, isReported, tripMs };
  }
  return {
    minDiskMs: estimateDiskMs(worked, tripMs * JITTER_FACTOR),
    maxDiskMs: estimateDiskMs(worked, tripMs / JITTER_FACTOR),
    isReported,
    tripMs,
  };
}

/** The time that one follower's disk takes at least, estimated from the leader's round trips to it. */
export function minDiskMsFrom(trips: TimeSpent, { disk, heartbeats }: LeaderMetrics): number {
  const tripMs = averageMs(heartbeats);
  return Math.max(0, estimateWriteMs(trips, disk.count, tripMs * JITTER_FACTOR) - tripMs);
}

/** The leader writes to its own disk first, so a majority cannot have taken longer than the rest of the commit. */
function estimateDiskMs(worked: LeaderMetrics, emptyAppendMs: number): number {
  const { replication, replicatedEntries, commits, disk, heartbeats } = worked;
  const writeMs = estimateWriteMs(replication, replicatedEntries, emptyAppendMs);
  return Math.max(0, Math.min(writeMs, averageMs(commits) - averageMs(disk)) - averageMs(heartbeats));
}

/**
 * The time of an append that carries a write. Between writes, the leader sends each follower about a dozen empty
 * appends a second. They touch no disk and would hide a slow one in the mean, so their time is subtracted.
 */
function estimateWriteMs(appends: TimeSpent, writes: number, emptyAppendMs: number): number {
  const count = writes > 0 ? Math.min(appends.count, writes) : appends.count;
  return averageMs({ count, ms: appends.ms - (appends.count - count) * emptyAppendMs });
}
