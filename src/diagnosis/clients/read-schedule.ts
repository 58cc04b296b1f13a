import type { Timestamp } from "../../lib/clock.ts";

/*
 * Reads whose number grows with the cluster take turns, and each pays for its requests with a pause before the next.
 * So a thousand mounts cost no more than five; each is only read less often.
 */

/** The time from which the next turn of each kind may be taken. */
export type ReadSchedule = { readonly routineAt: Timestamp; readonly urgentAt: Timestamp };

export const NEW_SCHEDULE: ReadSchedule = { routineAt: 0, urgentAt: 0 };

export type Turn = {
  /** Undefined for a first read, which does not wait for a turn. */
  readonly lastAt: Timestamp | undefined;
  /** How often it would be read if nothing else were waiting. */
  readonly everyMs: number;
  /** Something hangs on a new reading: it may confirm a problem, or end one. */
  readonly isUrgent: boolean;
};

/** The pause for each request. Routine reads thus add 0.1 audited requests per 15 s. */
const PAUSE_MS = { routine: 150_000, urgent: 10_000 };

/** No turn earns a longer pause, so it comes from a wrong clock. */
const LONGEST_PAUSE_MS = 12 * 3_600_000;

const MAX_PER_POLL = { first: 50, fresh: 3 };

/** A run that watches for a fix polls every few seconds. */
const FRESH_EVERY_MS = 2000;

/** The reads that are due at this poll, in order. With `isFresh`, urgent reads ignore the schedule. */
export function dueTurns<T extends Turn>(
  turns: readonly T[],
  schedule: ReadSchedule,
  at: Timestamp,
  isFresh: boolean,
): T[] {
  const ageOf = ({ lastAt = at }: T): number => Math.abs(at - lastAt);
  const overdue = turns
    .filter((turn) => ageOf(turn) >= (isFresh && turn.isUrgent ? FRESH_EVERY_MS : turn.everyMs))
    .toSorted((left, right) => ageOf(right) / right.everyMs - ageOf(left) / left.everyMs);
  const isOpen = (from: Timestamp): boolean => at >= from || from - at > LONGEST_PAUSE_MS;
  const urgent = overdue
    .filter(({ isUrgent }) => isUrgent)
    .slice(0, isFresh ? MAX_PER_POLL.fresh : Number(isOpen(schedule.urgentAt)));
  const routine = overdue.filter(({ isUrgent }) => !isUrgent).slice(0, Number(isOpen(schedule.routineAt)));
  const first = turns.filter(({ lastAt }) => lastAt === undefined).slice(0, MAX_PER_POLL.first);
  return [...urgent, ...routine, ...first];
}

export function payFor(schedule: ReadSchedule, turn: Turn, requests: number, at: Timestamp): ReadSchedule {
  if (turn.lastAt === undefined) return schedule;
  return turn.isUrgent
    ? { ...schedule, urgentAt: at + requests * PAUSE_MS.urgent }
    : { ...schedule, routineAt: at + requests * PAUSE_MS.routine };
}
