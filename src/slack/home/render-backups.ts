import type { BackupFacts } from "../../diagnosis/views/backup-view.ts";
import type { Timestamp } from "../../lib/clock.ts";
import { formatDuration } from "../../lib/duration.ts";
import { bold, code, line, time } from "../render/mrkdwn.ts";
import { isBackupJobFailing, worstFirst, type DrillFacts } from "../insight.ts";

const SIGNS: Readonly<Record<BackupFacts["state"], string>> = {
  missing: ":x:",
  stale: ":warning:",
  unknown: ":grey_question:",
  fresh: ":white_check_mark:",
};

export function backupLines(backups: readonly BackupFacts[]): readonly string[] {
  return worstFirst(backups).map((backup) => {
    const { state, cluster, name, report } = backup;
    const sign = SIGNS[state === "fresh" && isBackupJobFailing(backup) ? "stale" : state];
    return `${sign} ${bold(cluster)} ${code(name)} ${report === undefined ? describeBackup(backup) : describeReport(backup)}`;
  });
}

function describeReport({ state, newest, maxAgeMs, report }: BackupFacts): string {
  const error = report?.trouble === undefined ? "" : `; ${line(report.trouble, 400)}`;
  if (state === "unknown") return `its last success is not known${error}`;
  if (newest === undefined) return `reports no success yet${error}`;
  return `reports a success at ${time(newest.at)}${describeAgeLimit(state, maxAgeMs)}${error}`;
}

function describeAgeLimit(state: BackupFacts["state"], maxAgeMs: number | undefined): string {
  return state === "stale" && maxAgeMs !== undefined ? `, older than the allowed ${formatDuration(maxAgeMs)}` : "";
}

function describeBackup({ state, newest, job, maxAgeMs, why, broken, ignored }: BackupFacts): string {
  if (state === "unknown") return why === undefined ? "not checked yet" : `cannot be read: ${line(why, 200)}`;
  const notes = [broken?.isUnfinished === false ? broken.text : undefined, state === "fresh" ? undefined : ignored];
  const besides = notes.map((note) => note && `; ${line(note, 400)}`).join("");
  if (newest === undefined) return `there is none${besides}`;
  if (state === "stale" && job !== undefined) {
    const last = job.at === undefined ? "has made no backup" : `made its last backup at ${time(job.at)}`;
    return `the backup job ${last}; the newest one-off snapshot is from ${time(newest.at)}${besides}`;
  }
  return `the newest is from ${time(newest.at)}${describeAgeLimit(state, maxAgeMs)}${besides}`;
}

export function drillLines(drills: readonly DrillFacts[], now: Timestamp): readonly string[] {
  return drills
    .filter(({ dueAt }) => dueAt !== undefined && dueAt <= now)
    .toSorted((left, right) => (left.dueAt ?? 0) - (right.dueAt ?? 0))
    .map(({ runbook, title, everyMs, lastAt, dueAt }) => {
      const last = lastAt === undefined ? "never practised" : `last practised ${time(lastAt)}`;
      const since = dueAt === undefined ? "" : `due since ${time(dueAt)}, `;
      return `:calendar: ${bold(title)} ${since}every ${formatDuration(everyMs)}, ${last} · ${code(`/vault runbook ${runbook} --drill`)}`;
    });
}
