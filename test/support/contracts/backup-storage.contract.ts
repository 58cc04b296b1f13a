import { createHash } from "node:crypto";
import { buffer } from "node:stream/consumers";
import { describe, expect, it } from "@jest/globals";
import * as fc from "fast-check";
import type { StorageDestination } from "../../../src/backup/destination-client.ts";
import { NoSuchObject } from "../../../src/cloud/object-failures.ts";
import { waitFor } from "../../../src/demo/wait-for.ts";
import { inPieces } from "../../backup/make-snapshot.ts";
import { backupDestinationContract, type DestinationFixture as ListingFixture } from "./backup-destination.contract.ts";

/** An empty destination without a prefix, and ways to reach it that do not pass through the code under test. */
export type StorageFixture = ListingFixture & {
  readonly destination: StorageDestination;
  /** Counts the unfinished uploads. Absent if the server can neither list nor remove them. */
  readonly unfinished?: () => Promise<number>;
};

type Open = () => Promise<StorageFixture>;

const options = { signal: new AbortController().signal };

/**
 * The contract of every destination with storage. `largeBytes` is a size that the storage sends in more than one part,
 * so that writes also break after the server has received something.
 */
export function backupStorageContract(
  open: (suffix: string) => Promise<StorageFixture>,
  { largeBytes = 300_000 } = {},
): void {
  backupDestinationContract(open);
  describe("as a storage", () => {
    const openFixture = async () => await open(".snap");
    const large = createHash("shake256", { outputLength: largeBytes }).digest();
    reading(openFixture);
    writing(openFixture, large);
    brokenWrites(openFixture, large);
    pointing(openFixture);
    removing(openFixture, large);
  });
}

function use({ destination: { storage } }: StorageFixture) {
  return {
    storage,
    write: async (key: string, content: string | Buffer) =>
      await storage.write(key, inPieces(Buffer.from(content), 70_001), options),
    text: async (key: string) => (await buffer(storage.read(key, options))).toString(),
    keys: async (more: { readonly from?: string } = {}) => {
      const keys: string[] = [];
      for await (const page of storage.pages({ ...options, ...more })) keys.push(...page.map(({ name }) => name));
      return keys.toSorted();
    },
  };
}

function reading(open: Open): void {
  it("pages through every object, and leaves out none from a given key on", async () => {
    await using fixture = await open();
    const names = ["README", "a.snap", "a.snap.json", "b.snap", "b0", "c.snap", "d.snap"];
    for (const name of names) await fixture.put(name, 10);

    expect(await use(fixture).keys()).toEqual(names);
    expect((await use(fixture).keys({ from: "b.snap" })).slice(-4)).toEqual(names.slice(3));
  });

  it("reads a range", async () => {
    await using fixture = await open();
    const { storage, write } = use(fixture);
    await write("a.snap", "0123456789");
    const read = async (start: number, length: number) =>
      (await buffer(storage.read("a.snap", { ...options, range: { start, length } }))).toString();

    expect([await read(0, 3), await read(4, 1), await read(6, 4)]).toEqual(["012", "4", "6789"]);
  });

  it("says which object is missing", async () => {
    await using fixture = await open();

    const reading = use(fixture).text("a.snap");

    await expect(reading).rejects.toBeInstanceOf(NoSuchObject);
    await expect(reading).rejects.toThrow(/^cannot .*a[.]snap.*: .+; .+/u);
  });

  it("says that the destination is missing, for reading and for writing", async () => {
    await using fixture = await open();
    await fixture.remove();

    await expect(use(fixture).text("a.snap")).rejects.toMatchObject({ reason: "not-found" });
    await expect(use(fixture).write("a.snap", "text")).rejects.toMatchObject({ reason: "not-found" });
  });
}

function writing(open: Open, large: Buffer): void {
  it("gives back what was written: nothing, a little under an odd name, and much", async () => {
    await using fixture = await open();
    const { storage, write, text, keys } = use(fixture);
    await write("empty", "");
    await write(storage.keyOf("März 03:00+01 %41&#.snap"), "little");
    await write("much.snap", large);

    expect(await keys()).toEqual(["März 03:00+01 %41&#.snap", "empty", "much.snap"]);
    expect([await text("empty"), await text("März 03:00+01 %41&#.snap")]).toEqual(["", "little"]);
    expect((await buffer(storage.read("much.snap", options))).equals(large)).toBe(true);
    expect((await fixture.unfinished?.()) ?? 0).toBe(0);
  });

  it("replaces no object, not even one that came during the write", async () => {
    await using fixture = await open();
    const { storage, write, text } = use(fixture);
    await write("a.snap", "first");
    const overtaken = async function* (): AsyncGenerator<Uint8Array> {
      yield Buffer.from("second");
      await write("b.snap", "first");
    };

    const refused = { reason: "refused", message: expect.stringMatching(/[ab][.]snap/u) };
    await expect(write("a.snap", "second")).rejects.toMatchObject(refused);
    await expect(storage.write("b.snap", overtaken(), options)).rejects.toMatchObject(refused);

    expect([await text("a.snap"), await text("b.snap")]).toEqual(["first", "first"]);
    expect((await fixture.unfinished?.()) ?? 0).toBe(0);
  });
}

function brokenWrites(open: Open, large: Buffer): void {
  /** Breaks a write before the first byte, after the last, and at random bytes between them. */
  const atAnyByte = async (breakAt: (fixture: StorageFixture, sent: AsyncIterable<Uint8Array>) => Promise<void>) => {
    await using fixture = await open();
    const nothingAppears = fc.property(fc.noBias(fc.nat(large.length)), async (bytes) => {
      await breakAt(fixture, inPieces(large.subarray(0, bytes), 70_001));
      expect(await use(fixture).keys()).toEqual([]);
      expect((await fixture.unfinished?.()) ?? 0).toBe(0);
    });
    await fc.assert(nothingAppears, { numRuns: 5, examples: [[0], [large.length]], endOnFailure: true });
    await use(fixture).write("a.snap", "the name is still free");
  };

  it("keeps nothing of content that fails at any byte, and throws its error unchanged", async () => {
    await atAnyByte(async ({ destination: { storage } }, sent) => {
      const error = new Error("the source broke");
      const failing = async function* (): AsyncGenerator<Uint8Array> {
        yield* sent;
        throw error;
      };
      await expect(storage.write("a.snap", failing(), options)).rejects.toBe(error);
    });
  });

  it("keeps nothing of a write that is aborted at any byte, even if its content then ends as usual", async () => {
    await atAnyByte(async ({ destination: { storage } }, sent) => {
      const stop = new AbortController();
      const aborting = async function* (): AsyncGenerator<Uint8Array> {
        yield* sent;
        stop.abort();
      };
      await expect(storage.write("a.snap", aborting(), stop)).rejects.toMatchObject({ reason: "aborted" });
    });
  });
}

function pointing(open: Open): void {
  it("points latest to one backup after another", async () => {
    await using fixture = await open();
    const { storage, write, text } = use(fixture);
    const [first, second] = ["1".repeat(2000), "2".repeat(3000)];
    await write("1 +%41.snap", first);
    await storage.point("latest.snap", "1 +%41.snap", options);
    await write("2.snap", second);
    expect(await text("latest.snap")).toBe(first);

    await storage.point("latest.snap", "2.snap", options);

    expect(await text("latest.snap")).toBe(second);
    expect(await fixture.destination.list(options.signal)).toMatchObject({ objects: 2, pointerCurrent: true });
  });

  it("leaves latest as it is if the target is missing", async () => {
    await using fixture = await open();
    const { storage, write, text } = use(fixture);
    await write("1.snap", "first");
    await storage.point("latest.snap", "1.snap", options);

    await expect(storage.point("latest.snap", "2.snap", options)).rejects.toMatchObject({ reason: "not-found" });

    expect(await text("latest.snap")).toBe("first");
  });
}

function removing(open: Open, large: Buffer): void {
  it("removes one object, and does not mind if it is gone already", async () => {
    await using fixture = await open();
    for (const name of ["a.snap", "a.snap.json"]) await fixture.put(name);

    await use(fixture).storage.remove("a.snap", options);
    await use(fixture).storage.remove("a.snap", options);

    expect(await use(fixture).keys()).toEqual(["a.snap.json"]);
  });

  it("removes what a write left behind only if it is ours and old enough, and no finished object", async () => {
    await using fixture = await open();
    const { storage, keys } = use(fixture);
    for (const name of ["a.snap", "theirs.snap.tmp"]) await fixture.put(name);
    const [reached, killed] = [Promise.withResolvers<void>(), Promise.withResolvers<never>()];
    const stuck = async function* (): AsyncGenerator<Uint8Array> {
      yield large;
      reached.resolve();
      await killed.promise;
    };
    const writing = storage.write("b.snap", stuck(), options);
    await reached.promise;
    const { unfinished } = fixture;
    if (unfinished) await waitFor("the write", async () => ((await unfinished()) === 1 ? true : undefined));
    const leftAfter = async (before: number, isOurs: (key: string) => boolean) => {
      await storage.removeUnfinished({ ...options, before, isOurs });
      return await unfinished?.();
    };
    const later = Date.now() + 3_600_000;

    const left = [
      await leftAfter(0, () => true),
      await leftAfter(later, (key) => key !== "b.snap"),
      await leftAfter(later, (key) => key === "b.snap"),
    ];

    killed.reject(new Error("killed"));
    await expect(writing).rejects.toThrow("killed");
    expect(left).toEqual(unfinished ? [1, 1, 0] : [undefined, undefined, undefined]);
    expect(await keys()).toEqual(["a.snap", "theirs.snap.tmp"]);
  });
}
