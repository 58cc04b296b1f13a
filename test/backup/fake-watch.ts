import type { DrillRecord } from "../../src/backup/drill-record.ts";
import type { LastDrill } from "../../src/backup/last-drill.ts";
import type { BackupListing, BackupReport } from "../../src/backup/listing.ts";
import { listingOfReport } from "../../src/backup/report.ts";
import type { VerifiedListing } from "../../src/backup/verified-listing.ts";
import type { BackupState, BackupWatch } from "../../src/backup/watch.ts";

/** A listing of an empty destination. */
export const EMPTY: BackupListing = {
  objects: 0,
  partialObjects: 0,
  newest: undefined,
  previous: undefined,
  recent: [],
  oldest: undefined,
  pointerCurrent: undefined,
};

/** The state before the first listing has finished. */
export const UNLISTED: BackupState = {
  listing: undefined,
  failure: undefined,
  listedAt: undefined,
  durationMs: undefined,
  failures: 0,
};

/** A watch of cluster `prod` that knows this and never lists. */
export function fakeWatch(state: Partial<BackupState>, destination = "nfs", cluster = "prod"): BackupWatch {
  return {
    cluster,
    destination,
    intervalMs: 86_400_000,
    state: () => ({ ...UNLISTED, ...state }),
    start: () => undefined,
    stop: async () => await Promise.resolve(),
  };
}

/** A watch of cluster `prod` that saw two backups, and that `latest` is the newer. */
export function listedWatch(listedAt: number): BackupWatch {
  const newest = { name: "b.snap", modifiedMs: listedAt - 60_000, sizeBytes: 2048 };
  const previous = { name: "a.snap", modifiedMs: listedAt - 120_000, sizeBytes: 3072 };
  const ignored = { counts: { suffix: 3, folder: 1, link: 0, cluster: 0 }, summary: "ignored: 3 files, 1 folder" };
  const listing = {
    objects: 2,
    partialObjects: 1,
    ignored,
    newest,
    previous,
    recent: [newest, previous],
    oldest: previous,
    pointerCurrent: true,
  };
  return fakeWatch({ listing, listedAt, durationMs: 250 });
}

/** A watch of cluster `prod` whose destination `job` only reports. */
export function reportingWatch(report: BackupReport, listedAt: number): BackupWatch {
  return fakeWatch({ listing: listingOfReport(report), listedAt, durationMs: 250 }, "job");
}

export const PASSED_DRILL: DrillRecord = {
  startedAt: 1_700_000_000_000,
  durationMs: 12_500,
  passed: true,
  snapshot: "a.snap",
  summary: "a.snap was restored",
  lastPassedAt: 1_700_000_000_000,
};

/** As `listedWatch`, but `s3`, with a weekly drill and a verified backup of index 90, unless `change` says otherwise. */
export function provenWatch(
  listedAt: number,
  { lastDrill, ...change }: Partial<VerifiedListing> & { readonly lastDrill?: LastDrill } = { lastDrill: PASSED_DRILL },
): BackupWatch {
  const listed = listedWatch(listedAt).state();
  const verification = {
    result: "verified",
    at: listedAt,
    index: 90,
    seal: { type: "awskms", keyId: "key-1" },
  } as const;
  const stop = (): void => undefined;
  return {
    ...fakeWatch({ ...listed, listing: { ...EMPTY, ...listed.listing, verification, ...change } }, "s3"),
    verifier: {
      verify: async () => await Promise.resolve(),
      recall: async () => await Promise.resolve(),
      evaluate: (listing) => listing,
      resultOf: () => ({ result: "pending" }),
      read: async () => await Promise.resolve({ result: "pending" }),
      usage: () => ({ budgetBytes: 10_000, readBytes: 5120, evaluatedAt: listedAt }),
      stop,
    },
    drills: { last: () => lastDrill, start: stop, stop },
    drillEveryMs: 7 * 86_400_000,
  };
}
