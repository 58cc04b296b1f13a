import { describe, expect, it } from "@jest/globals";
import { metricsBetween, type LatencyFacts } from "../../../src/diagnosis/latency/measurements.ts";
import { estimateWindow, totalsOf } from "../../../src/diagnosis/latency/totals.ts";
import { evaluateLatency, likeliestCause } from "../../../src/diagnosis/latency/verdict.ts";
import { measured, times } from "./measured.ts";

/** The appends to one follower in 15 s. Those that carry no write are empty. */
const APPENDS = 200;

type Delays = {
  readonly leaderMs?: number;
  readonly followersMs?: readonly number[];
  readonly heartbeatMs?: number;
  readonly emptyAppendMs?: number;
};

/** Compares two readings of a leader whose standbys, like Vault's, do not report their disks. */
function withWrites(writes: number, commitMs: number, delays: Delays) {
  const { leaderMs = 1, followersMs = [1, 1], heartbeatMs = 3, emptyAppendMs = heartbeatMs } = delays;
  const followers = followersMs.map((diskMs, index) => ({
    name: `vault-${index + 1}`,
    read: { ms: [4], unanswered: 0 },
    disk: undefined,
    trips: { count: APPENDS, ms: APPENDS * emptyAppendMs + writes * diskMs },
  }));
  const after = totalsOf(
    followers.flatMap(({ name: peer, trips }) =>
      Object.entries({ logs: writes, rpc_count: trips.count, rpc_sum: trips.ms }).map(([name, value]) => ({
        name: `raft_replication_appendEntries_${name}`,
        labels: { peer_id: peer },
        value,
      })),
    ),
  );
  const { replication, replicatedEntries } = metricsBetween({ before: new Map(), after, seconds: 15 });
  const [commits, disk, heartbeats] = [times(writes, commitMs), times(writes, leaderMs), times(30, heartbeatMs)];
  const requests = { requests: commits, writes: commits, audit: times(0, 0) };
  return measured({ ...requests, commits, disk, heartbeats, replication, replicatedEntries }, { followers });
}

describe.each([2, 6, 20, 100])("with %i writes between two readings", (writes) => {
  it("finds the standbys' slow disks", () => {
    expect(likeliestCause(withWrites(writes, 605, { followersMs: [600, 600] }))?.disk).toBe("followers");
  });

  it("does not add up the jitter of empty appends to a slow disk", () => {
    expect(likeliestCause(withWrites(writes, 200, { emptyAppendMs: 6 }))).toBeUndefined();
  });

  it("does not blame the disks when lost packets delay the appends more than the heartbeats", () => {
    expect(likeliestCause(withWrites(writes, 1300, { heartbeatMs: 90, emptyAppendMs: 480 }))).toBeUndefined();
  });

  describe.each([
    { heartbeatMs: 3, emptyAppendMs: 3 },
    { heartbeatMs: 3, emptyAppendMs: 6 },
    { heartbeatMs: 10, emptyAppendMs: 6 },
    { heartbeatMs: 10, emptyAppendMs: 18 },
  ])("heartbeats of $heartbeatMs ms and empty appends of $emptyAppendMs ms", (network) => {
    it.each([
      { followersMs: [1, 1], local: true },
      { followersMs: [300, 300], local: false },
      { followersMs: [1, 300, 300, 300], local: false },
    ])(
      "local is $local if the leader's disk takes 300 ms, and the standbys' $followersMs",
      ({ followersMs, local }) => {
        const commitMs = 300 + network.heartbeatMs + Math.max(...followersMs);

        expect(evaluateLatency(withWrites(writes, commitMs, { leaderMs: 300, followersMs, ...network }))).toMatchObject(
          {
            cause: "storage",
            local,
          },
        );
      },
    );
  });

  it("does not call the leader's disk the only slow one if a single standby's is as slow", () => {
    expect(evaluateLatency(withWrites(writes, 605, { leaderMs: 600, followersMs: [1, 1, 1, 600] })).local).toBe(false);
  });
});

it("calls the leader's disk the only slow one when writes queue behind it", () => {
  expect(evaluateLatency(withWrites(25, 1205, { leaderMs: 600, emptyAppendMs: 6 })).local).toBe(true);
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
  { fault: "a network that loses a packet twice", appends: [3, 830], heartbeats: [3, 210], named: undefined },
  { fault: "a network that loses many packets", appends: [230, 4380], heartbeats: [1, 700], named: undefined },
] as const)("names $named at a single reading of $fault", ({ appends, heartbeats, named }) => {
  const cause = likeliestCause(
    withQuantiles({ raft_replication_appendEntries_rpc: appends, raft_replication_heartbeat: heartbeats }),
  );

  expect(cause?.disk ?? cause?.cause).toBe(named);
});
