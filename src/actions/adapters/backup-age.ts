import type { BackupDestination, BackupListing } from "../../backup/listing.ts";
import type { VerifiedListing } from "../../backup/verified-listing.ts";
import { verifyUntil, type Verifier } from "../../backup/verifier.ts";
import { isRecent } from "../../diagnosis/problems/stale-backup.ts";
import { describeFlaw } from "../../diagnosis/views/describe-backup.ts";
import { backupTime, lastScheduledTime } from "../../vocabulary/backups.ts";
import { cacheAge, type Clock, type Timestamp } from "../../lib/clock.ts";
import { abortable } from "../../lib/deadline.ts";
import { formatDuration } from "../../lib/duration.ts";
import { FailureError, toFailure } from "../../lib/failure.ts";
import { timeoutSignal } from "../../lib/running-time.ts";
import type { BackupAge, NewestBackup } from "../services.ts";

type MonitoredDestination = {
  readonly cluster: string;
  readonly destination: BackupDestination;
  /** How often a backup should be made. */
  readonly intervalMs?: number;
  /** How long a listing is cached. */
  readonly refreshMs: number;
  /** Called at each use, because a reload replaces it. */
  readonly verifier?: () => Verifier | undefined;
};

/** `close` aborts the listings in progress. */
export type ClosableBackupAge = BackupAge & { readonly close: () => void };

/** A listing continues after its caller gave up, so that a retry can use the result, but at most for this long. */
const LISTING_TIMEOUT_MS = 120_000;

/**
 * How long to wait for a backup's verification. If it takes longer, the backup counts until it is found damaged, and
 * the result says that it is unverified.
 */
const VERIFICATION_WAIT_MS = 5000;

/** If a backup is dated further in the future than this, a clock is wrong and its age is unknown. */
const CLOCK_SKEW_MS = 300_000;

/**
 * Finds a cluster's newest backup across its destinations, listing them on demand. A destination that cannot be listed
 * is skipped. If none can be listed it throws, because then it is unknown whether a backup exists.
 */
export function createBackupAge(destinations: readonly MonitoredDestination[], clock: Clock): ClosableBackupAge {
  const stopping = new AbortController();
  const held = destinations.map((each) => ({ ...each, listing: cachedListing(each, clock, stopping.signal) }));
  return {
    newest: async (cluster, { signal, destination: only }) => {
      const own = held.filter(
        (each) => each.cluster === cluster && (only === undefined || each.destination.name === only),
      );
      const listings = await Promise.allSettled(
        own.map(async ({ listing }) => await abortable(listing(only !== undefined), signal)),
      );
      if (signal.aborted) throw aborted(cluster);
      const [failed] = listings.filter((each) => each.status === "rejected");
      const good = listings.filter((each) => each.status === "fulfilled");
      if (good.length === 0 && failed !== undefined) throw failed.reason;
      return newestOf(listings.map((each, index) => evaluateListing(own[index], each, clock.now())));
    },
    close: () => stopping.abort(),
  };
}

function evaluateListing(
  source: MonitoredDestination | undefined,
  listed: PromiseSettledResult<VerifiedListing>,
  now: Timestamp,
): NewestBackup {
  const destination = source?.destination.name ?? "";
  const interval = source?.intervalMs === undefined ? {} : { intervalMs: source.intervalMs };
  if (listed.status === "rejected")
    return { found: undefined, leftOut: [`${destination}: ${toFailure(listed.reason).message}`] };
  const { newest, report } = listed.value;
  const leftOut = notesOn(listed.value).map((note) => `${destination}: ${note}`);
  const at = report?.lastSuccess ?? (newest && backupTime(newest));
  if (typeof at !== "number") return { found: undefined, leftOut };
  const aheadMs = at - now;
  if (aheadMs <= CLOCK_SKEW_MS)
    return {
      found: { destination, at, ...interval, ...(report && { isReported: true }) },
      ...jobOf(listed.value, source, now),
      leftOut,
    };
  const future = `${destination}: its newest backup is dated ${formatDuration(aheadMs)} in the future, so a clock is wrong`;
  return { found: undefined, leftOut: [future, ...leftOut] };
}

function jobOf(
  listing: VerifiedListing,
  source: MonitoredDestination | undefined,
  now: Timestamp,
): Pick<NewestBackup, "isJobOnTime"> {
  const at = listing.report?.lastSuccess ?? lastScheduledTime(listing);
  return typeof at === "number" && isRecent(at, source?.intervalMs ?? 0, now) ? { isJobOnTime: true } : {};
}

function notesOn({ report, ignored, newest, brokenSince: [broken] = [], verification }: VerifiedListing): string[] {
  return [
    report?.trouble?.text ?? ignored?.summary,
    broken && `${broken.name} ${describeFlaw(broken)}`,
    verification?.result === "pending" ? `${newest?.name} counts, but is not verified yet` : undefined,
  ].filter((note) => note !== undefined);
}

function newestOf(destinations: readonly NewestBackup[]): NewestBackup {
  const [found] = destinations.flatMap((each) => each.found ?? []).toSorted((left, right) => right.at - left.at);
  const job = destinations.some(({ isJobOnTime }) => isJobOnTime) && { isJobOnTime: true as const };
  return { found, ...job, leftOut: destinations.flatMap(({ leftOut }) => leftOut) };
}

/** Caches the listing for `refreshMs`; concurrent callers share one request. */
function cachedListing({ destination, refreshMs, verifier }: MonitoredDestination, clock: Clock, stop: AbortSignal) {
  let known: { readonly listing: BackupListing; readonly at: Timestamp } | undefined;
  let underWay: Promise<BackupListing> | undefined;
  const list = async (): Promise<BackupListing> => {
    const at = clock.now();
    try {
      const listing = await destination.list(AbortSignal.any([stop, timeoutSignal(LISTING_TIMEOUT_MS)]));
      const verifying = verifier?.();
      if (verifying !== undefined) await verifyUntil(verifying, listing, timeoutSignal(VERIFICATION_WAIT_MS));
      known = { listing, at };
      return listing;
    } finally {
      underWay = undefined;
    }
  };
  return async (anew: boolean): Promise<VerifiedListing> => {
    const cached =
      !anew && known !== undefined && cacheAge(known.at, clock.now()) < refreshMs ? known.listing : undefined;
    const listing = cached ?? (await (underWay ??= list()));
    return verifier?.()?.evaluate(listing) ?? listing;
  };
}

function aborted(cluster: string): FailureError {
  return new FailureError({
    reason: "aborted",
    retryable: true,
    message: `cannot tell the age of ${cluster}'s backups: listing them takes longer than the step; the listing continues, so try again`,
  });
}
