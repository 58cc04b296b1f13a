import type { Timestamp } from "../../lib/clock.ts";
import type { ByteReader } from "./byte-reader.ts";
import { InvalidSnapshotError } from "./invalid-snapshot.ts";

/** The content must be read to its end before the next member is requested. */
export type TarMember = {
  readonly name: string;
  readonly size: number;
  readonly modifiedAt: Timestamp | undefined;
  readonly content: () => AsyncGenerator<Buffer>;
};

export const BLOCK = 512;
const TYPE_FILE = new Set(["0", "\0"]);
/** GNU tar's member that holds the name of the next. */
const TYPE_LONG_NAME = "L";
/** A snapshot's extended header holds a size and two times; anything longer is not a snapshot. */
const MAX_ATTRIBUTE_BYTES = 64 * 1024;
/** Limits the zeros after the end. A server writes none, and GNU tar less than 10 KiB. */
const MAX_FILL_BYTES = 1024 * 1024;

/**
 * Streams the regular files of a POSIX or GNU tar archive, including sizes above 8 GiB. Throws `InvalidSnapshotError`
 * if the archive ends early, or if anything but a few zeros follows its end. With `isMixed`, folders, links and the
 * like are skipped.
 */
export async function* tarMembers(bytes: ByteReader, { isMixed = false } = {}): AsyncGenerator<TarMember> {
  let longName: string | undefined;
  for (let header = await nextHeader(bytes); header !== undefined; header = await nextHeader(bytes)) {
    const { type, size, modifiedAt } = header;
    const name = longName ?? header.name;
    longName = undefined;
    if (!TYPE_FILE.has(type) && !isMixed)
      throw new InvalidSnapshotError("corrupt", "it has a member that is not a regular file");
    let left = size;
    const content = async function* (): AsyncGenerator<Buffer> {
      while (left > 0) {
        const chunk = await bytes.some(left);
        left -= chunk.length;
        yield chunk;
      }
    };
    if (TYPE_FILE.has(type)) yield { name, size, modifiedAt, content };
    else if (type === TYPE_LONG_NAME && size <= MAX_ATTRIBUTE_BYTES)
      longName = textOf(Buffer.concat(await Array.fromAsync(content())));
    else for await (const _ of content());
    if (left > 0) throw new Error(`the member ${name} was not read to its end`);
    await bytes.take(paddingOf(size));
  }
  await readEnd(bytes);
}

/** An archive ends with two blocks of zeros, of which the first was read. */
async function readEnd(bytes: ByteReader): Promise<void> {
  if (!isZeros(await bytes.take(BLOCK))) throw new InvalidSnapshotError("corrupt", "the end of its tar is broken");
  let fill = 0;
  for await (const chunk of bytes.rest()) {
    if (!isZeros(chunk))
      throw new InvalidSnapshotError("trailing-data", "there is data after its end, as when two files are joined");
    fill += chunk.length;
    if (fill > MAX_FILL_BYTES) throw new InvalidSnapshotError("endless", "zeros go on after its end");
  }
}

type Header = Omit<TarMember, "content"> & { readonly type: string };

/** Applies an extended header to the header that follows it. Undefined at the end of the archive. */
async function nextHeader(bytes: ByteReader): Promise<Header | undefined> {
  const block = await bytes.take(BLOCK);
  if (isZeros(block)) return undefined;
  const first = readHeader(block);
  if (first.type !== "x") return first;
  if (first.size > MAX_ATTRIBUTE_BYTES) throw new InvalidSnapshotError("endless", "a member's attributes are too long");
  const attributes = (await bytes.take(first.size + paddingOf(first.size))).toString("utf8", 0, first.size);
  const header = readHeader(await bytes.take(BLOCK));
  if (header.type === "x") throw new InvalidSnapshotError("endless", "one extended header follows another");
  const size = /^\d+ size=(\d+)$/mu.exec(attributes)?.[1];
  const name = /^\d+ path=(.+)$/mu.exec(attributes)?.[1] ?? header.name;
  return { ...header, name, size: size === undefined ? header.size : Number(size) };
}

/** Whether these bytes start with a header whose checksum is right. It counts its own eight bytes as spaces. */
export function isHeader(bytes: Buffer): boolean {
  const sum = bytes.subarray(0, BLOCK).reduce((total, byte, at) => total + (at >= 148 && at < 156 ? 32 : byte), 0);
  return readNumber(bytes.subarray(148, 156)) === sum;
}

function readHeader(block: Buffer): Header {
  const size = readNumber(block.subarray(124, 136));
  if (!isHeader(block) || Number.isNaN(size)) throw new InvalidSnapshotError("corrupt", "a member's header is broken");
  return {
    name: textOf(block.subarray(0, 100)),
    type: block.toString("latin1", 156, 157),
    size,
    modifiedAt: timeInHeader(block),
  };
}

/** Undefined if the member has no time. */
export function timeInHeader(block: Buffer): Timestamp | undefined {
  const seconds = readNumber(block.subarray(136, 148));
  return seconds > 0 && seconds < 8 ** 11 ? seconds * 1000 : undefined;
}

/** Octal digits, or GNU's binary form for larger numbers. */
function readNumber(field: Buffer): number {
  const [first = 0] = field;
  if (first >= 128) return field.subarray(1).reduce((total, byte) => total * 256 + byte, 0);
  const text = textOf(field).trim();
  return /^[0-7]+$/u.test(text) ? Number.parseInt(text, 8) : Number.NaN;
}

function textOf(field: Buffer): string {
  const end = field.indexOf(0);
  return field.toString("utf8", 0, end === -1 ? field.length : end);
}

function paddingOf(size: number): number {
  return (BLOCK - (size % BLOCK)) % BLOCK;
}

function isZeros(bytes: Buffer): boolean {
  return bytes.every((byte) => byte === 0);
}
