import type { BackupListing, BackupReport, BrokenBackup } from "../../backup/listing.ts";
import type { BackupWatch } from "../../backup/watch.ts";
import { backupTime, lastScheduledTime } from "../../vocabulary/backups.ts";
import type { Timestamp } from "../../lib/clock.ts";
import { FailureError } from "../../lib/failure.ts";
import { defineFact } from "./fact.ts";

/** A backup destination as it was last listed. */
export type ListedDestination = {
  readonly destination: string;
  /** How often a backup should be made. */
  readonly intervalMs: number;
  /** Undefined until the destination's first listing has ended. */
  readonly found:
    | undefined
    /** The listing failed. */
    | { readonly why: string }
    | {
        /** When the newest good backup was written; undefined when there is none. */
        readonly newestAt: Timestamp | undefined;
        /** Set if that backup is a one-off. `at` is when the job wrote its newest good backup, if it has any. */
        readonly job?: { readonly at: Timestamp | undefined };
        /** Newer objects that are not snapshots, newest first. */
        readonly broken: readonly BrokenBackup[];
        /** A summary of the entries that the listing skipped. */
        readonly ignored?: string;
        /** Set for a destination that only reports backups. `newestAt` is then its last reported success. */
        readonly report?: BackupReport;
      };
};

/** A process that does not list backups uses the server's listing up to this age. */
const MAX_LISTING_AGE_MS = 3_600_000;

export const backups = defineFact<readonly ListedDestination[]>({
  policy: [],
  ages: true,
  read: async ({ cluster, observation, backups: watches }, before) => {
    const destinations = watches?.().map(toListedDestination);
    const isListed = destinations?.length === 0 || destinations?.some(({ found }) => found !== undefined) === true;
    if (destinations !== undefined && isListed) return destinations;
    if (before !== undefined && Math.abs(observation.at - before.at) < MAX_LISTING_AGE_MS)
      return await Promise.resolve(before.value);
    const why =
      destinations === undefined
        ? "this command does not list them, and has no recent listing from the server; `sealwatch doctor` lists them"
        : "they were not listed yet; wait";
    throw new FailureError({
      reason: "not-found",
      retryable: true,
      message: `cannot see the backups of ${cluster.name}: ${why}`,
    });
  },
});

export function toListedDestination({ destination, intervalMs, state }: BackupWatch): ListedDestination {
  const { listing, failure } = state();
  if (failure !== undefined) return { destination, intervalMs, found: { why: failure.message } };
  return { destination, intervalMs, found: listing === undefined ? undefined : summarizeListing(listing) };
}

/** The part of a listing that the problems need. */
export function summarizeListing(listing: BackupListing): ListedDestination["found"] {
  const { newest, brokenSince = [], ignored, report } = listing;
  if (report !== undefined)
    return { newestAt: typeof report.lastSuccess === "number" ? report.lastSuccess : undefined, broken: [], report };
  return {
    newestAt: newest && backupTime(newest),
    ...(newest?.isOneOff && { job: { at: lastScheduledTime(listing) } }),
    broken: brokenSince,
    ...(ignored === undefined ? {} : { ignored: ignored.summary }),
  };
}
