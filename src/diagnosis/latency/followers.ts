import { averageMs, type LatencyFacts, type LeaderMetrics } from "./measurements.ts";

type FollowerTimes = {
  readonly diskMs: number;
  /** The followers reported `diskMs` themselves. Otherwise it is an estimate. */
  readonly isReported: boolean;
  readonly tripMs: number;
};

/**
 * An empty append may take this many times as long as a heartbeat. There can be a hundred for each write, so without
 * this margin the network's jitter would add up to a slow disk.
 */
const JITTER_MARGIN = 2;

/**
 * Splits the replication time into the followers' disks and the network. Vault's standbys do not report their disks,
 * but a heartbeat takes the same route as a write and touches no disk. Without reports or heartbeats, both times are 0.
 */
export function timeFollowers(worked: LeaderMetrics, { followers }: LatencyFacts): FollowerTimes {
  const { replication, heartbeats } = worked;
  const reported = followers.flatMap(({ disk }) => (disk === undefined ? [] : averageMs(disk)));
  const isReported = reported.length > 0;
  if (heartbeats.count === 0)
    return { diskMs: Math.max(0, ...reported), isReported, tripMs: isReported ? averageMs(replication) : 0 };
  const tripMs = averageMs(heartbeats);
  return { diskMs: isReported ? Math.max(...reported) : estimateDiskMs(worked, tripMs), isReported, tripMs };
}

/**
 * Between writes, the leader sends each follower about a dozen empty appends a second. They touch no disk and would
 * hide a slow one in the mean, so they are left out. An empty append can also wait behind a write, which then counts
 * twice, so the time of a commit is the upper limit.
 */
function estimateDiskMs({ replication, replicatedEntries, commits }: LeaderMetrics, tripMs: number): number {
  const count = replicatedEntries > 0 ? Math.min(replication.count, replicatedEntries) : replication.count;
  const emptyMs = (replication.count - count) * JITTER_MARGIN * tripMs;
  const appendMs = averageMs({ count, ms: replication.ms - emptyMs });
  return Math.max(0, Math.min(appendMs, averageMs(commits)) - tripMs);
}
