import { open, stat, type FileHandle } from "node:fs/promises";
import { createLineSplitter, type LineSplitter } from "../../audit-log/split-lines.ts";
import { FailureError } from "../../lib/failure.ts";
import { MAX_LINE_BYTES } from "../envelope.ts";
import { hasStackFrames } from "../plain-line.ts";
import type { LogSink, LogSource } from "./log-source.ts";

/** How much is read at most in one call. Of more, the newest lines are read. */
const MAX_READ_BYTES = 512 * 1024;

/** How far it goes back instead, to the start of a stack dump. */
const MAX_DUMP_BYTES = 8 * 1024 * 1024;

/** So that a scrape never waits long for the reader. */
const CHUNK_BYTES = 32 * 1024;

/** How much of what was read last is compared, to notice a file that was truncated and has grown again. */
const MARK_BYTES = 64;

/** Follows a file by its name, through a rotation by rename or by copy and truncate. `close` releases it. */
export function followFile(
  path: string,
  sink: LogSink,
): { readonly read: LogSource; readonly close: () => Promise<void> } {
  let current: OpenFile | undefined;
  const close = async (): Promise<void> => {
    await current?.handle.close().catch(() => undefined);
    current = undefined;
  };
  const read = async (): Promise<void> => {
    // The server writes to a renamed file until it reopens its log.
    await current?.readNew();
    const named = await stat(path).catch((error: unknown) => {
      // Between a rename and the next file.
      if (current === undefined) throw error;
    });
    if (named === undefined) return;
    if (!named.isFile()) throw Object.assign(new Error("not a file"), { code: "ENOTFILE" });
    if (current !== undefined && (named.size === 0 || (await isSameFile(current.handle, named)))) return;
    await close();
    current = new OpenFile(await open(path, "r"), sink);
    await current.readNew();
  };
  return {
    close,
    read: async () => {
      await read().catch((error: unknown) => {
        throw cannotRead(path, error);
      });
    },
  };
}

async function isSameFile(handle: FileHandle, named: { readonly dev: number; readonly ino: number }): Promise<boolean> {
  const { dev, ino } = await handle.stat();
  return dev === named.dev && ino === named.ino;
}

class OpenFile {
  readonly handle: FileHandle;
  readonly #sink: LogSink;
  #position = 0;
  #mark = Buffer.alloc(0);
  #splitter: LineSplitter;

  constructor(handle: FileHandle, sink: LogSink) {
    this.handle = handle;
    this.#sink = sink;
    this.#splitter = this.#newSplitter(false);
  }

  async readNew(): Promise<void> {
    const { size, mtimeMs } = await this.handle.stat();
    const mark = await this.#read(this.#position - this.#mark.length, this.#mark.length);
    if (!mark.equals(this.#mark)) this.#seek(0);
    const start = await this.#findStart(size);
    if (start > this.#position) {
      if (this.#position > 0) this.#sink.noteDropped();
      this.#seek(start);
    }
    if (this.#position >= size) return;
    while (this.#position < size) {
      const chunk = await this.#read(this.#position, Math.min(CHUNK_BYTES, size - this.#position));
      if (chunk.length === 0) break;
      this.#position += chunk.length;
      this.#mark = Buffer.from(chunk.subarray(-MARK_BYTES));
      // After a truncation, a server that does not append leaves a hole of zeros.
      this.#splitter.push(chunk.subarray(zerosAtStart(chunk)));
    }
    this.#sink.flush(Math.floor(mtimeMs));
  }

  async #findStart(size: number): Promise<number> {
    const earliest = Math.max(this.#position, size - MAX_DUMP_BYTES);
    let start = size - MAX_READ_BYTES;
    while (start > earliest && hasStackFrames((await this.#read(start, CHUNK_BYTES)).toString("latin1")))
      start -= CHUNK_BYTES;
    return start;
  }

  #seek(position: number): void {
    [this.#position, this.#mark, this.#splitter] = [position, Buffer.alloc(0), this.#newSplitter(position > 0)];
  }

  /** The rest of a line may begin inside a secret, which no redaction would recognise. */
  #newSplitter(skipsFirst: boolean): LineSplitter {
    return createLineSplitter({
      maxBytes: MAX_LINE_BYTES,
      onLine: (line) => (skipsFirst && line.number === 1 ? undefined : this.#sink.read(line)),
    });
  }

  async #read(position: number, length: number): Promise<Buffer> {
    const { buffer, bytesRead } = await this.handle.read(Buffer.allocUnsafe(length), 0, length, position);
    return buffer.subarray(0, bytesRead);
  }
}

function zerosAtStart(chunk: Buffer): number {
  const first = chunk.findIndex((byte) => byte !== 0);
  return first === -1 ? chunk.length : first;
}

const REASONS: ReadonlyMap<unknown, string> = new Map([
  ["ENOENT", "there is no such file; correct nodes[].log.file"],
  ["EACCES", "permission denied; let sealwatch's user read it"],
  ["ENOTFILE", "it is no regular file; correct nodes[].log.file"],
]);

function cannotRead(path: string, error: unknown): FailureError {
  const { code = "unknown error" } = error as { readonly code?: string };
  const message = `cannot read ${path}: ${REASONS.get(code) ?? `${code}; check the file and its disk`}`;
  return new FailureError({ reason: "not-found", retryable: true, message }, { cause: error });
}
