import { FailureError, toFailure } from "../../lib/failure.ts";
import { InvalidSnapshotError, readSnapshot } from "../../backup/read-snapshot.ts";
import { metadataOf, writeMetadata, type SnapshotOrigin } from "../../backup/snapshot-metadata.ts";
import {
  startIteration,
  factsOf,
  periodOf,
  describeNonFatalError,
  type SnapshotJob,
  type JobIteration,
} from "./job.ts";
import { openLedger, type Ledger } from "./ledger.ts";
import { pointerName, scheduledAt, scheduledName } from "../../backup/take/names.ts";
import { movePointer } from "./pointer.ts";
import { applyRetention } from "./retention.ts";
import type { Watchdog } from "../../backup/take/stall-guard.ts";
import { NO_OWNER, snapshotKey, listSnapshots, type SnapshotFile, type SnapshotInventory } from "./inventory.ts";
import { takeSnapshot, type TakenSnapshot } from "../../backup/take/take-snapshot.ts";

type IterationOptions = Watchdog & {
  /** False without the lock: what looks left over may then be another replica's work. */
  readonly mayRemove: boolean;
  readonly onTaken: (taken: TakenSnapshot) => void;
  readonly onRemoved: () => void;
  readonly onRetentionFailed: () => void;
};

type IterationContext = JobIteration & IterationOptions & { readonly ledger: Ledger };

/** Limits the older snapshots that one iteration reads for their metadata. A crash leaves one without. */
const MAX_METADATA_REPAIRS = 2;

/** Limits the snapshots of one period, so that storage that corrupts each of them is not filled too. */
const MAX_CORRUPT = 3;

/**
 * Ensures that the current period has its snapshot, with metadata and pointer. What is left to do follows from the
 * destination alone, so an iteration may be repeated at any time, and completes one that was killed. Throws
 * `FailureError`.
 */
export async function runIteration(job: SnapshotJob, options: IterationOptions): Promise<void> {
  const begun = await startIteration(job, options);
  const iteration = { ...begun, ...options, ledger: await openLedger(begun) };
  let found = await listSnapshots(iteration);
  if (iteration.mayRemove) await removeUnfinished(iteration);
  try {
    if (await completePeriod(iteration, found)) return;
    const key = await takeFresh(iteration, found);
    for (const file of found.snapshots.filter(({ metadata }) => metadata === undefined).slice(0, MAX_METADATA_REPAIRS))
      await writeMetadataIfIntact(iteration, file).catch((error: unknown) =>
        job.logger.warn("cannot write the missing metadata of a snapshot", {
          ...factsOf(job),
          why: describeNonFatalError(iteration, error),
        }),
      );
    found = await listSnapshots(iteration);
    await verifyAndPrune(iteration, key, found);
  } finally {
    if (iteration.mayRemove && !iteration.signal.aborted) await iteration.ledger.save(found.snapshots);
  }
}

/** False if this destination still has to take the period's snapshot. */
async function completePeriod(iteration: IterationContext, { snapshots }: SnapshotInventory): Promise<boolean> {
  const { destination, everyMs, clock, ledger } = iteration;
  const period = periodOf(clock.now(), everyMs);
  let corrupt = 0;
  let isNewest = true;
  for (const file of snapshots.filter(({ takenAt }) => periodOf(takenAt, everyMs) === period)) {
    if (file.metadata === undefined && !(await writeMetadataIfIntact(iteration, file))) continue;
    // Metadata that cannot be read must neither prevent the snapshots nor multiply them.
    const owner = (await ledger.ownerOf(file).catch(() => undefined)) ?? NO_OWNER;
    if (owner !== destination && owner !== NO_OWNER) {
      isNewest = false;
      continue;
    }
    const condition = await ledger.readBack(file, { isNew: true });
    if (condition.is !== "corrupt") {
      if (isNewest) await movePointer(iteration, file);
      return true;
    }
    if (++corrupt >= MAX_CORRUPT) throw notStored(iteration, file.name, condition.why);
  }
  return false;
}

/** Comes before the snapshot, which may need the room. */
async function removeUnfinished(iteration: JobIteration): Promise<void> {
  const { storage, series, signal, clock, logger } = iteration;
  const isOurs = (key: string): boolean =>
    key === storage.keyOf(pointerName(series)) || scheduledAt(snapshotKey(key), series, storage.keyOf) !== undefined;
  try {
    await storage.removeUnfinished({ signal, before: clock.now(), isOurs });
  } catch (error) {
    logger.warn("cannot remove unfinished snapshots", {
      ...factsOf(iteration),
      why: describeNonFatalError(iteration, error),
    });
  }
}

/** Returns the new snapshot's key. */
async function takeFresh(iteration: IterationContext, { snapshots, gone }: SnapshotInventory): Promise<string> {
  const { storage, series, destination, signal, waitFor, onTaken } = iteration;
  const used = new Set([...snapshots.map(({ name }) => name), ...gone]);
  // Another destination in this folder may have taken its snapshot in the same second.
  const nameOf = (origin: SnapshotOrigin): string => {
    const name = scheduledName({ ...series, clusterId: origin.clusterId }, origin.takenAt);
    return used.has(storage.keyOf(name)) ? nameOf({ ...origin, takenAt: origin.takenAt + 1000 }) : name;
  };
  const taken = await takeSnapshot({ ...iteration, nameOf }, iteration);
  try {
    waitFor(storage.where);
    await writeMetadata(storage, taken.key, { ...taken.metadata, destination }, { signal });
  } catch (error) {
    throw unfinished(taken.key, error);
  } finally {
    onTaken(taken);
  }
  return taken.key;
}

/** SAFETY (P16): nothing is removed unless the new snapshot has just been read back intact. */
async function verifyAndPrune(iteration: IterationContext, key: string, found: SnapshotInventory): Promise<void> {
  const { ledger, keep, mayRemove, logger } = iteration;
  const fresh = found.snapshots.find(({ name }) => name === key);
  if (fresh === undefined) {
    // Another job may move new files away at once, or the cluster has only just reported its id.
    return logger.warn("the new snapshot is not listed, so none is removed", { ...factsOf(iteration), snapshot: key });
  }
  const condition = await ledger.readBack(fresh, { isNew: true });
  if (condition.is === "corrupt") throw notStored(iteration, key, condition.why);
  const failure = await movePointer(iteration, fresh).catch((error: unknown) => unfinished(key, error));
  if (mayRemove && keep !== undefined) {
    const refusals =
      condition.is === "intact"
        ? await applyRetention(iteration, { ...found, fresh, ledger, onRemoved: iteration.onRemoved })
        : [`${key} was not read back: ${condition.why}`];
    if (refusals.length > 0) {
      iteration.onRetentionFailed();
      logger.warn("cannot remove expired snapshots", {
        ...factsOf(iteration),
        count: refusals.length,
        why: refusals[0],
      });
    }
  }
  if (failure !== undefined) throw failure;
}

function notStored({ storage }: JobIteration, key: string, why: string): FailureError {
  const message = `cannot store ${key} in ${storage.where}: it was written intact and read back corrupt (${why}); check that storage`;
  return new FailureError({ reason: "invalid-answer", retryable: true, message });
}

function unfinished(key: string, error: unknown): FailureError {
  const failure = toFailure(error);
  return new FailureError({ ...failure, message: `${key} is intact and stored, but sealwatch ${failure.message}` });
}

/** Writes the metadata that a crash left out. The destination, the node and its version are no longer known. */
async function writeMetadataIfIntact(iteration: JobIteration, { name: key, takenAt }: SnapshotFile): Promise<boolean> {
  const { storage, series, signal, waitFor, logger } = iteration;
  const keep = async (): Promise<void> => waitFor(storage.where);
  try {
    waitFor(storage.where);
    const read = await readSnapshot(storage.read(key, { signal }), { signal, keep });
    const { cluster, clusterId } = series;
    await writeMetadata(storage, key, metadataOf(read, { cluster, clusterId, takenAt }), { signal });
    logger.info("wrote the missing metadata of a snapshot", { ...factsOf(iteration), snapshot: key });
    return true;
  } catch (error) {
    if (!(error instanceof InvalidSnapshotError)) throw error;
    logger.warn("a scheduled snapshot is not intact", { ...factsOf(iteration), snapshot: key, why: error.message });
    return false;
  }
}
