import type { BackupListing, BackupReport } from "./listing.ts";

/** The listing of a destination that only reports: it shows no file. */
export function listingOfReport(report: BackupReport): BackupListing {
  return {
    report,
    objects: 0,
    partialObjects: 0,
    newest: undefined,
    previous: undefined,
    recent: [],
    oldest: undefined,
    pointerCurrent: undefined,
  };
}
