import type { Stats } from "node:fs";
import { open, stat, type FileHandle } from "node:fs/promises";
import { setImmediate as nextTurn } from "node:timers/promises";
import { createLineSplitter, type Line, type LineSplitter } from "../../audit-log/split-lines.ts";
import type { Timestamp } from "../../lib/clock.ts";
import { FailureError } from "../../lib/failure.ts";

/** How much of what was read last is compared, to notice a file that was truncated and has grown again. */
const MARK_BYTES = 2048;

/** A read takes a trip through the thread pool, so it fetches several chunks. */
const READ_BYTES = 512 * 1024;

const NOTHING: Buffer = Buffer.alloc(0);

type FileOptions = {
  /** The configuration key that names the file. */
  readonly key: string;
  readonly maxLineBytes: number;
  /** A scrape waits while one chunk is processed. */
  readonly chunkBytes: number;
  readonly onLine: (line: Line) => void;
};

/** A position in a log file, kept through a rotation by rename or by copy and truncate. Throws `FailureError`. */
export class FollowedFile {
  readonly path: string;
  position = 0;
  /** As of the last `update`, like the next two. */
  size = 0;
  modifiedAt: Timestamp = 0;
  /** Another file has the name. `update` goes on to it once this one has been read. */
  isReplaced = false;
  /** The file was deleted, and the server has not opened another. What it writes can be read, but is not kept. */
  isDeleted = false;
  #sizeWhenDeleted: number | undefined;
  readonly #options: FileOptions;
  readonly #buffer: Buffer;
  /** The part of the buffer that follows the position. */
  #ahead = NOTHING;
  #handle: FileHandle | undefined;
  #mark = NOTHING;
  #splitter: LineSplitter;

  constructor(path: string, options: FileOptions) {
    this.path = path;
    this.#options = options;
    this.#buffer = Buffer.allocUnsafe(READ_BYTES);
    this.#splitter = this.#newSplitter();
  }

  get unread(): number {
    return Math.max(0, this.size - this.position);
  }

  /** Finds out what there is to read. */
  async update(): Promise<void> {
    await this.#update().catch((error: unknown) => this.#fail(error));
  }

  async readChunk(): Promise<void> {
    const ahead = await (this.#ahead.length > 0 ? nextTurn(this.#ahead) : this.#read(this.position, this.unread));
    const chunk = ahead.subarray(0, this.#options.chunkBytes);
    this.#ahead = ahead.subarray(chunk.length);
    // It was truncated meanwhile.
    if (chunk.length === 0) return void (this.size = this.position);
    this.position += chunk.length;
    this.#mark = Buffer.from(chunk.subarray(-MARK_BYTES));
    // After a truncation, a server that does not append leaves a hole of zeros.
    const start = chunk.findIndex((byte) => byte !== 0);
    if (start !== -1) this.#splitter.push(chunk.subarray(start));
  }

  /** The chunk at a position, without moving there. */
  async peek(position: number): Promise<string> {
    return (await this.#read(position, this.#options.chunkBytes)).toString("latin1");
  }

  seek(position: number): void {
    this.position = position;
    [this.#mark, this.#ahead, this.#splitter] = [NOTHING, NOTHING, this.#newSplitter()];
  }

  /** The next `update` opens it again, at the same position if it still has what was read last. */
  async close(): Promise<void> {
    const handle = this.#handle;
    this.#handle = undefined;
    await handle?.close().catch(() => undefined);
  }

  async #update(): Promise<void> {
    const named = await stat(this.path).catch((error: unknown) => {
      // Between a rename and the next file.
      if (this.#handle === undefined) throw error;
    });
    if (named?.isFile() === false) throw Object.assign(new Error("not a file"), { code: "ENOTFILE" });
    const { dev, ino, nlink, size } = await this.#measure();
    // The server writes to a renamed file until it reopens its log.
    this.isReplaced = named !== undefined && named.size > 0 && (dev !== named.dev || ino !== named.ino);
    this.#sizeWhenDeleted = nlink > 0 ? undefined : (this.#sizeWhenDeleted ?? size);
    // An empty file under the name may be the one that an idle server has opened.
    this.isDeleted = nlink === 0 && !this.isReplaced && (named === undefined || size !== this.#sizeWhenDeleted);
    if (!this.isReplaced || this.unread > 0) return;
    [this.isReplaced, this.#sizeWhenDeleted] = [false, undefined];
    await this.close();
    await this.#measure();
  }

  async #measure(): Promise<Stats> {
    this.#handle ??= await open(this.path, "r");
    const stats = await this.#handle.stat();
    const mark = await this.#read(this.position - this.#mark.length, this.#mark.length);
    if (stats.size < this.position || !mark.equals(this.#mark)) this.seek(0);
    [this.size, this.modifiedAt] = [stats.size, Math.floor(stats.mtimeMs)];
    return stats;
  }

  /** The rest of a line may begin inside a secret, which no redaction would recognise. */
  #newSplitter(): LineSplitter {
    const { maxLineBytes: maxBytes, onLine } = this.#options;
    const skipsFirst = this.position > 0;
    return createLineSplitter({
      maxBytes,
      onLine: (line) => (skipsFirst && line.number === 1 ? undefined : onLine(line)),
    });
  }

  /** The result is valid until the next read. */
  async #read(position: number, length: number): Promise<Buffer> {
    this.#ahead = NOTHING;
    const result = await this.#handle
      ?.read(this.#buffer, 0, Math.min(length, this.#buffer.length), position)
      .catch((error: unknown) => this.#fail(error));
    return this.#buffer.subarray(0, result?.bytesRead ?? 0);
  }

  #fail(error: unknown): never {
    this.size = this.position;
    if (error instanceof FailureError) throw error;
    const { code = "unknown error" } = error as { readonly code?: string };
    const reasons = new Map([
      ["ENOENT", `there is no such file; correct ${this.#options.key}`],
      ["EACCES", "permission denied; let sealwatch's user read it"],
      ["ENOTFILE", `it is no regular file; correct ${this.#options.key}`],
    ]);
    const message = `cannot read ${this.path}: ${reasons.get(code) ?? `${code}; check the file and its disk`}`;
    throw new FailureError({ reason: "not-found", retryable: true, message }, { cause: error });
  }
}
