import { createHash } from "node:crypto";
import { createReadStream } from "node:fs";
import { open, stat } from "node:fs/promises";
import { createGunzip } from "node:zlib";
import type { Timestamp } from "../lib/clock.ts";
import { encodingOf } from "../lib/decode-text.ts";
import { FailureError, fileErrorCode, type FailureReason } from "../lib/failure.ts";
import { shellWord } from "../lib/shell-word.ts";
import { seekTime } from "./seek-time.ts";

/** The file name that means standard input. */
export const STDIN = "-";

/**
 * `content` is UTF-8 without a byte-order mark. A chunk is valid only until the next is asked for.
 * `progress` and `source` describe the original file, before unpacking.
 */
export type OpenLog = {
  readonly content: AsyncIterable<Buffer>;
  /** `of` is the file's size; 0 for standard input. */
  readonly progress: () => { readonly read: number; readonly of: number };
  /** Complete only after `content` has ended. */
  readonly source: () => { readonly name: string; readonly bytes: number; readonly sha256: string };
  /** How many bytes at the beginning of the file were not read, because their records are older than `from`. */
  readonly skipped?: number;
};

type OpenOptions = {
  readonly stdin: AsyncIterable<Buffer>;
  readonly signal: AbortSignal;
  /** Leaves `sha256` empty, which saves a quarter of a search's time. */
  readonly skipsDigest?: boolean;
  /** With `skipsDigest`, a plain file is read from shortly before this time. */
  readonly from?: Timestamp | undefined;
};

const CHUNK_BYTES = 1024 * 1024;
/** How many bytes are read to detect the format. */
const HEADER_BYTES = 256;
const GZIP = /^1f8b/u;
const UTF8_MARK = /^efbbbf/u;

/**
 * Unsupported formats, by their first bytes in hex. Node has zstd, but may silently stop after the first of several
 * frames.
 */
const UNSUPPORTED_FORMATS = [
  { begins: GZIP, form: "packed with gzip twice", command: "gzip -dc" },
  { begins: /^(?:28b52ffd|5.2a4d18)/u, form: "packed with zstd", command: "zstd -dc" },
  { begins: /^fd377a585a00/u, form: "packed with xz", command: "xz -dc" },
  { begins: /^425a683.314159/u, form: "packed with bzip2", command: "bzip2 -dc" },
  { begins: /^04224d18/u, form: "packed with lz4", command: "lz4 -dc" },
  { begins: /^504b0304/u, form: "a zip archive", command: "unzip -p" },
  { begins: /^377abcaf271c/u, form: "a 7z archive", command: "7z x -so" },
  { begins: /^4c504b5348485248/u, form: "a journal of systemd", command: "journalctl --all --output json --file" },
  { begins: /^(?:[2-7].00){8}/u, form: "UTF-16 without a byte-order mark", command: "iconv -f UTF-16LE -t UTF-8" },
  { begins: /^(?:00[2-7].){8}/u, form: "UTF-16 without a byte-order mark", command: "iconv -f UTF-16BE -t UTF-8" },
];

/** Opens a file, or standard input for `-`, and detects gzip and UTF-16. Throws `not-found` or `denied`. */
export async function openLog(file: string, options: OpenOptions): Promise<OpenLog> {
  const { stdin, signal, skipsDigest = false, from } = options;
  const of = file === STDIN ? 0 : await sizeOf(file);
  // An error while seeking is ignored, because reading reports why a file cannot be read. A pipe has no size, and is
  // not searched.
  const skipped = skipsDigest && from !== undefined && of > 0 ? await seekTime(file, of, from).catch(() => 0) : 0;
  const piped = () => (file === STDIN ? stdin : createReadStream(file, { highWaterMark: CHUNK_BYTES, signal }));
  const raw = of > 0 ? readChunks(file, skipped) : piped();
  const hash = skipsDigest ? undefined : createHash("sha256");
  let read = skipped;
  const counted = async function* (): AsyncGenerator<Buffer> {
    for await (const chunk of raw as AsyncIterable<Buffer>) {
      signal.throwIfAborted();
      read += chunk.length;
      hash?.update(chunk);
      yield chunk;
    }
  };
  return {
    content: readable(counted(), file),
    skipped,
    progress: () => ({ read, of }),
    source: () => ({ name: file, bytes: read, sha256: hash ? `sha256:${hash.copy().digest("hex")}` : "" }),
  };
}

/**
 * Reuses one buffer. A stream allocates a new buffer for each chunk, which costs three times as much as the reading.
 */
async function* readChunks(file: string, start: number): AsyncGenerator<Buffer> {
  const [handle, buffer] = [await open(file), Buffer.allocUnsafe(CHUNK_BYTES)];
  try {
    for (let position = start; ;) {
      const { bytesRead } = await handle.read(buffer, 0, buffer.length, position);
      if (bytesRead === 0) return;
      position += bytesRead;
      yield buffer.subarray(0, bytesRead);
    }
  } finally {
    await handle.close();
  }
}

/** Standard input and pipes give their content only once. */
export async function canReread(file: string): Promise<boolean> {
  return file !== STDIN && (await stat(file).catch(() => undefined))?.isFile() === true;
}

async function sizeOf(file: string): Promise<number> {
  try {
    return (await stat(file)).size;
  } catch (error) {
    throw failureOf(file, error);
  }
}

async function* readable(chunks: AsyncGenerator<Buffer>, file: string): AsyncGenerator<Buffer> {
  try {
    const shipped = await peek(chunks);
    const isPacked = GZIP.test(shipped.hex);
    const { first, hex, rest } = isPacked ? await peek(unpacked(joined(shipped.first, shipped.rest))) : shipped;
    refuseUnsupportedFormat(file, hex, isPacked);
    const encoding = encodingOf(first);
    if (encoding === "utf-8") yield* joined(first.subarray(UTF8_MARK.test(hex) ? 3 : 0), rest);
    else yield* asUtf8(joined(first, rest), encoding);
  } catch (error) {
    throw failureOf(file, error);
  } finally {
    // Closes the file. Not awaited: it queues behind a read of standard input that may never end.
    chunks.return(undefined).catch(() => {});
  }
}

type Peeked = { readonly first: Buffer; readonly hex: string; readonly rest: AsyncGenerator<Buffer> };

async function peek(chunks: AsyncGenerator<Buffer>): Promise<Peeked> {
  let first: Buffer = Buffer.alloc(0);
  while (first.length < HEADER_BYTES) {
    const { value, done } = await chunks.next();
    if (done === true) break;
    first = Buffer.concat([first, value]);
  }
  return { first, hex: first.toString("hex", 0, 16), rest: chunks };
}

function refuseUnsupportedFormat(file: string, hex: string, isInGzip: boolean): void {
  const other = UNSUPPORTED_FORMATS.find(({ begins }) => begins.test(hex));
  if (other === undefined) return;
  const name = file === STDIN ? "FILE" : shellWord(file);
  const command = isInGzip ? `gzip -dc ${name} | ${other.command}` : `${other.command} ${name}`;
  throw new FailureError({
    reason: "invalid-answer",
    retryable: false,
    message: `cannot read the audit log ${file}: it is ${other.form}; run: ${command} | sealwatch audit-log search --file - …`,
  });
}

async function* asUtf8(chunks: AsyncIterable<Buffer>, encoding: string): AsyncGenerator<Buffer> {
  const decoder = new TextDecoder(encoding);
  for await (const chunk of chunks) yield Buffer.from(decoder.decode(chunk, { stream: true }));
  yield Buffer.from(decoder.decode());
}

async function* joined(first: Buffer, rest: AsyncGenerator<Buffer>): AsyncGenerator<Buffer> {
  yield first;
  yield* rest;
}

/**
 * zlib treats a NUL byte after a gzip member as the end of the file. After a crash or padding, more members may follow
 * it.
 */
async function* unpacked(chunks: AsyncGenerator<Buffer>): AsyncGenerator<Buffer> {
  let first = await skipNuls(Buffer.alloc(0), chunks);
  while (first !== undefined) first = await skipNuls(yield* unpackedUpToNul(first, chunks), chunks);
}

/** Skips NUL bytes, and returns the rest of the chunk from the next other byte on; undefined if there is none. */
async function skipNuls(first: Buffer, chunks: AsyncGenerator<Buffer>): Promise<Buffer | undefined> {
  for (let chunk: Buffer | undefined = first; chunk !== undefined; chunk = await nextOf(chunks)) {
    const at = chunk.findIndex((byte) => byte !== 0);
    if (at !== -1) return chunk.subarray(at);
  }
  return undefined;
}

async function nextOf(chunks: AsyncGenerator<Buffer>): Promise<Buffer | undefined> {
  const next = await chunks.next();
  return next.done === true ? undefined : next.value;
}

/** Returns the part of the last chunk that zlib did not consume. */
async function* unpackedUpToNul(first: Buffer, chunks: AsyncGenerator<Buffer>): AsyncGenerator<Buffer, Buffer> {
  const gunzip = createGunzip({ chunkSize: CHUNK_BYTES });
  const fed = (async () => {
    for (let chunk: Buffer | undefined = first; chunk !== undefined; chunk = await nextOf(chunks)) {
      const before = gunzip.bytesWritten;
      await writeChunk(gunzip, chunk);
      const left = chunk.subarray(gunzip.bytesWritten - before);
      if (left.length > 0 || gunzip.destroyed) return left;
    }
    gunzip.end();
    return Buffer.alloc(0);
  })();
  // Pass errors of the source on to the reader, which is waiting on `gunzip`.
  fed.catch((error: unknown) => gunzip.destroy(error instanceof Error ? error : new Error("unknown")));
  try {
    yield* gunzip as AsyncIterable<Buffer>;
    return await fed;
  } finally {
    gunzip.destroy();
  }
}

/** A stream that closes may never call back, so closing ends the wait too. The stream's errors go to its reader. */
async function writeChunk(gunzip: ReturnType<typeof createGunzip>, chunk: Buffer): Promise<void> {
  const { promise, resolve } = Promise.withResolvers<unknown>();
  gunzip.once("close", resolve);
  gunzip.write(chunk, resolve);
  await promise;
  gunzip.off("close", resolve);
}

const REASONS: Readonly<Record<string, FailureReason>> = {
  ENOENT: "not-found",
  ENOTDIR: "not-found",
  EISDIR: "refused",
  EACCES: "denied",
  EPERM: "denied",
  ABORT_ERR: "aborted",
  Z_BUF_ERROR: "invalid-answer",
  Z_DATA_ERROR: "invalid-answer",
};

function failureOf(file: string, error: unknown): Error {
  if (error instanceof FailureError) return error;
  const known = fileErrorCode(error);
  const reason = REASONS[known] ?? "unreachable";
  const why =
    known === "Z_BUF_ERROR"
      ? "its gzip is truncated; ship the whole file, or unpack what is there"
      : known === "Z_DATA_ERROR"
        ? "its gzip is corrupt; ship it again"
        : `${known}; check that the file is there and may be read`;
  return new FailureError(
    { reason, retryable: false, message: `cannot read the audit log ${file}: ${why}` },
    { cause: error },
  );
}
