import { toFailure } from "../../lib/failure.ts";
import { factsOf, type JobIteration } from "./job.ts";
import { pointerName } from "../../backup/take/names.ts";
import type { SnapshotFile } from "./inventory.ts";

/** A pointer may be a copy, which takes its time: a second is allowed for each MiB. */
const COPY_BYTES_PER_MS = 1024;

/**
 * Skipped if the pointer is current, because a bucket would copy the whole snapshot at each restart. A refusal is only
 * a warning: immutable storage gives one every time.
 */
export async function movePointer(iteration: JobIteration, { name, sizeBytes }: SnapshotFile): Promise<void> {
  const { storage, series, signal, waitFor, logger } = iteration;
  if (!iteration.hasPointer) return;
  const pointer = storage.keyOf(pointerName(series));
  waitFor(storage.where);
  const [ours, pointed] = await Promise.all(
    [name, pointer].map(async (each) => await readEnd(iteration, each, sizeBytes)),
  );
  if (ours !== undefined && ours === pointed) return;
  waitFor(storage.where, sizeBytes / COPY_BYTES_PER_MS);
  try {
    await storage.point(pointer, name, { signal });
  } catch (error) {
    const { reason, message: why } = toFailure(error);
    if (reason !== "refused" && reason !== "denied") throw error;
    const warning =
      "the pointer is not the newest snapshot; on immutable storage, set take.latest to false and delete it";
    logger.warn(warning, { ...factsOf(iteration), pointer, why });
  }
}

/** A gzip ends with the checksum of its content. One more byte is requested, to notice a longer file. */
const END_BYTES = 64;

async function readEnd({ storage, signal }: JobIteration, key: string, bytes: number): Promise<string | undefined> {
  const range = { start: Math.max(0, bytes - END_BYTES), length: END_BYTES + 1 };
  const chunks = await Array.fromAsync(storage.read(key, { signal, range })).catch(() => undefined);
  return chunks && Buffer.concat(chunks).toString("hex");
}
