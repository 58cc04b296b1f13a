import { createReadStream } from "node:fs";
import { decodeText } from "../decode-text.ts";
import { FileTooLargeError } from "../file-too-large.ts";

/** Several times the largest file that people write. A larger one is the wrong file: a snapshot, a log, a device. */
export const MAX_FILE_BYTES = 4 * 1024 * 1024;

/** Reads a file that people write, as it is now. Throws the system's error, `FileTooLargeError` or `EncodingError`. */
export async function readText(file: string, maxBytes = MAX_FILE_BYTES): Promise<string> {
  return decodeText(await readBytes(createReadStream(file), maxBytes));
}

/** Counts while it reads, because a pipe has no size. Throws `FileTooLargeError`. */
export async function readBytes(source: AsyncIterable<Buffer>, maxBytes = MAX_FILE_BYTES): Promise<Buffer> {
  const chunks: Buffer[] = [];
  let size = 0;
  for await (const chunk of source) {
    size += chunk.length;
    if (size > maxBytes) throw new FileTooLargeError(maxBytes);
    chunks.push(chunk);
  }
  return Buffer.concat(chunks);
}
