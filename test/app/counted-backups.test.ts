import { mkdir, utimes, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { afterEach, beforeEach, describe, expect, it } from "@jest/globals";
import { openDestinationClient } from "../../src/app/backups.ts";
import { findLastGood } from "../../src/backup/last-good.ts";
import { readSnapshot } from "../../src/backup/read-snapshot.ts";
import { loadConfig } from "../../src/config/load.ts";
import { summarizeListing } from "../../src/diagnosis/facts/backups.ts";
import { DAY, snapshotOfDay } from "../backup/dated-snapshot.ts";
import { inPieces, makeSnapshot, realSnapshot } from "../backup/make-snapshot.ts";
import { temporaryDirectory } from "../support/temporary-directory.ts";

const { signal } = new AbortController();

let home: Awaited<ReturnType<typeof temporaryDirectory>>;
beforeEach(async () => {
  home = await temporaryDirectory();
  await mkdir(join(home.path, "nas"));
});
afterEach(async () => await home[Symbol.asyncDispose]());

async function put(name: string, content: Buffer, modifiedMs: number): Promise<void> {
  const file = join(home.path, "nas", name);
  await writeFile(file, content);
  await utimes(file, new Date(modifiedMs), new Date(modifiedMs));
}

/** One cluster for each of these settings, all with their backups in one directory. */
async function open(...settings: readonly object[]) {
  const clusters = settings.map((each, at) => ({
    name: `c${at}`,
    nodes: [{ name: "vault-0", address: `https://c${at}.example:8200` }],
    backups: [{ name: "nas", directory: "nas", ...each }],
  }));
  const file = join(home.path, "sealwatch.yaml");
  await writeFile(file, JSON.stringify({ clusters, store: { path: "store.db" } }));
  const loading = await loadConfig({ file, env: {} });
  if (!loading.ok) throw new Error(JSON.stringify(loading.findings));
  return loading.config.clusters.flatMap(({ backups }) =>
    backups.map((each) => openDestinationClient(each, { env: {} })),
  );
}

async function newestOf(...settings: readonly object[]) {
  const listings = await Promise.all((await open(...settings)).map(async ({ list }) => await list(signal)));
  return listings.map((listing) => ({ name: listing.newest?.name, ...summarizeListing(listing) }));
}

describe("the age of a backup", () => {
  it.each([
    [".snap", snapshotOfDay(1)],
    [".snap.gz", gzipSync(snapshotOfDay(1))],
  ])("is that of the snapshot in a %s file that was copied again today", async (suffix, content) => {
    await put(`vault${suffix}`, content, 30 * DAY);
    expect(await newestOf({ suffix })).toMatchObject([{ newestAt: DAY }]);
  });

  it.each(["vault-1.21.4-awskms", "vault-2.0.1-transit", "openbao-2.7.2-static"] as const)(
    "is that of the snapshot in a copy of what %s wrote",
    async (name) => {
      const { writtenAt = Number.NaN } = await readSnapshot(inPieces(realSnapshot(name), 4096), { signal });
      await put("vault.snap", realSnapshot(name), writtenAt + 30 * DAY);
      expect(await newestOf({})).toMatchObject([{ newestAt: writtenAt }]);
    },
  );

  it("decides which backup is the newest, and whether the job still works", async () => {
    await put("old.snap", snapshotOfDay(1), 30 * DAY);
    await put("new.snap", snapshotOfDay(5), 5 * DAY);
    expect(await newestOf({})).toMatchObject([{ name: "new.snap", newestAt: 5 * DAY }]);

    await put("manual.snap", snapshotOfDay(9), 9 * DAY);
    await put("new.snap", snapshotOfDay(5), 31 * DAY);
    expect(await newestOf({})).toMatchObject([{ name: "manual.snap", newestAt: 9 * DAY, job: { at: 5 * DAY } }]);
  });

  it.each([
    ["has no time", makeSnapshot()],
    ["is dated later than its file", snapshotOfDay(40)],
    ["took a minute to write", makeSnapshot({ writtenAt: 30 * DAY - 60_000 })],
  ])("is that of the file if the snapshot %s", async (_, content) => {
    await put("vault.snap", content, 30 * DAY);
    expect(await newestOf({})).toMatchObject([{ newestAt: 30 * DAY }]);
  });
});

describe("an outside job's snapshots in a place that two clusters share", () => {
  it("belong to the cluster with the longer prefix", async () => {
    await put("prod-1.snap", snapshotOfDay(1), DAY);
    await put("prod2-9.snap", snapshotOfDay(9), 9 * DAY);
    await put("prod2-19700110T000000Z-abcdef12.snap", snapshotOfDay(8), 8 * DAY);
    expect(await newestOf({ prefix: "prod" }, { prefix: "prod2" })).toMatchObject([
      { newestAt: DAY },
      { newestAt: 9 * DAY },
    ]);
  });

  it("belong to that cluster if they are only its `latest`", async () => {
    await put("stage-latest.snap", snapshotOfDay(9), 9 * DAY);
    expect(await newestOf({}, { prefix: "stage-" })).toMatchObject([{ newestAt: undefined }, { newestAt: 9 * DAY }]);
  });

  it("count for neither if nothing tells them apart, and are restored only by name", async () => {
    await put("vault.snap", snapshotOfDay(9), 9 * DAY);
    const ignored = expect.stringContaining("vault.snap");
    expect(await newestOf({}, {})).toMatchObject([
      { newestAt: undefined, ignored },
      { newestAt: undefined, ignored },
    ]);

    const first = (await open({}, {})).slice(0, 1);
    expect((await findLastGood(first, { signal })).found).toBeUndefined();
    expect((await findLastGood(first, { signal, name: "vault.snap" })).found?.key).toBe("vault.snap");
  });

  it("are not those of a cluster whose snapshots sealwatch takes", async () => {
    await put("vault.snap", snapshotOfDay(9), 9 * DAY);
    expect(await newestOf({ take: { every: "6h", token: { env: "TOKEN" } } }, {})).toMatchObject([
      { newestAt: undefined },
      { newestAt: 9 * DAY },
    ]);
  });
});
