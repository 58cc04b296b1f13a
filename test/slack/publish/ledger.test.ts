import { describe, expect, it } from "@jest/globals";
import { createLedger, createRecent, isGivenUp, isInsteadOf, postedIn } from "../../../src/slack/publish/ledger.ts";
import { memoryMessages } from "../memory.ts";
import { T0 } from "../timeline.ts";

const location = { channel: "C1", threadTs: "1.0" };
const message = (key: string) => ({ key, channel: "C1", ts: "1.1", digest: "d" });

function openLedger() {
  const messages = memoryMessages();
  const time = { now: T0 };
  const clock = { now: () => time.now };
  const recent = createRecent(clock);
  return { messages, time, recent, ledger: createLedger(messages, recent, clock) };
}

describe("the ledger", () => {
  it("says in the store, before a message is posted, where it may be in slack and since when", async () => {
    const { ledger } = openLedger();
    await ledger.begin("run:R1/end", location, undefined);
    await ledger.begin("run:R1/card", { channel: "C1", threadTs: undefined }, undefined);
    const records = [...(await ledger.records("run:R1/")).values()];
    expect(records.map(({ ts }) => ts)).toEqual([undefined, undefined]);
    expect(records.map(postedIn)).toEqual([
      { location, since: T0 },
      { location: { channel: "C1", threadTs: undefined }, since: T0 },
    ]);
  });

  it("lets nothing be posted that the store has not heard of", async () => {
    const { ledger, messages } = openLedger();
    messages.failPuts = 1;
    await expect(ledger.begin("run:R1/card", location, undefined)).rejects.toThrow("the disk is full");
  });

  it("stores what the store could not take before it reads again", async () => {
    const { ledger, messages } = openLedger();
    messages.failPuts = 2;
    await expect(ledger.remember(message("run:R1/card"))).rejects.toThrow("the disk is full");
    await expect(ledger.records("run:R1/")).rejects.toThrow("the disk is full");
    expect([...(await ledger.records("run:R1/"))]).toEqual([["run:R1/card", message("run:R1/card")]]);
    expect(messages.all.has("run:R1/card")).toBe(true);
  });

  it("distinguishes a message that was given up, and older ones, from its replacement, also while that is posted", async () => {
    const { ledger, messages } = openLedger();
    const old = { ...message("run:R1/card"), ts: "1000.000005" };
    await ledger.remember(old);
    await ledger.giveUp(old);
    for (const attempt of [1, 2, 3]) {
      const record = messages.all.get(old.key) ?? old;
      expect([attempt, record.ts, isInsteadOf(record)]).toEqual([attempt, undefined, true]);
      const found = ["1000.000004", "1000.000005", "1000.000006"];
      expect(found.map((ts) => isGivenUp(record, ts))).toEqual([true, true, false]);
      await ledger.begin(old.key, location, record);
    }
    expect(isGivenUp(message("run:R1/card"), "0.1")).toBe(false);
  });

  it("does not give up a message that has been replaced", async () => {
    const { ledger, messages } = openLedger();
    const next = { ...message("run:R1/card"), ts: "2.2" };
    await ledger.remember(next);
    await ledger.giveUp(message("run:R1/card"));
    expect(messages.all.get("run:R1/card")).toEqual(next);
  });

  it("reads what earlier versions stored of a message that may be in slack", () => {
    const stored = { ...message("run:R1/card"), ts: undefined };
    expect(postedIn({ ...stored, digest: "" })).toBeUndefined();
    expect(postedIn({ ...stored, digest: "instead-of:1.1" })).toBeUndefined();
    expect(isGivenUp({ ...stored, digest: "instead-of:1.1" }, "1.1")).toBe(true);
  });
});

describe("what was sent lately", () => {
  it("is the last time under a key", () => {
    const { recent, time } = openLedger();
    recent.note("k");
    time.now += 1000;
    recent.note("k");
    expect(recent.sentAt("k")).toBe(T0 + 1000);
  });

  it("is let go of when a thousand other messages were sent since, so that memory does not grow", () => {
    const { recent } = openLedger();
    recent.note("first");
    recent.note("second");
    for (let index = 0; index < 998; index++) recent.note(`other ${index}`);
    recent.note("first");
    recent.note("last");
    expect([recent.sentAt("first"), recent.sentAt("second")]).toEqual([T0, undefined]);
  });
});
