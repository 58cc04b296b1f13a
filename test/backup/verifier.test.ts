import { gzipSync, zstdCompressSync } from "node:zlib";
import { describe, expect, it } from "@jest/globals";
import type { StoredText } from "../../src/backup/corrupt-memory.ts";
import type { BackupListing, UnverifiedReason } from "../../src/backup/listing.ts";
import { createTally } from "../../src/backup/tally.ts";
import { createVerifier } from "../../src/backup/verifier.ts";
import { createBackupWatch } from "../../src/backup/watch.ts";
import { backupTime, lastScheduledTime, newestScheduled } from "../../src/vocabulary/backups.ts";
import { FailureError } from "../../src/lib/failure.ts";
import { silentLogger, type LogFacts } from "../../src/lib/logger.ts";
import { createManualTime, settled, T0 } from "../runs/runner/manual-time.ts";
import { textWith } from "../support/text-matchers.ts";
import { inPieces, makeSnapshot, realSnapshot, tar, withFlippedBit } from "./make-snapshot.ts";

const MINUTE = 60_000;
const HOUR = 60 * MINUTE;
const WHOLE = makeSnapshot();
const FLIPPED = withFlippedBit(WHOLE);
const LOST = new FailureError({ reason: "unreachable", retryable: true, message: "cannot read a.snap in /nfs: EIO" });

type Source = () => AsyncIterable<Uint8Array>;

/** A destination in memory. `next` holds what the next reads give instead of the file. */
function verifierOf(budgetBytes = 1e9, memory?: StoredText) {
  const time = createManualTime();
  const files = new Map<string, { readonly content: Buffer; readonly modifiedMs: number }>();
  const [reads, logged, next]: [string[], string[], Source[]] = [[], [], []];
  const read = (key: string): AsyncIterable<Uint8Array> => {
    reads.push(key);
    return next.shift()?.() ?? inPieces(files.get(key)?.content ?? Buffer.alloc(0), 4096);
  };
  const log = (message: string, facts?: LogFacts): void => void logged.push(`${message}: ${String(facts?.["object"])}`);
  const verifier = createVerifier({
    cluster: "prod",
    destination: "nfs",
    storage: { where: "/nfs", read },
    budgetBytes,
    memory,
    ...time,
    logger: { ...silentLogger, info: log, warn: log },
  });
  const put = (name: string, content: Buffer, ageMs = HOUR): void =>
    void files.set(name, { content, modifiedMs: time.clock.now() - ageMs });
  const list = (doubt?: UnverifiedReason): BackupListing => {
    const tally = createTally(".snap");
    for (const [name, { content, modifiedMs }] of files)
      tally.add("backup", {
        name,
        modifiedMs,
        sizeBytes: content.length,
        ...(name.includes("manual") && { isOneOff: true }),
      });
    return { ...tally.listing(), ...(doubt && { doubt }) };
  };
  const poll = async (listing = list()) => {
    await verifier.verify(listing);
    return verifier.evaluate(listing);
  };
  return { verifier, time, put, list, poll, reads, logged, next };
}

/** A read that gives nothing until `release`, whatever its signal says, as on a hung disk. */
function hungRead(content: Buffer) {
  const { promise, resolve: release } = Promise.withResolvers<void>();
  const source = async function* (): AsyncGenerator<Uint8Array> {
    await promise;
    yield content;
  };
  return { source, release };
}

describe("the verification of a destination", () => {
  it("reads the newest backup once, and no older one, and reports its index and seal", async () => {
    const { put, poll, reads, verifier, logged } = verifierOf();
    put("a.snap", WHOLE, 2 * HOUR);
    const newest = makeSnapshot({ index: 77, seal: { type: "awskms", keyId: "key-1" } });
    put("b.snap", newest);

    await poll();
    const { verification, doubt } = await poll();

    expect(verification).toEqual({ result: "verified", at: T0, index: 77, seal: { type: "awskms", keyId: "key-1" } });
    expect(doubt).toBeUndefined();
    expect(reads).toEqual(["b.snap"]);
    expect(logged).toEqual(["verified a backup: b.snap"]);
    expect(verifier.usage()).toEqual({ budgetBytes: 1e9, readBytes: newest.length, evaluatedAt: T0 });
  });

  it("reads a file again that was overwritten under its name", async () => {
    const { put, poll } = verifierOf();
    put("vault.snap", WHOLE, 2 * HOUR);
    await poll();

    put("vault.snap", FLIPPED);

    expect(await poll()).toMatchObject({ objects: 0, newest: undefined, oldest: undefined, partialObjects: 1 });
  });

  it("does not count damaged objects, and verifies the backup before them", async () => {
    const { put, list, poll, reads } = verifierOf();
    put("a.snap", WHOLE, 4 * HOUR);
    put("b.snap", makeSnapshot({ index: 50 }), 3 * HOUR);
    put("c.snap", Buffer.concat([WHOLE, WHOLE]), 2 * HOUR);
    put("d.snap", FLIPPED);

    await poll();
    const listing = await poll({ ...list(), pointerCurrent: true });

    expect(listing).toMatchObject({
      objects: 2,
      partialObjects: 2,
      newest: { name: "b.snap" },
      previous: { name: "a.snap" },
      verification: { result: "verified", index: 50 },
      pointerCurrent: false,
      brokenSince: [
        { name: "d.snap", flaw: "damaged", damage: { finding: "corrupt" } },
        { name: "c.snap", flaw: "damaged", damage: { finding: "trailing-data" } },
      ],
    });
    expect(reads).toEqual(["d.snap", "c.snap", "b.snap"]);
  });

  it("counts a new backup while it is read, but after a damaged one only once it is verified", async () => {
    const { put, list, poll, verifier } = verifierOf();
    put("a.snap", WHOLE, 4 * HOUR);
    await poll();
    put("b.snap", FLIPPED, 3 * HOUR);
    const afterGood = verifier.evaluate(list());
    await poll();
    put("c.snap", WHOLE);
    const afterDamaged = verifier.evaluate(list());

    const cured = await poll();

    expect(afterGood).toMatchObject({ newest: { name: "b.snap" }, verification: { result: "pending" } });
    expect(afterDamaged).toMatchObject({ newest: { name: "a.snap" }, brokenSince: [{ name: "b.snap" }] });
    expect(cured).toMatchObject({ objects: 2, newest: { name: "c.snap" }, previous: { name: "a.snap" } });
    expect(cured.brokenSince).toBeUndefined();
  });

  it.each([
    ["encrypted", Buffer.concat([Buffer.from("Salted__"), WHOLE])],
    ["a gzip of something else", gzipSync(gzipSync(Buffer.concat([Buffer.from("Salted__"), WHOLE])))],
    ["Consul's, without a seal", realSnapshot("consul-1.7.3")],
  ])("counts a backup that is %s, with a doubt", async (_, content) => {
    const { put, poll } = verifierOf();
    put("a.snap", content);

    expect(await poll()).toMatchObject({ objects: 1, doubt: "unknown-format", verification: { result: "foreign" } });
  });

  it("reads no file that may still grow, until it has stood still for ten minutes", async () => {
    const { put, list, poll, reads, time } = verifierOf();
    put("a.snap", WHOLE.subarray(0, 9000), 0);

    const young = await poll(list("unknown-format"));
    await time.advance(10 * MINUTE + 1);
    const old = await poll(list("unknown-format"));

    expect(young).toMatchObject({ objects: 1, verification: { result: "pending" } });
    expect(old).toMatchObject({ objects: 0, brokenSince: [{ damage: { finding: "truncated" } }] });
    expect(old.doubt).toBeUndefined();
    expect(reads).toHaveLength(1);
  });

  it("does not retry what the listing was not allowed to read", async () => {
    const { put, list, poll, reads } = verifierOf();
    put("a.snap", WHOLE);

    expect(await poll(list("unreadable"))).toMatchObject({ objects: 1, doubt: "unreadable" });
    expect(reads).toEqual([]);
  });
});

describe("a read that fails", () => {
  const failing = async function* (): AsyncGenerator<Uint8Array> {
    yield* inPieces(WHOLE.subarray(0, 12_000), 4096);
    throw LOST;
  };

  it.each<[string, Source, string]>([
    ["with an error", failing, LOST.message],
    ["by ending early", () => inPieces(WHOLE.subarray(0, 9000), 4096), "size that was listed"],
    ["by going on", () => inPieces(makeSnapshot({ bytes: 40_000 }), 4096), "size that was listed"],
  ])("%s calls the backup neither good nor damaged, and is repeated at the next listing", async (_, source, why) => {
    const { put, poll, next } = verifierOf();
    put("a.snap", WHOLE);
    next.push(source);

    const [first, second] = [await poll(), await poll()];

    expect(first).toMatchObject({
      objects: 1,
      doubt: "unreadable",
      verification: { why: expect.stringContaining(why) },
    });
    expect(second.verification?.result).toBe("verified");
    expect(second.doubt).toBeUndefined();
  });

  it("is repeated only within the budget, keeps its cause, and is logged once", async () => {
    const { put, poll, next, reads, logged } = verifierOf(WHOLE.length + 12_000);
    put("a.snap", WHOLE);
    next.push(failing, failing, failing);

    for (let listing = 0; listing < 4; listing++) await poll();

    expect((await poll()).verification).toEqual({ result: "unreadable", why: LOST.message });
    expect(reads).toHaveLength(2);
    expect(logged).toEqual(["cannot verify a backup: a.snap"]);
  });

  it("by hanging is reported after two minutes, also of newer backups, and no second read is added to it", async () => {
    const { put, list, poll, next, reads, time, verifier } = verifierOf();
    const { source, release } = hungRead(WHOLE);
    put("a.snap", WHOLE, 2 * HOUR);
    next.push(source);
    void verifier.verify(list());
    await settled();

    await time.advance(2 * MINUTE);
    put("b.snap", WHOLE);
    const polling = poll();
    await time.advance(HOUR);

    expect(verifier.evaluate(list())).toMatchObject({
      newest: { name: "b.snap" },
      verification: { result: "unreadable", why: textWith("a.snap", "/nfs", "no byte", "2m") },
    });
    expect(reads).toEqual(["a.snap"]);
    release();
    expect((await polling).verification?.result).toBe("verified");
  });
});

describe("the budget of verification", () => {
  it("leaves a larger backup unread: it counts, with a doubt", async () => {
    const { put, poll, reads } = verifierOf(10_240);
    put("a.snap", FLIPPED);

    expect(await poll()).toMatchObject({
      objects: 1,
      doubt: "budget",
      verification: {
        result: "budget",
        why: expect.stringMatching(/^its 1\d.\d KiB exceed the budget of 10.0 KiB a day$/u),
      },
    });
    expect(reads).toEqual([]);
  });

  it("is spent by earlier backups of the day, and resets at midnight UTC", async () => {
    const { put, poll, time } = verifierOf(WHOLE.length + 1024);
    put("a.snap", WHOLE, 2 * HOUR);
    await poll();
    put("b.snap", WHOLE);

    await time.advance(24 * HOUR - (T0 % (24 * HOUR)) - 1);
    const before = await poll();
    await time.advance(1);

    expect(before.verification).toEqual({ result: "budget", why: expect.stringContaining("the 1.0 KiB left of") });
    expect((await poll()).verification?.result).toBe("verified");
  });
});

describe("a watch that verifies", () => {
  it("lists on time while a read hangs, and stops without waiting for it", async () => {
    const { put, list, next, time, verifier } = verifierOf();
    put("a.snap", WHOLE);
    next.push(hungRead(WHOLE).source);
    const destination = { name: "nfs", list: async () => await Promise.resolve(list()) };
    const watch = createBackupWatch({
      cluster: "prod",
      destination,
      intervalMs: HOUR,
      refreshMs: 1000,
      verifier,
      ...time,
    });

    watch.start();
    await settled();
    await time.advance(5000);
    await watch.stop();

    expect(watch.state()).toMatchObject({ listedAt: T0 + 5000, listing: { verification: { result: "pending" } } });
    expect(time.pending()).toBe(0);
  });
});

describe("a corrupt backup", () => {
  const sharedText = (): StoredText => {
    let text: string | undefined;
    return { load: async () => text, save: async (next) => void (text = next) };
  };
  /** A new process that has listed the one file, and read nothing yet. */
  const start = async (memory: StoredText, content: Buffer, budgetBytes?: number) => {
    const started = verifierOf(budgetBytes, memory);
    started.put("a.snap", content);
    await settled();
    await started.verifier.loadCorruptFiles();
    return { ...started, counted: () => started.verifier.evaluate(started.list()).newest?.name };
  };

  it("does not count in a later process, even while it cannot be read again", async () => {
    const memory = sharedText();
    await (await start(memory, FLIPPED)).poll();

    const withoutBudget = await start(memory, FLIPPED, 1);
    expect([withoutBudget.counted(), (await withoutBudget.poll()).newest]).toEqual([undefined, undefined]);
    const failing = await start(memory, FLIPPED);
    failing.next.push(() => {
      throw LOST;
    });
    expect((await failing.poll()).newest).toBeUndefined();
  });

  it("counts once a good file of the same name, time and size has replaced it, also in later processes", async () => {
    const memory = sharedText();
    await (await start(memory, FLIPPED)).poll();

    expect((await (await start(memory, WHOLE)).poll()).verification?.result).toBe("verified");
    expect((await start(memory, WHOLE)).counted()).toBe("a.snap");
  });

  it("is read only once by one process, and does not count while the store fails", async () => {
    const fail = async (): Promise<never> => await Promise.reject(LOST);
    const { poll, reads } = await start({ load: fail, save: fail }, FLIPPED);
    await poll();

    expect([(await poll()).newest, reads]).toEqual([undefined, ["a.snap"]]);
  });

  it("of the job is found behind a good one-off snapshot", async () => {
    const { put, poll } = verifierOf();
    put("a.snap", WHOLE, 3 * HOUR);
    put("b.snap", FLIPPED, 2 * HOUR);
    put("manual.snap", WHOLE);
    const listing = await poll();

    expect([listing.newest?.name, newestScheduled(listing)?.name]).toEqual(["manual.snap", "a.snap"]);
  });
});

describe("an old snapshot that was packed again today", () => {
  const takenAt = T0 - 1000 * HOUR;
  const old = makeSnapshot({ writtenAt: takenAt });

  it.each([
    ["zstd", zstdCompressSync(old)],
    ["tar", tar([{ name: "vault.snap", content: old }], T0)],
  ])("has its own time inside %s, however many copies there are", async (_, content) => {
    const { put, poll } = verifierOf();
    for (const hours of [1, 2, 3]) put(`${hours}.snap`, content, hours * HOUR);
    const listing = await poll();

    expect([...listing.recent, listing.oldest].map((each) => each && backupTime(each))).toEqual(Array(4).fill(takenAt));
    expect(listing).toMatchObject({ newest: { name: "1.snap" }, verification: { result: "verified" } });
  });

  it("is not the newest backup beside a newer snapshot, and nothing older than that is read", async () => {
    const { put, poll, reads } = verifierOf();
    put("copy.snap", zstdCompressSync(old));
    put("new.snap", makeSnapshot({ index: 99, writtenAt: T0 - 5 * HOUR }), 5 * HOUR);
    put("older.snap", WHOLE, 9 * HOUR);

    expect(await poll()).toMatchObject({
      newest: { name: "new.snap" },
      previous: { name: "older.snap" },
      verification: { index: 99 },
    });
    expect(reads).toEqual(["copy.snap", "new.snap"]);
  });

  it("does not become fresh while its next copy is still to be read", async () => {
    const { put, poll, list, verifier } = verifierOf();
    put("a.snap", zstdCompressSync(old), 24 * HOUR);
    await poll();
    put("b.snap", zstdCompressSync(old));

    expect(lastScheduledTime(verifier.evaluate(list()))).toBe(takenAt);
  });
});
