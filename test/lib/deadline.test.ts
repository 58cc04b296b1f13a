import { getEventListeners } from "node:events";
import { describe, expect, it } from "@jest/globals";
import { abortable, finishesInTime, untilAborted, withDeadline } from "../../src/lib/deadline.ts";

const hanging = () => new Promise<never>(() => {});

function manualTimers() {
  const set = new Map<() => void, number>();
  const after = (milliseconds: number, callback: () => void) => {
    set.set(callback, milliseconds);
    return () => void set.delete(callback);
  };
  return { after, set, fire: () => set.forEach((_, callback) => callback()) };
}

describe("withDeadline", () => {
  it.each([
    ["an answer", async () => "answer", "answer"],
    ["a failure", async () => await Promise.reject(new Error("no")), "no"],
  ])("passes on %s, and leaves no timer and no listener", async (_, work, expected) => {
    const [timers, { signal }] = [manualTimers(), new AbortController()];

    const got = await withDeadline(work(), { timers, timeoutMs: 5, signal }, String).catch((error) => error.message);

    expect(got).toBe(expected);
    expect([timers.set.size, getEventListeners(signal, "abort").length]).toEqual([0, 0]);
  });

  it("reports whether the time or the signal came first", async () => {
    const [timers, stop] = [manualTimers(), new AbortController()];
    const deadline = { timers, timeoutMs: 5, signal: stop.signal };

    const first = withDeadline(hanging(), deadline, String);
    expect([...timers.set.values()]).toEqual([5]);
    timers.fire();
    const second = withDeadline(hanging(), deadline, String);
    stop.abort();

    expect([await first, await second]).toEqual(["timeout", "aborted"]);
  });

  it("ends at once on a signal that has aborted, unless the work has ended too", async () => {
    const signal = AbortSignal.abort(new Error("stopped"));

    await expect(abortable(hanging(), signal)).rejects.toThrow("stopped");
    await expect(untilAborted(hanging(), signal, "cannot list")).rejects.toMatchObject({ reason: "timeout" });
    expect(await abortable(Promise.resolve("answer"), signal)).toBe("answer");
  });

  it("says whether work has ended in time, and ignores its later failure", async () => {
    const timers = manualTimers();
    const work = Promise.withResolvers<void>();

    const late = finishesInTime(work.promise, { timers, timeoutMs: 5 });
    timers.fire();

    expect(await late).toBe(false);
    work.reject(new Error("too late"));
    expect(await finishesInTime(Promise.resolve(), { timers, timeoutMs: 5 })).toBe(true);
  });
});
