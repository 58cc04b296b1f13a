import { open, realpath } from "node:fs/promises";
import path from "node:path";
import { fileErrorCode } from "../../lib/failure.ts";
import { listWithAttribution, type Attribution, type AttributionOptions } from "../attribution.ts";
import { createContentCheck, FIRST_BYTES, LAST_BYTES, type ContentCheck, type HeadAndTail } from "../content-check.ts";
import {
  kindOfName,
  namesLatest,
  suffixFor,
  type Suffixes,
  type BackupListing,
  type BackupObject,
  type NameKind,
} from "../listing.ts";
import type { StorageDestination } from "../destination-client.ts";
import { addAttributed, createIgnoredTally, createTally } from "../tally.ts";
import { ignoreVanished, openEntries, pathOf, readable, readObject } from "./directory-entries.ts";
import { failureOf, REASONS } from "./directory-failure.ts";
import { createDirectoryStorage } from "./directory-storage.ts";

type DirectoryOptions = AttributionOptions & {
  readonly name: string;
  readonly directory: string;
  /** Entries whose name begins otherwise belong to another destination. */
  readonly prefix?: string | undefined;
  readonly opaque?: boolean | undefined;
};

/** One directory, without its subdirectories. Symbolic links do not count as backups. */
export function createDirectoryDestination(options: DirectoryOptions): StorageDestination {
  const { name, directory, prefix = "", suffix, otherSuffix, opaque } = options;
  const check = createContentCheck(suffix, opaque);
  const storage = createDirectoryStorage(directory, prefix);
  const list = listWithAttribution({ ...options, storage, parallelReads: 1 }, async (attribution, { signal }) => {
    try {
      return await listDirectory({ directory, prefix, suffix, otherSuffix, signal, check, attribution });
    } catch (error) {
      throw failureOf(error, { directory, task: "list backups", right: "read" });
    }
  });
  return { name, storage, list };
}

type Walk = Suffixes & {
  readonly directory: string;
  readonly prefix: string;
  readonly signal: AbortSignal;
  readonly check: ContentCheck;
  readonly attribution: Attribution;
};

const WORTH_LSTAT: ReadonlySet<NameKind> = new Set(["backup", "pointer"]);

/**
 * One file at a time, so that a hung network disk blocks only one of libuv's four threads. DNS lookups need them too.
 */
async function listDirectory(walk: Walk): Promise<BackupListing> {
  const { directory, prefix, signal, check, attribution, ...suffixes } = walk;
  const tally = createTally(suffixes.suffix);
  const ignored = createIgnoredTally(suffixes.suffix);
  const addFile = async (kind: NameKind, name: string, rawName: Buffer): Promise<void> => {
    const needsDetails = kind === "metadata" ? attribution.needsDetails(name) : WORTH_LSTAT.has(kind);
    const object = needsDetails ? await readObject(directory, rawName) : { name, modifiedMs: 0, sizeBytes: 0 };
    if (object !== undefined) addAttributed({ tally, ignored }, attribution, kind, object);
  };
  attribution.restart();
  for await (const entry of await openEntries(directory)) {
    signal.throwIfAborted();
    const name = readable(entry.name);
    if (!name.startsWith(prefix)) continue;
    const suffix = suffixFor(name, suffixes);
    const kind = kindOfName(name, suffix, prefix);
    if (entry.isDirectory()) ignored.add("folder", name);
    else if (entry.isSymbolicLink() && namesLatest(name, suffix, prefix)) {
      if (attribution.isOwnPointer(name)) tally.addLink(await targetIn(directory, entry.name));
    } else if (entry.isSymbolicLink()) ignored.add("link", name);
    else if (kind === "other") ignored.add("suffix", name);
    else if (entry.isFile()) await addFile(kind, name, entry.name);
  }
  const findings = await check(tally.newest(), async (object) => {
    signal.throwIfAborted();
    return await readHeadAndTail(pathOf(directory, object.rawName ?? Buffer.from(object.name)), object);
  });
  signal.throwIfAborted();
  return { ...tally.listing(findings), ...ignored.listing() };
}

/** Undefined if sealwatch may list the directory but not read the file. */
async function readHeadAndTail(file: Buffer, { sizeBytes }: BackupObject): Promise<HeadAndTail | undefined> {
  try {
    await using handle = await open(file);
    const readAt = async (length: number, position: number): Promise<Uint8Array> => {
      const { buffer, bytesRead } = await handle.read({ buffer: Buffer.alloc(length), length, position });
      return buffer.subarray(0, bytesRead);
    };
    return { first: await readAt(FIRST_BYTES, 0), last: await readAt(LAST_BYTES, Math.max(0, sizeBytes - LAST_BYTES)) };
  } catch (error) {
    if (REASONS[fileErrorCode(error)] === "denied") return undefined;
    throw error;
  }
}

/** The name of the link's final target; undefined if that is not in this directory. */
async function targetIn(directory: string, pointer: Buffer): Promise<string | undefined> {
  // Latin-1 keeps every byte as one character.
  const target = await realpath(pathOf(directory, pointer), "latin1").catch(ignoreVanished);
  if (target === undefined || path.dirname(target) !== (await realpath(directory, "latin1"))) return undefined;
  return readable(Buffer.from(path.basename(target), "latin1"));
}
