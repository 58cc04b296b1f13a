import { describe, expect, it } from "@jest/globals";
import { createSubsystems, type Subsystem } from "../../src/app/subsystems.ts";
import { FailureError } from "../../src/lib/failure.ts";
import { recordingLogger } from "./recording-logger.ts";

/** Parts on a clock that a test moves; `pass` lets time go by and everything that it wakes come to rest. */
function createFixture() {
  const timers = new Map<() => void, number>();
  const held = { now: 0 };
  const { logger, entries } = recordingLogger();
  const parts = createSubsystems({
    clock: { now: () => held.now },
    timers: {
      after: (milliseconds, callback) => {
        timers.set(callback, held.now + milliseconds);
        return () => timers.delete(callback);
      },
    },
    logger,
  });
  const pass = async (milliseconds: number): Promise<void> => {
    const until = held.now + milliseconds;
    for (;;) {
      await new Promise((resolve) => void setImmediate(resolve));
      const [next] = [...timers].filter(([, at]) => at <= until).sort(([, left], [, right]) => left - right);
      if (next === undefined) break;
      timers.delete(next[0]);
      held.now = next[1];
      next[0]();
    }
    held.now = until;
  };
  const stateOf = (name: string) => parts.status().find((part) => part.name === name);
  return { parts, pass, stateOf, entries };
}

function broken(): { readonly part: Subsystem; readonly starts: number[]; readonly cause: { isThere: boolean } } {
  const cause = { isThere: true };
  const starts: number[] = [];
  const start = (): void => {
    starts.push(starts.length);
    if (cause.isThere) throw new FailureError({ reason: "denied", retryable: true, message: "cannot open it" });
  };
  return { part: { name: "store", start }, starts, cause };
}

describe("a part that cannot start", () => {
  it("says why and since when, and works again by itself when the cause is gone", async () => {
    const { parts, pass, stateOf } = createFixture();
    const { part, cause } = broken();
    parts.begin(part);
    await pass(60_000);
    expect(stateOf("store")).toEqual({ name: "store", state: "failed", since: 0, why: "cannot open it" });
    cause.isThere = false;
    await pass(15_000);
    expect(stateOf("store")).toMatchObject({ state: "ready" });
  });

  it("is tried again after longer and longer pauses, of 15 s at most", async () => {
    const { parts, pass } = createFixture();
    const { part, starts } = broken();
    parts.begin(part);
    await pass(15_500);
    expect(starts).toHaveLength(6);
    await pass(15_000 * 10);
    expect(starts).toHaveLength(16);
  });

  it("is logged once for each reason", async () => {
    const { parts, pass, entries } = createFixture();
    parts.begin(broken().part);
    await pass(600_000);
    expect(entries.filter(([level]) => level === "error")).toHaveLength(1);
  });

  it("stops no other part but those that need it, and these wait", async () => {
    const { parts, pass, stateOf } = createFixture();
    const { part, cause } = broken();
    let runs = 0;
    parts.begin(part);
    parts.begin({ name: "runs", needs: "store", start: () => void (runs += 1) });
    parts.begin({ name: "slack", start: () => {} });
    await pass(1000);
    expect(stateOf("slack")).toMatchObject({ state: "ready" });
    expect(stateOf("runs")).toMatchObject({ state: "waiting", since: 0, why: 'it needs the part "store"' });
    expect(runs).toBe(0);
    cause.isThere = false;
    await pass(15_000);
    expect(stateOf("runs")).toMatchObject({ state: "ready" });
    expect(runs).toBe(1);
  });
});

describe("a part that works", () => {
  it("has failed when it does not work later, and is not started a second time", async () => {
    const { parts, pass, stateOf } = createFixture();
    const { cause, starts, part } = broken();
    cause.isThere = false;
    const check = (): void => {
      if (cause.isThere) throw new Error("the disk is full");
    };
    parts.begin({ ...part, check });
    await pass(20_000);
    cause.isThere = true;
    await pass(5000);
    expect(stateOf("store")).toMatchObject({ state: "failed", since: 25_000, why: "the disk is full" });
    cause.isThere = false;
    await pass(15_000);
    expect(stateOf("store")).toMatchObject({ state: "ready" });
    expect(starts).toHaveLength(1);
  });
});

describe("the end", () => {
  it("stops what was started in reverse order, even if one fails", async () => {
    const { parts, pass } = createFixture();
    const stopped: string[] = [];
    for (const name of ["store", "runs", "slack"]) {
      const stop = (): void => {
        stopped.push(name);
        if (name === "runs") throw new Error("the database is gone");
      };
      parts.begin({ name, start: () => {}, stop });
    }
    await pass(0);
    await parts.stop();
    expect(stopped).toEqual(["slack", "runs", "store"]);
  });

  it("does not wait for a start that hangs, and stops what it brings up later", async () => {
    const { parts, pass } = createFixture();
    const { promise, resolve } = Promise.withResolvers<void>();
    let isUp = false;
    parts.begin({
      name: "store",
      start: async () => (await promise, void (isUp = true)),
      stop: () => void (isUp = false),
    });
    await pass(0);
    const stopping = parts.stop();
    await pass(1000);
    await stopping;
    resolve();
    await pass(0);
    expect(isUp).toBe(false);
  });
});

describe("a part that does not stop", () => {
  it("is named in the log after 15 s, and one that stops is not", async () => {
    const { parts, pass, entries } = createFixture();
    parts.begin({ name: "store", start: () => {}, stop: async () => await Promise.withResolvers<void>().promise });
    parts.begin({ name: "slack", start: () => {}, stop: async () => {} });
    await pass(0);

    void parts.stop();
    await pass(60_000);

    expect(entries.filter(([level]) => level === "warn")).toEqual([
      ["warn", "a part is still stopping", { part: "store" }],
    ]);
  });
});
