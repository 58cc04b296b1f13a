import type { BackupListing, BackupReport, UnverifiedReason, Ignored } from "../../backup/listing.ts";
import type { BackupWatch } from "../../backup/watch.ts";
import { backupTime, lastScheduledTime } from "../../vocabulary/backups.ts";
import { DRILL_FAMILIES, drillFamilies } from "../backup/restore-drills.ts";
import { VERIFICATION_FAMILIES, verificationFamilies } from "../backup/verification.ts";
import {
  counter,
  gauge,
  inSeconds,
  withSamples,
  type Collector,
  type Family,
  type FamilyDeclaration,
} from "../collector.ts";

const UNVERIFIED_REASONS: readonly UnverifiedReason[] = ["unreadable", "unknown-format", "budget"];

const LABELS = ["destination"];

/** `read` returns undefined for an unknown value, which gets no sample. */
type Measure = FamilyDeclaration & { readonly read: (watch: BackupWatch) => number | undefined };

const measure = (family: FamilyDeclaration, read: Measure["read"]): Measure => ({ ...family, read });

/**
 * Reads from the last listing only. If that failed, no older value is repeated: VaultBackupStale treats "cannot be
 * listed" as "no recent backup", and its 15 minutes allow for short failures. A destination that only reports has no
 * sample unless `readReport` gives one.
 */
const found = (
  family: FamilyDeclaration,
  read: (listing: BackupListing) => number | undefined,
  readReport?: (report: BackupReport) => number | undefined,
): Measure =>
  measure(family, (watch) => {
    const { listing } = watch.state();
    if (listing === undefined) return undefined;
    return listing.report === undefined ? read(listing) : readReport?.(listing.report);
  });

function lastSuccessSeconds({ lastSuccess }: BackupReport): number | undefined {
  return lastSuccess === "unknown" ? undefined : inSeconds(lastSuccess === "never" ? 0 : lastSuccess);
}

const MEASURES: readonly Measure[] = [
  measure(
    gauge(
      "sealwatch_backup_interval_seconds",
      "How often a backup should be made, from the configuration. Always a sample for every configured destination.",
      LABELS,
    ),
    ({ intervalMs }) => intervalMs / 1000,
  ),
  measure(
    gauge(
      "sealwatch_backup_listing_success",
      "1 if the last listing of the destination succeeded; 0 if it failed, and after a start until the first has ended. Always a sample for every configured destination.",
      LABELS,
    ),
    (watch) => Number(watch.state().listing !== undefined),
  ),
  measure(
    gauge(
      "sealwatch_backup_listing_timestamp_seconds",
      "When the last listing that succeeded began, as a Unix time: later backups may be missing from the other numbers. 0 when there was none since the start.",
      LABELS,
    ),
    (watch) => (watch.state().listedAt ?? 0) / 1000,
  ),
  measure(
    gauge(
      "sealwatch_backup_listing_duration_seconds",
      "How long the last listing took, also one that failed. No sample until the first has ended.",
      LABELS,
    ),
    (watch) => inSeconds(watch.state().durationMs),
  ),
  measure(
    counter(
      "sealwatch_backup_listing_failures_total",
      "Listings that failed or took longer than two minutes, since the start.",
      LABELS,
    ),
    (watch) => watch.state().failures,
  ),
  found(
    gauge(
      "sealwatch_backup_last_object_timestamp_seconds",
      "When the newest finished backup was written, as a Unix time; 0 when there is none at all. A copy has the time of the snapshot in it. A restore loses what came later. One-off snapshots count, and those of other clusters do not. No sample while the destination cannot be listed, nor before its first listing has ended. For a `cronJob` or `snapshotAuto` it is the last reported success, with no sample while that is unknown; these have no sample of any size or count.",
      LABELS,
    ),
    ({ newest }) => (newest === undefined ? 0 : backupTime(newest) / 1000),
    lastSuccessSeconds,
  ),
  found(
    gauge(
      "sealwatch_backup_last_scheduled_timestamp_seconds",
      "When the backup job wrote its newest finished backup, as a Unix time; 0 when it has none. It is `sealwatch_backup_last_object_timestamp_seconds` without the one-off snapshots of people and runs, so it shows whether the job still works.",
      LABELS,
    ),
    (listing) => (lastScheduledTime(listing) ?? 0) / 1000,
    lastSuccessSeconds,
  ),
  found(
    gauge(
      "sealwatch_backup_oldest_object_timestamp_seconds",
      "When the oldest finished backup was written, as a Unix time; 0 when there is none at all.",
      LABELS,
    ),
    ({ newest, oldest }) => (newest === undefined ? 0 : inSeconds(oldest && backupTime(oldest))),
  ),
  found(
    gauge(
      "sealwatch_backup_last_object_size_bytes",
      "Size of the newest finished backup; 0 when there is none at all.",
      LABELS,
    ),
    ({ newest }) => newest?.sizeBytes ?? 0,
  ),
  found(
    gauge(
      "sealwatch_backup_last_object_size_change_bytes",
      "Size of the newest finished backup minus that of the one before it. No sample when there are not two.",
      LABELS,
    ),
    ({ newest, previous }) => newest && previous && newest.sizeBytes - previous.sizeBytes,
  ),
  found(
    gauge(
      "sealwatch_backup_objects",
      "Finished backups: files or objects of at least 1 KiB whose name ends in the configured suffix. Of the newest eight the first and last bytes are read, where that is permitted (`s3:GetObject`), and what they or verification show not to be an intact snapshot is not counted; symbolic links and names whose last word is `latest` are not counted, unless `latest` is all there is.",
      LABELS,
    ),
    ({ objects }) => objects,
  ),
  found(
    gauge(
      "sealwatch_backup_partial_objects",
      "Files or objects that are being written or were left half-written: those under 1 KiB, .tmp, .part, .partial and the like, and those of the newest eight that are not complete snapshots.",
      LABELS,
    ),
    ({ partialObjects }) => partialObjects,
  ),
  found(
    gauge(
      "sealwatch_backup_latest_pointer_current",
      "1 if the link or copy called `latest` stands for the newest finished backup or the job's newest, 0 if for an older one or none. No sample when there is no such name.",
      LABELS,
    ),
    ({ pointerCurrent }) => (pointerCurrent === undefined ? undefined : Number(pointerCurrent)),
  ),
];

const IGNORED = gauge(
  "sealwatch_backup_ignored_objects",
  "Entries of the destination that are not taken for backups, by reason: suffix (the name has another ending), folder (the folders of a directory are not searched), link (a symbolic link other than `latest`), cluster (a snapshot that is or may be another cluster's). No sample while the destination cannot be listed.",
  [...LABELS, "reason"],
);

const UNVERIFIED = gauge(
  "sealwatch_backup_last_object_unverified",
  "1 if the newest finished backup cannot be verified, by reason: unreadable (it is archived, or sealwatch may not or could not read it), unknown-format (encrypted, packed by another program, or corrupt), budget (larger than what `verify.budget` leaves today). All 0 if it is verified; also, if it begins and ends like a snapshot, while it is being read and with `verify: false`. No sample without a backup, nor for a destination that is `opaque`.",
  [...LABELS, "reason"],
);

const REPORTED_ERROR = gauge(
  "sealwatch_backup_reported_trouble",
  "1 if a `cronJob` or `snapshotAuto` says that it makes no backups now, by reason: failed (its last attempt), suspended. No sample for a destination that holds files, nor while the report cannot be read.",
  [...LABELS, "reason"],
);

const NONE_IGNORED: Ignored["counts"] = { suffix: 0, folder: 0, link: 0, cluster: 0 };

/**
 * Backups are measured where they are stored, not where they are sent from. A scrape only reads what the watches saw
 * last, so a hung disk or server does not delay it.
 */
export function createBackupCollector(watches: readonly BackupWatch[]): Collector {
  return {
    name: "backup",
    help: "Age, size, number and verification of the backups, measured where they land, and their restore drills.",
    families: [
      ...MEASURES.map(({ read: _read, ...declared }) => declared),
      IGNORED,
      UNVERIFIED,
      REPORTED_ERROR,
      ...VERIFICATION_FAMILIES,
      ...DRILL_FAMILIES,
    ],
    policy: [],
    background: {
      start: () => {
        for (const watch of watches) watch.start();
      },
      stop: async () => {
        await Promise.all(watches.map((watch) => watch.stop()));
      },
    },
    collect: async (context) => {
      const { cluster, note } = context;
      const own = watches.filter((watch) => watch.cluster === cluster.name);
      const verifications = await verificationFamilies(own, context);
      for (const { failure } of own.map((watch) => watch.state())) if (failure !== undefined) note(failure);
      return [
        ...MEASURES.map((each) => familyOf(each, own)),
        ignoredFamily(own),
        unverifiedFamily(own),
        reportedErrorFamily(own),
        ...verifications,
        ...drillFamilies(own),
      ];
    },
  };
}

function familyOf({ read, ...declared }: Measure, watches: readonly BackupWatch[]): Family {
  const samples = watches.flatMap((watch) => {
    const value = read(watch);
    return value === undefined ? [] : [{ labels: { destination: watch.destination }, value }];
  });
  return withSamples(declared, samples);
}

function ignoredFamily(watches: readonly BackupWatch[]): Family {
  const samples = watches.flatMap(({ destination, state }) => {
    const { listing } = state();
    if (listing === undefined || listing.report !== undefined) return [];
    const counts = Object.entries(listing.ignored?.counts ?? NONE_IGNORED);
    return counts.map(([reason, value]) => ({ labels: { destination, reason }, value }));
  });
  return withSamples(IGNORED, samples);
}

function unverifiedFamily(watches: readonly BackupWatch[]): Family {
  const samples = watches.flatMap(({ destination, isOpaque, state }) => {
    const { listing } = state();
    if (isOpaque === true || listing?.newest === undefined) return [];
    const doubt = listing.doubt === "archived" ? "unreadable" : listing.doubt;
    return UNVERIFIED_REASONS.map((reason) => ({ labels: { destination, reason }, value: Number(doubt === reason) }));
  });
  return withSamples(UNVERIFIED, samples);
}

function reportedErrorFamily(watches: readonly BackupWatch[]): Family {
  const samples = watches.flatMap(({ destination, state }) => {
    const report = state().listing?.report;
    if (report === undefined) return [];
    return (["failed", "suspended"] as const).map((reason) => ({
      labels: { destination, reason },
      value: Number(report.trouble?.reason === reason),
    }));
  });
  return withSamples(REPORTED_ERROR, samples);
}
