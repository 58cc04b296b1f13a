import { describe, expect, it } from "@jest/globals";
import * as fc from "fast-check";
import { applyKeepRules } from "../../../src/features/snapshot-agent/keep-rules.ts";
import type { Keep } from "../../../src/config/sections/backup/take.ts";
import { DAY, HOUR } from "./job.ts";

const dated = (day: number) => ({ takenAt: day * DAY });

/** The days whose snapshots expire when that of day `fresh` is in place. */
async function expired(days: readonly number[], fresh: number, keep: Keep, everyMs = DAY) {
  const all = [fresh, ...days.filter((day) => day < fresh)].toSorted((left, right) => right - left).map(dated);
  const kept = await applyKeepRules(all, { keep, everyMs, isMixed: false, isIntact: async () => true });
  return all.flatMap((each) => (kept.get(each)?.length === 0 ? each.takenAt / DAY : [])).toReversed();
}

/** Of 100 days of hourly snapshots up to Wednesday, 7 January 2026: the kept ones, and how many were read. */
async function keptOfHourly(keep: Keep, corrupt: readonly string[] = []) {
  const all = Array.from({ length: 2400 }, (_, age) => ({ takenAt: Date.parse("2026-01-07T01:00Z") - age * HOUR }));
  const nameOf = ({ takenAt }: { takenAt: number }) => new Date(takenAt).toISOString().slice(5, 13);
  let reads = 0;
  const isIntact = async (each: { takenAt: number }) => ++reads > 0 && !corrupt.includes(nameOf(each));
  const kept = await applyKeepRules(all, { keep, everyMs: HOUR, isMixed: false, isIntact });
  return { kept: all.filter((each) => kept.get(each)?.length !== 0).map(nameOf), reads };
}

describe("the rules of `keep`", () => {
  it("counts the new snapshot among the last", async () => {
    expect(await expired([1, 2, 3, 4], 5, { last: 3 })).toEqual([1, 2]);
    expect(await expired([1, 2, 3, 4], 5, { last: 1 })).toEqual([1, 2, 3, 4]);
  });

  it("keeps a snapshot that is exactly as old as the days", async () => {
    expect(await expired([1, 2, 3, 4], 5, { days: 2 })).toEqual([1, 2]);
    expect(await expired([0, 7, 14], 21, { days: 14 }, 7 * DAY)).toEqual([0]);
  });

  it("lets a clock that jumps ahead, or a long outage, cost one day of the history", async () => {
    expect(await expired([1, 2, 3, 4], 400, { days: 3 })).toEqual([1]);
    expect(await expired([2, 3, 4, 400], 401, { days: 3 })).toEqual([2]);
  });

  it.each([
    [{ hourly: 3 }, ["01-07T00", "01-06T23"]],
    [{ daily: 3 }, ["01-06T23", "01-05T23"]],
    [{ weekly: 3 }, ["01-04T23", "12-28T23"]],
    [{ monthly: 3 }, ["12-31T23", "11-30T23"]],
    [{ yearly: 3 }, ["12-31T23", "09-29T02"]],
    [{ last: 2, daily: 2, weekly: 2, monthly: 2 }, ["01-07T00", "01-06T23", "01-04T23", "12-31T23"]],
  ])("keeps for %j the newest and %j", async (keep, older) => {
    expect((await keptOfHourly(keep)).kept).toEqual(["01-07T01", ...older]);
  });

  it("gives the slot of a corrupt snapshot to the one before it", async () => {
    expect((await keptOfHourly({ daily: 2 }, ["01-06T23"])).kept).toEqual(["01-07T01", "01-06T23", "01-06T22"]);
  });

  it("reads one snapshot a day to apply `days`", async () => {
    const { kept, reads } = await keptOfHourly({ days: 90 });
    expect([kept.length, reads]).toEqual([90 * 24 + 1, 91]);
  });

  it("removes only what both rules give up, and never a newer snapshot before an older", async () => {
    const history = fc.uniqueArray(fc.integer({ min: 0, max: 800 }).map((quarters) => quarters / 4));
    const count = fc.integer({ min: 1, max: 12 });
    await fc.assert(
      fc.property(history, count, count, async (days, last, most) => {
        const gone = await expired(days, 150, { last, days: most });
        const [byLast, byDays] = [await expired(days, 150, { last }), await expired(days, 150, { days: most })];
        const older = days.filter((day) => day < 150).toSorted((left, right) => left - right);
        expect(gone).toEqual(byLast.filter((day) => byDays.includes(day)));
        expect(gone).toEqual(older.slice(0, gone.length));
        expect(older.length - byLast.length).toBe(Math.min(older.length, last - 1));
        expect(byDays.filter((day) => 150 - day <= most)).toEqual([]);
      }),
    );
  });
});
