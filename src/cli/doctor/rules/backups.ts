import type { BackupListing, BackupReport, UnverifiedReason } from "../../../backup/listing.ts";
import {
  isDrillOverdue,
  describeLastDrill,
  describeUnfinished,
  describeVerification,
} from "../../../diagnosis/views/describe-backup.ts";
import { summarizeListing } from "../../../diagnosis/facts/backups.ts";
import { committedIndexOf } from "../../../diagnosis/facts/progress.ts";
import { brokenBackup, whyBroken } from "../../../diagnosis/problems/broken-backup.ts";
import { staleBackup, whyStale } from "../../../diagnosis/problems/stale-backup.ts";
import { backupTime } from "../../../vocabulary/backups.ts";
import type { Timestamp } from "../../../lib/clock.ts";
import { tailor } from "../../../vocabulary/cluster-setup.ts";
import { formatDuration } from "../../../lib/duration.ts";
import { ok, warning, type Verdict } from "../../verdict.ts";
import type { BackupExam, ClusterExam } from "../examine.ts";
import type { Rule } from "../rule.ts";

/**
 * Every destination can be listed and has a recent, verified backup, and the restore drills pass. This rule only warns,
 * because the server may see a directory that this machine does not.
 */
export const backups: Rule = {
  name: "backups",
  evaluate: (exam) => [...exam.backups.map((each) => evaluateDestination(each, exam)), ...evaluateDrills(exam)],
};

function evaluateDestination({ config, listing }: BackupExam, { at, evaluation }: ClusterExam): Verdict {
  const { name, interval, opaque } = config;
  if ("failure" in listing)
    return warning(
      `${name}: ${listing.failure.message}`,
      "if `sealwatch serve` runs on another machine or as another user, run doctor there",
    );
  const destination = { destination: name, intervalMs: interval, found: summarizeListing(listing.value) };
  const stale = whyStale(destination, at);
  const { report, doubt, verification, ignored } = listing.value;
  if (report !== undefined) return evaluateReport(name, report, { stale, at });
  const broken = whyBroken(destination, at);
  const seen = [
    stale ?? describeFresh(name, listing.value, at),
    opaque === true ? undefined : describeVerification(listing.value, committedIndexOf(evaluation)),
    broken,
    describeUnfinished(listing.value, at),
    stale === undefined ? ignored?.summary : undefined,
  ]
    .filter((part) => part !== undefined)
    .join("; ");
  if (broken !== undefined) return warning(seen, tailor(brokenBackup.helps, evaluation.setup));
  if (stale !== undefined) return warning(seen, adviceOn(listing.value));
  const inspect = `\`sealwatch snapshot inspect --from ${name}\``;
  if (doubt !== undefined && opaque !== true) return warning(seen, adviceOnUnverified(doubt, inspect));
  if (verification?.result === "pending") return warning(seen, `Doctor had no time to read it all; ${inspect} does.`);
  return ok(seen);
}

function adviceOnUnverified(doubt: UnverifiedReason, inspect: string): string {
  const intended = "If that is intended, set clusters[].backups[].opaque to true.";
  const advice: Readonly<Record<UnverifiedReason, string>> = {
    unreadable: `Let sealwatch read the backups (s3:GetObject, storage.objects.get, Storage Blob Data Reader). ${intended}`,
    archived:
      "Restoring it from the archive takes hours. Keep the newest backups in a storage class that can be read at once.",
    "unknown-format": `It is corrupt, encrypted or packed again: ${inspect} says which. ${intended}`,
    budget: `Raise clusters[].backups[].verify.budget, or verify it by hand with ${inspect}.`,
  };
  return advice[doubt];
}

/** Returns no verdict for a cluster that has no recorded restore drill and no `restoreDrill.every`. */
function evaluateDrills({ config, backups: destinations, at }: ClusterExam): readonly Verdict[] {
  const command = (name: string): string => `\`sealwatch drill restore --from ${name}\``;
  const recorded = destinations.flatMap(({ config: { name }, lastDrill }) => {
    if (lastDrill === undefined || lastDrill === "never") return [];
    const seen = `${name}: ${describeLastDrill(lastDrill, at)}`;
    return lastDrill.passed ? ok(seen) : warning(seen, `Remove the cause, then run ${command(name)}.`);
  });
  const every = config.restoreDrill?.every;
  if (every === undefined || destinations.length === 0) return recorded;
  const drills = destinations.map(({ lastDrill }) => lastDrill);
  if (drills.includes(undefined))
    return [warning("the last restore drill is not known", "run doctor where it can read the server's store")];
  if (!isDrillOverdue(drills, every, at)) return recorded;
  const overdue = `no restore drill has passed within ${formatDuration(every)}`;
  return [...recorded, warning(overdue, `Run ${command("DESTINATION")}, or the runbook restore-drill.`)];
}

/** A failed attempt is a warning at once, although the alert waits until the last success is too old. */
function evaluateReport(
  name: string,
  { lastSuccess, trouble }: BackupReport,
  { stale, at }: { readonly stale: string | undefined; readonly at: Timestamp },
): Verdict {
  const advice =
    trouble?.reason === "suspended"
      ? "Resume the job: set its spec.suspend to false."
      : "Look at the job that makes the backups and at its last output.";
  if (stale !== undefined) return warning(stale, advice);
  const age = formatDuration(Math.max(0, at - Number(lastSuccess)));
  const seen = `${name} reports a success ${age} ago (no file was seen)`;
  return trouble === undefined ? ok(seen) : warning(`${seen}; ${trouble.text}`, advice);
}

function describeFresh(name: string, { objects, newest }: BackupListing, at: Timestamp): string {
  const age = formatDuration(Math.max(0, at - (newest === undefined ? at : backupTime(newest))));
  return `${name} has ${objects} backup${objects === 1 ? "" : "s"}, the last one is ${age} old`;
}

function adviceOn({ ignored, newest }: BackupListing): string {
  if (newest?.isOneOff === true)
    return `${staleBackup.helps} If the job runs \`sealwatch snapshot save\`, add --scheduled to that command.`;
  const { suffix = 0, folder = 0, link = 0 } = ignored?.counts ?? {};
  if (suffix + folder + link === 0) return staleBackup.helps;
  const cures = [
    ...(suffix > 0 ? ["set clusters[].backups[].suffix to their ending"] : []),
    ...(folder + link > 0 ? ["have the job write its files directly into the directory"] : []),
  ];
  return `If the backups are among the ignored entries, ${cures.join(", or ")}. If not, look at the job that makes them.`;
}
