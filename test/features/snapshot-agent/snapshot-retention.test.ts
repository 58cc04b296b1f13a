import { mkdir, readdir, symlink, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { describe, expect, it } from "@jest/globals";
import { damaged, metadataOf, snapshotOfDay } from "../../backup/dated-snapshot.ts";
import { ID } from "./job.ts";
import { temporaryDirectory } from "../../support/temporary-directory.ts";
import { call } from "../../cli/captured-io.ts";

const HOURLY = { name: "hourly", directory: "backups", take: { every: "1h", keep: { last: 2 } } };

/** The folder has four snapshots of version 1.0.0, of which the newest is corrupt. */
async function preview(backups: readonly object[], ...args: string[]) {
  await using home = await temporaryDirectory();
  const at = (name: string) => join(home.path, name);
  for (const folder of ["backups", "other"]) await mkdir(at(folder));
  await symlink("backups", at("link"));
  for (const day of [1, 2, 3, 4]) {
    const [file, content] = [at(`backups/prod-2026010${day}T000000Z-1f0c9a7e.snap`), snapshotOfDay(day)];
    await writeFile(file, day === 4 ? damaged(content) : content);
    await writeFile(`${file}.json`, metadataOf(content, ID));
  }
  const nodes = [{ name: "a", address: "https://vault.invalid" }];
  const clusters = [{ name: "prod", clusterId: ID, nodes, token: { env: "TOKEN" }, backups }];
  await writeFile(at("sealwatch.yaml"), JSON.stringify({ store: { path: "s.db" }, clusters }));
  const result = await call(["snapshot", "retention", "--config", at("sealwatch.yaml"), ...args]);
  expect(await readdir(at("backups"))).toHaveLength(8);
  return result;
}

describe("sealwatch snapshot retention", () => {
  it("says what would go and why the rest stays, also in a directory with `verify: false`", async () => {
    expect((await preview([{ ...HOURLY, verify: false }])).out.split("\n")).toEqual([
      "keep    prod-20260104T000000Z-1f0c9a7e.snap  corrupt  last",
      "keep    prod-20260103T000000Z-1f0c9a7e.snap  intact   last",
      "remove  prod-20260102T000000Z-1f0c9a7e.snap  unread",
      "remove  prod-20260101T000000Z-1f0c9a7e.snap  unread",
      "hourly: after its next snapshot, it would remove 2 of 4.",
    ]);
  });

  it.each([
    ["backups/", { days: 90 }, 0],
    ["link", { days: 90 }, 0],
    ["backups", { dyas: 90 }, 0],
    ["other", { days: 90 }, 2],
  ])("beside a destination in %s with %j, would remove %i", async (directory, keep, count) => {
    const daily = { name: "daily", directory, take: { every: "1d", keep } };
    expect((await preview([HOURLY, daily], "--from", "hourly")).out).toContain(`would remove ${count} of 4`);
  });

  it("refuses an unknown destination", async () => {
    expect(await preview([HOURLY], "--from", "hourli")).toMatchObject({
      code: 2,
      err: expect.stringContaining('"hourly"'),
    });
  });
});
