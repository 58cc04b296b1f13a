import type { Timestamp } from "../../lib/clock.ts";

/*
 * Schedules the reads whose number grows with the cluster. Each read delays the next in proportion to its requests, so
 * a thousand mounts cost no more than five; each is only read less often.
 */

/** The earliest time for the next routine read and the next urgent one. */
export type ReadSchedule = { readonly routineAt: Timestamp; readonly urgentAt: Timestamp };

export const NEW_SCHEDULE: ReadSchedule = { routineAt: 0, urgentAt: 0 };

export type ScheduledRead = {
  /** Undefined for a first read, which ignores the schedule. */
  readonly lastAt: Timestamp | undefined;
  /** How often it would be read if nothing else were waiting. */
  readonly everyMs: number;
  /** A new reading may confirm or resolve a problem. */
  readonly isUrgent: boolean;
};

/** The pause for each request. Routine reads thus add 0.1 audited requests per 15 s. */
export const ROUTINE_PAUSE_MS = 150_000;
const URGENT_PAUSE_MS = 10_000;

/** No read causes a longer pause, so a longer one means that the clock was wrong. */
const MAX_PAUSE_MS = 12 * 3_600_000;

const MAX_PER_POLL = { first: 50, fresh: 3 };

/** A run that watches for a fix polls every few seconds. */
const FRESH_EVERY_MS = 2000;

/** The reads that are due at this poll, in order. With `isFresh`, urgent reads ignore the schedule. */
export function selectDueReads<T extends ScheduledRead>(
  reads: readonly T[],
  schedule: ReadSchedule,
  at: Timestamp,
  isFresh: boolean,
): T[] {
  const ageOf = ({ lastAt = at }: T): number => Math.abs(at - lastAt);
  const overdue = reads
    .filter((read) => ageOf(read) >= (isFresh && read.isUrgent ? FRESH_EVERY_MS : read.everyMs))
    .toSorted((left, right) => ageOf(right) / right.everyMs - ageOf(left) / left.everyMs);
  const isOpen = (from: Timestamp): boolean => at >= from || from - at > MAX_PAUSE_MS;
  const urgent = overdue
    .filter(({ isUrgent }) => isUrgent)
    .slice(0, isFresh ? MAX_PER_POLL.fresh : Number(isOpen(schedule.urgentAt)));
  const routine = overdue.filter(({ isUrgent }) => !isUrgent).slice(0, Number(isOpen(schedule.routineAt)));
  const first = reads.filter(({ lastAt }) => lastAt === undefined).slice(0, MAX_PER_POLL.first);
  return [...urgent, ...routine, ...first];
}

export function advanceSchedule(
  schedule: ReadSchedule,
  read: ScheduledRead,
  requests: number,
  at: Timestamp,
): ReadSchedule {
  if (read.lastAt === undefined) return schedule;
  return read.isUrgent
    ? { ...schedule, urgentAt: at + requests * URGENT_PAUSE_MS }
    : { ...schedule, routineAt: at + requests * ROUTINE_PAUSE_MS };
}
