import { isUtf8 } from "node:buffer";
import type { Dirent } from "node:fs";
import { lstat, opendir } from "node:fs/promises";
import path from "node:path";
import { fileErrorCode } from "../../lib/failure.ts";
import type { BackupObject } from "../listing.ts";

/**
 * Reads names as bytes, because a Latin-1 name decoded as UTF-8 no longer opens its file. Node's types lack this
 * encoding for `opendir`.
 */
export async function openEntries(directory: string): Promise<AsyncIterable<Dirent<Buffer>>> {
  const entries: AsyncIterable<unknown> = await opendir(directory, { encoding: "buffer" as BufferEncoding });
  return entries as AsyncIterable<Dirent<Buffer>>;
}

export function readable(name: Buffer): string {
  if (isUtf8(name)) return name.toString();
  return Array.from(name, (byte) => (byte < 0x80 ? String.fromCodePoint(byte) : `\\x${byte.toString(16)}`)).join("");
}

/** Undoes `readable`. */
export function bytesOf(name: string): Buffer {
  const escaped = /\\x([89a-f][0-9a-f])/gu;
  const latin1 = name.replaceAll(escaped, (_all, hex: string) => String.fromCodePoint(Number.parseInt(hex, 16)));
  return latin1 === name ? Buffer.from(name) : Buffer.from(latin1, "latin1");
}

export function pathOf(directory: string, name: Uint8Array): Buffer {
  return Buffer.concat([Buffer.from(path.join(directory, path.sep)), name]);
}

export async function readObject(directory: string, name: Buffer): Promise<BackupObject | undefined> {
  const found = await lstat(pathOf(directory, name)).catch(ignoreVanished);
  if (found === undefined || !found.isFile()) return undefined;
  return {
    name: readable(name),
    ...(isUtf8(name) ? {} : { rawName: name }),
    modifiedMs: Math.floor(found.mtimeMs),
    changedMs: found.ctimeMs,
    sizeBytes: found.size,
    content: found.nlink > 1 ? String(found.ino) : undefined,
  };
}

/** A retention job may delete a file during the listing, and a link may be dangling. */
export function ignoreVanished(error: unknown): undefined {
  if (fileErrorCode(error) !== "ENOENT") throw error;
}
