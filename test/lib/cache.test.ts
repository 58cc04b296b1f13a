import { describe, expect, it } from "@jest/globals";
import { cachedRead, cacheFirstSuccess, limitDutyCycle } from "../../src/lib/cache.ts";

describe("cacheFirstSuccess", () => {
  it("reads once, also for concurrent callers, and caches the result", async () => {
    let calls = 0;
    const read = cacheFirstSuccess(async () => await Promise.resolve((calls += 1)));
    expect(await Promise.all([read(), read(), read()])).toEqual([1, 1, 1]);
    expect(await read()).toBe(1);
  });

  it("reads again after a failure, and rejects every waiting caller", async () => {
    let calls = 0;
    const read = cacheFirstSuccess(async () => {
      calls += 1;
      if (calls === 1) throw new Error("not yet");
      return await Promise.resolve(calls);
    });
    const both = await Promise.allSettled([read(), read()]);
    expect(both.map(({ status }) => status)).toEqual(["rejected", "rejected"]);
    expect(calls).toBe(1);
    expect(await read()).toBe(2);
    expect(await read()).toBe(2);
  });
});

describe("cachedRead", () => {
  it("reads again when the time is over, and when the clock was set back", async () => {
    let [now, reads] = [1000, 0];
    const read = cachedRead(async () => (reads += 1), { clock: { now: () => now }, forMs: 50 });
    const results = [];

    for (now of [1000, 1049, 1050, 1049]) results.push(await read());

    expect(results).toEqual([1, 1, 2, 3]);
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

describe("limitDutyCycle", () => {
  it("shares a read however long it takes, and keeps the result in proportion to that time", async () => {
    let [now, calls] = [0, 0];
    const slow = Promise.withResolvers<void>();
    const read = limitDutyCycle(async () => await slow.promise.then(() => (calls += 1)), 0.1, { now: () => now });

    const first = read();
    now = 60_000;
    const second = read();
    slow.resolve();
    expect(await Promise.all([first, second])).toEqual([1, 1]);
    now = 599_000;
    expect(await read()).toBe(1);
    now = 600_000;
    expect([await read(), await read()]).toEqual([2, 3]);
  });

  it("keeps no failure", async () => {
    let now = 0;
    const read = limitDutyCycle(async () => await Promise.reject(new Error(`at ${(now += 1000)}`)), 0.1, {
      now: () => now,
    });

    await expect(read()).rejects.toThrow("at 1000");
    await expect(read()).rejects.toThrow("at 2000");
  });
});
