import { describe, expect, it } from "@jest/globals";
import * as fc from "fast-check";
import type { BackupListing } from "../../src/backup/listing.ts";
import { createBucketDestination } from "../../src/backup/destinations/bucket.ts";
import { listedBucket } from "./listed-bucket.ts";

const MINUTE = 60_000;
const never = new AbortController().signal;
const dated = (at: number): string => `vault-${new Date(at).toISOString()}.snap`;

/** 1000 backups in ten pages, one every ten minutes up to now, and a `latest` that sorts before them. */
async function createFixture(nameOf = dated) {
  const bucket = listedBucket(100);
  let now = Date.UTC(2026, 10, 30, 23, 50);
  for (let at = 0; at < 1000; at += 1) bucket.put(nameOf(now - at * 10 * MINUTE), now - at * 10 * MINUTE);
  bucket.put("latest.snap", now);
  const options = { name: "s3", suffix: ".snap", storage: bucket.storage };
  const destination = createBucketDestination({ ...options, clock: { now: () => now } });
  await destination.list(never);
  return {
    ...bucket,
    now: () => now,
    pass: (minutes: number) => void (now += minutes * MINUTE),
    take: () => bucket.put(nameOf(now), now),
    backups: () =>
      [...bucket.objects.keys()].filter((name) => name.startsWith("vault-") && name.endsWith(".snap")).sort(),
    full: async () => await createBucketDestination(options).list(never),
    list: async () => {
      const before = bucket.pagesRead();
      const listing = await destination.list(never);
      return { listing, isFull: bucket.pagesRead() - before >= Math.ceil(bucket.objects.size / 100) };
    },
  };
}
type Fixture = Awaited<ReturnType<typeof createFixture>>;

describe("the listing of a large bucket whose keys sort by time", () => {
  it("reads only the last keys and the pointer, and still counts everything", async () => {
    const on = await createFixture();
    on.pass(10);
    on.take();

    const before = on.pagesRead();
    const { listing } = await on.list();

    expect(on.pagesRead() - before).toBe(4);
    expect(listing).toMatchObject({ objects: 1001, newest: { name: dated(on.now()) }, pointerCurrent: false });
    on.put("latest.snap", on.now());
    expect(await on.list()).toEqual({ isFull: false, listing: await on.full() });
  });

  it("sees within an hour that old backups were removed", async () => {
    const on = await createFixture();
    for (const name of on.backups().slice(0, 10)) on.objects.delete(name);
    const counts = [];
    for (let taken = 1; taken <= 6; taken += 1) {
      on.pass(10);
      on.take();
      counts.push((await on.list()).listing.objects - taken);
    }

    expect(counts).toEqual([1000, 1000, 1000, 1000, 1000, 990]);
  });

  it("lists everything when all the last keys were removed, and claims none of the older ones unseen", async () => {
    const on = await createFixture();
    for (const name of on.backups().slice(500)) on.objects.delete(name);

    expect(await on.list()).toEqual({ isFull: true, listing: await on.full() });
  });

  it("lists everything once the next backup is overdue, because it may have a key that sorts earlier", async () => {
    const on = await createFixture(
      (at) =>
        `vault-${new Date(at).toLocaleString("de", { timeZone: "UTC", dateStyle: "short", timeStyle: "short" })}.snap`,
    );
    on.pass(10);
    on.take();
    expect((await on.list()).isFull).toBe(false);
    on.pass(6);

    expect((await on.list()).listing.newest?.name).toBe("vault-01.12.26, 00:00.snap");
    expect((await on.list()).isFull).toBe(true);
  });

  it("lists everything from the moment a later key has an earlier time", async () => {
    const on = await createFixture();
    on.put("vault-old.snap", 0);

    expect([(await on.list()).isFull, (await on.list()).isFull]).toEqual([true, true]);
  });
});

type Change = (on: Fixture) => void;

const removing =
  (pick: (names: string[]) => string[]): Change =>
  (on) => {
    for (const name of pick(on.backups())) on.objects.delete(name);
  };

/** What happens among the last keys and to the pointer. */
const recentChange = fc.oneof(
  fc.integer({ min: 1, max: 12 }).map((minutes): Change => (on) => {
    on.pass(minutes);
    on.take();
  }),
  fc.constantFrom(".json", ".tmp", ".log").map(
    (ending): Change =>
      (on) =>
        on.put(dated(on.now()) + ending, on.now()),
  ),
  fc.constant<Change>((on) => on.put(dated(on.now() + 1), on.now() + 1, 10)),
  fc.constant<Change>((on) => on.objects.has("latest.snap") && on.put("latest.snap", on.now())),
  fc.constant<Change>((on) => on.objects.delete("latest.snap")),
  fc.integer({ min: 1, max: 12 }).map((count) => removing((names) => names.slice(-count))),
);

const anyRemoval = fc
  .tuple(fc.nat(1000), fc.nat(1000))
  .map(([from, count]) => removing((names) => names.slice(from, from + count)));

async function agreesWithFullListing(change: fc.Arbitrary<Change>, part: (listing: BackupListing) => unknown) {
  let incremental = 0;
  const agrees = fc.property(fc.array(change, { minLength: 1, maxLength: 8 }), async (changes) => {
    const on = await createFixture();
    for (const apply of changes) {
      apply(on);
      const { listing, isFull } = await on.list();
      expect(part(listing)).toEqual(part(await on.full()));
      if (!isFull) incremental += 1;
    }
  });
  await fc.assert(agrees, { numRuns: 40 });
  expect(incremental).toBeGreaterThan(0);
}

describe("an incremental listing", () => {
  it("equals the full one, whatever happens among the recent keys", async () => {
    await agreesWithFullListing(recentChange, (listing) => listing);
  });

  it("names the same newest backups as the full one, whatever is removed", async () => {
    const unlagged = ({ newest, previous, recent, brokenSince, pointerCurrent }: BackupListing) => [
      newest,
      previous,
      recent,
      brokenSince,
      pointerCurrent,
    ];
    await agreesWithFullListing(fc.oneof(recentChange, anyRemoval), unlagged);
  });
});
