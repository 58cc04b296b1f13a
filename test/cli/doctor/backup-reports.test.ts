import { describe, expect, it } from "@jest/globals";
import { listingOfReport } from "../../../src/backup/report.ts";
import { backups } from "../../../src/cli/doctor/rules/backups.ts";
import { Backup } from "../../../src/config/sections/backup/backup.ts";
import { exam, NOW } from "./exam.ts";

const config = Backup.parse({ name: "job", cronJob: { namespace: "vault", name: "snapshot" } });

describe("doctor, on a destination that only reports", () => {
  it.each([
    { reason: "suspended", advice: "Resume the job" },
    { reason: "failed", advice: "its last output" },
  ] as const)("warns of a job that is $reason while its last success is still recent", ({ reason, advice }) => {
    const value = listingOfReport({ lastSuccess: NOW - 3_600_000, trouble: { reason, text: "its trouble" } });

    const verdicts = backups.evaluate(exam({ backups: [{ config, listing: { value } }] }));

    expect(verdicts).toMatchObject([
      { level: "warning", seen: "job reports a success 1h ago (no file was seen); its trouble" },
    ]);
    expect(JSON.stringify(verdicts)).toContain(advice);
  });
});
