import { lru } from "tiny-lru";
import { backupTime, isScheduled, mayBeUnfinished } from "../vocabulary/backups.ts";
import { formatBytes } from "../lib/bytes.ts";
import type { Clock, Timers, Timestamp } from "../lib/clock.ts";
import { abortable, withDeadline } from "../lib/deadline.ts";
import { silentLogger, type Logger } from "../lib/logger.ts";
import { createCorruptMemory, type CorruptMemory, type StoredText } from "./corrupt-memory.ts";
import type { BackupListing, BackupObject } from "./listing.ts";
import type { BackupStorage } from "./destination-client.ts";
import { applyVerifications, withVerifiedTime, type Verification, type VerifiedListing } from "./verified-listing.ts";
import { verifyObject } from "./verify-object.ts";

/** Verifies the newest backups of one destination by reading them in full, and caches the results. */
export type Verifier = {
  /**
   * Verifies the newest backup, and the newest scheduled one. If one is damaged or is a copy of an older snapshot, the
   * next older one is verified too. One read runs at a time. Never rejects, but does not resolve while the disk hangs.
   */
  readonly verify: (listing: BackupListing) => Promise<void>;
  /** Loads the files that an earlier process or another replica found corrupt. Never rejects, and waits only briefly. */
  readonly loadCorruptFiles: () => Promise<void>;
  /** Applies the cached results to a listing. Reads nothing. */
  readonly evaluate: (listing: BackupListing) => VerifiedListing;
  /** The cached result for one object, or `pending`. Reads nothing. */
  readonly resultOf: (object: BackupObject) => Verification;
  /** Reads one object now, from the same budget, unless it has a final result. Never rejects. */
  readonly read: (object: BackupObject, options: ReadOptions) => Promise<Verification>;
  readonly usage: () => VerifierUsage;
  /** Aborts the current read and starts no other. */
  readonly stop: () => void;
};

type ReadOptions = {
  readonly signal: AbortSignal;
  readonly onPiece: () => void;
  /** The read is refused unless this much of today's budget remains after it. */
  readonly reserveBytes: number;
};

type VerifierUsage = {
  /** Per calendar day in UTC. */
  readonly budgetBytes: number;
  /** Since the start, failed reads included. */
  readonly readBytes: number;
  /** When an object was last found intact, damaged or in an unknown format. */
  readonly evaluatedAt: Timestamp | undefined;
};

type VerifierOptions = {
  readonly cluster: string;
  readonly destination: string;
  readonly storage: Pick<BackupStorage, "read" | "where">;
  readonly budgetBytes: number;
  /** Stores the list of corrupt files across restarts. */
  readonly memory?: StoredText | undefined;
  readonly clock: Clock;
  readonly timers: Timers;
  readonly logger?: Logger;
};

const PENDING: Verification = { result: "pending" };

/** Several times the number of recent objects in a listing, so that none of them is evicted and read again. */
const MAX_CACHED_RESULTS = 64;

/** Limits the wait for the stored list of corrupt files, because monitoring must go on while the store is down. */
const STORE_WAIT_MS = 10_000;

export function createVerifier(options: VerifierOptions): Verifier {
  const stopping = new AbortController();
  const corrupt = createCorruptMemory(options.storage.where, options.memory);
  const { resultOf, read, usage, verifyOne } = createReader(options, corrupt, stopping.signal);
  // If several listings arrive during a read, only the latest is verified afterwards.
  let queuedListing: BackupListing | undefined;
  let draining: Promise<void> | undefined;
  const verifyUntilIntact = async (objects: readonly BackupObject[], listing: BackupListing): Promise<void> => {
    let newestUndamagedAt = -Infinity;
    for (const object of objects) {
      if (stopping.signal.aborted || backupTime(object) <= newestUndamagedAt) return;
      const verification = await verifyOne(object, skipReasonOf(object, listing, options.clock.now()));
      if (verification.result !== "damaged")
        newestUndamagedAt = Math.max(newestUndamagedAt, backupTime(withVerifiedTime(object, verification)));
    }
  };
  const drainQueue = async (): Promise<void> => {
    for (let listing = queuedListing; listing !== undefined; listing = queuedListing) {
      queuedListing = undefined;
      await verifyUntilIntact(listing.recent, listing);
      if (!stopping.signal.aborted && !listing.recent.every(isScheduled))
        await verifyUntilIntact(listing.recent.filter(isScheduled), listing);
    }
    draining = undefined;
  };
  return {
    verify: async (listing) => {
      if (stopping.signal.aborted) return;
      queuedListing = listing;
      await (draining ??= drainQueue());
    },
    loadCorruptFiles: async () => {
      if (options.memory === undefined) return;
      const limit = { timers: options.timers, timeoutMs: STORE_WAIT_MS, signal: stopping.signal };
      await withDeadline(corrupt.sync(), limit, () => undefined);
    },
    evaluate: (listing) => applyVerifications(listing, resultOf),
    resultOf,
    read,
    usage,
    stop: () => {
      queuedListing = undefined;
      stopping.abort();
    },
  };
}

type Reader = Pick<Verifier, "resultOf" | "read" | "usage"> & {
  /** Verifies one object. If a `skipReason` is given, nothing is read, and that is the result unless there is a final one. */
  readonly verifyOne: (object: BackupObject, skipReason: Verification | undefined) => Promise<Verification>;
};

/** Holds the cached results and the daily budget, which `verify` and the snapshot agent share. */
function createReader(options: VerifierOptions, corrupt: CorruptMemory, stop: AbortSignal): Reader {
  const { budgetBytes, clock } = options;
  const budget = createBudget(budgetBytes, clock);
  const results = lru<Verification>(MAX_CACHED_RESULTS);
  let evaluatedAt: Timestamp | undefined;
  // A hung system call cannot be interrupted. Until it returns, this is the result of every object that has none.
  let stalledResult: Verification | undefined;
  const resultOf = (object: BackupObject): Verification => {
    const damage = corrupt.get(keyOf(object));
    return damage === undefined
      ? (results.get(keyOf(object)) ?? stalledResult ?? PENDING)
      : { result: "damaged", ...damage };
  };
  // A corrupt file is read again after a restart and after any change, because a repair may keep its time and size.
  const readRevisions = lru<string>(MAX_CACHED_RESULTS);
  const verifyOne = async (
    object: BackupObject,
    givenSkipReason?: Verification,
    readOptions?: ReadOptions,
  ): Promise<Verification> => {
    const { signal = stop, reserveBytes = 0, onPiece } = readOptions ?? {};
    const previous = resultOf(object);
    const skipReason = givenSkipReason ?? budget.check(object.sizeBytes, reserveBytes);
    const [key, revision] = [keyOf(object), `${object.content} ${object.changedMs}`];
    const mayBeRepaired =
      previous.result === "damaged" && skipReason === undefined && readRevisions.get(key) !== revision;
    const readNow = async (): Promise<Verification> => {
      const spend = (bytes: number): void => {
        budget.spend(bytes);
        onPiece?.();
      };
      const onStall = (why: string): void => void (stalledResult = { result: "unreadable", why });
      const result = await verifyObject(object, { ...options, stop: signal, spend, onStall });
      stalledResult = undefined;
      if (!isFinal(result)) return mayBeRepaired ? previous : result;
      evaluatedAt = clock.now();
      readRevisions.set(key, revision);
      corrupt.set(key, result.result === "damaged" ? { finding: result.finding, why: result.why } : undefined);
      void corrupt.sync();
      return result;
    };
    const verification =
      keepsPreviousResult(previous, skipReason) && !mayBeRepaired ? previous : (skipReason ?? (await readNow()));
    if (signal.aborted) return verification;
    if (verification.result !== previous.result) logResult(options, object, verification);
    if (verification.result === "pending" || verification.result === "damaged") results.delete(key);
    else results.set(key, verification);
    return verification;
  };
  return {
    resultOf,
    verifyOne,
    read: async (object, readOptions) => await verifyOne(object, undefined, readOptions),
    usage: () => ({ budgetBytes, readBytes: budget.total(), evaluatedAt }),
  };
}

/**
 * A final result needs no new read. If failed reads have used up the budget, their error stays the result, because it
 * is the cause.
 */
function keepsPreviousResult(previous: Verification, skipReason: Verification | undefined): boolean {
  return isFinal(previous) || (skipReason?.result === "budget" && previous.result === "unreadable");
}

function keyOf({ name, modifiedMs, sizeBytes }: BackupObject): string {
  return `${name}\n${modifiedMs}\n${sizeBytes}`;
}

/** An object with any other result is read again after the next listing. */
function isFinal({ result }: Verification): boolean {
  return result === "verified" || result === "damaged" || result === "foreign";
}

/**
 * The listing has checked the first and last bytes of the newest object, which may show that a full read is useless
 * now. A denied read would be audited at every listing, and a file that is still being written would use up the budget.
 * A packed file is read at once, because its first and last bytes never look like a snapshot's.
 */
function skipReasonOf(
  object: BackupObject,
  { newest, doubt, isPacked }: BackupListing,
  now: Timestamp,
): Verification | undefined {
  if (object.name !== newest?.name) return undefined;
  if (doubt === "archived") return { result: "unreadable", why: "it is archived" };
  if (doubt === "unreadable") return { result: "unreadable", why: "sealwatch cannot read it" };
  return doubt === "unknown-format" && isPacked !== true && mayBeUnfinished(object, now) ? PENDING : undefined;
}

const DAY_MS = 86_400_000;

/** The budget resets each calendar day. With a sliding window, each nightly backup would be verified later than the last. */
function createBudget(perDay: number, clock: Clock) {
  let today = { day: 0, spent: 0 };
  let total = 0;
  const current = () => {
    const day = Math.floor(clock.now() / DAY_MS);
    if (day !== today.day) today = { day, spent: 0 };
    return today;
  };
  return {
    spend: (bytes: number): void => {
      current().spent += bytes;
      total += bytes;
    },
    total: (): number => total,
    /** The result `budget` if reading this many bytes would exceed today's budget; otherwise undefined. */
    check: (bytes: number, reserveBytes: number): Verification | undefined => {
      const left = Math.max(0, perDay - current().spent - reserveBytes);
      if (bytes <= left) return undefined;
      const limit = bytes > perDay ? "the budget" : `the ${formatBytes(left)} left of the budget`;
      return { result: "budget", why: `its ${formatBytes(bytes)} exceed ${limit} of ${formatBytes(perDay)} a day` };
    },
  };
}

function logResult(options: VerifierOptions, { name }: BackupObject, verification: Verification): void {
  const { cluster, destination, logger = silentLogger } = options;
  const fields = { vault_cluster: cluster, destination, object: name };
  if (verification.result === "verified") logger.info("verified a backup", { ...fields, index: verification.index });
  else if (verification.result === "damaged")
    logger.warn("a backup is corrupt", { ...fields, cause: verification.why });
  else if ("why" in verification)
    logger.warn("cannot verify a backup", { ...fields, reason: verification.result, cause: verification.why });
}

/** Waits for the verification of a listing until the signal aborts. The read then continues in the background. */
export async function verifyUntil(verifier: Verifier, listing: BackupListing, signal: AbortSignal): Promise<void> {
  const verifying = verifier.loadCorruptFiles().then(async () => await verifier.verify(listing));
  // Neither rejects, so this only ignores the abort.
  await abortable(verifying, signal).catch(() => undefined);
}
