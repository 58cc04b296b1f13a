import { describe, expect, it } from "@jest/globals";
import { cachedRead, onceItWorks, setNewest } from "../../src/lib/cache.ts";

describe("onceItWorks", () => {
  it("asks once, also for many at once, and keeps the answer", async () => {
    let asked = 0;
    const ask = onceItWorks(async () => await Promise.resolve((asked += 1)));
    expect(await Promise.all([ask(), ask(), ask()])).toEqual([1, 1, 1]);
    expect(await ask()).toBe(1);
  });

  it("asks again after a failure, and tells it to everybody who waited", async () => {
    let asked = 0;
    const ask = onceItWorks(async () => {
      asked += 1;
      if (asked === 1) throw new Error("not yet");
      return await Promise.resolve(asked);
    });
    const both = await Promise.allSettled([ask(), ask()]);
    expect(both.map(({ status }) => status)).toEqual(["rejected", "rejected"]);
    expect(asked).toBe(1);
    expect(await ask()).toBe(2);
    expect(await ask()).toBe(2);
  });
});

describe("cachedRead", () => {
  it("reads again when the time is over, and when the clock was set back", async () => {
    let [now, reads] = [1000, 0];
    const read = cachedRead(async () => (reads += 1), { clock: { now: () => now }, forMs: 50 });
    const answers = [];

    for (now of [1000, 1049, 1050, 1049]) answers.push(await read());

    expect(answers).toEqual([1, 1, 2, 3]);
  });

  it.each([
    [false, "failure 2"],
    [true, "failure 1"],
  ])("with keepsFailure %s, gives the second caller %s", async (keepsFailure, second) => {
    let reads = 0;
    const fail = async () => await Promise.reject(new Error(`failure ${(reads += 1)}`));
    const read = cachedRead(fail, { clock: { now: () => 0 }, forMs: 50, keepsFailure });

    await expect(read()).rejects.toThrow("failure 1");
    await expect(read()).rejects.toThrow(second);
  });
});

describe("setNewest", () => {
  it("evicts the entry that was set longest ago", () => {
    const map = new Map<string, number>();

    for (const [index, key] of ["a", "b", "a", "c"].entries()) setNewest(map, key, index, 2);

    expect(Object.fromEntries(map)).toEqual({ a: 2, c: 3 });
  });
});
