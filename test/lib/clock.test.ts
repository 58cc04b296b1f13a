import { describe, expect, it } from "@jest/globals";
import { cacheAge, repeatIfStalled } from "../../src/lib/clock.ts";

describe("the age of a cached value", () => {
  it("is the time since it was read", () => {
    expect([cacheAge(1000, 1000), cacheAge(1000, 4000)]).toEqual([0, 3000]);
  });

  it("is beyond every limit when the clock was set back since", () => {
    expect(cacheAge(4000, 1000)).toBe(Number.POSITIVE_INFINITY);
  });
});

describe("work that a stall may spoil", () => {
  it.each([
    { name: "no stall", stalls: [], isSpoiled: true, attempts: 1 },
    { name: "a stall that spoiled nothing", stalls: [3000], isSpoiled: false, attempts: 1 },
    { name: "one stall", stalls: [3000], isSpoiled: true, attempts: 2 },
    { name: "a stall in every attempt", stalls: [3000, 3000, 3000, 3000], isSpoiled: true, attempts: 3 },
  ])("is done $attempts times after $name", async ({ stalls, isSpoiled, attempts }) => {
    const time = { wall: 0, running: 0 };
    let done = 0;
    const work = async (): Promise<number> => {
      time.running += 1000;
      time.wall += 1000 + (stalls[done] ?? 0);
      return ++done;
    };

    const last = await repeatIfStalled(
      { now: () => time.wall, runningTime: () => time.running },
      work,
      () => isSpoiled,
    );

    expect(last).toBe(attempts);
  });
});
