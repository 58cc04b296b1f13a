import { link, mkdir, readdir, rm, symlink, utimes, writeFile } from "node:fs/promises";
import path from "node:path";
import { buffer } from "node:stream/consumers";
import { describe, expect, it } from "@jest/globals";
import { createDirectoryDestination } from "../../src/backup/destinations/directory.ts";
import type { BackupListing } from "../../src/backup/listing.ts";
import { backupStorageContract, type StorageFixture } from "../support/contracts/backup-storage.contract.ts";
import { temporaryDirectory } from "../support/temporary-directory.ts";
import { inOrder, textWith } from "../support/text-matchers.ts";
import { wholeSnapshot } from "./make-snapshot.ts";

const never = new AbortController().signal;

const list = async (directory: string): Promise<BackupListing> =>
  await createDirectoryDestination({ name: "nfs", directory, suffix: ".snap" }).list(never);

/** Writes a file of `bytes` bytes, with a modification time `minutes` from now. */
async function put(directory: string, name: string, { bytes = 2000, minutes = 0 } = {}): Promise<void> {
  const file = path.join(directory, name);
  await writeFile(file, "x".repeat(bytes));
  const time = Date.now() / 1000 + minutes * 60;
  await utimes(file, time, time);
}

async function openFixture(suffix: string): Promise<StorageFixture> {
  const directory = await temporaryDirectory();
  let minutes = 0;
  return {
    destination: createDirectoryDestination({ name: "nfs", directory: directory.path, suffix }),
    put: async (name, bytes = 2000) => await put(directory.path, name, { bytes, minutes }),
    tick: async () => {
      minutes += 1;
      await Promise.resolve();
    },
    copy: async (from, to) => await link(path.join(directory.path, from), path.join(directory.path, to)),
    unfinished: async () => (await readdir(directory.path)).filter((name) => /-[0-9a-f]{12}[.]tmp$/u.test(name)).length,
    remove: async () => await rm(directory.path, { recursive: true }),
    [Symbol.asyncDispose]: async () => await directory[Symbol.asyncDispose](),
  };
}

describe("a directory", () => {
  backupStorageContract(openFixture);

  it("counts neither symbolic links nor directories, even of the right name", async () => {
    await using directory = await temporaryDirectory();
    await put(directory.path, "vault.snap", { minutes: 1 });
    await symlink("vault.snap", path.join(directory.path, "daily.snap"));
    await symlink("removed.snap", path.join(directory.path, "broken.snap"));
    await mkdir(path.join(directory.path, "archive.snap"));
    await put(path.join(directory.path, "archive.snap"), "inside.snap", { minutes: 9 });

    expect(await list(directory.path)).toMatchObject({
      objects: 1,
      newest: { name: "vault.snap" },
      pointerCurrent: undefined,
      ignored: {
        counts: { suffix: 0, folder: 1, link: 2 },
        summary: textWith("1 folder", '"archive.snap"', "2 symbolic links", '"daily.snap"'),
      },
    });
  });

  it("shared by clusters shows each only the files of its prefix, and writes below it", async () => {
    await using directory = await temporaryDirectory();
    await put(directory.path, "prod-1.snap");
    for (const name of ["stage-2.snap", "stage-3.snap.tmp", "README"]) await put(directory.path, name, { minutes: 1 });
    const prod = createDirectoryDestination({
      name: "nfs",
      directory: directory.path,
      prefix: "prod-",
      suffix: ".snap",
    });
    await prod.storage.point(prod.storage.keyOf("latest.snap"), "prod-1.snap", { signal: never });

    const listing = await prod.list(never);

    expect(listing).toMatchObject({
      objects: 1,
      partialObjects: 0,
      newest: { name: "prod-1.snap" },
      pointerCurrent: true,
    });
    expect(listing).not.toHaveProperty("ignored");
    const keys = [];
    for await (const page of prod.storage.pages({ signal: never })) keys.push(...page.map(({ name }) => name));
    expect(keys).toEqual(["prod-1.snap"]);
    expect(prod.storage.where).toBe(path.join(directory.path, "prod-"));
  });

  it.each([
    { what: "snapshots", content: wholeSnapshot() },
    { what: "encrypted snapshots", content: Buffer.alloc(2000, 0x85) },
  ])("of $what without an ending takes no checksum, log or note for the newest", async ({ content }) => {
    await using directory = await temporaryDirectory();
    await writeFile(path.join(directory.path, "vault-22.11.2026"), content);
    for (const name of ["vault-22.11.2026.sha256", "SHA256SUMS", "README", "job.log", "output"])
      await put(directory.path, name, { minutes: 1 });
    await put(directory.path, "LATEST", { minutes: 1, bytes: 17 });

    expect(
      await createDirectoryDestination({ name: "nfs", directory: directory.path, suffix: "" }).list(never),
    ).toMatchObject({
      objects: 1,
      newest: { name: "vault-22.11.2026" },
      brokenSince: [{ name: "output", flaw: "no-snapshot" }],
      pointerCurrent: undefined,
      ignored: { summary: textWith("4 files", "logs") },
    });
  });

  it.each(["../a.snap", "a/b.snap", "..", ""])("refuses the key %p, which is no file in it", async (key) => {
    await using directory = await temporaryDirectory();
    const { storage } = createDirectoryDestination({
      name: "nfs",
      directory: path.join(directory.path, "in"),
      suffix: "",
    });

    await expect(storage.remove(key, { signal: never })).rejects.toMatchObject({ reason: "refused" });
    await expect(buffer(storage.read(key, { signal: never }))).rejects.toMatchObject({ reason: "refused" });
  });

  it("shows the end of a long ignored name, without control characters", async () => {
    await using directory = await temporaryDirectory();
    await put(directory.path, `${"v".repeat(100)}\n.gz`);

    expect((await list(directory.path)).ignored?.summary).toMatch(
      inOrder("1 file", ".snap", `"…${"v".repeat(56)}?.gz"`),
    );
  });

  // macOS refuses such names.
  (process.platform === "linux" ? it : it.skip)("lists, reads and follows names that are not UTF-8", async () => {
    await using directory = await temporaryDirectory();
    const latin1 = (name: string): Buffer => Buffer.from(path.join(directory.path, name), "latin1");
    await writeFile(latin1("März.snap"), wholeSnapshot());
    await utimes(latin1("März.snap"), 1, 1);
    await writeFile(latin1("Mörz.snap"), '{"errors":[]}');
    await symlink(latin1("März.snap"), latin1("nächtlich-latest.snap"));

    expect(await list(directory.path)).toMatchObject({
      objects: 1,
      newest: { name: String.raw`M\xe4rz.snap` },
      brokenSince: [{ name: String.raw`M\xf6rz.snap`, flaw: "too-small" }],
      pointerCurrent: true,
    });
    const { storage } = createDirectoryDestination({ name: "nfs", directory: directory.path, suffix: ".snap" });
    expect(await buffer(storage.read(String.raw`M\xe4rz.snap`, { signal: never }))).toEqual(wholeSnapshot());
  });

  it.each([
    { name: "the newest", link: "latest.snap", target: "vault-2.snap", current: true },
    { name: "the newest, without the suffix", link: "latest", target: "vault-2.snap", current: true },
    { name: "the newest through another link", link: "vault-latest.snap", target: "daily.snap", current: true },
    { name: "an older one", link: "latest.snap", target: "vault-1.snap", current: false },
    { name: "one that is gone", link: "latest.snap", target: "vault-0.snap", current: false },
    { name: "one of its name elsewhere", link: "latest.snap", target: "elsewhere/vault-2.snap", current: false },
  ])("says whether a link called latest leads to the newest: $name", async ({ link, target, current }) => {
    await using directory = await temporaryDirectory();
    await put(directory.path, "vault-1.snap", { minutes: 1 });
    await put(directory.path, "vault-2.snap", { minutes: 2 });
    await mkdir(path.join(directory.path, "elsewhere"));
    await put(path.join(directory.path, "elsewhere"), "vault-2.snap");
    await symlink("vault-2.snap", path.join(directory.path, "daily.snap"));
    await symlink(target, path.join(directory.path, link));

    expect(await list(directory.path)).toMatchObject({ objects: 2, pointerCurrent: current });
  });

  it("does not take a second name of the newest for the backup before it", async () => {
    await using directory = await temporaryDirectory();
    await put(directory.path, "vault-1.snap", { minutes: 1, bytes: 2000 });
    await put(directory.path, "vault-2.snap", { minutes: 2, bytes: 3000 });
    await link(path.join(directory.path, "vault-2.snap"), path.join(directory.path, "weekly.snap"));

    expect((await list(directory.path)).previous).toMatchObject({ name: "vault-1.snap" });
  });

  it("lists a directory that is itself a symbolic link", async () => {
    await using directory = await temporaryDirectory();
    await mkdir(path.join(directory.path, "real"));
    await put(path.join(directory.path, "real"), "vault.snap");
    await symlink("vault.snap", path.join(directory.path, "real", "latest"));
    await symlink("real", path.join(directory.path, "backups"));

    expect(await list(path.join(directory.path, "backups"))).toMatchObject({ objects: 1, pointerCurrent: true });
  });

  it.each([
    { name: "a directory that is not there", entry: "missing", code: "ENOENT" },
    { name: "a file", entry: "file.snap", code: "ENOTDIR" },
  ])("refuses $name with what to check", async ({ entry, code }) => {
    await using directory = await temporaryDirectory();
    await put(directory.path, "file.snap");
    const location = path.join(directory.path, entry);

    await expect(list(location)).rejects.toMatchObject({
      reason: "not-found",
      message: textWith(location, code, "mounted"),
    });
  });
});

it("passes over what is no snapshot, and says since when nothing else came", async () => {
  await using location = await temporaryDirectory();
  const whole = wholeSnapshot();
  const files = {
    "1.snap": whole,
    "2.snap": whole.subarray(0, 2000),
    "3.snap": Buffer.from("<html>".padEnd(2000)),
    "4.snap": "",
  };
  for (const [name, content] of Object.entries(files)) {
    await writeFile(path.join(location.path, name), content);
    await utimes(path.join(location.path, name), Number(name[0]), Number(name[0]));
  }
  const destination = createDirectoryDestination({ name: "nfs", directory: location.path, suffix: ".snap" });

  expect(await destination.list(new AbortController().signal)).toMatchObject({
    objects: 1,
    partialObjects: 3,
    newest: { name: "1.snap" },
    brokenSince: [
      { name: "4.snap", flaw: "empty" },
      { name: "3.snap", flaw: "no-snapshot" },
      { name: "2.snap", flaw: "cut-off" },
    ],
  });
});
