import { describe, expect, it } from "@jest/globals";
import * as fc from "fast-check";
import type { SnapshotJob, RetentionRules } from "../../../src/features/snapshot-agent/job.ts";
import { previewRetention } from "../../../src/features/snapshot-agent/preview.ts";
import { runIteration } from "../../../src/features/snapshot-agent/iteration.ts";
import { createBucket, createLog, createSource, DAY, failure, HOUR, jobIn } from "./job.ts";

const START = Date.parse("2026-03-01T00:00:00Z");
const POINTER = "vault/prod-latest.snap";
const HOURLY = { destination: "hourly", everyMs: HOUR, keep: { last: 3 } };
const DAILY = { destination: "daily", everyMs: DAY, keep: { last: 10 } };

const DAMAGE = {
  overwritten: (content: Buffer) => Buffer.from(content).fill(7, 900, 964),
  halved: (content: Buffer) => content.subarray(0, content.length / 2),
  zeroed: (content: Buffer) => Buffer.alloc(content.length),
};

/** Creates destinations that share one bucket. Running a job returns its error, or undefined. */
function createFixture(...destinations: RetentionRules[]) {
  const [bucket, { source, node }, { logger, lines }] = [createBucket(), createSource(), createLog()];
  const parts = new Map(destinations.map(({ destination }) => [destination, jobIn(bucket.storage)]));
  const siblings = async () => destinations.map((each) => ({ ...each, isHere: true }));
  const watchdog = { signal: new AbortController().signal, waitFor: () => {} };
  const jobOf = (rules: RetentionRules & Partial<SnapshotJob>, at: number) => ({
    ...(parts.get(rules.destination) ?? jobIn(bucket.storage)),
    source,
    logger,
    siblings,
    clock: { now: () => START + at },
    ...rules,
  });
  const notes = { onTaken: () => {}, onRemoved: () => {}, onRetentionFailed: () => {} };
  const turn = async (rules: RetentionRules & Partial<SnapshotJob>, at: number, signal = watchdog.signal) =>
    await runIteration(jobOf(rules, at), { ...watchdog, ...notes, signal, mayRemove: true }).catch(String);
  const snapshots = () => [...bucket.objects.keys()].filter((key) => key.endsWith(".snap") && key !== POINTER);
  return {
    ...bucket,
    node,
    lines,
    turn,
    snapshots,
    preview: async (rules: RetentionRules, at: number) => await previewRetention(jobOf(rules, at), watchdog),
    /** Snapshots as version 1.0.0 took them, without an owner. */
    inherit: async (times: readonly number[]) => {
      for (const at of times) await turn({ destination: "old", everyMs: HOUR, keep: undefined }, at);
      for (const [key, content] of bucket.objects)
        if (key.endsWith(".json"))
          bucket.objects.set(key, Buffer.from(content.toString().replace(/,\s*"destination": "old"/u, "")));
      return snapshots();
    },
  };
}

const before = (count: number, stepMs: number) => Array.from({ length: count }, (_, index) => (index - count) * stepMs);

describe("retention (P16)", () => {
  it.each(Object.entries(DAMAGE))(
    "keeps the intact snapshots and the pointer while each new one is %s",
    async (_how, damage) => {
      const { turn, inherit, faults, snapshots, objects, node } = createFixture(HOURLY);
      const intact = await inherit(before(3, HOUR));
      faults.stored = damage;

      for (let at = 0; at < 4 * HOUR; at += HOUR / 6) expect(await turn(HOURLY, at)).toContain("read back corrupt");

      expect([snapshots().slice(0, 3), node.asked]).toEqual([intact, 3 + 4 * 3]);
      expect(objects.get(POINTER)).toBe(objects.get(intact[2] ?? ""));
      faults.stored = undefined;
      await turn(HOURLY, 4 * HOUR);
      expect(snapshots().slice(0, 2)).toEqual(intact.slice(1));
      for (const hour of [5, 6]) await turn(HOURLY, hour * HOUR);
      expect(snapshots()).toHaveLength(3);
    },
  );

  it("notices on a disk a snapshot that was intact only in the cache", async () => {
    const { turn, inherit, snapshots, objects, storage } = createFixture(HOURLY);
    const intact = await inherit(before(2, HOUR));
    for (const hour of [0, 1, 2, 3]) {
      await turn({ ...HOURLY, readBack: () => ({ ...jobIn(storage).readBack(), readsTwice: true }) }, hour * HOUR);
      objects.get(POINTER)?.fill(7, 900, 964);
    }
    expect(snapshots().slice(0, 2)).toEqual(intact);
  });

  describe.each([{ last: 1 }, { hourly: 1 }, { daily: 1 }, { weekly: 1 }, { monthly: 1 }, { yearly: 1 }, { days: 1 }])(
    "with keep: %j",
    (keep) => {
      it.each(["directory", "bucket"])(
        "keeps an intact snapshot in a %s that damages each after its read",
        async (kind) => {
          const { turn, inherit, snapshots, objects, storage } = createFixture(HOURLY);
          const readBack = () => ({ ...jobIn(storage).readBack(), readsTwice: kind === "directory" });
          const rules = { ...HOURLY, everyMs: 2 * DAY, keep, readBack };
          const [, intact] = await inherit(before(2, 2 * DAY));
          for (const day of [0, 2, 4]) {
            await turn(rules, day * DAY);
            if (kind === "directory") objects.get(POINTER)?.fill(7, 900, 964);
            else objects.set(snapshots().at(-1) ?? "", Buffer.alloc(2000));
            expect(snapshots()[0]).toBe(intact);
          }
          for (const day of [6, 8]) await turn(rules, day * DAY);
          expect(snapshots()).toHaveLength(2);
        },
      );
    },
  );

  it.each([{ last: 10 }, { days: 90 }, { daily: 10 }, undefined])(
    "leaves older files to a daily rule of %j",
    async (keep) => {
      const { turn, inherit, snapshots } = createFixture(HOURLY, { ...DAILY, keep });
      const inherited = await inherit([...before(10, DAY), ...before(3, HOUR)]);
      for (const hour of [0, 1, 2, 3, 4]) await turn(HOURLY, hour * HOUR);
      expect(snapshots().slice(0, 9)).toEqual(inherited.slice(0, 9));
      expect(snapshots().filter((key) => !inherited.includes(key))).toHaveLength(3);
    },
  );

  it("takes a snapshot for each destination in the same second, and drops older files once both rules do", async () => {
    const { turn, inherit, snapshots } = createFixture(HOURLY, DAILY);
    await inherit(before(4, DAY));
    for (let day = 0; day < 11; day++)
      for (const each of [HOURLY, DAILY]) expect(await turn(each, day * DAY)).toBeUndefined();
    expect(snapshots()).toHaveLength(3 + 10);
  });

  it("keeps a snapshot that another destination has replaced since the plan was made", async () => {
    const { turn, snapshots, faults, objects } = createFixture(HOURLY);
    for (const hour of [0, 1, 2, 3]) await turn({ ...HOURLY, keep: { last: 10 } }, hour * HOUR);
    const [oldest, replaced] = snapshots();
    faults.before = (operation, key) => {
      if (operation !== "remove" || key !== oldest) return;
      const metadata = String(objects.get(`${replaced}.json`));
      objects.set(`${replaced}.json`, Buffer.from(metadata.replace('"hourly"', '"daily"')));
    };

    await turn(HOURLY, 4 * HOUR);

    expect(snapshots()).toHaveLength(3 + 1);
    expect(snapshots()[0]).toBe(replaced);
  });

  it("keeps older files in a folder that an unknown destination writes to, and what is dated in the future", async () => {
    const { turn, inherit, snapshots } = createFixture(HOURLY);
    await inherit(before(5, DAY));
    await turn({ ...DAILY, keep: undefined }, 0);
    for (const at of [400 * DAY, HOUR, 2 * HOUR, 3 * HOUR, 4 * HOUR]) await turn(HOURLY, at);
    expect(snapshots()).toHaveLength(5 + 1 + 1 + 3);
  });

  it.each([
    ["verification is off", undefined],
    ["exceed the budget", 100],
  ])("takes snapshots, removes none and says: %s", async (why, budget) => {
    const { turn, snapshots, storage, lines } = createFixture(HOURLY);
    const readBack = budget === undefined ? () => undefined : jobIn(storage, budget).readBack;
    for (const hour of [0, 1, 2, 3, 4]) expect(await turn({ ...HOURLY, readBack }, hour * HOUR)).toBeUndefined();
    expect([snapshots().length, lines.at(-1)]).toEqual([5, expect.stringContaining(why)]);
  });

  it("downloads each snapshot once, also across restarts", async () => {
    const { turn, faults } = createFixture(HOURLY);
    const reads: string[] = [];
    faults.before = (operation, key) => {
      if (operation === "read" && key.endsWith(".snap")) reads.push(key);
    };
    for (let at = 0; at < 5 * HOUR; at += HOUR / 2) await turn({ ...HOURLY, hasPointer: false }, at);
    expect(reads).toHaveLength(5);
  });

  it.each([true, false])("goes on where nothing can be overwritten, with `latest: %s`", async (hasPointer) => {
    const { turn, faults, objects, snapshots, lines } = createFixture(HOURLY);
    faults.before = (operation, key) => {
      if (operation === "point" && objects.has(key)) throw failure("refused", "it is immutable");
    };
    for (const hour of [0, 1, 2, 3, 4]) expect(await turn({ ...HOURLY, hasPointer }, hour * HOUR)).toBeUndefined();
    expect(snapshots()).toHaveLength(3);
    expect([objects.has(POINTER), lines.join().includes("take.latest")]).toEqual([hasPointer, hasPointer]);
  });

  it("previews exactly what the next iteration removes, and changes nothing", async () => {
    const rules = { ...HOURLY, keep: { last: 2, daily: 3 } };
    const { turn, inherit, preview, snapshots, changes } = createFixture(rules);
    const inherited = await inherit(before(16, 6 * HOUR));
    changes.length = 0;
    const removed = (await preview(rules, 0)).filter(({ action }) => action === "remove").map(({ name }) => name);
    expect([changes, removed.length]).toEqual([[], 14]);
    await turn(rules, 0);
    expect(inherited.filter((key) => !snapshots().includes(key))).toEqual(removed.toReversed());
  });

  it("holds through corruption, shared folders, clock jumps and crashes", async () => {
    const count = fc.integer({ min: 1, max: 3 });
    const keeps = fc
      .record({ last: count, days: count, hourly: count, daily: count, weekly: count }, { requiredKeys: [] })
      .filter((keep) => Object.keys(keep).length > 0);
    const step = fc.record({
      isDaily: fc.boolean(),
      laterMs: fc.constantFrom(0, HOUR, HOUR, DAY, DAY, 3 * DAY, 400 * DAY, -30 * DAY),
      damage: fc.constantFrom(undefined, undefined, undefined, undefined, ...Object.values(DAMAGE)),
      rots: fc.option(fc.nat(12), { freq: 2 }),
      crashAt: fc.option(fc.nat(25), { freq: 2 }),
    });
    let removals = 0;
    await fc.assert(
      fc.property(keeps, keeps, fc.array(step, { minLength: 15, maxLength: 30 }), async (first, second, steps) => {
        const both = [
          { ...HOURLY, keep: first },
          { ...DAILY, keep: second },
        ] as const;
        const { turn, inherit, faults, objects, snapshots } = createFixture(...both);
        await inherit(before(4, DAY));
        const corrupt = new Set<Buffer | undefined>();
        const spoiled = (content: Buffer) => (corrupt.add(content), content);
        const ownerOf = (key: string) => /"destination": "(\w+)"/u.exec(String(objects.get(`${key}.json`)))?.[1];
        const intactFor = ({ destination }: RetentionRules) =>
          snapshots().filter((key) => !corrupt.has(objects.get(key)) && (ownerOf(key) ?? destination) === destination);
        const days = (keys: readonly string[]) => new Set(keys.map((key) => /\d{8}/u.exec(key)?.[0])).size;
        let now = 0;
        for (const { isDaily, laterMs, damage, rots, crashAt } of steps) {
          const [own, other] = isDaily ? [both[1], both[0]] : both;
          const rotten = snapshots()[rots ?? -1];
          if (rotten !== undefined) objects.set(rotten, spoiled(DAMAGE.zeroed(objects.get(rotten) ?? Buffer.alloc(0))));
          const [all, intact, crash] = [snapshots(), both.map(intactFor), new AbortController()];
          const foreign = all.filter((key) => ownerOf(key) === other.destination);
          let calls = 0;
          faults.before = () => {
            if (calls++ === crashAt) crash.abort();
          };
          faults.stored = damage && ((content) => spoiled(damage(content)));

          await turn(own, (now += laterMs), crash.signal);

          const removed = all.filter((key) => !objects.has(key));
          removals += removed.length;
          expect(removed.filter((key) => foreign.includes(key))).toEqual([]);
          if (intactFor(own).every((key) => all.includes(key))) expect(removed).toEqual([]);
          for (const [index, rules] of both.entries()) {
            const [had = [], has, { last = 1, daily = 1 }] = [intact[index], intactFor(rules), rules.keep];
            expect(has.length).toBeGreaterThanOrEqual(Math.min(had.length, last));
            expect(days(has)).toBeGreaterThanOrEqual(Math.min(days(had), daily));
          }
        }
      }),
      { numRuns: 40 },
    );
    expect(removals).toBeGreaterThan(40);
  });
});
