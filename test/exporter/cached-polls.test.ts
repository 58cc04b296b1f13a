import { text } from "node:stream/consumers";
import { describe, expect, it } from "@jest/globals";
import { createDiagnosis, createDiagnosisMemory, DIAGNOSIS_NATIVE } from "../../src/diagnosis/diagnosis.ts";
import { createReads } from "../../src/exporter/cluster-reads.ts";
import { FailureError } from "../../src/lib/failure.ts";
import { sysMetrics } from "../../src/vault/endpoints/server.ts";
import { createResponseCache, type ReaderKind } from "../../src/vault/response-cache.ts";
import type { VaultNode } from "../../src/vault/node.ts";
import { fakeCluster } from "./cluster-fixture.ts";

/** Polls a cluster whose active node has these methods. */
function createPoller(methods: Partial<VaultNode>, time = { now: 0 }) {
  const fake = fakeCluster({ nodes: [{ name: "vault-0", state: "active" }] });
  const activeNode = async () => ({ ...(await fake.activeNode(limits)), ...methods });
  const cluster = { ...fake, activeNode, responseCache: createResponseCache(() => 15_000) };
  const limits = { clock: { now: () => time.now }, signal: new AbortController().signal, timeoutMs: 9000 };
  return (reader: ReaderKind) => createReads(cluster, { ...limits, reader, native: DIAGNOSIS_NATIVE });
}

const streamOf = (chunks: readonly string[]) => ({
  headers: {},
  body: ReadableStream.from(chunks.map((chunk) => Buffer.from(chunk))),
});

describe("a poll with cached responses", () => {
  it("does not take the same counters for writes that stand still", async () => {
    const [time, memory] = [{ now: 0 }, createDiagnosisMemory()];
    let [begun, ended] = [10, 10];
    const page = () =>
      `vault_core_in_flight_requests 3\nvault_raft_apply ${begun}\nvault_raft_commitTime_count ${ended}\n`;
    const reads = createPoller({ stream: async () => streamOf([page()]) }, time);
    const waitingAt = async (now: number, reader: ReaderKind) => {
      time.now = now;
      await createDiagnosis(memory).poll(reads(reader));
      return (await memory.load("prod"))?.last.writes?.value?.waitingSince;
    };
    await waitingAt(0, "scrape");
    [begun, ended] = [50, 48];
    await waitingAt(15_000, "scrape");

    expect(await waitingAt(25_000, "view")).toBeUndefined();
    expect(await waitingAt(30_000, "scrape")).toBe(30_000);
  });

  it("reports how long Vault took for the audited read", async () => {
    const time = { now: 0 };
    const reads = createPoller({ read: async <T>() => (time.now += 1200) as T }, time);
    await reads("scrape").auditedRead();

    expect([await reads("view").auditedRead(), time.now]).toEqual([{ ms: 1200 }, 1200]);
  });

  it.each([
    { megabytes: 3, wanted: 1 },
    { megabytes: 6, wanted: 2 },
  ])("gets all of $megabytes MB of metrics twice with $wanted requests", async ({ megabytes, wanted }) => {
    let requests = 0;
    const stream = async () => {
      requests += 1;
      return streamOf(Array.from({ length: megabytes }, () => "x".repeat(1e6)));
    };
    const reads = createPoller({ stream });
    const bytes = async () => (await text((await (await reads("scrape").active()).stream(sysMetrics)).body)).length;

    expect([await bytes(), await bytes(), requests]).toEqual([megabytes * 1e6, megabytes * 1e6, wanted]);
  });

  it("reads for itself when the reader that it waits for leaves", async () => {
    const { get } = createResponseCache(() => 15_000);
    const send = async (read: () => Promise<string>) =>
      await get(
        { key: "a", what: "a", intervals: 1, call: {}, read },
        { reader: "scrape", at: 0, clock: { now: () => 0 } },
      );
    const left = new FailureError({ reason: "aborted", retryable: true, message: "left" });

    expect(
      await Promise.allSettled([send(async () => await Promise.reject(left)), send(async () => "own")]),
    ).toMatchObject([{ reason: left }, { value: { value: "own" } }]);
  });
});
