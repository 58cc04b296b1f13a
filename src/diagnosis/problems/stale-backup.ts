import type { BackupReport } from "../../backup/listing.ts";
import { formatDuration } from "../../lib/duration.ts";
import type { ListedDestination } from "../facts/backups.ts";
import { defineProblem } from "../evaluation/problem.ts";

/** Stale after two intervals, as in the alert: the next backup makes up for a single missed one. */
const MISSED = 2;

/** A destination that cannot be listed counts too, because it may have no backup. */
export const staleBackup = defineProblem({
  name: "stale-backup",
  severity: "warning",
  traits: { impact: "maintenance", hasDoctorCheck: true },
  says: "{cluster} has no recent backup from its backup job.",
  helps: "Check the backup job and its last output, then whether sealwatch can list the backup destination.",
  runbook: "stale-backup",
  alert: "VaultBackupStale",
  settlesMs: 900_000,
  needs: ["backups"],
  find: ({ backups, at }) => {
    const details = backups.flatMap((destination) => whyStale(destination, at) ?? []);
    return details.length === 0 ? [] : [{ detail: details.join("; ") }];
  },
});

/** Undefined if the job has made a recent backup, or the destination has not been listed yet. */
export function whyStale({ destination, intervalMs, found }: ListedDestination, at: number): string | undefined {
  if (found === undefined) return undefined;
  if ("why" in found) return `${destination} cannot be listed`;
  const { report } = found;
  const note = report?.trouble?.text ?? found.ignored;
  const besides = note === undefined ? "" : `; ${note}`;
  const { newestAt, job } = found;
  if (newestAt === undefined) return `${whyNone(destination, report)}${besides}`;
  if (isRecent(job === undefined ? newestAt : job.at, intervalMs, at)) return undefined;
  if (job !== undefined) {
    const last =
      job.at === undefined
        ? whyNone(destination, report)
        : `the last one at ${destination} is ${describeAge(job.at, at)}`;
    return `${last}, apart from a one-off snapshot that is ${describeAge(newestAt, at)}${besides}`;
  }
  const last = report === undefined ? `one at ${destination}` : `success that ${destination} reports`;
  return `the last ${last} is ${describeAge(newestAt, at)}${besides}`;
}

/** A backup dated in the future would count as the newest until then, and hide that later ones are missing. */
export function isRecent(writtenAt: number | undefined, intervalMs: number, now: number): boolean {
  return writtenAt !== undefined && Math.abs(now - writtenAt) <= MISSED * intervalMs;
}

function describeAge(writtenAt: number, now: number): string {
  return `${formatDuration(Math.abs(now - writtenAt))} ${writtenAt > now ? "in the future, so a clock is wrong" : "old"}`;
}

function whyNone(destination: string, report: BackupReport | undefined): string {
  if (report === undefined) return `there is none at ${destination}`;
  return report.lastSuccess === "never"
    ? `${destination} reports no success yet`
    : `the last success of ${destination} is not known`;
}
