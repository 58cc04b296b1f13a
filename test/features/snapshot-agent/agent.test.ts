import { once } from "node:events";
import { describe, expect, it } from "@jest/globals";
import { SnapshotAgent, type AgentOptions } from "../../../src/features/snapshot-agent/agent.ts";
import { snapshotFamilies } from "../../../src/features/snapshot-agent/snapshot-metrics.ts";
import { waitFor } from "../../../src/demo/wait-for.ts";
import { createKeyedMutex } from "../../../src/lib/keyed-mutex.ts";
import { LOCK_TTL_MS } from "../../../src/lib/timed-lock.ts";
import { createMemoryStore } from "../../../src/runs/store/sqlite/open.ts";
import { createManualTime, T0 } from "../../runs/runner/manual-time.ts";
import { textWith } from "../../support/text-matchers.ts";
import { wholeSnapshot } from "../../backup/make-snapshot.ts";
import { createBucket, createLog, createSource, DAY, failure, HOUR, jobIn } from "./job.ts";

const MINUTE = 60_000;

/** Sends a part of a snapshot, and then nothing until the request is aborted. */
async function* stalling(signal: AbortSignal): AsyncGenerator<Uint8Array> {
  yield wholeSnapshot().subarray(0, 2000);
  if (!signal.aborted) await once(signal, "abort");
  throw failure("aborted", "the caller gave up");
}

function createFixture() {
  const [time, bucket, { source, node }, { logger, lines }] = [
    createManualTime(),
    createBucket(),
    createSource(),
    createLog(),
  ];
  const lock = createMemoryStore().timedLock;
  const agents: SnapshotAgent[] = [];
  let turns = 0;
  /** Each agent is a replica of its own. */
  const start = (more: Partial<AgentOptions> = {}): SnapshotAgent => {
    const job = {
      source,
      ...jobIn(bucket.storage),
      everyMs: DAY,
      keep: { last: 1 },
    };
    const parts = {
      lock,
      logger,
      queue: createKeyedMutex(),
      chance: () => 0,
      afterIteration: () => {
        turns++;
      },
    };
    const agent = new SnapshotAgent({ ...job, ...time, ...parts, ...more });
    agents.push(agent);
    return agent;
  };
  /** Unpacking takes real time, so the clock moves on only after the turn. */
  const untilTurns = async (count: number): Promise<void> => {
    await waitFor(`${count} turns`, async () => turns >= count || undefined, { everyMs: 1, timeoutMs: 4000 });
    await time.advance(0);
  };
  const waitForRequest = async (): Promise<void> => {
    await waitFor("a request", async () => node.asked > 0 || undefined, { everyMs: 1 });
    await time.advance(0);
  };
  const stop = async () => {
    await Promise.all(agents.map(async (agent) => await agent.stop()));
  };
  return {
    ...bucket,
    time,
    node,
    lines,
    lock,
    start,
    untilTurns,
    untilAsked: waitForRequest,
    [Symbol.asyncDispose]: stop,
  };
}

const samplesOf = (agent: SnapshotAgent) =>
  snapshotFamilies([agent.state]).flatMap(({ name, samples }) =>
    samples
      .filter(({ labels = {}, value }) => value > 0 || !("reason" in labels))
      .map(({ labels = {}, value }) => `${name}{${Object.values(labels).join()}} ${value}`),
  );

describe("the snapshot agent", () => {
  it("takes a snapshot at once and at the start of each period, and reports that in its metrics", async () => {
    await using on = createFixture();
    const agent = on.start();
    expect(samplesOf(agent).join()).not.toContain("last_attempt");
    await on.untilTurns(1);
    const midnight = Math.ceil(T0 / DAY) * DAY;
    await on.time.advance(midnight - T0 - 1);
    expect(on.node.asked).toBe(1);

    await on.time.advance(1);
    await on.untilTurns(2);

    expect(samplesOf(agent)).toEqual([
      "sealwatch_snapshot_last_attempt_success{prod,s3} 1",
      `sealwatch_snapshot_last_attempt_timestamp_seconds{prod,s3} ${midnight / 1000}`,
      "sealwatch_snapshot_last_attempt_duration_seconds{prod,s3} 0",
      "sealwatch_snapshot_taken_total{prod,s3} 2",
      "sealwatch_snapshot_removed_total{prod,s3} 0",
      "sealwatch_snapshot_retention_failures_total{prod,s3} 0",
    ]);
    await on.time.advance(DAY);
    await on.untilTurns(3);
    expect(samplesOf(agent)).toContain("sealwatch_snapshot_removed_total{prod,s3} 1");
  });

  it("leaves the snapshot to the replica with the lock, and counts no attempt of its own", async () => {
    await using on = createFixture();
    const [, second] = [on.start(), on.start()];
    await on.untilTurns(1);
    await on.time.advance(5000);
    await on.untilTurns(2);
    expect([on.node.asked, second.state.lastAttempt]).toEqual([1, undefined]);
  });

  it("does not call the node for a second destination while the first is written", async () => {
    await using on = createFixture();
    on.node.body = stalling;
    on.start();
    on.start({ destination: "nfs", storage: createBucket().storage });
    await on.time.advance(4 * MINUTE);
    expect(on.node.asked).toBe(1);
  });

  it("tries again with a pause that doubles up to half an hour", async () => {
    await using on = createFixture();
    const times: number[] = [];
    on.faults.before = () => {
      times.push((on.time.clock.now() - T0) / 1000);
      throw failure("denied", "cannot list it");
    };
    const agent = on.start();
    await on.untilTurns(1);
    await on.time.advance(1.6 * HOUR);
    expect(times).toEqual([0, 15, 45, 105, 225, 465, 945, 1905, 3705, 5505]);
    expect(samplesOf(agent)).toEqual(
      expect.arrayContaining([
        "sealwatch_snapshot_last_attempt_success{prod,s3} 0",
        "sealwatch_snapshot_failures_total{prod,s3,denied} 10",
      ]),
    );
  });

  it("stops reporting a failure that another replica has made up for", async () => {
    await using on = createFixture();
    on.faults.before = async () => await Promise.reject(failure("unreachable", "cannot list it"));
    const first = on.start();
    await on.untilTurns(1);
    on.faults.before = undefined;
    on.start();
    await on.untilTurns(2);
    await on.time.advance(15_000);
    await on.untilTurns(3);
    expect(first.state).toMatchObject({ taken: 0, lastAttempt: { hasSucceeded: true } });
  });

  it("aborts a stream that stalls, and names the node", async () => {
    await using on = createFixture();
    on.node.body = stalling;
    const agent = on.start();
    await on.untilAsked();
    await on.time.advance(5 * MINUTE);
    await on.untilTurns(1);
    expect([agent.state.failures, on.objects.size]).toEqual([{ timeout: 1 }, 0]);
    expect(on.lines).toEqual([textWith("prod", "mem://backups/", "vault-0", "no progress", "5m")]);
  });

  it("gives up on a disk that hangs, frees the lock, and sends no second call after the first", async () => {
    await using on = createFixture();
    let calls = 0;
    on.faults.before = async () =>
      await new Promise(() => {
        calls++;
      });
    const agent = on.start();
    await on.time.advance(0);
    await on.time.advance(6 * MINUTE);
    expect([calls, agent.state.failures]).toEqual([1, { timeout: 3 }]);
    expect(on.lines.at(-1)).toContain("an earlier attempt still waits for mem://backups/");
    expect(await on.lock.acquire("snapshot/prod", { at: on.time.clock.now(), ttlMs: 1 })).toBeDefined();
  });

  it("breaks the upload off when another replica has taken the lock", async () => {
    await using on = createFixture();
    on.node.body = stalling;
    on.start();
    await on.untilAsked();
    await on.lock.acquire("snapshot/prod", { at: T0 + LOCK_TTL_MS, ttlMs: LOCK_TTL_MS });
    await on.time.advance(LOCK_TTL_MS / 3);
    await on.untilTurns(1);
    expect([on.objects.size, on.lines]).toEqual([0, [expect.stringContaining("this replica lost the lock")]]);
  });

  it("waits five minutes for a store that is unavailable, then takes the snapshot and removes nothing", async () => {
    await using on = createFixture();
    on.start({
      lock: { ...on.lock, acquire: async () => await Promise.reject(failure("unreachable", "no database")) },
    });
    await on.time.advance(0);
    await on.time.advance(5 * MINUTE - 1);
    expect(on.node.asked).toBe(0);
    await on.time.advance(1);
    await on.untilTurns(1);
    expect(on.changes.map((change) => change.split(" ")[0])).toEqual(["write", "write", "point"]);
    expect(on.lines).toEqual([expect.stringMatching(/^the store is unavailable; .*: no database$/u)]);
  });

  it("stops in mid-stream without a trace, a failure or a timer", async () => {
    await using on = createFixture();
    on.node.body = stalling;
    const agent = on.start();
    await on.untilAsked();
    await agent.stop();
    expect([on.objects.size, on.lines, agent.state.lastAttempt, on.time.pending()]).toEqual([0, [], undefined, 0]);
  });
});
