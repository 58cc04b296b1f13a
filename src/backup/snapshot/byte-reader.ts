import { InvalidSnapshotError } from "./invalid-snapshot.ts";

/** Reads a stream in the portions that its parser requests. `some` and `take` throw `InvalidSnapshotError` at its end. */
export type ByteReader = {
  /** Up to so many of the next bytes, which stay unread; fewer only if the stream ends. */
  readonly peek: (length: number) => Promise<Buffer>;
  /** At least one byte, without a copy. */
  readonly some: (most: number) => Promise<Buffer>;
  readonly take: (length: number) => Promise<Buffer>;
  readonly rest: (mostAtOnce?: number) => AsyncGenerator<Buffer>;
};

/** The caller closes the iterator. */
export function createByteReader(chunks: AsyncIterator<Uint8Array>): ByteReader {
  let held: Buffer = Buffer.alloc(0);
  const peek = async (length: number): Promise<Buffer> => {
    while (held.length < length) {
      const { done, value } = await chunks.next();
      if (done === true) break;
      held = held.length > 0 ? Buffer.concat([held, value]) : Buffer.from(value.buffer, value.byteOffset, value.length);
    }
    return held.subarray(0, length);
  };
  const read = async (least: number, most: number): Promise<Buffer> => {
    if ((await peek(least)).length < least) throw new InvalidSnapshotError("truncated", "it ends too early");
    const chunk = held.subarray(0, most);
    held = held.subarray(chunk.length);
    return chunk;
  };
  return {
    peek,
    some: async (most) => await read(1, most),
    take: async (length) => await read(length, length),
    rest: async function* (mostAtOnce = Infinity) {
      while ((await peek(1)).length > 0) yield await read(1, mostAtOnce);
    },
  };
}
