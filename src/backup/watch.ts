import type { Clock, Timers, Timestamp } from "../lib/clock.ts";
import { finishesInTime, withDeadline } from "../lib/deadline.ts";
import { formatDuration } from "../lib/duration.ts";
import { FailureError, toFailure, type Failure } from "../lib/failure.ts";
import { silentLogger, type Logger } from "../lib/logger.ts";
import { createPeriodicTask } from "../lib/periodic-task.ts";
import type { DrillWatch } from "./last-drill.ts";
import type { BackupDestination, BackupListing } from "./listing.ts";
import type { VerifiedListing } from "./verified-listing.ts";
import type { Verifier } from "./verifier.ts";

export type BackupState = {
  /** Undefined if the last listing failed, and until the first has finished. */
  readonly listing: VerifiedListing | undefined;
  readonly failure: Failure | undefined;
  /** When the last successful listing began. */
  readonly listedAt: Timestamp | undefined;
  /** Of the last listing, successful or not. */
  readonly durationMs: number | undefined;
  /** Failed listings since the start. */
  readonly failures: number;
};

/** Lists one destination of one cluster periodically, independently of scrapes. */
export type BackupWatch = {
  readonly cluster: string;
  readonly destination: string;
  /** How often a backup should be made. */
  readonly intervalMs: number;
  /** The configuration says that the backups cannot be inspected, so a listing's `doubt` is expected. */
  readonly isOpaque?: boolean | undefined;
  /** Gets each listing. Absent if the backups are not verified. */
  readonly verifier?: Verifier | undefined;
  /** Absent if the destination has no files to restore, or this process has no store. */
  readonly drills?: DrillWatch | undefined;
  /** How often a restore drill should pass. Only one destination of a cluster has it. */
  readonly drillEveryMs?: number | undefined;
  readonly state: () => BackupState;
  /** Starts the first listing; a second call does nothing. */
  readonly start: () => void;
  /** For a caller that has changed the destination: lists at once, or right after the current listing. */
  readonly listNow?: () => void;
  /** Aborts the current listing and verification, and starts no other. Does not wait for a hung disk. */
  readonly stop: () => Promise<void>;
};

type WatchOptions = Omit<BackupWatch, "destination" | "state" | "start" | "listNow" | "stop"> & {
  readonly destination: BackupDestination;
  /** From the end of one listing to the start of the next. */
  readonly refreshMs: number;
  /** Without a store, a restart forgets which backups are corrupt. The first listing then waits for its verification. */
  readonly verifiesFirst?: boolean;
  readonly clock: Clock;
  readonly timers: Timers;
  readonly logger?: Logger;
};

/** A slower destination counts as failed, because it cannot be distinguished from one that hangs. */
const LISTING_TIMEOUT_MS = 120_000;

/** Longest pause after a failure, so that a single hiccup does not last the 15 minutes that fire VaultBackupStale. */
const RETRY_MS = 300_000;

/** How long the first listing waits with `verifiesFirst`. */
const FIRST_VERIFICATION_MS = 60_000;

const UNLISTED: BackupState = {
  listing: undefined,
  failure: undefined,
  listedAt: undefined,
  durationMs: undefined,
  failures: 0,
};

export function createBackupWatch(options: WatchOptions): BackupWatch {
  const { refreshMs, destination, clock, timers, logger: _logger, verifiesFirst: _first, ...shown } = options;
  const { verifier, drills } = shown;
  const listInTime = listWithTimeout(destination, timers);
  let state = UNLISTED;

  const poll = async (stopped: AbortSignal): Promise<number> => {
    const beganAt = clock.now();
    const before = state;
    try {
      const [listing] = await Promise.all([listInTime(stopped), verifier?.loadCorruptFiles()]);
      const verified = verifier?.verify(listing);
      if (options.verifiesFirst === true && before.listedAt === undefined && verified !== undefined)
        await finishesInTime(verified, { timers, timeoutMs: FIRST_VERIFICATION_MS, signal: stopped });
      state = { ...state, listing, failure: undefined, listedAt: beganAt };
    } catch (error) {
      if (stopped.aborted) return refreshMs;
      state = { ...state, listing: undefined, failure: toFailure(error), failures: state.failures + 1 };
    }
    state = { ...state, durationMs: clock.now() - beganAt };
    logChange(options, before, state);
    return state.failure === undefined ? refreshMs : Math.min(refreshMs, RETRY_MS);
  };
  const listings = createPeriodicTask(poll, timers);
  const stop = async (): Promise<void> => {
    verifier?.stop();
    drills?.stop();
    await listings.stop();
  };
  const start = (): void => {
    listings.start();
    drills?.start();
  };
  const verifiedState = (): BackupState =>
    verifier === undefined || state.listing === undefined
      ? state
      : { ...state, listing: verifier.evaluate(state.listing) };
  return { ...shown, destination: destination.name, state: verifiedState, start, listNow: listings.trigger, stop };
}

/** Logs when a failure begins, changes or ends, not at every listing. */
function logChange(
  { cluster, destination, logger = silentLogger }: WatchOptions,
  before: BackupState,
  after: BackupState,
): void {
  const facts = { vault_cluster: cluster, destination: destination.name };
  const { failure } = after;
  if (failure !== undefined && failure.reason !== before.failure?.reason)
    logger.warn("cannot list backups", { ...facts, reason: failure.reason, cause: failure.message });
  if (failure === undefined && before.failure !== undefined) logger.info("backups can be listed again", facts);
  if (hasOnlyIgnored(after) && !hasOnlyIgnored(before))
    logger.warn("no backup among the entries of a destination", { ...facts, cause: after.listing?.ignored?.summary });
}

function hasOnlyIgnored({ listing }: BackupState): boolean {
  return listing?.ignored !== undefined && listing.newest === undefined;
}

/** A hung system call cannot be interrupted. Until it returns no new listing starts, because that would hang too. */
function listWithTimeout({ name, list }: BackupDestination, timers: Timers) {
  let unfinished = false;
  return async (stop: AbortSignal): Promise<BackupListing> => {
    if (unfinished) throw tooSlow(name, "an earlier listing still hangs");
    const controller = new AbortController();
    unfinished = true;
    const listing = list(controller.signal).finally(() => {
      unfinished = false;
    });
    try {
      return await withDeadline(listing, { timers, timeoutMs: LISTING_TIMEOUT_MS, signal: stop }, (cause) => {
        const took = `it took longer than ${formatDuration(LISTING_TIMEOUT_MS)}`;
        throw tooSlow(name, cause === "timeout" ? took : "sealwatch stops");
      });
    } finally {
      controller.abort();
    }
  };
}

function tooSlow(name: string, why: string): FailureError {
  const message = `cannot list backups at destination ${name}: ${why}; check its disk or server, or have fewer objects listed`;
  return new FailureError({ reason: "timeout", retryable: true, message });
}
