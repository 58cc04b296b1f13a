import { describe, expect, it } from "@jest/globals";
import { createDiagnosis, createDiagnosisMemory, DIAGNOSIS_NATIVE } from "../../src/diagnosis/diagnosis.ts";
import type { ClusterMemory } from "../../src/diagnosis/evaluation/evaluate.ts";
import { defineProblem } from "../../src/diagnosis/evaluation/problem.ts";
import { standbyFails } from "../../src/diagnosis/problems/standby-fails.ts";
import { createReads } from "../../src/exporter/cluster-reads.ts";
import { fakeCluster, NOW, type FakeClusterOptions } from "../exporter/cluster-fixture.ts";

/** A problem that is found while writes are waiting. */
const waits = defineProblem({
  name: "waits",
  severity: "critical",
  says: "Writes wait on {node}.",
  helps: "Help them.",
  alert: "VaultWaits",
  settlesMs: 0,
  needs: ["writes"],
  find: ({ writes }) => (writes.waitingSince === undefined ? [] : [{ node: writes.leader }]),
});

/** What the leader's metrics say of writes. */
function metricsOf(begun: number, { underWay, endedJustNow }: { underWay: number; endedJustNow: boolean }): string {
  return `vault_core_in_flight_requests ${underWay}
vault_raft_apply ${begun}
vault_raft_commitTime{quantile="0.5"} ${endedJustNow ? 5 : "NaN"}
vault_raft_commitTime_count 7
`;
}

/** Polls a cluster so many seconds after `NOW`. */
function createPoll(memory = createDiagnosisMemory()) {
  const diagnosis = createDiagnosis(memory, [waits]);
  return async (metrics: string, seconds = 0, nodes: FakeClusterOptions["nodes"] = LED) => {
    const clock = { now: () => NOW + seconds * 1000 };
    const { signal } = new AbortController();
    const reads = { clock, signal, timeoutMs: 5000, native: DIAGNOSIS_NATIVE };
    return await diagnosis.poll(createReads(fakeCluster({ nodes, metrics }), reads));
  };
}

const LED = [
  { name: "vault-0", state: "active" },
  { name: "vault-1", state: "standby" },
] as const;

describe("one poll", () => {
  it.each([
    { name: "a write ended just now", underWay: 3, endedJustNow: true, isKnown: true },
    { name: "no request is under way", underWay: 0, endedJustNow: false, isKnown: true },
    { name: "requests are under way, and none was seen to end", underWay: 3, endedJustNow: false, isKnown: false },
  ])("knows whether writes finish when $name: $isKnown", async ({ isKnown, ...signs }) => {
    const poll = createPoll();
    const { problems, unknown } = await poll(metricsOf(5, signs));
    expect({ problems, unknown }).toMatchObject({
      problems: [],
      unknown: isKnown ? [] : [{ name: "waits", reason: "needs-second-poll" }],
    });
    expect((await poll(metricsOf(6, signs), 2)).problems).toMatchObject([{ name: "waits", node: "vault-0" }]);
  });
});

describe("a poll without the right to read the leader's metrics", () => {
  const writes = { leader: "vault-0", begun: 6, ended: 7, begunAtLastEnd: 5, waitingSince: NOW - 90_000 };
  const left: ClusterMemory = { at: NOW, leader: "vault-0", last: { writes: { value: writes, at: NOW } }, since: {} };
  const DENIED = [{ name: "vault-0", state: "denied" }, LED[1]] as const;

  it.each([
    { name: "believes what the server read just now", seconds: 30, leader: "vault-0", there: ["waits"] },
    {
      name: "does not believe what is older than any poll of a running server",
      seconds: 101,
      leader: "vault-0",
      there: [],
    },
    { name: "does not believe what another leader said", seconds: 30, leader: "vault-1", there: [] },
  ])("$name", async ({ seconds, leader, there }) => {
    const memory = createDiagnosisMemory();
    memory.save("prod", { ...left, leader });
    const { problems, unknown } = await createPoll(memory)("", seconds, DENIED);
    expect(problems.map(({ name }) => name)).toEqual(there);
    expect(unknown).toHaveLength(1 - there.length);
  });
});

describe("a poll without the right to read the standbys", () => {
  const fault = { node: "vault-1", leaderIndex: 1, error: "internal error" };

  it.each([
    { name: "all of them", stored: {}, isKnown: true },
    { name: "a confirmed fault", stored: { faults: [{ ...fault, count: 2, isConfirmed: true }] }, isKnown: true },
    { name: "a fault only once", stored: { faults: [{ ...fault, count: 1, isConfirmed: false }] }, isKnown: false },
    { name: "while one that is back now was frozen", stored: { unread: ["vault-1"] }, isKnown: false },
  ])("knows their state if the server has read $name: $isKnown", async ({ stored, isKnown }) => {
    const memory = createDiagnosisMemory();
    const standbyReads = { value: { faults: [], readAt: NOW, roles: "", ...stored }, at: NOW };
    memory.save("prod", { at: NOW, leader: "vault-0", last: { standbyReads }, since: {} });
    const { signal } = new AbortController();
    const options = {
      clock: { now: () => NOW },
      signal,
      timeoutMs: 5000,
      native: [],
      collectors: new Set(["keyring"]),
    };
    const cluster = fakeCluster({ nodes: [{ name: "vault-0", state: "denied" }, LED[1]] });

    const { unknown, unchecked } = await createDiagnosis(memory, [standbyFails]).poll(createReads(cluster, options));

    expect([unknown.length, unchecked?.length]).toEqual([isKnown ? 0 : 1, 0]);
  });
});
