import { readdir, readFile, rm, utimes, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, it } from "@jest/globals";
import type { AttributionOptions } from "../../src/backup/attribution.ts";
import { createBucketDestination } from "../../src/backup/destinations/bucket.ts";
import { createDirectoryStorage } from "../../src/backup/destinations/directory-storage.ts";
import { createDirectoryDestination } from "../../src/backup/destinations/directory.ts";
import { findLastGood } from "../../src/backup/last-good.ts";
import type { RestoreOwner } from "../../src/backup/origin-check.ts";
import type { SnapshotMetadata } from "../../src/backup/snapshot-metadata.ts";
import { isOneOffName, jobName, manualName, scheduledName } from "../../src/backup/take/names.ts";
import { newestScheduled } from "../../src/vocabulary/backups.ts";
import { packageRoot } from "../../src/lib/package/files.ts";
import { temporaryDirectory } from "../support/temporary-directory.ts";
import { textWith } from "../support/text-matchers.ts";
import { DAY, metadataOf, snapshotOfDay } from "./dated-snapshot.ts";

const { signal } = new AbortController();

const OURS = { cluster: "prod", clusterId: "11111111-0000", address: "https://prod:8200" };
const FOREIGN = { cluster: "prod2", clusterId: "22222222-0000", address: "https://prod2:8200" };
const NAMESAKE = { ...FOREIGN, cluster: "prod" };
const FORMER = { ...OURS, clusterId: "33333333-0000" };
const OWNER: RestoreOwner = { ...OURS, addresses: [OURS.address] };
const SEALED: RestoreOwner = { ...OWNER, clusterId: undefined };

let home: Awaited<ReturnType<typeof temporaryDirectory>>;
beforeEach(async () => void (home = await temporaryDirectory()));
afterEach(async () => await home[Symbol.asyncDispose]());

/** Stores a snapshot of that day; with `taken`, as sealwatch does. Returns its name. */
async function put(name: string, day: number, taken?: Partial<SnapshotMetadata>): Promise<string> {
  const [file, snapshot] = [join(home.path, name), snapshotOfDay(day)];
  await writeFile(file, snapshot);
  await utimes(file, new Date(day * DAY), new Date(day * DAY));
  if (taken !== undefined)
    await writeFile(`${file}.json`, JSON.stringify({ ...JSON.parse(metadataOf(snapshot, "")), ...taken }));
  return name;
}

async function putScheduled(taken: typeof OURS, day: number, nameOf = scheduledName): Promise<string> {
  return await put(nameOf({ ...taken, suffix: ".snap" }, day * DAY), day, taken);
}

describe.each(["directory", "bucket"])("the backups in a %s", (kind) => {
  const open = (owner: RestoreOwner = OWNER, more: Partial<AttributionOptions> = {}) => {
    const options = { name: "nas", suffix: ".snap", owner: async () => owner, ...more };
    return kind === "directory"
      ? createDirectoryDestination({ ...options, directory: home.path })
      : createBucketDestination({ ...options, storage: createDirectoryStorage(home.path) });
  };
  const find = async (owner: RestoreOwner, name?: string) => await findLastGood([open(owner)], { signal, owner, name });

  it.each([
    ["another name", FOREIGN, OWNER],
    ["the same name", NAMESAKE, OWNER],
    ["another name, while this cluster's id is unknown", FOREIGN, SEALED],
  ])("leave out all that a cluster with %s has written", async (_, theirs, owner) => {
    for (let day = 2; day < 12; day++) await putScheduled(theirs, day);
    await putScheduled(theirs, 12, jobName);
    await putScheduled(theirs, 13, manualName);
    await put("weekly.snap", 14, theirs);
    await put(`${theirs.cluster}-latest.snap`, 11);
    const destination = open(owner);

    expect(await destination.list(signal)).toMatchObject({
      objects: 0,
      newest: undefined,
      pointerCurrent: undefined,
      ignored: { counts: { cluster: 13 } },
    });
    expect((await find(owner)).found).toBeUndefined();

    await put("cron.snap", 1);
    expect(await destination.list(signal)).toMatchObject({ objects: 1, newest: { name: "cron.snap" } });
    expect((await find(owner)).found?.key).toBe("cron.snap");
  });

  it("include those that the cluster took under an earlier name", async () => {
    await putScheduled({ ...OURS, cluster: "old-name" }, 1);
    await put("weekly.snap", 2, { ...OURS, cluster: "old-name" });
    expect((await open().list(signal)).objects).toBe(2);
  });

  it("include an outside job's, even with a name like sealwatch's or in the place of a described file", async () => {
    await put("vault-19700102T000000Z-abcdef12.snap", 1);
    await put("vault.snap", 2, { ...FOREIGN, oneOff: true, bytes: 1 });
    const listing = await open().list(signal);
    expect([listing.objects, newestScheduled(listing)?.name]).toEqual([2, "vault.snap"]);
  });

  it("follow a metadata file that arrives after its snapshot, and one that is deleted", async () => {
    const destination = open();
    const counts = [];
    for (const change of [
      async () => await put("x.snap", 1),
      async () => await put("x.snap", 1, FOREIGN),
      async () => await rm(join(home.path, "x.snap.json")),
    ]) {
      await change();
      counts.push((await destination.list(signal)).objects);
    }
    expect(counts).toEqual([1, 0, 1]);
  });

  it.each(["nightly-1.snap", "latest.snap"])("show the job's %s behind any number of one-offs", async (name) => {
    await put(name, 1);
    for (let day = 2; day < 12; day++) await put(`change-${day}.snap`, day, { ...OURS, oneOff: true });
    await put("friday-manual.snap", 12);
    await put("before-upgrade-1970-01-14-000000.snap", 13, OURS);
    const listing = await open().list(signal);

    expect([listing.objects, listing.newest?.modifiedMs, newestScheduled(listing)?.name]).toEqual([13, 13 * DAY, name]);
    expect((await find(OWNER)).found?.at).toBe(13 * DAY);
  });

  it("count the snapshot of a scheduled run, and of a job that runs the command, as the job's", async () => {
    const weekly = await put("weekly.snap", 1, { ...OURS, oneOff: false });
    expect(newestScheduled(await open().list(signal))?.name).toBe(weekly);
    const fromCron = await putScheduled(OURS, 2, jobName);
    expect(newestScheduled(await open().list(signal))?.name).toBe(fromCron);
  });

  it("count no hand-made file as the work of sealwatch's own agent", async () => {
    const scheduled = await putScheduled(OURS, 1);
    await put("backup.snap", 2);
    expect(newestScheduled(await open(OWNER, { hasAgent: true }).list(signal))?.name).toBe(scheduled);
  });

  it("do not include those from before a rebuild, but a restore finds them, with a caution", async () => {
    const former = await putScheduled(FORMER, 1);
    await putScheduled(NAMESAKE, 2);
    await putScheduled(FOREIGN, 3);

    expect((await open().list(signal)).objects).toBe(0);
    expect((await find(OWNER)).found).toMatchObject({ key: former, caution: textWith(FORMER.clusterId) });
    expect((await find(SEALED)).found?.key).toBe(former);

    const rebuilt = await putScheduled(OURS, 4);
    expect((await find(OWNER)).found).toMatchObject({ key: rebuilt, caution: textWith(former) });
    expect((await find(OWNER, former)).found?.key).toBe(former);
  });

  it("give a namesake's snapshot only by its name, and a foreign one never", async () => {
    const [namesake, foreign] = [await putScheduled(NAMESAKE, 1), await putScheduled(FOREIGN, 2)];

    expect(await find(OWNER)).toMatchObject({ found: undefined, passedOver: [textWith(foreign), textWith(namesake)] });
    expect((await find(OWNER, namesake)).found?.caution).toEqual(textWith(NAMESAKE.clusterId));
    expect((await find(OWNER, foreign)).found).toBeUndefined();
  });

  it("are found after a move to new addresses, with neither a store nor a running node", async () => {
    const key = await putScheduled(OURS, 1);
    expect((await find({ ...SEALED, addresses: ["https://new:8200"] })).found?.key).toBe(key);
  });
});

describe("the snapshots of the shipped runbooks", () => {
  it("have names that mark them as one-offs, also if a person saves them without metadata", async () => {
    const folder = join(packageRoot, "runbooks");
    const files = (await readdir(folder, { recursive: true })).filter((file) => /(?<![.]test)[.]yaml$/u.test(file));
    const texts = await Promise.all(files.map(async (file) => await readFile(join(folder, file), "utf8")));
    const starts = texts.flatMap((text) => [...text.matchAll(/name: ["']([a-z-]+)\$\{.*[.]snap["']/gu)]);

    expect(starts.length).toBeGreaterThan(3);
    expect(starts.filter(([, start]) => !isOneOffName(`${start}2026`))).toEqual([]);
  });
});
