import { open, type FileHandle } from "node:fs/promises";
import type { Timestamp } from "../lib/clock.ts";
import { nativeTimeOf } from "./native-time.ts";

/** Records are written in nearly the order of their times. */
const DISORDER_MS = 60_000;

/** A probe must find one whole line within this many bytes. This is also the precision of the search. */
const PROBE_BYTES = 64 * 1024;
const EVEN_PROBES = 64;
const LINE_FEED = 0x0a;

type Probe = { readonly position: number; readonly at: Timestamp };

/**
 * Finds the start of a line before which a plain file has only records older than `from`. Returns 0 unless the file is
 * as Vault wrote it and a sample of the older part is in order, because people join the logs of several nodes with
 * `cat`.
 */
export async function seekTime(file: string, size: number, from: Timestamp): Promise<number> {
  const handle = await open(file);
  try {
    let start = await probe(handle, 0);
    if (start === undefined || start.at >= from - DISORDER_MS) return 0;
    for (let end = size; end - start.position > 2 * PROBE_BYTES;) {
      const position: number = Math.floor((start.position + end) / 2);
      const middle = await probe(handle, position);
      if (middle !== undefined && middle.at < from - DISORDER_MS) start = middle;
      else end = position;
    }
    return (await isInOrder(handle, start)) ? start.position : 0;
  } finally {
    await handle.close();
  }
}

/** The probes are denser at the beginning of the file, where a standby's short log may have been put. */
async function isInOrder(handle: FileHandle, last: Probe): Promise<boolean> {
  const even = Array.from({ length: EVEN_PROBES }, (_, index) => (index * last.position) / EVEN_PROBES);
  const early = Array.from({ length: 40 }, (_, index) => 1024 * 1.5 ** index).filter((each) => each < last.position);
  let newest = -Infinity;
  for (const position of [...even, ...early].sort((left, right) => left - right)) {
    const { at = newest } = (await probe(handle, Math.floor(position))) ?? {};
    if (at < newest - DISORDER_MS || at >= last.at + DISORDER_MS) return false;
    newest = Math.max(newest, at);
  }
  return true;
}

/** The first whole record from this position on. */
async function probe(handle: FileHandle, position: number): Promise<Probe | undefined> {
  const { buffer, bytesRead } = await handle.read(Buffer.allocUnsafe(PROBE_BYTES), 0, PROBE_BYTES, position);
  const bytes = buffer.subarray(0, bytesRead);
  const start = position === 0 ? 0 : bytes.indexOf(LINE_FEED) + 1;
  const end = bytes.indexOf(LINE_FEED, start);
  const at = end === -1 ? Number.NaN : nativeTimeOf(bytes.subarray(start, end));
  return Number.isNaN(at) ? undefined : { position: position + start, at };
}
