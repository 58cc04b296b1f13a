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

/** Reads the newest backup of one destination to its end, each object once, and remembers the results. */
export type Verifier = {
  /**
   * Reads the listing's newest object and the job's newest, and the one before each for as long as they are damaged,
   * or are copies of older snapshots. One read runs at a time.
   * Resolves when there is nothing more to read now; never rejects, but hangs as long as the disk does.
   */
  readonly verify: (listing: BackupListing) => Promise<void>;
  /** Loads the files that an earlier process or another replica found corrupt. Never rejects, and waits only briefly. */
  readonly recall: () => Promise<void>;
  /** Applies the results so far to a listing. Reads nothing. */
  readonly evaluate: (listing: BackupListing) => VerifiedListing;
  /** The result so far for one object. */
  readonly known: (object: BackupObject) => Verification;
  /** Reads one object now, from the same budget, unless its result is known. Never rejects. */
  readonly read: (object: BackupObject, options: ReadOptions) => Promise<Verification>;
  readonly usage: () => VerifierUsage;
  /** Aborts the current read and starts no other. */
  readonly stop: () => void;
};

type ReadOptions = {
  readonly signal: AbortSignal;
  readonly onPiece: () => void;
  /** So much of today's budget must be left afterwards. */
  readonly reserveBytes: number;
};

type VerifierUsage = {
  /** For each day, by UTC. */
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
  /** Keeps the list of corrupt files. */
  readonly memory?: StoredText | undefined;
  readonly clock: Clock;
  readonly timers: Timers;
  readonly logger?: Logger;
};

const PENDING: Verification = { result: "pending" };

/** Several times the objects that a listing names, so that none of them is read twice. */
const MAX_CACHED_RESULTS = 64;

/** Backups are monitored without the store too. */
const STORE_WAIT_MS = 10_000;

export function createVerifier(options: VerifierOptions): Verifier {
  const stopping = new AbortController();
  const corrupt = createCorruptMemory(options.storage.where, options.memory);
  const { known, read, usage, attempt } = createReader(options, corrupt, stopping.signal);
  let wanted: BackupListing | undefined;
  let underWay: Promise<void> | undefined;
  const verifyFirstGood = async (objects: readonly BackupObject[], listing: BackupListing): Promise<void> => {
    let newestAt = -Infinity;
    for (const object of objects) {
      if (stopping.signal.aborted || backupTime(object) <= newestAt) return;
      const found = await attempt(object, skipReasonOf(object, listing, options.clock.now()));
      if (found.result !== "damaged") newestAt = Math.max(newestAt, backupTime(withVerifiedTime(object, found)));
    }
  };
  const work = async (): Promise<void> => {
    for (let listing = wanted; listing !== undefined; listing = wanted) {
      wanted = undefined;
      await verifyFirstGood(listing.recent, listing);
      if (!stopping.signal.aborted && !listing.recent.every(isScheduled))
        await verifyFirstGood(listing.recent.filter(isScheduled), listing);
    }
    underWay = undefined;
  };
  return {
    verify: async (listing) => {
      if (stopping.signal.aborted) return;
      wanted = listing;
      await (underWay ??= work());
    },
    recall: async () => {
      if (options.memory === undefined) return;
      const limit = { timers: options.timers, timeoutMs: STORE_WAIT_MS, signal: stopping.signal };
      await withDeadline(corrupt.sync(), limit, () => undefined);
    },
    evaluate: (listing) => applyVerifications(listing, known),
    known,
    read,
    usage,
    stop: () => {
      wanted = undefined;
      stopping.abort();
    },
  };
}

type Reader = Pick<Verifier, "known" | "read" | "usage"> & {
  /** With a `skipReason`, that is the result, and nothing is read. */
  readonly attempt: (object: BackupObject, skipReason: Verification | undefined) => Promise<Verification>;
};

/** The results and the budget, which the listings and the snapshot agent share. */
function createReader(options: VerifierOptions, corrupt: CorruptMemory, stop: AbortSignal): Reader {
  const { budgetBytes, clock } = options;
  const budget = createBudget(budgetBytes, clock);
  const results = lru<Verification>(MAX_CACHED_RESULTS);
  let evaluatedAt: Timestamp | undefined;
  // A hung system call cannot be interrupted. Until it returns, no other object is read.
  let hung: Verification | undefined;
  const known = (object: BackupObject): Verification => {
    const damage = corrupt.get(keyOf(object));
    return damage === undefined ? (results.get(keyOf(object)) ?? hung ?? PENDING) : { result: "damaged", ...damage };
  };
  // A corrupt file is read again after a restart and after any change, because a repair may keep its time and size.
  const readRevisions = lru<string>(MAX_CACHED_RESULTS);
  const attempt = async (
    object: BackupObject,
    given?: Verification,
    readOptions?: ReadOptions,
  ): Promise<Verification> => {
    const { signal = stop, reserveBytes = 0, onPiece } = readOptions ?? {};
    const before = known(object);
    const skipReason = given ?? budget.refusal(object.sizeBytes, reserveBytes);
    const [key, revision] = [keyOf(object), `${object.content} ${object.changedMs}`];
    const mayBeRepaired =
      before.result === "damaged" && skipReason === undefined && readRevisions.get(key) !== revision;
    const readNow = async (): Promise<Verification> => {
      const spend = (bytes: number): void => {
        budget.spend(bytes);
        onPiece?.();
      };
      const onStall = (why: string): void => void (hung = { result: "unreadable", why });
      const result = await verifyObject(object, { ...options, stop: signal, spend, onStall });
      hung = undefined;
      if (!isFinal(result)) return mayBeRepaired ? before : result;
      evaluatedAt = clock.now();
      readRevisions.set(key, revision);
      corrupt.set(key, result.result === "damaged" ? { finding: result.finding, why: result.why } : undefined);
      void corrupt.sync();
      return result;
    };
    const found = stands(before, skipReason) && !mayBeRepaired ? before : (skipReason ?? (await readNow()));
    if (signal.aborted) return found;
    if (found.result !== before.result) logResult(options, object, found);
    if (found.result === "pending" || found.result === "damaged") results.delete(key);
    else results.set(key, found);
    return found;
  };
  return {
    known,
    attempt,
    read: async (object, readOptions) => await attempt(object, undefined, readOptions),
    usage: () => ({ budgetBytes, readBytes: budget.total(), evaluatedAt }),
  };
}

/** If failed reads have used up the budget, their cause is reported instead. */
function stands(before: Verification, skipReason: Verification | undefined): boolean {
  return isFinal(before) || (skipReason?.result === "budget" && before.result === "unreadable");
}

function keyOf({ name, modifiedMs, sizeBytes }: BackupObject): string {
  return `${name}\n${modifiedMs}\n${sizeBytes}`;
}

/** Any other result is tried again after the next listing. */
function isFinal({ result }: Verification): boolean {
  return result === "verified" || result === "damaged" || result === "foreign";
}

/**
 * Why the listing's check of the first and last bytes makes a read useless now. A denied read would be audited at every
 * listing, and a file that still grows would use up the budget. A packed one is read at once: its first and last bytes
 * never look like a snapshot's.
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

/** By calendar days: in a sliding window, each nightly backup would wait a little longer than the one before it. */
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
    /** Undefined if so many bytes may still be read today. */
    refusal: (bytes: number, reserveBytes: number): Verification | undefined => {
      const left = Math.max(0, perDay - current().spent - reserveBytes);
      if (bytes <= left) return undefined;
      const limit = bytes > perDay ? "the budget" : `the ${formatBytes(left)} left of the budget`;
      return { result: "budget", why: `its ${formatBytes(bytes)} exceed ${limit} of ${formatBytes(perDay)} a day` };
    },
  };
}

function logResult(options: VerifierOptions, { name }: BackupObject, found: Verification): void {
  const { cluster, destination, logger = silentLogger } = options;
  const facts = { vault_cluster: cluster, destination, object: name };
  if (found.result === "verified") logger.info("verified a backup", { ...facts, index: found.index });
  else if (found.result === "damaged") logger.warn("a backup is corrupt", { ...facts, cause: found.why });
  else if ("why" in found) logger.warn("cannot verify a backup", { ...facts, reason: found.result, cause: found.why });
}

/** Waits for the verification of a listing until the signal aborts. The read goes on afterwards. */
export async function verifyUntil(verifier: Verifier, listing: BackupListing, signal: AbortSignal): Promise<void> {
  const verifying = verifier.recall().then(async () => await verifier.verify(listing));
  // Neither rejects, so this only ignores the abort.
  await abortable(verifying, signal).catch(() => undefined);
}
