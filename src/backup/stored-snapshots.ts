import { NoSuchObject } from "../cloud/object-failures.ts";
import { FailureError, toFailure } from "../lib/failure.ts";
import { silentLogger, type Logger } from "../lib/logger.ts";
import type { BackupStorage } from "./destination-client.ts";
import { InvalidSnapshotError, invalidSnapshotFailure, readSnapshot, type VerifiedSnapshot } from "./read-snapshot.ts";
import { metadataOf, writeMetadata } from "./snapshot-metadata.ts";
import type { SnapshotStore } from "./snapshot-target.ts";

/** Keeps snapshots in any storage. A snapshot is verified on its way in, and appears only if it is intact. */
export function createStoredSnapshots(storage: BackupStorage, logger: Logger = silentLogger): SnapshotStore {
  const { where, keyOf } = storage;
  return {
    where,
    check: async ({ signal }) => {
      await storage.checkWritable?.({ signal });
      for await (const _ of storage.pages({ signal })) break;
    },
    save: async (name, content, { signal, origin }) => {
      try {
        const read = await writeVerified(storage, keyOf(name), content, signal);
        // The snapshot is stored and needs no metadata for a restore, so this fails no step.
        if (origin !== undefined)
          await writeMetadata(storage, keyOf(name), metadataOf(read, origin), { signal }).catch((error: unknown) =>
            logger.warn("a saved snapshot has no metadata", { snapshot: name, why: toFailure(error).message }),
          );
        return read;
      } catch (error) {
        if (error instanceof InvalidSnapshotError) throw invalidSnapshotFailure(name, error);
        throw isAbort(error, signal) ? aborted(`save the snapshot ${name} in ${where}`) : error;
      }
    },
    find: async (name, { signal }) => {
      try {
        return await readSnapshot(storage.read(keyOf(name), { signal }), { signal });
      } catch (error) {
        if (error instanceof InvalidSnapshotError || error instanceof NoSuchObject) return undefined;
        throw isAbort(error, signal) ? aborted(`read the snapshot ${name} in ${where}`) : error;
      }
    },
  };
}

/** Throws `InvalidSnapshotError` and what `content` throws unchanged. */
export async function writeVerified(
  storage: BackupStorage,
  key: string,
  content: AsyncIterable<Uint8Array>,
  signal: AbortSignal,
): Promise<VerifiedSnapshot> {
  let reading: Promise<VerifiedSnapshot> | undefined;
  // Ends only after the verification has passed, and else throws what it found.
  const verified = async function* (): AsyncGenerator<Uint8Array> {
    const { readable, writable } = new TransformStream<Uint8Array, Uint8Array>();
    const writer = writable.getWriter();
    reading = readSnapshot(inLargeChunks(content), { signal, keep: async (chunk) => await writer.write(chunk) });
    void Promise.allSettled([reading]).then(async () => await writer.close().catch(() => undefined));
    yield* readable;
    await reading;
  };
  await storage.write(key, verified(), { signal });
  if (reading === undefined) throw new Error(`${storage.where} wrote ${key} without reading it`);
  return await reading;
}

const CHUNK_BYTES = 256 * 1024;

/** A server sends chunks of a few KiB, and each would cost a task in the thread pool to unpack and one to write. */
async function* inLargeChunks(content: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
  const held: Uint8Array[] = [];
  let bytes = 0;
  for await (const chunk of content) {
    held.push(chunk);
    bytes += chunk.length;
    if (bytes < CHUNK_BYTES) continue;
    bytes = 0;
    yield Buffer.concat(held.splice(0));
  }
  if (bytes > 0) yield Buffer.concat(held);
}

function isAbort(error: unknown, signal: AbortSignal): boolean {
  return signal.aborted && !(error instanceof FailureError);
}

function aborted(task: string): FailureError {
  return new FailureError({ reason: "aborted", retryable: true, message: `cannot ${task}: it was stopped; try again` });
}
