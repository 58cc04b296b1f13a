import { describe, expect, it } from "@jest/globals";
import { metricsBetween, type LatencyFacts } from "../../../src/diagnosis/latency/measurements.ts";
import { estimateWindow, totalsOf } from "../../../src/diagnosis/latency/totals.ts";
import { evaluateLatency, likeliestCause } from "../../../src/diagnosis/latency/verdict.ts";
import { measured, times } from "./measured.ts";

/** The appends to two followers in 15 s. Those that carry no write are empty. */
const APPENDS = 400;
const TRIP_MS = 3;

type Delays = { readonly leaderMs?: number; readonly followerMs?: number; readonly jitterMs?: number };

/** Compares two readings of a leader whose standbys, like Vault's, do not report their disks. */
function withWrites(writes: number, commitMs: number, { leaderMs = 1, followerMs = 1, jitterMs = 0 }: Delays) {
  const appendsMs = APPENDS * (TRIP_MS + jitterMs) + 2 * writes * followerMs;
  const counters = {
    raft_replication_appendEntries_logs: 2 * writes,
    raft_replication_appendEntries_rpc_count: APPENDS,
    raft_replication_appendEntries_rpc_sum: appendsMs,
  };
  const after = totalsOf(Object.entries(counters).map(([name, value]) => ({ name, labels: {}, value })));
  const { replication, replicatedEntries } = metricsBetween({ before: new Map(), after, seconds: 15 });
  const [commits, disk, heartbeats] = [times(writes, commitMs), times(writes, leaderMs), times(30, TRIP_MS)];
  const follower = { read: { ms: [4], unanswered: 0 }, disk: undefined, trips: replication };
  return measured(
    {
      requests: commits,
      writes: commits,
      audit: times(0, 0),
      commits,
      disk,
      heartbeats,
      replication,
      replicatedEntries,
    },
    { followers: ["vault-1", "vault-2"].map((name) => ({ name, ...follower })) },
  );
}

describe.each([2, 6, 20, 100])("with %i writes between two readings", (writes) => {
  it("finds the standbys' slow disks", () => {
    expect(likeliestCause(withWrites(writes, 605, { followerMs: 600 }))?.disk).toBe("followers");
  });

  it("does not add up the jitter of empty appends to a slow disk", () => {
    expect(likeliestCause(withWrites(writes, 200, { jitterMs: TRIP_MS }))).toBeUndefined();
  });

  it("says that only the leader's disk is slow if the standbys' are fast", () => {
    expect(evaluateLatency(withWrites(writes, 605, { leaderMs: 600, jitterMs: 2 })).local).toBe(true);
  });

  it("does not say so if theirs are as slow, because another leader would not help", () => {
    expect(evaluateLatency(withWrites(writes, 1205, { leaderMs: 600, followerMs: 600 })).local).toBe(false);
  });
});

/** A single reading, with the median and the 99th percentile of each timer. */
function withQuantiles(timers: Readonly<Record<string, readonly [median: number, slowest: number]>>): LatencyFacts {
  const samples = Object.entries({ raft_commitTime: [407, 410], ...timers }).flatMap(([name, [median, slowest]]) => [
    { name, labels: { quantile: "0.5" }, value: median },
    { name, labels: { quantile: "0.99" }, value: slowest },
    { name: `${name}_count`, labels: {}, value: 1000 },
  ]);
  return measured(metricsBetween(estimateWindow(samples, totalsOf(samples))), { followers: [] });
}

it.each([
  { fault: "slow disks and many writes", appends: [400, 415], heartbeats: [3, 8], named: "followers" },
  { fault: "slow disks and few writes", appends: [3, 415], heartbeats: [3, 8], named: "followers" },
  { fault: "a slow network", appends: [402, 408], heartbeats: [402, 406], named: "network" },
  { fault: "a network that loses some packets", appends: [3, 415], heartbeats: [3, 405], named: undefined },
] as const)("names $named at a single reading of $fault", ({ appends, heartbeats, named }) => {
  const cause = likeliestCause(
    withQuantiles({ raft_replication_appendEntries_rpc: appends, raft_replication_heartbeat: heartbeats }),
  );

  expect(cause?.disk ?? cause?.cause).toBe(named);
});
