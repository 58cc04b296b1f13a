import type { Timestamp } from "../lib/clock.ts";
import type { BackupDestination, BackupObject } from "./listing.ts";

type Options = { readonly signal: AbortSignal };

/**
 * The files of a directory or the objects of a bucket. A key is the `name` of a `BackupObject`. Every method throws
 * `FailureError`, whose message names the destination, the key and the cause, and never the credentials.
 */
export type BackupStorage = {
  /** For people: `/var/backups/vault`, `s3://bucket/prefix`. It ends with the prefix, if there is one. */
  readonly where: string;
  /** The key that a file name has here: in a bucket, the prefix comes before it. */
  readonly keyOf: (name: string) => string;
  /** Every object, a page at a time. A storage that lists in key order may skip the keys that sort before `from`. */
  readonly pages: (options: Options & { readonly from?: string }) => AsyncIterable<readonly BackupObject[]>;
  /** Streams an object, or `length` bytes from `start`. Throws `NoSuchObject` or reason `denied` at the first chunk. */
  readonly read: (
    key: string,
    options: Options & { readonly range?: { readonly start: number; readonly length: number } },
  ) => AsyncIterable<Uint8Array>;
  /**
   * The object appears only after `content` has ended without an error, and NEVER replaces another (reason `refused`).
   * What `content` throws is thrown unchanged.
   */
  readonly write: (key: string, content: AsyncIterable<Uint8Array>, options: Options) => Promise<void>;
  /** Absent if only a write could check it. */
  readonly checkWritable?: (options: Options) => Promise<void>;
  /** Makes `key` stand for `target`, in one step and whatever it was before: a link, or a copy that the server makes. */
  readonly point: (key: string, target: string, options: Options) => Promise<void>;
  /** Does nothing if the object is missing. */
  readonly remove: (key: string, options: Options) => Promise<void>;
  /** Removes what a killed `write` left before that time, for the keys that `isOurs` accepts. */
  readonly removeUnfinished: (
    options: Options & { readonly before: Timestamp; readonly isOurs: (key: string) => boolean },
  ) => Promise<void>;
};

/** One entry of `clusters[].backups`. */
export type DestinationClient = BackupDestination & {
  /** Absent if the destination only reports that a backup was made, as a CronJob does. */
  readonly storage?: BackupStorage;
};

export type StorageDestination = Required<DestinationClient>;

/**
 * For a storage's `write`. The chunks end with an error once the signal is aborted, and an error of `content` is thrown
 * unchanged, whatever `write` or an SDK made of it.
 */
export async function watchContent(
  content: AsyncIterable<Uint8Array>,
  signal: AbortSignal,
  write: (chunks: AsyncIterable<Uint8Array>) => Promise<void>,
): Promise<void> {
  let thrown: { readonly error: unknown } | undefined;
  const chunks = async function* (): AsyncGenerator<Uint8Array> {
    try {
      for await (const chunk of content) {
        if (signal.aborted) break;
        yield chunk;
      }
    } catch (error) {
      thrown = { error };
      throw error;
    }
    if (signal.aborted) throw new DOMException("the write was stopped", "AbortError");
  };
  try {
    await write(chunks());
  } catch (error) {
    throw thrown === undefined ? error : thrown.error;
  }
}
