import type { BackupAge, NewestBackup } from "../actions/services.ts";
import type { DrillRecords } from "../backup/drill/record.ts";
import { createDrillWatch } from "../backup/last-drill.ts";
import type { BackupDestination, BackupListing } from "../backup/listing.ts";
import type { BackupPlace } from "../backup/place.ts";
import { createBucketPlace } from "../backup/places/bucket.ts";
import { createDirectoryPlace } from "../backup/places/directory.ts";
import { createS3Place } from "../backup/places/s3.ts";
import type { VerifiedListing } from "../backup/verified-listing.ts";
import type { Verifier } from "../backup/verifier.ts";
import { createBackupWatch, type BackupWatch } from "../backup/watch.ts";
import type { Backup } from "../config/sections/backup/backup.ts";
import type { ClusterConfig } from "../config/sections/cluster.ts";
import { tellFlaw } from "../diagnosis/backup-words.ts";
import { abortable } from "../lib/abortable.ts";
import { cacheAge, type Clock, type Timestamp } from "../lib/clock.ts";
import { formatDuration } from "../lib/duration.ts";
import { FailureError, toFailure } from "../lib/failure.ts";
import { silentLogger, type Logger } from "../lib/logger.ts";
import { credentialsOf } from "./aws-credentials.ts";
import { openVerifier, verifyUntil } from "./backup-proofs.ts";
import { openAzure, openGcs } from "./cloud-places.ts";
import { createLiveList } from "./live-list.ts";
import {
  environmentOf,
  openReportingPlace,
  type PlaceEnvironment,
  type PlacesEnvironment,
} from "./reporting-places.ts";
import { systemClock, systemTimers } from "./system.ts";

type WithBackups = Pick<ClusterConfig, "name" | "backups" | "restoreDrill">;

/** One watch for each configured backup destination. The collector `backup` starts them. */
export type BackupWatches = {
  /** Always the same array; `follow` updates it in place. */
  readonly all: readonly BackupWatch[];
  /** Applies a changed configuration and stops the watches of removed destinations. */
  readonly follow: (clusters: readonly WithBackups[]) => void;
};

type Watched = { readonly cluster: string; readonly backup: Backup; readonly drillEveryMs: number | undefined };

export function createBackupWatches(
  clusters: readonly WithBackups[],
  environment: PlacesEnvironment,
  logger: Logger = silentLogger,
  drills?: Pick<DrillRecords, "get">,
): BackupWatches {
  const watches = createLiveList(({ cluster, backup, drillEveryMs }: Watched) => {
    const place = openPlace(backup, environmentOf(cluster, environment));
    return createBackupWatch({
      cluster,
      destination: place,
      intervalMs: backup.interval,
      isOpaque: backup.opaque,
      verifier: openVerifier(cluster, backup, place, logger),
      drills: place.storage && drills && createDrillWatch(() => drills.get(cluster, backup.name), systemTimers),
      drillEveryMs,
      refreshMs: backup.refresh,
      clock: systemClock,
      timers: systemTimers,
      logger,
    });
  });
  const follow = (entries: readonly WithBackups[]): void => {
    const places = entries.flatMap(({ name: cluster, backups, restoreDrill }) => {
      // One destination shows the interval, so that an overdue drill is one alert.
      const stored = backups.filter((backup) => openPlace(backup, environment).storage !== undefined);
      const drilled = stored.find(({ opaque }) => opaque !== true) ?? stored[0];
      const everyMs = restoreDrill?.every;
      return backups.map((backup) => ({ cluster, backup, drillEveryMs: backup === drilled ? everyMs : undefined }));
    });
    for (const watch of watches.follow(places).went) void watch.stop();
  };
  follow(clusters);
  return { all: watches.items, follow };
}

/** For one entry of `clusters[].backups`. Loads no SDK and opens no connection yet. */
export function openPlace(backup: Backup, environment: PlaceEnvironment, logger: Logger = silentLogger): BackupPlace {
  const { name, suffix, otherSuffix, opaque, directory, s3 } = backup;
  if (directory !== undefined)
    return createDirectoryPlace({ name, directory, prefix: backup.prefix, suffix, otherSuffix, opaque });
  if (s3 !== undefined) {
    const readCredentials = credentialsOf(s3, environment);
    return createS3Place({
      ...s3,
      name,
      suffix,
      otherSuffix,
      opaque,
      readCredentials,
      proxies: environment.env,
      clock: systemClock,
      logger,
    });
  }
  if (backup.gcs !== undefined)
    return createBucketPlace({
      name,
      suffix,
      otherSuffix,
      opaque,
      clock: systemClock,
      storage: openGcs(backup.gcs, environment),
    });
  if (backup.azure !== undefined)
    return createBucketPlace({ name, suffix, otherSuffix, opaque, storage: openAzure(backup.azure, environment) });
  const reporting = openReportingPlace(backup, environment);
  if (reporting !== undefined) return reporting;
  throw new Error(`backup ${name} has no place: the configuration was not checked`);
}

type DatedDestination = {
  readonly cluster: string;
  readonly destination: BackupDestination;
  /** How often a backup should be made. */
  readonly intervalMs?: number;
  /** How long a listing is cached. */
  readonly refreshMs: number;
  /** Asked at each use, because a reload replaces it. */
  readonly verifier?: () => Verifier | undefined;
};

/** `close` aborts the listings in progress. */
export type OpenBackupAge = BackupAge & { readonly close: () => void };

/** A listing continues after its caller gave up, so that a retry can use the result, but at most for this long. */
const LISTING_TIMEOUT_MS = 120_000;

/** A backup whose verification takes longer counts until it is found damaged, and the answer says so. */
const VERIFICATION_WAIT_MS = 5000;

/** If a backup is dated further in the future than this, a clock is wrong and its age is unknown. */
const CLOCK_SKEW_MS = 300_000;

/**
 * Finds a cluster's newest backup across its destinations, listing them on demand. A destination that cannot be listed
 * is skipped. If none can be listed it throws, because then it is unknown whether a backup exists.
 */
export function createBackupAge(destinations: readonly DatedDestination[], clock: Clock): OpenBackupAge {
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
      return newestOf(listings.map((each, index) => judgeListing(own[index], each, clock.now())));
    },
    close: () => stopping.abort(),
  };
}

function judgeListing(
  place: DatedDestination | undefined,
  listed: PromiseSettledResult<VerifiedListing>,
  now: Timestamp,
): NewestBackup {
  const destination = place?.destination.name ?? "";
  const interval = place?.intervalMs === undefined ? {} : { intervalMs: place.intervalMs };
  if (listed.status === "rejected")
    return { found: undefined, leftOut: [`${destination}: ${toFailure(listed.reason).message}`] };
  const { newest, report } = listed.value;
  const leftOut = notesOn(listed.value).map((note) => `${destination}: ${note}`);
  const at = report?.lastSuccess ?? newest?.modifiedMs;
  if (typeof at !== "number") return { found: undefined, leftOut };
  const aheadMs = at - now;
  if (aheadMs <= CLOCK_SKEW_MS)
    return { found: { destination, at, ...interval, ...(report && { isReported: true }) }, leftOut };
  const future = `${destination}: its newest backup is dated ${formatDuration(aheadMs)} in the future, so a clock is wrong`;
  return { found: undefined, leftOut: [future, ...leftOut] };
}

function notesOn({ report, ignored, newest, brokenSince: [broken] = [], verification }: VerifiedListing): string[] {
  return [
    report?.trouble?.text ?? ignored?.summary,
    broken && `${broken.name} ${tellFlaw(broken)}`,
    verification?.result === "pending" ? `${newest?.name} counts, but is not verified yet` : undefined,
  ].filter((note) => note !== undefined);
}

function newestOf(destinations: readonly NewestBackup[]): NewestBackup {
  const [found] = destinations.flatMap((each) => each.found ?? []).toSorted((left, right) => right.at - left.at);
  return { found, leftOut: destinations.flatMap(({ leftOut }) => leftOut) };
}

/** Caches the listing for `refreshMs`; concurrent callers share one request. */
function cachedListing({ destination, refreshMs, verifier }: DatedDestination, clock: Clock, stop: AbortSignal) {
  let known: { readonly listing: BackupListing; readonly at: Timestamp } | undefined;
  let underWay: Promise<BackupListing> | undefined;
  const list = async (): Promise<BackupListing> => {
    const at = clock.now();
    try {
      const listing = await destination.list(AbortSignal.any([stop, AbortSignal.timeout(LISTING_TIMEOUT_MS)]));
      const verifying = verifier?.();
      if (verifying !== undefined) await verifyUntil(verifying, listing, AbortSignal.timeout(VERIFICATION_WAIT_MS));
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
    return verifier?.()?.judge(listing) ?? listing;
  };
}

function aborted(cluster: string): FailureError {
  return new FailureError({
    reason: "aborted",
    retryable: true,
    message: `cannot tell the age of ${cluster}'s backups: listing them takes longer than the step; the listing continues, so try again`,
  });
}
