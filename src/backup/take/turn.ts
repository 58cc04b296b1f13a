import { FailureError, toFailure } from "../../lib/failure.ts";
import { NotWhole, readSnapshot } from "../read-snapshot.ts";
import { metadataOf, writeMetadata, type SnapshotOrigin } from "../snapshot-metadata.ts";
import { beginTurn, factsOf, periodOf, whyOf, type Job, type Turn } from "./job.ts";
import { openLedger, type Ledger } from "./ledger.ts";
import { pointerName, scheduledAt, scheduledName } from "./names.ts";
import { movePointer } from "./pointer.ts";
import { applyRetention } from "./retention.ts";
import type { Watchdog } from "./stall-guard.ts";
import { NO_OWNER, snapshotKey, survey, type Held, type Survey } from "./survey.ts";
import { takeSnapshot, type TakenSnapshot } from "./take-snapshot.ts";

type TurnOptions = Watchdog & {
  /** False without the lock: what looks left over may then be another replica's work. */
  readonly mayRemove: boolean;
  readonly onTaken: (taken: TakenSnapshot) => void;
  readonly onRemoved: () => void;
  readonly onRetentionFailed: () => void;
};

type Work = Turn & TurnOptions & { readonly ledger: Ledger };

/** Limits the older snapshots that one turn reads for their metadata. A crash leaves one without. */
const MOST_DESCRIBED = 2;

/** Limits the snapshots of one period, so that storage that corrupts each of them is not filled too. */
const MOST_CORRUPT = 3;

/**
 * Ensures that the current period has its snapshot, with metadata and pointer. What is left to do follows from the
 * destination alone, so an iteration may be repeated at any time, and completes one that was killed. Throws
 * `FailureError`.
 */
export async function takeTurn(job: Job, options: TurnOptions): Promise<void> {
  const begun = await beginTurn(job, options);
  const turn = { ...begun, ...options, ledger: await openLedger(begun) };
  let found = await survey(turn);
  if (turn.mayRemove) await removeUnfinished(turn);
  try {
    if (await completePeriod(turn, found)) return;
    const key = await takeFresh(turn, found);
    for (const held of found.snapshots.filter(({ metadata }) => metadata === undefined).slice(0, MOST_DESCRIBED))
      await describeIfWhole(turn, held).catch((error: unknown) =>
        job.logger.warn("cannot write the missing metadata of a snapshot", {
          ...factsOf(job),
          why: whyOf(turn, error),
        }),
      );
    found = await survey(turn);
    await settle(turn, key, found);
  } finally {
    if (turn.mayRemove && !turn.signal.aborted) await turn.ledger.save(found.snapshots);
  }
}

/** False if this destination still has to take the period's snapshot. */
async function completePeriod(turn: Work, { snapshots }: Survey): Promise<boolean> {
  const { destination, everyMs, clock, ledger } = turn;
  const period = periodOf(clock.now(), everyMs);
  let corrupt = 0;
  let isNewest = true;
  for (const held of snapshots.filter(({ takenAt }) => periodOf(takenAt, everyMs) === period)) {
    if (held.metadata === undefined && !(await describeIfWhole(turn, held))) continue;
    // Metadata that cannot be read must neither prevent the snapshots nor multiply them.
    const owner = (await ledger.ownerOf(held).catch(() => undefined)) ?? NO_OWNER;
    if (owner !== destination && owner !== NO_OWNER) {
      isNewest = false;
      continue;
    }
    const condition = await ledger.readBack(held, { isNew: true });
    if (condition.is !== "corrupt") {
      if (isNewest) await movePointer(turn, held);
      return true;
    }
    if (++corrupt >= MOST_CORRUPT) throw notStored(turn, held.name, condition.why);
  }
  return false;
}

/** Comes before the snapshot, which may need the room. */
async function removeUnfinished(turn: Turn): Promise<void> {
  const { storage, series, signal, clock, logger } = turn;
  const isOurs = (key: string): boolean =>
    key === storage.keyOf(pointerName(series)) || scheduledAt(snapshotKey(key), series, storage.keyOf) !== undefined;
  try {
    await storage.removeUnfinished({ signal, before: clock.now(), isOurs });
  } catch (error) {
    logger.warn("cannot remove unfinished snapshots", { ...factsOf(turn), why: whyOf(turn, error) });
  }
}

/** Returns the new snapshot's key. */
async function takeFresh(turn: Work, { snapshots, gone }: Survey): Promise<string> {
  const { storage, series, destination, signal, waitFor, onTaken } = turn;
  const used = new Set([...snapshots.map(({ name }) => name), ...gone]);
  // Another destination in this folder may have taken its snapshot in the same second.
  const nameOf = (origin: SnapshotOrigin): string => {
    const name = scheduledName({ ...series, clusterId: origin.clusterId }, origin.takenAt);
    return used.has(storage.keyOf(name)) ? nameOf({ ...origin, takenAt: origin.takenAt + 1000 }) : name;
  };
  const taken = await takeSnapshot({ ...turn, nameOf }, turn);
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
async function settle(turn: Work, key: string, found: Survey): Promise<void> {
  const { ledger, keep, mayRemove, logger } = turn;
  const fresh = found.snapshots.find(({ name }) => name === key);
  if (fresh === undefined) {
    // Another job may move new files away at once, or the cluster has only just reported its id.
    return logger.warn("the new snapshot is not listed, so none is removed", { ...factsOf(turn), snapshot: key });
  }
  const condition = await ledger.readBack(fresh, { isNew: true });
  if (condition.is === "corrupt") throw notStored(turn, key, condition.why);
  const failure = await movePointer(turn, fresh).catch((error: unknown) => unfinished(key, error));
  if (mayRemove && keep !== undefined) {
    const refusals =
      condition.is === "intact"
        ? await applyRetention(turn, { ...found, fresh, ledger, onRemoved: turn.onRemoved })
        : [`${key} was not read back: ${condition.why}`];
    if (refusals.length > 0) {
      turn.onRetentionFailed();
      logger.warn("cannot remove expired snapshots", { ...factsOf(turn), count: refusals.length, why: refusals[0] });
    }
  }
  if (failure !== undefined) throw failure;
}

function notStored({ storage }: Turn, key: string, why: string): FailureError {
  const message = `cannot store ${key} in ${storage.where}: it was written intact and read back corrupt (${why}); check that storage`;
  return new FailureError({ reason: "invalid-answer", retryable: true, message });
}

function unfinished(key: string, error: unknown): FailureError {
  const failure = toFailure(error);
  return new FailureError({ ...failure, message: `${key} is intact and stored, but sealwatch ${failure.message}` });
}

/** Writes the metadata that a crash left out. The destination, the node and its version are no longer known. */
async function describeIfWhole(turn: Turn, { name: key, takenAt }: Held): Promise<boolean> {
  const { storage, series, signal, waitFor, logger } = turn;
  const keep = async (): Promise<void> => waitFor(storage.where);
  try {
    waitFor(storage.where);
    const read = await readSnapshot(storage.read(key, { signal }), { signal, keep });
    const { cluster, clusterId } = series;
    await writeMetadata(storage, key, metadataOf(read, { cluster, clusterId, takenAt }), { signal });
    logger.info("wrote the missing metadata of a snapshot", { ...factsOf(turn), snapshot: key });
    return true;
  } catch (error) {
    if (!(error instanceof NotWhole)) throw error;
    logger.warn("a scheduled snapshot is not intact", { ...factsOf(turn), snapshot: key, why: error.message });
    return false;
  }
}
