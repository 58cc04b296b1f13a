/* The files are made by gzip, zstd and tar themselves, around a snapshot of a real server. */
import { execFile } from "node:child_process";
import { createHash } from "node:crypto";
import { mkdir, readFile, utimes, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { promisify } from "node:util";
import { gzipSync, zstdCompressSync } from "node:zlib";
import { expect, it } from "@jest/globals";
import { openDestinationClient } from "../../src/app/backups.ts";
import { fetchSnapshot } from "../../src/features/restore-drill/fetch-snapshot.ts";
import { findLastGood } from "../../src/backup/last-good.ts";
import { readBackup } from "../../src/backup/read-backup.ts";
import { Backup } from "../../src/config/sections/backup/backup.ts";
import { waitFor } from "../../src/demo/wait-for.ts";
import { packageRoot } from "../../src/lib/package/files.ts";
import { serveProcess } from "../support/program/serve-process.ts";
import { describeWith } from "../support/real.ts";
import { temporaryDirectory } from "../support/temporary-directory.ts";
import { head, inPieces, makeSnapshot, realSnapshot, withFlippedBit } from "./make-snapshot.ts";

const run = promisify(execFile);
const { signal } = new AbortController();
const REAL = realSnapshot("openbao-2.7.2-static");
const MIB = 1024 * 1024;
const LONG = "d".repeat(120);

/** What a shell command prints in a folder with the file `a.snap`. */
async function made(command: string, snapshot: Buffer = REAL): Promise<Buffer> {
  await using folder = await temporaryDirectory();
  await writeFile(join(folder.path, "a.snap"), snapshot);
  return (await run("sh", ["-ec", command], { cwd: folder.path, encoding: "buffer", maxBuffer: 1e8 })).stdout;
}

async function read(file: Buffer, piece = 65_536) {
  const chunks: Uint8Array[] = [];
  const facts = await readBackup(inPieces(file, piece), { signal, keep: async (each) => void chunks.push(each) });
  return { ...facts, kept: Buffer.concat(chunks) };
}

const PACKED = [
  ["gzip -c a.snap", ["gzip"]],
  ["zstd -c a.snap", ["zstd"]],
  ["zstd -19 --no-check < a.snap", ["zstd"]],
  ["pzstd -qc a.snap", ["zstd"]],
  ["head -c 3000 a.snap | zstd; tail -c +3001 a.snap | zstd", ["zstd"]],
  ["head -c 3000 a.snap | gzip; tail -c +3001 a.snap | gzip", ["gzip"]],
  ["tar -c a.snap", ["tar"]],
  ["tar -c --format=v7 a.snap", ["tar"]],
  ["tar -cz a.snap", ["gzip", "tar"]],
  ["tar -cz a.snap; head -c 5000 /dev/zero", ["gzip", "tar"]],
  ["tar -c --zstd --format=pax .", ["zstd", "tar"]],
  ["mv a.snap backup; tar -c backup", ["tar"]],
  ["sha256sum a.snap > SHA256SUMS; seq 9999 | gzip > log.gz; tar -cz SHA256SUMS a.snap log.gz", ["gzip", "tar"]],
  ["echo attributes > ._a.snap; ln -s a.snap latest.snap; tar -c ._a.snap latest.snap a.snap", ["tar"]],
  [`mkdir ${LONG}; zstd -q a.snap -o ${LONG}/a.snap.zst; tar -cz ${LONG}`, ["gzip", "tar", "zstd"]],
  [`mkdir ${LONG}; gzip < a.snap > ${LONG}/a.snapshot.gz; tar -c --format=pax ${LONG}`, ["tar", "gzip"]],
] as const;

describeWith(["zstd"], "a packed snapshot", () => {
  it.each(PACKED)("is verified, and given as the server wrote it: %s", async (command, packedIn) => {
    for (const snapshot of [REAL, makeSnapshot({ bytes: MIB })]) {
      const file = await made(command, snapshot);
      const sha256 = createHash("sha256").update(snapshot).digest("hex");
      for (const piece of [snapshot === REAL ? 61 : 70_001, file.length]) {
        const { kept: chunks, ...facts } = await read(file, piece);
        expect(facts).toMatchObject({ packedIn, sha256, bytes: snapshot.length });
        expect(chunks.equals(snapshot)).toBe(true);
      }
    }
  });

  it.each(PACKED)("is damaged if the snapshot inside is: %s", async (command) => {
    const snapshot = makeSnapshot();
    await expect(read(await made(command, snapshot.subarray(0, -9)))).rejects.toMatchObject({ finding: "truncated" });
    await expect(read(await made(command, withFlippedBit(snapshot)))).rejects.toMatchObject({ finding: "corrupt" });
  });

  it.each(["gzip -c a.snap", "zstd -c a.snap", "tar -cz a.snap", "tar -c --zstd a.snap", "tar -cb1 a.snap"])(
    "is damaged if its packing is cut, changed or continued: %s",
    async (command) => {
      const file = await made(command, makeSnapshot());
      for (const length of [600, 2000, file.length >> 1, -9, -4, -3, -1])
        await expect(read(file.subarray(0, length))).rejects.toMatchObject({ finding: "truncated" });
      await expect(read(withFlippedBit(file))).rejects.toMatchObject({ finding: "corrupt" });
      for (const more of ["200 OK\n", "\0more"])
        await expect(read(Buffer.concat([file, Buffer.from(more)]))).rejects.toMatchObject({
          finding: "trailing-data",
        });
    },
  );

  it.each([
    ["zstd < /dev/null", "empty", "what its zstd holds is empty"],
    [": > a.snap; tar -cz a.snap", "empty", "what its tar holds is empty"],
    [`echo '{"errors":[]}' | zstd`, "foreign", "a server's error message"],
    ["cp a.snap b.snap; tar -c a.snap b.snap", "foreign", "several snapshots"],
    ["seq 999 > dump.sql; tar -cz dump.sql", "foreign", "a tar archive of other files"],
    ["mkdir x; tar -xf a.snap -C x; tar -czC x .", "foreign", "a tar that no server packed"],
    ["truncate -s 64M vault.db; tar -c --zstd vault.db", "foreign", "no snapshot was found in it"],
    ["zstd --long=30 < a.snap", "foreign", "128 MiB"],
    ["gzip < a.snap | zstd | gzip | zstd | gzip", "foreign", "more than 4 times"],
    ["truncate -s 64M zeros; tar -c --zstd a.snap zeros", "endless", "more than 100 times"],
  ])("is refused with the cause: %s", async (command, finding, why) => {
    await expect(read(await made(command))).rejects.toMatchObject({ finding, message: expect.stringContaining(why) });
  });

  const zstd = zstdCompressSync(REAL);
  const openTar = Buffer.concat([head("a.snap", REAL.length), REAL, Buffer.alloc(-REAL.length & 511)]);
  it.each([
    ["empty zstd frames", zstd, zstdCompressSync(Buffer.alloc(0))],
    ["skippable zstd frames", zstd, Buffer.from("502a4d1800000000", "hex")],
    ["empty zstd blocks", Buffer.concat([zstd, Buffer.from("28b52ffd0000", "hex")]), Buffer.alloc(3)],
    ["empty gzip members", gzipSync(REAL), gzipSync("")],
    ["zeros after the gzip", gzipSync(REAL), Buffer.alloc(1)],
    ["a member of zeros", gzipSync(Buffer.concat([openTar, head("zeros", 2 ** 32)])), gzipSync(Buffer.alloc(MIB))],
  ])("is given up within 3 MiB, and its source closed: %s", async (_what, start, again) => {
    const piece = Buffer.alloc(Math.ceil(65_536 / again.length) * again.length, again);
    const closed = Promise.withResolvers<number>();
    const endless = async function* () {
      let bytes = 0;
      try {
        yield start;
        for (; ; bytes += piece.length) yield piece;
      } finally {
        closed.resolve(bytes);
      }
    };
    await expect(readBackup(endless(), { signal })).rejects.toMatchObject({ finding: "endless" });
    expect(await closed.promise).toBeLessThan(3 * MIB);
  });

  it.each(["tar -cz a.snap", "zstd -c a.snap"])("is not called damaged if its download fails: %s", async (command) => {
    const file = await made(command);
    for (const length of [file.length >> 1, file.length]) {
      const breaking = async function* () {
        yield file.subarray(0, length);
        throw new Error("the server went away");
      };
      await expect(readBackup(breaking(), { signal })).rejects.toThrow("the server went away");
    }
  });

  it("is verified by the server, inspected, fetched and drilled, and a fresh copy of an old one is not the newest", async () => {
    await using folder = await temporaryDirectory();
    const directory = join(folder.path, "backups");
    await mkdir(directory);
    const [old, fresh] = [1e12, 1.7e12].map((writtenAt, index) => makeSnapshot({ writtenAt, index: index + 1 }));
    await writeFile(join(directory, "fresh.tar.zst"), await made("tar -c --zstd a.snap", fresh));
    await utimes(join(directory, "fresh.tar.zst"), 1.7e9, 1.7e9);
    await writeFile(join(directory, "old.tar.zst"), await made("tar -c --zstd a.snap", old));
    const backup = { name: "disk", directory, suffix: ".tar.zst" };
    const cluster = { name: "prod", nodes: [{ name: "vault-0", address: "http://127.0.0.1:1" }], backups: [backup] };
    const config = join(folder.path, "sealwatch.json");
    const settings = { listen: "127.0.0.1:0", store: { path: `${config}.db` }, clusters: [cluster] };
    await writeFile(config, JSON.stringify(settings));
    const sealwatch = async (...args) =>
      (await run(process.execPath, [join(packageRoot, "src/main.ts"), "snapshot", ...args])).stdout;
    const destination = openDestinationClient(Backup.parse(backup), { env: {} });
    const drilled: Uint8Array[] = [];

    await using served = await serveProcess(config, {}, { whole: false });
    const page = await waitFor("its verification", async () => {
      const text = await (await fetch(`${served.address}/metrics`)).text();
      return text.includes('result="verified"} 1') ? text : undefined;
    });
    const inspected = await sealwatch("inspect", join(directory, "fresh.tar.zst"));
    await sealwatch("fetch", "-c", config, join(folder.path, "got.snap"));
    const { found } = await findLastGood([destination], { signal });
    await fetchSnapshot(destination.storage, "fresh.tar.zst", {
      signal,
      keep: async (each) => void drilled.push(each),
    });

    expect(page).not.toMatch(/^sealwatch_backup_last_object_unverified.* 1$/mu);
    expect(inspected).toContain("holds an intact snapshot, in tar in zstd.");
    expect((await readFile(join(folder.path, "got.snap"))).equals(fresh)).toBe(true);
    // rebuild-from-snapshot has people compare this checksum with that of the fetched file.
    expect(found.read.sha256).toBe(createHash("sha256").update(fresh).digest("hex"));
    expect(Buffer.concat(drilled).equals(fresh)).toBe(true);
  });
});
