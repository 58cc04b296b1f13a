import { describe, expect, it } from "@jest/globals";
import { FailureError } from "../../../src/lib/failure.ts";
import { createFreshReads } from "../../../src/people/identity/slack-cache.ts";

const T0 = Date.UTC(2026, 10, 22, 12);
const broken = new FailureError({ reason: "unreachable", retryable: true, message: "no connection" });

/** A source that returns how often it was read, or fails while `fails` is set. */
function open() {
  let now = T0;
  let shift = 0;
  const requests: string[] = [];
  const failures: string[] = [];
  const source = { fails: false, takesMs: 0 };
  const read = createFreshReads({
    read: async (key) => {
      requests.push(key);
      const count = requests.length;
      await Promise.resolve();
      now += source.takesMs;
      if (source.fails) throw broken;
      return count;
    },
    clock: { now: () => now + shift },
    steady: { now: () => now },
    refreshMs: 30_000,
    maxAgeMs: 60_000,
    pauseMs: 5000,
    onFailure: (key, { reason }) => void failures.push(`${key} ${reason}`),
  });
  const pass = (milliseconds: number): void => void (now += milliseconds);
  const setClock = (by: number): void => void (shift += by);
  return { read, asked: requests, failures, source, pass, setClock };
}

const known = (value: number): object => ({ ok: true, value });
const unavailable = (since: number): object => ({ ok: false, since, failure: { reason: "unreachable" } });

describe("createFreshReads", () => {
  it("reads once for half a minute, and then again", async () => {
    const { read, asked: requests, pass } = open();
    expect(await read("a")).toEqual(known(1));
    pass(30_000);
    expect(await read("a")).toEqual(known(1));
    pass(1);
    expect(await read("a")).toEqual(known(2));
    expect(requests).toHaveLength(2);
  });

  it("keeps keys apart", async () => {
    const { read } = open();
    expect(await read("a")).toEqual(known(1));
    expect(await read("b")).toEqual(known(2));
    expect(await read("a")).toEqual(known(1));
  });

  it("reads once for a hundred concurrent callers", async () => {
    const { read, asked: requests } = open();
    const results = await Promise.all(Array.from({ length: 100 }, async () => await read("a")));
    expect(results).toEqual(Array.from({ length: 100 }, () => known(1)));
    expect(requests).toHaveLength(1);
  });

  it("returns the last value for a minute while reading fails, and not a millisecond longer", async () => {
    const { read, source, pass } = open();
    await read("a");
    source.fails = true;
    pass(60_000);
    expect(await read("a")).toEqual(known(1));
    pass(1);
    expect(await read("a")).toMatchObject(unavailable(T0 + 60_000));
  });

  it("has no value when there never was one", async () => {
    const { read, source } = open();
    source.fails = true;
    expect(await read("a")).toMatchObject(unavailable(T0));
  });

  it("says since when reading fails, and reports it once", async () => {
    const { read, source, pass, failures } = open();
    source.fails = true;
    await read("a");
    pass(120_000);
    expect(await read("a")).toMatchObject(unavailable(T0));
    expect(failures).toEqual(["a unreachable"]);
    source.fails = false;
    pass(5001);
    expect(await read("a")).toMatchObject({ ok: true });
    source.fails = true;
    pass(61_000);
    expect(await read("a")).toMatchObject(unavailable(T0 + 120_000 + 5001 + 61_000));
    expect(failures).toEqual(["a unreachable", "a unreachable"]);
  });

  it("leaves a source that fails alone for five seconds", async () => {
    const { read, source, pass, asked: requests } = open();
    source.fails = true;
    for (let click = 0; click < 50; click++) await read("a");
    expect(requests).toHaveLength(1);
    pass(5001);
    await read("a");
    expect(requests).toHaveLength(2);
  });

  it("counts a value's age from the request, so that a slow one is already old on arrival", async () => {
    const { read, source } = open();
    source.takesMs = 60_001;
    expect(await read("a")).toMatchObject({ ok: false, failure: { reason: "timeout" } });
  });

  it("reads again after the clock was set back, because the value's age is then unknown", async () => {
    const { read, source, setClock } = open();
    await read("a");
    setClock(-1);
    expect(await read("a")).toEqual(known(2));
    setClock(-1);
    source.fails = true;
    expect(await read("a")).toMatchObject({ ok: false });
  });

  it("is not fooled by a clock that was set back and has caught up", async () => {
    const { read, source, pass, setClock } = open();
    await read("a");
    source.fails = true;
    pass(50_000);
    setClock(-40_000);
    pass(40_000);
    expect(await read("a")).toMatchObject({ ok: false });
  });

  it("is not fooled by a machine that slept", async () => {
    const { read, source, setClock } = open();
    await read("a");
    source.fails = true;
    setClock(60_001);
    expect(await read("a")).toMatchObject({ ok: false });
  });

  it("holds a bounded number of keys, and evicts the least recently requested", async () => {
    const { read, asked: requests } = open();
    await read("kept");
    await read("lost");
    for (let key = 0; key < 998; key++) await read(`other ${key}`);
    await read("kept");
    await read("one more");
    requests.length = 0;
    await read("kept");
    expect(requests).toEqual([]);
    await read("lost");
    expect(requests).toEqual(["lost"]);
  });
});
