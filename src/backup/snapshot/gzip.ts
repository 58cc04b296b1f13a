import { pipeline } from "node:stream/promises";
import { createGunzip } from "node:zlib";
import { errorCode } from "../../lib/failure.ts";
import { createByteReader, type ByteReader } from "./byte-reader.ts";
import { createCompressionMeter } from "./meter.ts";
import { InvalidSnapshotError } from "./invalid-snapshot.ts";
import { requireGzip, START_BYTES } from "./other-formats.ts";
import { BLOCK } from "./tar.ts";

/** The most that goes into zlib or comes out of it at once. Each chunk costs a trip to another thread. */
const CHUNK_BYTES = 256 * 1024;

/** Gives `read` the content of a gzip, which it must read to its end. Throws `InvalidSnapshotError`, and what either side throws. */
export async function readGzip<T>(
  file: AsyncGenerator<Uint8Array>,
  read: (content: ByteReader) => Promise<T>,
  signal: AbortSignal,
): Promise<T> {
  const gunzip = createGunzip({ chunkSize: CHUNK_BYTES });
  const meter = createCompressionMeter("gzip");
  let packedBytes = 0;
  let tail = Buffer.alloc(0);
  // If a zero follows the end of the gzip, zlib ends its output and drops the rest.
  const requireAllTaken = (): void => {
    if (gunzip.bytesWritten + gunzip.writableLength < packedBytes) throw trailingData();
  };
  const packed = async function* (): AsyncGenerator<Buffer> {
    try {
      const bytes = createByteReader(file);
      requireGzip(await bytes.peek(START_BYTES));
      for await (const chunk of bytes.rest(CHUNK_BYTES)) {
        requireAllTaken();
        meter.countPacked(chunk.length);
        packedBytes += chunk.length;
        tail = Buffer.concat([tail, chunk.subarray(-5)]).subarray(-5);
        yield chunk;
      }
    } finally {
      await file.return(undefined);
    }
  };
  const unpacked = async function* (chunks: AsyncIterable<Buffer>): AsyncGenerator<Buffer> {
    for await (const chunk of chunks) {
      meter.countUnpacked(chunk.length);
      yield chunk;
    }
  };
  try {
    const consume = async (chunks: AsyncIterable<Buffer>) => await read(createByteReader(unpacked(chunks)));
    const result = await pipeline(packed, gunzip, consume, { signal });
    requireAllTaken();
    return result;
  } catch (error) {
    if (errorCode(error) === "ERR_STREAM_PREMATURE_CLOSE" && gunzip.readableEnded) throw trailingData();
    throw explain(error, tail);
  }
}

function explain(error: unknown, tail: Buffer): unknown {
  const code = errorCode(error);
  // A gzip ends with its unpacked length, here whole blocks. zlib takes a line feed after it for a truncated second gzip.
  const hasLineFeed = tail[4] === 0x0a && tail.readUInt32LE() % BLOCK === 0;
  if (code === "Z_BUF_ERROR")
    return hasLineFeed ? trailingData() : new InvalidSnapshotError("truncated", "its gzip is truncated");
  if (code !== "Z_DATA_ERROR") return error;
  // The first header was checked before, so this is what follows the end. zlib has no code of its own for it.
  if (error instanceof Error && error.message === "incorrect header check") return trailingData();
  return new InvalidSnapshotError("corrupt", "its gzip is broken");
}

function trailingData(): InvalidSnapshotError {
  return new InvalidSnapshotError("trailing-data", "there is data after the end of its gzip");
}
