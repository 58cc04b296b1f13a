import { randomUUID } from "node:crypto";
import { createReadStream, rmSync } from "node:fs";
import { access, constants, link, lstat, open, rename, rm, stat, symlink } from "node:fs/promises";
import path from "node:path";
import process from "node:process";
import { NoSuchObject } from "../../cloud/object-failures.ts";
import { FailureError, fileErrorCode } from "../../lib/failure.ts";
import type { BackupObject } from "../listing.ts";
import { watchContent, type BackupStorage } from "../destination-client.ts";
import { bytesOf, ignoreVanished, openEntries, pathOf, readable, readObject } from "./directory-entries.ts";
import { failureOf } from "./directory-failure.ts";

export function createDirectoryStorage(directory: string, prefix = ""): BackupStorage {
  const change = async (task: string, signal: AbortSignal, run: () => Promise<void>): Promise<void> => {
    try {
      signal.throwIfAborted();
      await run();
    } catch (error) {
      throw failureOf(error, { directory, task, right: "write" });
    }
  };
  return {
    where: prefix === "" ? directory : path.join(directory, prefix),
    keyOf: (name) => `${prefix}${name}`,
    pages: ({ signal }) => pages(directory, prefix, signal),
    read: (key, options) => read(directory, key, options),
    write: async (key, content, { signal }) =>
      await watchContent(content, signal, async (chunks) => {
        await change(`write ${key}`, signal, async () => await write(directory, key, chunks));
      }),
    checkWritable: async ({ signal }) =>
      await change("write", signal, async () => await access(directory, constants.W_OK)),
    point: async (key, target, { signal }) =>
      await change(`point ${key} to ${target}`, signal, async () => await point(directory, key, target, signal)),
    remove: async (key, { signal }) =>
      await change(`remove ${key}`, signal, async () => await rm(fileOf(directory, key), { force: true })),
    removeUnfinished: async ({ signal, before, isOurs }) =>
      await change("remove unfinished files", signal, async () => {
        for await (const entry of await openEntries(directory)) {
          signal.throwIfAborted();
          const key = TEMPORARY.exec(readable(entry.name))?.[1];
          if (key === undefined || !key.startsWith(prefix) || !isOurs(key)) continue;
          const file = pathOf(directory, entry.name);
          const found = await lstat(file).catch(ignoreVanished);
          if (found !== undefined && found.mtimeMs < before) await rm(file, { force: true });
        }
      }),
  };
}

const PAGE = 1000;

async function* pages(directory: string, prefix: string, signal: AbortSignal): AsyncGenerator<readonly BackupObject[]> {
  try {
    const page: BackupObject[] = [];
    for await (const entry of await openEntries(directory)) {
      signal.throwIfAborted();
      if (!readable(entry.name).startsWith(prefix)) continue;
      const object = await readObject(directory, entry.name);
      if (object !== undefined) page.push(object);
      if (page.length === PAGE) yield page.splice(0);
    }
    yield page;
  } catch (error) {
    throw failureOf(error, { directory, task: "list backups", right: "read" });
  }
}

async function* read(
  directory: string,
  key: string,
  { signal, range }: Parameters<BackupStorage["read"]>[1],
): AsyncGenerator<Uint8Array> {
  try {
    const part = range && { start: range.start, end: range.start + range.length - 1 };
    yield* createReadStream(fileOf(directory, key), { signal, ...part }) as AsyncIterable<Uint8Array>;
  } catch (error) {
    if (fileErrorCode(error) === "ENOENT" && (await exists(directory)))
      throw new NoSuchObject(`cannot read ${key} in ${directory}: there is no such file; check its name`);
    throw failureOf(error, { directory, task: `read ${key}`, right: "read" });
  }
}

/** The error codes of file systems without links, such as SMB shares and mounted buckets. */
const NO_LINKS = new Set(["EPERM", "ENOTSUP", "EOPNOTSUPP", "ENOSYS"]);

/** Unlike a rename, a hard link fails if the name is taken, so that two writers cannot both succeed. */
async function write(directory: string, key: string, content: AsyncIterable<Uint8Array>): Promise<void> {
  const final = fileOf(directory, key);
  const taken = refusal(`write ${key} in ${directory}: there is a file of this name; choose another name`);
  if (await exists(final)) throw taken;
  await withTemporary(directory, final, async (temporary) => {
    await writeFlushed(temporary, content);
    try {
      await link(temporary, final);
    } catch (error) {
      if (await exists(final)) throw taken;
      if (!NO_LINKS.has(fileErrorCode(error))) throw error;
      await rename(temporary, final);
    }
  });
}

/** The link is relative, so that it holds wherever the directory is mounted. */
async function point(directory: string, key: string, target: string, signal: AbortSignal): Promise<void> {
  const [final, original] = [fileOf(directory, key), fileOf(directory, target)];
  await stat(original);
  await withTemporary(directory, final, async (temporary) => {
    try {
      await symlink(bytesOf(target), temporary);
    } catch (error) {
      if (!NO_LINKS.has(fileErrorCode(error))) throw error;
      await writeFlushed(temporary, read(directory, target, { signal }));
    }
    await rename(temporary, final);
  });
}

const TEMPORARY = /^(.+)[.][0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}[.]tmp$/su;

/** Listings take no `.tmp` file for a backup. Only SIGKILL or a crash of the machine leaves one behind. */
async function withTemporary(directory: string, final: Buffer, run: (file: Buffer) => Promise<void>): Promise<void> {
  const temporary = Buffer.concat([final, Buffer.from(`.${randomUUID()}.tmp`)]);
  const remove = (): void => rmSync(temporary, { force: true });
  process.on("exit", remove);
  try {
    await run(temporary);
  } finally {
    process.off("exit", remove);
    await rm(temporary, { force: true }).catch(() => undefined);
  }
  // A new name only survives a crash once the directory has been flushed.
  await using handle = await open(directory, "r");
  await handle.sync();
}

/** Only sealwatch may read a snapshot: it contains the names of all secrets in plain text. */
const MODE = 0o600;

async function writeFlushed(file: Buffer, content: AsyncIterable<Uint8Array>): Promise<void> {
  await using handle = await open(file, "wx", MODE);
  for await (const chunk of content) await handle.writeFile(chunk);
  await handle.sync();
}

async function exists(file: string | Buffer): Promise<boolean> {
  return (await lstat(file).catch(ignoreVanished)) !== undefined;
}

function fileOf(directory: string, key: string): Buffer {
  if (key === path.basename(key) && !/^[.]{0,2}$/u.test(key)) return pathOf(directory, bytesOf(key));
  throw refusal(`use "${key}" in ${directory}: it is a path; give a plain file name`);
}

function refusal(what: string): FailureError {
  return new FailureError({ reason: "refused", retryable: false, message: `cannot ${what}` });
}
