import { describe, expect, it } from "@jest/globals";
import { updateLatency, type Latency } from "../../../src/diagnosis/facts/latency.ts";
import { isAcuteProblem } from "../../../src/diagnosis/evaluation/acute.ts";
import type { NativeSample } from "../../../src/diagnosis/observation/reads.ts";
import { buildStatusView } from "../../../src/diagnosis/views/status-view.ts";
import { deservesCard } from "../../../src/diagnosis/evaluation/urgency.ts";
import { ALERT_THRESHOLDS } from "../../../src/vocabulary/alert-thresholds.ts";
import { evaluateSketch, NOW } from "../cluster-state.ts";

/** For each timer: how many operations run in a second, and how many milliseconds each takes. */
type Work = Readonly<Record<string, readonly [perSecond: number, milliseconds: number]>>;

const CALM: Work = {
  core_handle_request: [10, 3],
  audit_log_request: [10, 0.2],
  audit_log_response: [10, 0.2],
  barrier_get: [20, 0.1],
  barrier_put: [2, 6],
  raft_commitTime: [2, 5],
  raft_leader_dispatchLog: [2, 2],
  raft_replication_appendEntries_rpc: [4, 3],
  raft_replication_heartbeat: [4, 1],
  route_read_secret_: [7, 1],
  route_update_secret_: [2, 7],
  route_update_auth_ldap_: [1, 20],
};

function slowWrites(ms: number): Work {
  const slow = [2, ms] as const;
  return { core_handle_request: [10, ms / 5], barrier_put: slow, raft_commitTime: slow, route_update_secret_: slow };
}

const REPLICATION = { raft_replication_appendEntries_rpc: [4, 400] } as const;
const NETWORK: Work = { ...slowWrites(440), ...REPLICATION, raft_replication_heartbeat: [4, 400] };
const LEADER_DISK: Work = { ...slowWrites(440), raft_leader_dispatchLog: [2, 300] };
const STANDBY_DISKS: Work = { ...slowWrites(440), ...REPLICATION };
const AUDIT: Work = { core_handle_request: [10, 150], audit_log_request: [10, 140], audit_log_response: [10, 140] };
const BACKEND: Work = { route_update_auth_ldap_: [1, 400] };

const SCRAPE_MS = 15_000;
const times = (count: number, work: Work = {}): readonly Work[] => Array.from({ length: count }, () => work);

/** Scrapes a leader after each of these intervals. sealwatch sees only the scrapes from index `watchedFrom` on. */
function scrape(intervals: readonly Work[], watchedFrom = 0, thresholds = ALERT_THRESHOLDS): readonly Latency[] {
  const totals = new Map<string, number>();
  const readings: Latency[] = [];
  for (const [index, differs] of intervals.entries()) {
    const medians: NativeSample[] = [];
    for (const [timer, [perSecond, ms]] of Object.entries({ ...CALM, ...differs })) {
      const count = (perSecond * SCRAPE_MS) / 1000;
      for (const [part, more] of Object.entries({ count, sum: count * ms }))
        totals.set(`${timer}_${part}`, (totals.get(`${timer}_${part}`) ?? 0) + more);
      if (count > 0) medians.push({ name: timer, labels: { quantile: "0.5" }, value: ms });
    }
    const samples = [...medians, ...[...totals].map(([name, value]) => ({ name, labels: {}, value }))];
    const reading = { leader: "vault-0", samples, healthMs: 2, readAt: NOW + index * SCRAPE_MS, thresholds };
    if (index >= watchedFrom) readings.push(JSON.parse(JSON.stringify(updateLatency(readings.at(-1), reading))));
  }
  return readings;
}

const evaluate = (latency: Latency, facts = {}) => evaluateSketch({ at: latency.readAt, facts: { latency, ...facts } });
const adviceAt = (latency: Latency): string | undefined => buildStatusView(evaluate(latency)).next?.advice;

describe.each([
  { fault: "a slow network", work: NETWORK, advice: /round trips between the nodes/u },
  { fault: "the leader's slow disk", work: LEADER_DISK, advice: /^Check vault-0 /u },
  { fault: "the standbys' slow disks", work: STANDBY_DISKS, advice: /^Check each standby /u },
  { fault: "a slow audit device", work: AUDIT, advice: /slow audit device/u },
  { fault: "a slow backend", work: BACKEND, advice: /^Measure /u },
  { fault: "slow writes that no timer explains", work: slowWrites(440), advice: /^Measure /u },
])("$fault", ({ work, advice }) => {
  const readings = scrape([...times(8), ...times(40, work), ...times(1)]);

  it("has one answer from the second scrape until it ends", () => {
    expect(readings.slice(9, -1).map(adviceAt)).toEqual(times(39).map(() => expect.stringMatching(advice)));
    expect([...readings.slice(0, 9), readings.at(-1)].map(adviceAt).filter(Boolean)).toEqual([]);
  });

  it("makes the cluster Degraded and begins an incident, but wakes nobody", () => {
    const evaluation = evaluate(readings[9]);
    const [found] = evaluation.problems;

    expect(buildStatusView(evaluation).condition).toBe("Degraded");
    expect([found.isSettled, isAcuteProblem(found, evaluation), deservesCard(found)]).toEqual([true, true, false]);
  });
});

it("finds a slow wait at the first reading of a terminal, and keeps it", () => {
  expect(scrape([...times(2), ...times(20, NETWORK)], 10).map(adviceAt)).toEqual(
    times(12).map(() => expect.stringMatching(/round trips/u)),
  );
});

it("does not learn the beginning of a fault as usual", () => {
  const begun = { ...NETWORK, ...slowWrites(95) };

  expect(adviceAt(scrape([...times(2), begun, ...times(2, NETWORK)]).at(-1))).toMatch(/round trips/u);
});

it("keeps the cause through one reading that points elsewhere", () => {
  const readings = scrape([...times(8), ...times(3, NETWORK), LEADER_DISK, NETWORK, ...times(2, LEADER_DISK)]);

  expect(readings.slice(10).map((each) => each.cause?.disk ?? each.cause?.cause)).toEqual([
    ...times(4).map(() => "network"),
    "leader",
  ]);
});

it.each([
  { name: "one stall", intervals: [...times(8), slowWrites(3000), ...times(3)] },
  { name: "ten times the usual time that nobody notices", intervals: [...times(8), ...times(8, slowWrites(80))] },
  { name: "nodes that were always far apart", intervals: times(20, slowWrites(150)) },
  { name: "a mount that was always slow", intervals: times(20, BACKEND) },
  {
    name: "a new kind of request that is slow",
    intervals: [...times(8), ...times(8, { route_update_pki_: [2, 600] })],
  },
  {
    name: "snapshots",
    intervals: [...times(8, { route_read_sys_: [1, 1] }), ...times(8, { route_read_sys_: [1, 900] })],
  },
])("is not found for $name", ({ intervals }) => {
  expect(scrape(intervals).map(adviceAt).filter(Boolean)).toEqual([]);
});

it("names no audit device while more requests end than a slow one could write", () => {
  const flood = Object.fromEntries(Object.entries(AUDIT).map(([timer, [, ms]]) => [timer, [900, ms]]));

  expect(adviceAt(scrape([...times(8), ...times(3, flood)]).at(-1))).toMatch(/^Measure /u);
});

describe("a read with a token that times out while the network is known to be slow", () => {
  const latency = scrape([...times(8), ...times(3, NETWORK)]).at(-1);
  const problemsWith = (answer: string) => evaluate(latency, { auditing: { leader: "vault-0", answer } }).problems;

  it.each(["slow", "waits"])("is blamed on the network while it is %s", (answer) => {
    const helps = expect.stringMatching(/round trips/u);

    expect(problemsWith(answer)).toMatchObject(["slow-requests", "high-latency"].map((name) => ({ name, helps })));
  });

  it("is a blocked audit device once it has waited as long as for one", () => {
    expect(problemsWith("never").map(({ name }) => name)).toContain("audit-device-blocks");
  });
});

it.each([
  { work: BACKEND, raised: { requestLatencySeconds: 1 } },
  { work: AUDIT, raised: { auditWriteSeconds: 1 } },
  { work: LEADER_DISK, raised: { raftCommitSeconds: 1, requestLatencySeconds: 1 } },
])("finds no slowdown below the configured $raised", ({ work, raised }) => {
  const readings = scrape([...times(8), ...times(8, work)], 0, { ...ALERT_THRESHOLDS, ...raised });

  expect(readings.flatMap((latency) => evaluate(latency).problems)).toEqual([]);
});

describe.each([
  { fault: "a slow disk", work: LEADER_DISK },
  { fault: "a slow backend", work: BACKEND },
])("$fault on a cluster whose requests then stop", ({ work }) => {
  const IDLE = Object.fromEntries(Object.keys(CALM).map((timer) => [timer, [0, 0]]));
  const readings = scrape([...times(8), ...times(3, work), ...times(3, IDLE), work]);
  const [lastSlow, idle, slowAgain] = [readings[10], readings[13], readings[14]];
  const problemsAfterRun = (latency: Latency, measuredFastAt: number) =>
    evaluate(latency, { operations: { seals: [], lifted: [], readAt: 0, measuredFastAt } }).problems;

  it("says how old its measurement is", () => {
    const ages = [lastSlow, idle].map((latency) => /\d+s ago/u.exec(evaluate(latency).problems[0].detail)?.[0]);

    expect(ages).toEqual([undefined, "45s ago"]);
  });

  it("is over once a run has measured it as fast, also within the slow interval", () => {
    expect([...problemsAfterRun(idle, idle.readAt), ...problemsAfterRun(lastSlow, lastSlow.readAt - 1)]).toEqual([]);
  });

  it("is back with the first slow request after that run", () => {
    expect(problemsAfterRun(slowAgain, idle.readAt)).toMatchObject([{ name: "high-latency" }]);
  });
});
