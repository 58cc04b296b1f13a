import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { describe, expect, it } from "@jest/globals";
import { openDestinationClient } from "../../src/app/backups.ts";
import { createBucketDestination } from "../../src/backup/destinations/bucket.ts";
import { Backup } from "../../src/config/sections/backup/backup.ts";
import { temporaryDirectory } from "../support/temporary-directory.ts";
import { makeSnapshot, tar } from "./make-snapshot.ts";

const { signal } = new AbortController();
const NAMES = ["a.snap", "bao_2026-11-22-0300.SNAPSHOT", "latest.snapshot", "b.snapshot.tmp", "b.snapshot.json"];

describe("the names that count as backups", () => {
  it.each([
    [undefined, ["a.snap", "bao_2026-11-22-0300.SNAPSHOT"]],
    [".snap", ["a.snap"]],
    [".snapshot", ["bao_2026-11-22-0300.SNAPSHOT"]],
  ])("with the suffix %s are %j, in a directory and in a bucket", async (suffix, counted) => {
    await using folder = await temporaryDirectory();
    for (const [index, name] of NAMES.entries())
      await writeFile(join(folder.path, name), makeSnapshot({ index: index + 1 }));
    const backup = Backup.parse({ name: "disk", directory: folder.path, suffix });
    const directory = openDestinationClient(backup, { env: {} });

    for (const destination of [directory, createBucketDestination({ ...backup, storage: directory.storage })]) {
      const { recent, ignored } = await destination.list(signal);
      expect(recent.map(({ name }) => name).toSorted()).toEqual(counted);
      expect(ignored === undefined).toBe(suffix === undefined);
    }
  });

  it("include a tar beside plain snapshots, although it begins with text", async () => {
    await using folder = await temporaryDirectory();
    await writeFile(join(folder.path, "a.snap"), makeSnapshot());
    await writeFile(
      join(folder.path, "b.snap"),
      tar([{ name: "vault-2026-11-22-0300.snap", content: makeSnapshot() }]),
    );

    const listing = await openDestinationClient(Backup.parse({ name: "disk", directory: folder.path }), {
      env: {},
    }).list(signal);

    expect(listing).toMatchObject({ objects: 2, partialObjects: 0 });
  });
});
