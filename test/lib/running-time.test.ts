import { afterEach, beforeEach, describe, expect, it, jest } from "@jest/globals";
import { systemClock, systemTimers } from "../../src/app/system.ts";
import { afterLimit, stopwatch } from "../../src/lib/clock.ts";
import { finishesInTime } from "../../src/lib/deadline.ts";
import { setLimit, timeoutSignal } from "../../src/lib/running-time.ts";

let now: number;
let timers: Map<object, { readonly dueAt: number; readonly callback: () => void }>;

/** Advances the time without running any timer. */
function stall(milliseconds: number): void {
  now += milliseconds;
}

/** Each millisecond runs the timers that are due, as Node does. */
function run(milliseconds: number): void {
  for (let passed = 0; passed < milliseconds; passed++) {
    now++;
    for (const [timer, { dueAt, callback }] of timers) if (dueAt <= now && timers.delete(timer)) callback();
  }
}

// Jest's fake timers cannot be late.
beforeEach(() => {
  now = 0;
  timers = new Map();
  const schedule = (callback: () => void, milliseconds = 0): object => {
    const timer = { unref: () => timer };
    timers.set(timer, { dueAt: now + milliseconds, callback });
    return timer;
  };
  jest.spyOn(performance, "now").mockImplementation(() => now);
  jest.spyOn(globalThis, "setTimeout").mockImplementation(schedule as typeof setTimeout);
  jest.spyOn(globalThis, "setImmediate").mockImplementation(schedule as typeof setImmediate);
  jest.spyOn(globalThis, "clearTimeout").mockImplementation((timer) => void timers.delete(timer as object));
});

afterEach(() => {
  jest.restoreAllMocks();
});

describe("a limit in running time (P20)", () => {
  it("ends on time in a process that never stalls, and only once", () => {
    const ended = jest.fn();
    setLimit(3000, ended);

    run(2999);
    expect(ended).not.toHaveBeenCalled();
    run(2);
    expect(ended).toHaveBeenCalledTimes(1);
    run(10_000);
    expect(ended).toHaveBeenCalledTimes(1);
  });

  it.each([0, 1, 1500, 2700])("gives back a stall that begins after %d ms, but for a tenth of that", (before) => {
    const ended = jest.fn();
    const margin = Math.max(25, before / 10);
    setLimit(3000, ended);
    run(before);
    stall(3500);

    run(3000 - before - margin);
    expect(ended).not.toHaveBeenCalled();
    run(margin + 25);
    expect(ended).toHaveBeenCalledTimes(1);
  });

  it("gives back a stall as exactly beside an old limit", () => {
    const cancel = setLimit(600_000, () => {});
    run(60_000);
    const ended = jest.fn();
    setLimit(3000, ended);
    stall(3500);

    run(2975);
    expect(ended).not.toHaveBeenCalled();
    run(50);
    expect(ended).toHaveBeenCalledTimes(1);
    cancel();
  });

  it("is cancelled once the work of its signal has ended", () => {
    const ended = new AbortController();
    const signal = timeoutSignal(15_000, ended.signal);
    ended.abort();

    expect([...timers.values()].filter(({ dueAt }) => dueAt >= 15_000)).toEqual([]);
    run(16_000);
    expect(signal.aborted).toBe(false);
  });

  it("lets an idle process rest", () => {
    timeoutSignal(15_000);
    run(15_001);

    expect(jest.mocked(setTimeout).mock.calls.length).toBeLessThan(70);
  });

  it.each([
    { runs: 1, stalls: 99 },
    { runs: 10, stalls: 90 },
    { runs: 100, stalls: 3000 },
  ])(
    "still ends in a process that runs for $runs ms and stalls for $stalls ms, again and again",
    ({ runs, stalls }) => {
      const ended = jest.fn();
      setLimit(3000, ended);
      let rounds = 0;
      for (; ended.mock.calls.length === 0 && rounds < 1000; rounds++) {
        stall(stalls);
        run(runs);
      }

      // A round counts for at least 20 ms, and for at most 20 ms more than the process ran.
      expect(rounds).toBeLessThanOrEqual(3000 / 20 + 1);
      expect(rounds).toBeGreaterThanOrEqual(3000 / (runs + 20));
    },
  );

  it("never ends once it is cancelled", () => {
    const ended = jest.fn();
    const cancel = setLimit(3000, ended);
    run(1000);
    cancel();
    run(5000);

    expect(ended).not.toHaveBeenCalled();
  });

  it("aborts a signal with the reason of AbortSignal.timeout", () => {
    const signal = timeoutSignal(100.5);
    run(102);

    expect(signal.reason).toMatchObject({ name: "TimeoutError" });
  });

  it("ends the wait for work that hangs", async () => {
    const finished = finishesInTime(new Promise(() => {}), { timers: systemTimers, timeoutMs: 500 });
    run(501);

    expect(await finished).toBe(false);
  });

  it("is an ordinary timer for simulated timers", () => {
    const after = jest.fn((_milliseconds: number, _callback: () => void) => () => {});
    const ended = (): void => {};
    afterLimit({ after }, 500, ended);

    expect(after).toHaveBeenCalledWith(500, ended);
  });
});

describe("a stopwatch (P20)", () => {
  it("leaves out the stalls during a call", () => {
    const cancel = setLimit(60_000, () => {});
    const elapsed = stopwatch(systemClock);
    run(400);
    stall(3000);
    run(400);
    stall(3000);

    expect(elapsed()).toBeGreaterThanOrEqual(760);
    expect(elapsed()).toBeLessThanOrEqual(880);
    cancel();
  });

  it("follows a simulated clock", () => {
    let now = 1000;
    const elapsed = stopwatch({ now: () => now });
    now += 7000;

    expect(elapsed()).toBe(7000);
  });
});
