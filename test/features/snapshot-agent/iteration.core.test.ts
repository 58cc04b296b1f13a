import { describe, expect, it } from "@jest/globals";
import * as fc from "fast-check";
import { readMetadata } from "../../../src/backup/snapshot-metadata.ts";
import { runIteration } from "../../../src/features/snapshot-agent/iteration.ts";
import type { Keep } from "../../../src/config/sections/backup/take.ts";
import { inPieces, wholeSnapshot } from "../../backup/make-snapshot.ts";
import { createBucket, createLog, createSource, DAY, failure, HOUR, ID, jobIn } from "./job.ts";

const START = Date.parse("2026-03-01T06:10:00Z");
const FIRST = "vault/prod-20260301T061000Z-1f0c9a7e.snap";
const SECOND = "vault/prod-20260301T121000Z-1f0c9a7e.snap";
const POINTER = "vault/prod-latest.snap";
const REBUILT = "99999999-0000-4000-8000-000000000002";
const { signal } = new AbortController();

/** Nothing is remembered between two turns. */
function createFixture(keep?: Keep) {
  const [bucket, { source, node }, { logger, lines }] = [createBucket(), createSource(), createLog()];
  const counts = { removed: 0, retentionFailures: 0 };
  const runIterationAt = async (sinceStart: number, options: { mayRemove?: boolean; signal?: AbortSignal } = {}) => {
    const job = {
      source,
      ...jobIn(bucket.storage),
      everyMs: 6 * HOUR,
      keep,
      logger,
    };
    await runIteration(
      { ...job, clock: { now: () => START + sinceStart } },
      {
        signal,
        mayRemove: true,
        ...options,
        waitFor: () => {},
        onTaken: () => {},
        onRemoved: () => {
          counts.removed++;
        },
        onRetentionFailed: () => {
          counts.retentionFailures++;
        },
      },
    );
  };
  const snapshots = () => [...bucket.objects.keys()].filter((key) => key.endsWith(".snap") && key !== POINTER);
  return { ...bucket, node, lines, counts, turnAt: runIterationAt, snapshots };
}

describe("an iteration of the snapshot agent", () => {
  it("clears, writes the snapshot, its metadata and the pointer, and only then removes", async () => {
    const { turnAt: runIterationAt, changes } = createFixture({ last: 1 });
    await runIterationAt(-DAY);
    await runIterationAt(0);
    const expired = FIRST.replace("20260301", "20260228");
    changes.length = 0;

    await runIterationAt(6 * HOUR);

    expect(changes).toEqual([
      "clear",
      `write ${SECOND}`,
      `write ${SECOND}.json`,
      `point ${POINTER}`,
      `remove ${expired}`,
      `remove ${expired}.json`,
    ]);
  });

  it("takes one snapshot for each period, counted from midnight, and writes nothing else in between", async () => {
    const { turnAt: runIterationAt, changes, node } = createFixture();
    await runIterationAt(0);
    changes.length = 0;
    await runIterationAt(6 * HOUR - 600_001);
    expect([node.asked, changes]).toEqual([1, ["clear"]]);
    await runIterationAt(6 * HOUR - 600_000);
    expect(node.asked).toBe(2);
  });

  it.each([
    ["write", `${FIRST}.json`],
    ["point", POINTER],
  ])("says so if it cannot %s %s, and completes that the next time without a new snapshot", async (operation, key) => {
    const { turnAt: runIterationAt, faults, node, objects, storage } = createFixture();
    faults.before = (...args) => {
      if (args.join() === `${operation},${key}`) throw failure("server-error", "cannot write it");
    };
    await expect(runIterationAt(0)).rejects.toThrow(`${FIRST} is intact and stored, but sealwatch cannot write it`);
    faults.before = undefined;

    await runIterationAt(HOUR);

    expect(node.asked).toBe(1);
    expect(objects.get(POINTER)).toBe(objects.get(FIRST));
    expect(await readMetadata(storage, FIRST, { signal })).toMatchObject({
      takenAt: "2026-03-01T06:10:00.000Z",
      clusterId: ID,
      index: 41,
    });
  });

  it.each([
    ["empty", Buffer.alloc(0)],
    ["cut off", wholeSnapshot().subarray(0, 5000)],
  ])("does not let a file that is %s stand for the period's snapshot", async (_flaw, content) => {
    const { turnAt: runIterationAt, objects, node } = createFixture();
    objects.set(FIRST, content);
    await runIterationAt(HOUR);
    expect([node.asked, objects.has(`${FIRST}.json`)]).toEqual([1, false]);
  });

  it("changes nothing if the node sends ten bytes, as it does without its KMS", async () => {
    const { turnAt: runIterationAt, objects, node } = createFixture({ last: 1 });
    await runIterationAt(0);
    const before = new Map(objects);
    node.body = () => inPieces(wholeSnapshot().subarray(0, 10), 10);
    await expect(runIterationAt(6 * HOUR)).rejects.toThrow(/cannot reach its seal's key/u);
    expect(objects).toEqual(before);
  });

  it("removes nothing without `keep`, and nothing without the lock", async () => {
    for (const [{ turnAt: runIterationAt, snapshots }, mayRemove] of [
      [createFixture(), true],
      [createFixture({ last: 1 }), false],
    ] as const) {
      for (const day of [0, 1, 2]) await runIterationAt(day * DAY, { mayRemove });
      expect(snapshots()).toHaveLength(3);
    }
  });

  it("reports a refused removal, goes on with the others and succeeds", async () => {
    const { turnAt: runIterationAt, faults, snapshots, counts, lines } = createFixture({ last: 1 });
    faults.before = (operation, key) => {
      if (operation === "remove" && key === FIRST) throw failure("denied", "it is locked");
    };
    for (const day of [0, 1, 2, 3]) await runIterationAt(day * DAY);
    expect(snapshots()).toEqual([FIRST, expect.stringContaining("20260303"), expect.stringContaining("20260304")]);
    expect(counts).toEqual({ removed: 1, retentionFailures: 2 });
    expect(lines.at(-1)).toBe("cannot remove expired snapshots: it is locked");
  });

  it("removes the metadata of a snapshot that is gone", async () => {
    const { turnAt: runIterationAt, objects, counts } = createFixture({ last: 5 });
    await runIterationAt(0);
    objects.delete(FIRST);
    await runIterationAt(DAY);
    expect([objects.has(`${FIRST}.json`), counts.removed]).toEqual([false, 0]);
  });

  it.each([
    ["another id", REBUILT, ID],
    ["an id that begins alike", `${ID.slice(0, -1)}2`, ID],
    ["no id", undefined, undefined],
  ])("keeps the old snapshots when a cluster with %s responds", async (_what, id, formerId) => {
    const { turnAt: runIterationAt, node, snapshots } = createFixture({ last: 1 });
    node.id = formerId;
    await runIterationAt(0);
    const [former] = snapshots();
    node.id = id;
    for (const day of [1, 2, 3]) await runIterationAt(day * DAY);
    expect(snapshots()).toContain(former);
  });

  it("never loses a last good snapshot or touches another file, whatever crashes, clocks and clusters do", async () => {
    const others = [
      "vault/prod-20250101T000000Z.snap",
      "vault/prod-20250101T000000Z-manual.snap",
      "vault/prod-eu-20250101T000000Z-1f0c9a7e.snap",
      "vault/preprod-20250101T000000Z-1f0c9a7e.snap",
      "vault/old/prod-20250101T000000Z-1f0c9a7e.snap",
      "vault/prod-20250101T000000Z-1f0c9a7e.snap.gpg",
      "vault/prod-20259999T000000Z-1f0c9a7e.snap",
      "vault/before-upgrade.snap",
    ].flatMap((key) => [key, `${key}.json`]);
    const step = fc.record({
      laterMs: fc.constantFrom(1000, HOUR, 6 * HOUR, 6 * HOUR, 2 * DAY, 400 * DAY, -30 * DAY),
      id: fc.constantFrom(ID, ID, ID, REBUILT),
      isCutOff: fc.constantFrom(false, false, false, true),
      crashAt: fc.option(fc.nat(12), { freq: 2 }),
    });
    const count = fc.integer({ min: 1, max: 3 });
    const keeps = fc.oneof(
      fc.record({ last: count }),
      fc.record({ days: count }),
      fc.record({ last: count, days: count }),
    );
    await fc.assert(
      fc.property(keeps, fc.array(step, { minLength: 4, maxLength: 16 }), async (keep: Keep, steps) => {
        const { turnAt: runIterationAt, objects, faults, node, snapshots } = createFixture(keep);
        const foreign = Buffer.from(JSON.stringify({ cluster: "prod", clusterId: ID }).padEnd(2000));
        for (const key of others) objects.set(key, foreign);
        const of = (id: string) => snapshots().filter((key) => !others.includes(key) && key.includes(id.slice(0, 8)));
        let now = 0;
        for (const { laterMs, id, isCutOff, crashAt } of steps) {
          const otherId = id === ID ? REBUILT : ID;
          const [own, ofOther, crash] = [of(id), of(otherId), new AbortController()];
          let calls = 0;
          faults.before = () => {
            if (calls++ === crashAt) crash.abort();
          };
          Object.assign(node, {
            id,
            body: isCutOff ? () => inPieces(wholeSnapshot().subarray(0, 3000), 1024) : undefined,
          });

          const hasFinished = await runIterationAt((now += laterMs), crash).then(
            () => true,
            () => false,
          );

          expect(others.filter((key) => objects.get(key) !== foreign)).toEqual([]);
          expect(of(otherId)).toEqual(ofOther);
          expect(of(id).length).toBeGreaterThanOrEqual(Math.min(own.length, keep.last ?? 1));
          if (of(id).every((key) => own.includes(key))) expect(of(id)).toEqual(own);
          const periods = of(id).map((key) => key.replace(/T(\d\d).*/u, (_all, hour) => `T${Math.floor(hour / 6)}`));
          expect(periods).toEqual([...new Set(periods)]);
          if (hasFinished) expect(of(id).map((key) => objects.get(key))).toContain(objects.get(POINTER));
        }
      }),
      { numRuns: 30 },
    );
  });
});
