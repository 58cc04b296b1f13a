import { describe, expect, it } from "@jest/globals";
import type { LastDrill } from "../../../src/backup/last-drill.ts";
import type { VerifiedListing } from "../../../src/backup/verified-listing.ts";
import { backups } from "../../../src/cli/doctor/rules/backups.ts";
import { Backup } from "../../../src/config/sections/backup/backup.ts";
import { EMPTY, PASSED_DRILL } from "../../backup/fake-watch.ts";
import { textLike } from "../../support/text-matchers.ts";
import { DAY, exam, NOW } from "./exam.ts";

const newest = { name: "a.snap", modifiedMs: NOW - DAY, sizeBytes: 2048 };
const FRESH = "nfs has 1 backup, the last one is 1d old";

function said(listing: Partial<VerifiedListing>, drills: readonly LastDrill[] = ["never"], every?: string) {
  const destinations = drills.map((lastDrill, at) => ({
    config: Backup.parse({ name: at === 0 ? "nfs" : "s3", directory: "/backups" }),
    listing: { value: { ...EMPTY, objects: 1, newest, ...listing } },
    lastDrill,
  }));
  const verdicts = backups.evaluate(exam({ backups: destinations, config: { restoreDrill: { every } } }));
  return verdicts.map(({ level, seen, fix }) => `${level}: ${seen}${fix === undefined ? "" : ` → ${fix}`}`);
}

describe("doctor on the verification of a backup", () => {
  it("warns of one that is over the budget, or that it could not read in time", () => {
    const inspect = "`sealwatch snapshot inspect --from nfs`";

    expect(said({ doubt: "budget", verification: { result: "budget", why: "it is too large" } })).toEqual([
      textLike(
        `warning: ${FRESH}; unverified: it is too large → Raise clusters[].backups[].verify.budget ... ${inspect}.`,
      ),
    ]);
    expect(said({ verification: { result: "pending" } })).toEqual([
      textLike(`warning: ${FRESH}; not verified yet → ... ${inspect} ...`),
    ]);
  });

  it("names a file that may still be being written, without a warning", () => {
    expect(said({ brokenSince: [{ name: "b.snap", modifiedMs: NOW - 60_000, flaw: "cut-off" }] })).toEqual([
      textLike(`ok: ${FRESH}; b.snap does not count ... truncated ... being written`),
    ]);
  });
});

describe("doctor on restore drills", () => {
  const passed = (days: number) => ({ ...PASSED_DRILL, startedAt: NOW - days * DAY, lastPassedAt: NOW - days * DAY });
  const failed = { ...passed(1), passed: false, summary: "the key is missing", lastPassedAt: NOW - 3 * DAY };
  const overdue = expect.stringMatching(/^warning: no restore drill has passed within 7d → Run /u);
  const okAfter = (destination: string, days: number) =>
    `ok: ${destination}: the last restore drill passed ${days}d ago, in 13s`;

  it.each<[string, readonly LastDrill[], string | undefined, unknown[]]>([
    ["says nothing if none was made or wanted", ["never"], undefined, []],
    ["accepts a recent one from any destination", ["never", passed(7)], "7d", [okAfter("s3", 7)]],
    ["warns of an old one", [passed(8)], "7d", [okAfter("nfs", 8), overdue]],
    ["warns if a wanted one never passed", ["never"], "7d", [overdue]],
    ["does not guess without the store", [undefined], "7d", [expect.stringMatching(/^warning: .+ is not known/u)]],
    [
      "says why the last one failed",
      [failed],
      "7d",
      [expect.stringMatching(/^warning: nfs: the last restore drill failed 1d ago: the key is missing → /u)],
    ],
  ])("%s", (_, drills, every, expected) => {
    expect(said({}, drills, every).slice(drills.length)).toEqual(expected);
  });
});
