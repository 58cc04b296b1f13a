import { mkdir, utimes, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, it } from "@jest/globals";
import { findLastGood, type LastGoodSearch } from "../../src/backup/last-good.ts";
import type { DestinationClient, StorageDestination } from "../../src/backup/destination-client.ts";
import { createDirectoryDestination } from "../../src/backup/destinations/directory.ts";
import { FailureError } from "../../src/lib/failure.ts";
import { temporaryDirectory } from "../support/temporary-directory.ts";
import { textWith } from "../support/text-matchers.ts";
import { damaged, DAY, metadataOf, snapshotOfDay } from "./dated-snapshot.ts";

let home: Awaited<ReturnType<typeof temporaryDirectory>>;
beforeEach(async () => void (home = await temporaryDirectory()));
afterEach(async () => await home[Symbol.asyncDispose]());

/** Each file has its content and the day on which it was stored. */
async function destinationWith(
  name: string,
  files: Record<string, [Buffer | string, number]>,
): Promise<StorageDestination> {
  const directory = join(home.path, name);
  await mkdir(directory);
  for (const [file, [content, day]] of Object.entries(files)) {
    await writeFile(join(directory, file), content);
    await utimes(join(directory, file), new Date(day * DAY), new Date(day * DAY));
  }
  return createDirectoryDestination({ name, directory, suffix: ".snap" });
}

async function find(destinations: readonly DestinationClient[], search: Partial<LastGoodSearch> = {}) {
  const { found, ...rest } = await findLastGood(destinations, { signal: new AbortController().signal, ...search });
  return { ...rest, found: found && `${found.destination}: ${found.key}`, facts: found };
}

const DENIED = new FailureError({ reason: "denied", retryable: false, message: "cannot read it: access denied" });

describe("the last good snapshot", () => {
  it("is the newest of all destinations, and older damage is not mentioned", async () => {
    const near = await destinationWith("near", { "1.snap": [snapshotOfDay(1), 1], "2.snap": ["", 2] });
    const far = await destinationWith("far", {
      "3.snap": [snapshotOfDay(3), 3],
      "2.snap": [damaged(snapshotOfDay(2)), 2],
    });
    expect(await find([near, far])).toMatchObject({
      found: "far: 3.snap",
      facts: { at: 3 * DAY, read: { index: 300 }, metadata: undefined },
      passedOver: [],
      unread: [],
    });
  });

  it("is not a fresh copy of an old snapshot", async () => {
    const near = await destinationWith("near", { "new.snap": [snapshotOfDay(5), 5] });
    const far = await destinationWith("far", { "old.snap": [snapshotOfDay(1), 9] });
    expect((await find([near, far])).found).toBe("near: new.snap");
  });

  it("is the one before those that are damaged, and each of them is named with why", async () => {
    const destination = await destinationWith("near", {
      "1.snap": [snapshotOfDay(1), 1],
      "2.snap": [damaged(snapshotOfDay(2)), 2],
      "3.snap": [snapshotOfDay(3).subarray(0, 9000), 3],
      "4.snap": ["", 4],
    });
    expect(await find([destination])).toMatchObject({
      found: "near: 1.snap",
      passedOver: [
        "near: 4.snap is empty",
        "near: 3.snap is truncated",
        expect.stringMatching(/^near: 2.snap is damaged: /u),
      ],
      unread: [],
    });
  });

  it("is another destination's copy of a damaged one", async () => {
    const near = await destinationWith("near", {
      "1.snap": [snapshotOfDay(1), 1],
      "2.snap": [damaged(snapshotOfDay(2)), 2],
    });
    const far = await destinationWith("far", { "2.snap": [snapshotOfDay(2), 2] });
    expect((await find([near, far])).found).toBe("far: 2.snap");
  });

  it("is found beside a destination that cannot be listed, which is not called empty", async () => {
    const near = await destinationWith("near", { "1.snap": [snapshotOfDay(1), 1] });
    const far = createDirectoryDestination({ name: "far", directory: join(home.path, "unmounted"), suffix: ".snap" });
    expect(await find([far, near])).toMatchObject({
      found: "near: 1.snap",
      unread: [expect.stringMatching(/^far: cannot list backups in .*ENOENT/u)],
    });
  });

  it("does not call a file damaged when its download breaks off, and says so once for its destination", async () => {
    const { storage, ...destination } = await destinationWith("far", {
      "1.snap": [snapshotOfDay(1), 1],
      "2.snap": [snapshotOfDay(2), 2],
    });
    const read = async function* (): AsyncGenerator<Uint8Array> {
      yield snapshotOfDay(2).subarray(0, 17_000);
      throw DENIED;
    };
    expect(await find([{ ...destination, storage: { ...storage, read } }])).toMatchObject({
      found: undefined,
      passedOver: [],
      unread: ["far: cannot read it: access denied"],
    });
  });

  it("does not call an encrypted file damaged", async () => {
    const encrypted = Buffer.concat([Buffer.from("age-encryption.org/v1\n"), snapshotOfDay(2)]);
    const destination = await destinationWith("near", { "1.snap": [snapshotOfDay(1), 1], "2.snap": [encrypted, 2] });
    expect(await find([destination])).toMatchObject({
      found: "near: 1.snap",
      passedOver: [],
      unread: [expect.stringMatching(/^near: cannot verify 2.snap: .*encrypt/u)],
    });
  });

  it("says what it did not try when it finds none: older files, other suffixes, and destinations without files", async () => {
    const days = [2, 3, 4, 5, 6, 7, 8, 9].map((day) => [`${day}.snap`, [damaged(snapshotOfDay(day)), day]]);
    const near = await destinationWith("near", { "1.snap": [snapshotOfDay(1), 1], ...Object.fromEntries(days) });
    const far = await destinationWith("far", { "1.snap.gpg": [snapshotOfDay(1), 1] });
    const { found, unread } = await find([near, far, { name: "job", list: near.list }]);
    expect(found).toBeUndefined();
    expect(unread).toEqual([
      textWith("near", "older", "not tried"),
      textWith("far", "1 file", ".snap", '"1.snap.gpg"'),
      textWith("job", "only reports"),
    ]);
    expect((await find([near, far], { name: "1.snap" })).found).toBe("near: 1.snap");
  });

  it("is never another one than that which was named", async () => {
    const destination = await destinationWith("near", {
      "1.snap": [damaged(snapshotOfDay(1)), 1],
      "2.snap": [snapshotOfDay(2), 2],
    });
    expect(await find([destination], { name: "1.snap" })).toMatchObject({
      found: undefined,
      passedOver: { length: 1 },
    });
    expect(await find([destination], { name: "3.snap" })).toMatchObject({
      found: undefined,
      passedOver: [],
      unread: [],
    });
  });

  it("takes a name with or without the prefix of its bucket", async () => {
    const { storage, ...destination } = await destinationWith("far", { "prod-1.snap": [snapshotOfDay(1), 1] });
    const bucket = { ...destination, storage: { ...storage, keyOf: (name: string) => `prod-${name}` } };
    for (const name of ["1.snap", "prod-1.snap"])
      expect((await find([bucket], { name })).found).toBe("far: prod-1.snap");
  });

  it("comes only from the destination that was named", async () => {
    const near = await destinationWith("near", { "2.snap": [snapshotOfDay(2), 2] });
    const far = await destinationWith("far", { "1.snap": [snapshotOfDay(1), 1] });
    expect((await find([near, far], { destination: "far" })).found).toBe("far: 1.snap");
    await expect(find([near, far], { destination: "naer" })).rejects.toThrow(/no destination has this name.*near/u);
  });

  it("is not another cluster's, and has the metadata that describes it", async () => {
    const destination = await destinationWith("shared", {
      "1.snap": [snapshotOfDay(1), 1],
      "1.snap.json": [metadataOf(snapshotOfDay(1), "ours"), 1],
      "2.snap": [snapshotOfDay(2), 2],
      "2.snap.json": [metadataOf(snapshotOfDay(2), "theirs"), 2],
    });
    expect(await find([destination], { owner: { cluster: "prod", clusterId: "ours", addresses: [] } })).toMatchObject({
      facts: { key: "1.snap", metadata: { clusterId: "ours", version: "2.7.2" } },
      passedOver: [textWith("shared", "2.snap", "id theirs", "ours")],
    });
  });

  it.each([
    ["is damaged", "{"],
    ["describes another file", metadataOf(snapshotOfDay(2), "ours")],
  ])("does without metadata that %s", async (_, metadata) => {
    const destination = await destinationWith("near", {
      "1.snap": [snapshotOfDay(1), 1],
      "1.snap.json": [metadata, 1],
    });
    expect((await find([destination])).facts).toMatchObject({ key: "1.snap", metadata: undefined });
  });

  it("is not said to be missing when the search was stopped", async () => {
    const destination = await destinationWith("near", { "1.snap": [snapshotOfDay(1), 1] });
    for (const name of [undefined, "1.snap"])
      await expect(find([destination], { name, signal: AbortSignal.abort() })).rejects.toMatchObject({
        reason: "aborted",
      });
  });
});
