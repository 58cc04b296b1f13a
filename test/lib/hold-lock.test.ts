import { describe, expect, it } from "@jest/globals";
import { holdLock, LOCK_TTL_MS, type TimedLock } from "../../src/lib/timed-lock.ts";
import { createMemoryStore } from "../../src/runs/store/sqlite/open.ts";
import { createManualTime } from "../runs/runner/manual-time.ts";

const broken = async (): Promise<never> => await Promise.reject(new Error("the store is away"));

function createFixture(changes: (lock: TimedLock) => Partial<TimedLock> = () => ({})) {
  const time = createManualTime();
  const lock = createMemoryStore().timedLock;
  const hold = async () => await holdLock({ ...time, lock: { ...lock, ...changes(lock) }, name: "prod" });
  return { time, lock, hold };
}

describe("holdLock", () => {
  it("keeps what it took for as long as it lives, and nobody else gets it", async () => {
    const { time, hold } = createFixture();
    const acquired = await hold();

    await time.advance(10 * LOCK_TTL_MS);

    expect(acquired?.lost.aborted).toBe(false);
    expect(await hold()).toBeUndefined();
  });

  it("leaves it to the next at once when it is given back, and sets no timer more", async () => {
    const { time, hold } = createFixture();
    const acquired = await hold();

    await acquired?.release();

    expect(time.pending()).toBe(0);
    expect(await hold()).toBeDefined();
  });

  it("finds out that another took it while this process was stopped", async () => {
    const { time, lock, hold } = createFixture();
    const acquired = await hold();
    expect(await lock.acquire("prod", { at: time.clock.now() + LOCK_TTL_MS, ttlMs: LOCK_TTL_MS })).toBeDefined();

    await time.leap(LOCK_TTL_MS);

    expect(acquired?.lost.aborted).toBe(true);
    expect(time.pending()).toBe(0);
  });

  it("outlives a store that is unavailable for a moment, but not for longer than the lock lives", async () => {
    let unavailable = false;
    const { time, hold } = createFixture((lock) => ({
      renew: async (held, at) => await (unavailable ? broken() : lock.renew(held, at)),
    }));
    const acquired = await hold();

    unavailable = true;
    await time.advance(LOCK_TTL_MS - 1);
    unavailable = false;
    await time.advance(LOCK_TTL_MS);
    expect(acquired?.lost.aborted).toBe(false);

    unavailable = true;
    await time.advance(2 * LOCK_TTL_MS);
    expect(acquired?.lost.aborted).toBe(true);
  });
});
