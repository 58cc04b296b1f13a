/* Takes a snapshot out of the gzip, zstd or tar that a backup job has put around it. Nothing is written to a disk. */
import { constants, gunzipSync } from "node:zlib";
import { createByteReader, type ByteReader } from "./byte-reader.ts";
import { drain, gunzip, isZstd, unzstd } from "./decompress.ts";
import { createCompressionMeter, type CompressionMeter } from "./meter.ts";
import { InvalidSnapshotError } from "./invalid-snapshot.ts";
import { otherFormat } from "./other-formats.ts";
import { BLOCK, isHeader, tarMembers } from "./tar.ts";

export type Packing = "gzip" | "zstd" | "tar";

/** Enough to detect the format, and too little to unpack to more than 1 MiB. */
const START_BYTES = 1024;

/** Such as a `.snap.zst` in a `.tar.gz`, and one more. */
const MAX_LAYERS = 4;

/** The name of a member that is meant to be a snapshot, but not macOS's `._x.snap`, which holds its attributes. */
const SNAPSHOT_NAME = /(?:^|\/)(?![.]_)[^/]*[.]snap(?:shot)?(?:[.](?:tar|t?gz|t?zst|zstd))*$/iu;

/** How a snapshot's own tar begins. SHA256SUMS is not among them: a job may put its own before the snapshot. */
// oxlint-disable-next-line no-control-regex -- the end of a name
const PART_NAME = /^(?:[.]\/)?(?:PaxHeaders[.]\d+\/)?(?:meta[.]json|state[.]bin)\0/u;

/** Detects from the first bytes what is around a snapshot, or around anything else. Undefined for a snapshot itself. */
export function packingOf(start: Buffer): Packing | undefined {
  if (isZstd(start)) return "zstd";
  if (isOuterTar(start)) return "tar";
  const content = gunzipStart(start);
  return isGzip(content) || isZstd(content) || isOuterTar(content) ? "gzip" : undefined;
}

function isOuterTar(start: Buffer): boolean {
  return start.length >= BLOCK && isHeader(start) && !startsWithPart(start);
}

function startsWithPart(start: Buffer): boolean {
  return PART_NAME.test(start.toString("latin1", 0, 100));
}

function isGzip(start: Buffer): boolean {
  return start[0] === 0x1f && start[1] === 0x8b;
}

function gunzipStart(start: Buffer): Buffer {
  try {
    if (isGzip(start)) return gunzipSync(start.subarray(0, START_BYTES), { finishFlush: constants.Z_SYNC_FLUSH });
  } catch {
    // Reading it as a snapshot will say what is wrong with it.
  }
  return Buffer.alloc(0);
}

type Search = {
  /** Compares what all layers unpack with the file's size, so that their ratios do not multiply. */
  readonly meter: CompressionMeter;
  readonly onFound: (layers: readonly Packing[]) => void;
  isFound: boolean;
};

/**
 * Gives the snapshot in a file, or any other file as it is, and verifies nothing but the packing. That is read to its
 * end before this ends. `onFound` gets the layers, outermost first. Throws `InvalidSnapshotError`, and what the source throws.
 */
export async function* unpack(
  file: AsyncIterable<Uint8Array>,
  signal: AbortSignal,
  onFound: Search["onFound"] = () => {},
): AsyncGenerator<Uint8Array> {
  const search: Search = { meter: createCompressionMeter("packing", Infinity), onFound, isFound: false };
  const counted = (async function* (): AsyncGenerator<Uint8Array> {
    for await (const chunk of file) {
      signal.throwIfAborted();
      search.meter.countPacked(chunk.length);
      yield chunk;
    }
  })();
  try {
    yield* open(createByteReader(counted), [], search);
  } catch (error) {
    // An archive of something else may be a good backup, and need not keep to a snapshot's limits.
    const isOverLimit = error instanceof InvalidSnapshotError && error.finding === "endless";
    throw isOverLimit && !search.isFound
      ? new InvalidSnapshotError("foreign", `no snapshot was found in it, and ${error.message}`)
      : error;
  } finally {
    await counted.return(undefined);
  }
}

async function* open(bytes: ByteReader, layers: readonly Packing[], search: Search): AsyncGenerator<Buffer> {
  const start = await bytes.peek(START_BYTES);
  const packing = packingOf(start);
  if (packing === undefined) {
    const around = layers.at(-1);
    if (around !== undefined && start.length === 0)
      throw new InvalidSnapshotError("empty", `what its ${around} holds is empty`);
    if (around !== undefined && !isGzip(start)) throw otherFormat(`what its ${around} holds is`, start);
    if (search.isFound)
      throw new InvalidSnapshotError("foreign", "it holds several snapshots", "unpack the one that you need");
    search.isFound = true;
    search.onFound(layers);
    yield* bytes.rest();
    return;
  }
  if (layers.length === MAX_LAYERS)
    throw new InvalidSnapshotError("foreign", `it is packed more than ${MAX_LAYERS} times`, "unpack it first");
  const inner = [...layers, packing];
  if (packing === "tar") {
    yield* openTar(bytes, inner, search);
    return;
  }
  const content = metered((packing === "gzip" ? gunzip : unzstd)(bytes), search.meter);
  try {
    yield* open(createByteReader(content), inner, search);
  } finally {
    await content.return(undefined);
  }
}

/** A member is the snapshot by its name or by its first bytes. Others, such as a checksum or a log, are skipped. */
async function* openTar(bytes: ByteReader, layers: readonly Packing[], search: Search): AsyncGenerator<Buffer> {
  const start = await bytes.peek(4 * BLOCK);
  for await (const { name, content } of tarMembers(bytes, { isMixed: true })) {
    const member = createByteReader(content());
    const unpacked = gunzipStart(await member.peek(START_BYTES));
    search.meter.countUnpacked(unpacked.length);
    if (SNAPSHOT_NAME.test(name) || (startsWithPart(unpacked) && isHeader(unpacked)))
      yield* open(member, layers, search);
    else await drain(member.rest());
  }
  if (!search.isFound) throw otherFormat("it is", start);
}

async function* metered(chunks: AsyncGenerator<Buffer>, meter: CompressionMeter): AsyncGenerator<Buffer> {
  for await (const chunk of chunks) {
    meter.countUnpacked(chunk.length);
    yield chunk;
  }
}
