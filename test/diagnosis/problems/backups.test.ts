import { describe, expect, it } from "@jest/globals";
import { listingOfReport } from "../../../src/backup/report.ts";
import { summarizeListing, type ListedDestination } from "../../../src/diagnosis/facts/backups.ts";
import { brokenBackup } from "../../../src/diagnosis/problems/broken-backup.ts";
import { staleBackup } from "../../../src/diagnosis/problems/stale-backup.ts";
import { textWith } from "../../support/text-matchers.ts";
import { found, NOW } from "../cluster-state.ts";

const HOUR_MS = 3_600_000;
const ago = (hours: number): number => NOW - hours * HOUR_MS;

const nightly = (listing: ListedDestination["found"]) => ({
  facts: { backups: [{ destination: "nfs", intervalMs: 24 * HOUR_MS, found: listing }] },
});

describe("a destination that stores backups", () => {
  it.each([
    { name: "has one of last night", place: { newestAt: ago(20), broken: [] }, stale: [] },
    {
      name: "has none since two days",
      place: { newestAt: ago(50), broken: [] },
      stale: [["", "the last one at nfs is 2d 2h old"]],
    },
    { name: "has none", place: { newestAt: undefined, broken: [] }, stale: [["", "there is none at nfs"]] },
    {
      name: "has only files with other names",
      place: { newestAt: undefined, broken: [], ignored: "ignored: 1 file" },
      stale: [["", textWith("none", "nfs", "ignored: 1 file")]],
    },
    {
      name: "has one from the future",
      place: { newestAt: ago(-72), broken: [] },
      stale: [["", textWith("nfs", "3d", "future")]],
    },
    { name: "cannot be listed", place: { why: "denied" }, stale: [["", "nfs cannot be listed"]] },
    { name: "was not listed yet", place: undefined, stale: [] },
  ])("that $name", ({ place: listing, stale }) => {
    expect(found(staleBackup, nightly(listing))).toEqual(stale);
    expect(found(brokenBackup, nightly(listing))).toEqual([]);
  });

  it("that got files that are no snapshots names the newest, and the last good one", () => {
    const broken = [
      { name: "2.snap", modifiedMs: ago(2), flaw: "no-snapshot" },
      { name: "1.snap", modifiedMs: ago(26), flaw: "empty" },
    ] as const;

    expect(found(brokenBackup, nightly({ newestAt: ago(50), broken }))).toEqual([
      ["", textWith("2.snap", "nfs", "text", "2026-11-20 01:02 UTC", "2 came")],
    ]);
  });

  it("that gets one just now is not called broken", () => {
    const broken = [{ name: "now.snap", modifiedMs: NOW - 60_000, flaw: "cut-off" }] as const;

    expect(found(brokenBackup, nightly({ newestAt: ago(20), broken }))).toEqual([]);
  });
});

describe("a destination that only reports", () => {
  const trouble = { reason: "failed", text: "its last attempt failed" } as const;

  it.each([
    { lastSuccess: ago(20), stale: undefined },
    { lastSuccess: ago(50), stale: "the last success that nfs reports is 2d 2h old; its last attempt failed" },
    { lastSuccess: "never", stale: textWith("nfs", "no success", "attempt failed") },
    { lastSuccess: "unknown", stale: textWith("nfs", "not known", "attempt failed") },
  ] as const)(
    "is evaluated by its last success ($lastSuccess), and has no file to be broken",
    ({ lastSuccess, stale }) => {
      const listing = nightly(summarizeListing(listingOfReport({ lastSuccess, trouble })));

      expect(found(staleBackup, listing)).toEqual(stale === undefined ? [] : [["", stale]]);
      expect(found(brokenBackup, listing)).toEqual([]);
    },
  );
});
