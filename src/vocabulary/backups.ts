import type { Timestamp } from "../lib/clock.ts";

/** A younger file may still be being written. */
const WRITTEN_MS = 600_000;

/** Whether an incomplete object is no reason for an alarm yet. */
export function mayBeUnfinished({ modifiedMs }: { readonly modifiedMs: Timestamp }, now: Timestamp): boolean {
  return Math.abs(now - modifiedMs) <= WRITTEN_MS;
}

/**
 * The raft entries that a restore would lose. Undefined if either index is unknown, or if the snapshot is ahead of the
 * cluster: then it is of another cluster, and the difference means nothing.
 */
export function writesAtRisk(committed: number | undefined, snapshot: number | undefined): number | undefined {
  return committed === undefined || snapshot === undefined || snapshot > committed ? undefined : committed - snapshot;
}

type Backup = { readonly isOneOff?: true; readonly modifiedMs: Timestamp; readonly takenMs?: Timestamp };

/** When a backup's data was current. Every age of a backup counts from this time. */
export function backupTime(backup: Backup): Timestamp {
  return backup.takenMs ?? backup.modifiedMs;
}

/** A file that is this much newer than the snapshot in it is a copy. Writing it, or another clock, explains less. */
const COPY_AFTER_MS = 600_000;

/** Whether a file is a later copy of a snapshot that the server wrote at `writtenAt`. */
export function isLaterCopy({ modifiedMs }: Backup, writtenAt: Timestamp): boolean {
  return writtenAt < modifiedMs - COPY_AFTER_MS;
}

export function isScheduled({ isOneOff }: Backup): boolean {
  return isOneOff !== true;
}

/** The newest good backup that the backup job made. It says whether the job runs, and not what a restore loses. */
export function newestScheduled<T extends Backup>({ recent }: { readonly recent: readonly T[] }): T | undefined {
  return recent.find(isScheduled);
}

/** The time of `newestScheduled`; undefined if the job has made no backup. */
export function lastScheduledTime(listing: { readonly recent: readonly Backup[] }): Timestamp | undefined {
  const backup = newestScheduled(listing);
  return backup && backupTime(backup);
}

/** Says when the job last made a backup, for a destination whose newest backup is a one-off. */
export function describeJob(at: Timestamp | undefined, formatTime: (at: Timestamp) => string): string {
  const last = at === undefined ? "has made no backup" : `made its last backup ${formatTime(at)}`;
  return `the newest is a one-off snapshot, and the backup job ${last}`;
}
