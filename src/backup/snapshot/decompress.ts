/* The gzip or zstd that a backup job has put around a snapshot. gzip.ts reads the server's own, and is stricter. */
import type { Transform } from "node:stream";
import { pipeline } from "node:stream/promises";
import { constants, createGunzip, createZstdDecompress } from "node:zlib";
import { errorCode } from "../../lib/failure.ts";
import type { ByteReader } from "./byte-reader.ts";
import { createCompressionMeter, type CompressionMeter } from "./meter.ts";
import { InvalidSnapshotError } from "./invalid-snapshot.ts";

const CHUNK_BYTES = 256 * 1024;

/** Takes zeros after the end, as gzip does: bsdtar pads what it writes to a pipe. Throws `InvalidSnapshotError`. */
export async function* gunzip(bytes: ByteReader): AsyncGenerator<Buffer> {
  const codec = createGunzip({ chunkSize: CHUNK_BYTES });
  const meter = createCompressionMeter("outer gzip");
  let [read, endOfData] = [0, 0];
  const packed = async function* (): AsyncGenerator<Buffer> {
    for await (const chunk of bytes.rest(CHUNK_BYTES)) {
      meter.countPacked(chunk.length);
      const last = chunk.findLastIndex((byte) => byte !== 0);
      if (last !== -1) endOfData = read + last + 1;
      read += chunk.length;
      yield chunk;
    }
  };
  try {
    yield* through(codec, packed(), meter);
  } catch (error) {
    if (errorCode(error) === "Z_BUF_ERROR") throw new InvalidSnapshotError("truncated", "its outer gzip is truncated");
    if (errorCode(error) !== "Z_DATA_ERROR") throw error;
    const isAfterEnd = error instanceof Error && error.message === "incorrect header check";
    throw isAfterEnd ? trailingData("outer gzip") : new InvalidSnapshotError("corrupt", "its outer gzip is broken");
  }
  await drain(packed());
  if (endOfData > codec.bytesWritten) throw trailingData("outer gzip");
}

/** 128 MiB, which is also the most that the program zstd takes without `--long`. */
const ZSTD_OPTIONS = { chunkSize: CHUNK_BYTES, params: { [constants.ZSTD_d_windowLogMax]: 27 } };

/** The minimum that a frame counts for, because each costs a decompressor. */
const FRAME_COST = 1024;

const FRAME = 0xfd_2f_b5_28;

/** pzstd begins with a skippable frame. */
export function isZstd(start: Buffer): boolean {
  return start.length >= 4 && (start.readUInt32LE() === FRAME || start.readUInt32LE() >>> 4 === 0x1_84_d2_a5);
}

/** Finds the frames itself (RFC 8878): Node may stop after the first, and take a truncated one for complete. */
export async function* unzstd(bytes: ByteReader): AsyncGenerator<Buffer> {
  const meter = createCompressionMeter("zstd");
  for (let start = await bytes.peek(4); start.length > 0; start = await bytes.peek(4)) {
    if (!isZstd(start)) throw trailingData("zstd");
    meter.countPacked(FRAME_COST);
    try {
      if (start.readUInt32LE() === FRAME)
        yield* through(createZstdDecompress(ZSTD_OPTIONS), frame(bytes, meter), meter);
      else await drain(portion(bytes, (await bytes.take(8)).readUInt32LE(4), meter));
    } catch (error) {
      throw explainZstd(error);
    }
  }
}

async function* frame(bytes: ByteReader, meter: CompressionMeter): AsyncGenerator<Buffer> {
  const start = await bytes.take(5);
  const flags = start.readUInt8(4);
  const isOneSegment = (flags & 0x20) !== 0;
  const sizeBytes = [isOneSegment ? 1 : 0, 2, 4, 8][flags >> 6] ?? 0;
  const dictionaryBytes = [0, 1, 2, 4][flags & 3] ?? 0;
  yield Buffer.concat([start, await bytes.take((isOneSegment ? 0 : 1) + dictionaryBytes + sizeBytes)]);
  for (let isLast = false; !isLast;) {
    const header = await bytes.take(3);
    const fields = header.readUIntLE(0, 3);
    isLast = (fields & 1) === 1;
    const isRepeatedByte = (fields & 6) === 2;
    const size = isRepeatedByte ? 1 : fields >> 3;
    // A block without content still costs a trip to another thread.
    meter.countPacked(Math.max(size, 64));
    const checksumBytes = isLast && (flags & 4) !== 0 ? 4 : 0;
    yield Buffer.concat([header, await bytes.take(size + checksumBytes)]);
  }
}

async function* portion(bytes: ByteReader, length: number, meter: CompressionMeter): AsyncGenerator<Buffer> {
  for (let left = length; left > 0;) {
    const chunk = await bytes.some(Math.min(left, CHUNK_BYTES));
    meter.countPacked(chunk.length);
    left -= chunk.length;
    yield chunk;
  }
}

function explainZstd(error: unknown): unknown {
  const code = errorCode(error) ?? "";
  if (!code.startsWith("ZSTD_")) return error;
  if (/windowTooLarge|dictionary/u.test(code))
    return new InvalidSnapshotError(
      "foreign",
      "its zstd needs a dictionary, or more than 128 MiB of memory",
      "unpack it first",
    );
  return new InvalidSnapshotError("corrupt", "its zstd is broken");
}

async function* through(
  codec: Transform,
  packed: AsyncGenerator<Buffer>,
  meter: CompressionMeter,
): AsyncGenerator<Buffer> {
  // An error of either side destroys the codec, and so reaches the loop.
  const feeding = pipeline(packed, codec).catch(() => undefined);
  for await (const chunk of codec as AsyncIterable<Buffer>) {
    meter.countUnpacked(chunk.length);
    yield chunk;
  }
  await feeding;
}

export async function drain(chunks: AsyncIterator<unknown>): Promise<void> {
  while ((await chunks.next()).done !== true);
}

function trailingData(format: string): InvalidSnapshotError {
  return new InvalidSnapshotError("trailing-data", `there is data after the end of its ${format}`);
}
