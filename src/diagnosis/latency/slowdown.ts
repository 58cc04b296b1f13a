/* Compares how long an operation takes with its own past. */
import type { Timestamp } from "../../lib/clock.ts";
import { formatDuration } from "../../lib/duration.ts";
import { averageMs, type TimeSpent } from "./measurements.ts";

/** Consecutive intervals in which an operation was slow. An interval in which it did not run is no interruption. */
type Slowdown = {
  /** The usual time before the slowdown began. */
  readonly usualMs: number;
  readonly count: number;
  readonly since: Timestamp;
  /** The slowdown is too long to be chance. From then on, its times are not learned as usual. */
  readonly isConfirmed: boolean;
};

export type Timing = {
  readonly usualMs: number;
  /** How many intervals make up `usualMs`. */
  readonly intervals: number;
  /** The mean time in the last interval in which the operation ran; undefined if it has not run recently. */
  readonly recent?: { readonly ms: number; readonly from?: Timestamp; readonly at: Timestamp } | undefined;
  readonly slowdown?: Slowdown | undefined;
};

/** What one operation did between two readings of the counters. */
export type Interval = {
  readonly spent: TimeSpent;
  readonly from: Timestamp;
  readonly to: Timestamp;
  /** Clients do not notice a shorter time, however unusual it is. */
  readonly noticeableMs: number;
  /** The times are the server's own medians. No earlier reading could confirm them, so they count at once. */
  readonly isEstimate: boolean;
};

const TIMES_USUAL = 10;

/** With fewer intervals, an operation has no usual time yet. */
export const KNOWN_INTERVALS = 4;

/** Half an hour of scrapes. */
const REMEMBERED_INTERVALS = 120;

/** Two scrapes, so that one stall, such as an election or a snapshot, confirms nothing. */
const CONFIRMED_MS = 25_000;
const CONFIRMED_COUNT = 3;

/** Bridges the pauses between the writes of a quiet cluster. */
const RECENT_MS = 120_000;

/**
 * A slowdown this long means that the workload has changed for good, and becomes the usual time. The alerts have
 * absolute thresholds, and keep firing.
 */
const NEW_NORMAL_MS = 86_400_000;

export function updateTiming(before: Timing, interval: Interval): Timing {
  const { spent, from, to, noticeableMs } = interval;
  const { usualMs, intervals, slowdown } = before;
  if (spent.count === 0) return to - (before.recent?.at ?? to) < RECENT_MS ? before : { usualMs, intervals };
  const recent = { ms: averageMs(spent), from, at: to };
  const limitMs = Math.max(noticeableMs, TIMES_USUAL * (slowdown?.usualMs ?? usualMs));
  // A confirmed slowdown continues down to half of the limit, so that it does not flap.
  const isUsual = intervals < KNOWN_INTERVALS || recent.ms < (isSlow(before) ? limitMs / 2 : limitMs);
  if (isUsual) return { ...learn(before, recent.ms), recent };
  const longer = extendSlowdown(before, interval);
  if (to - longer.since >= NEW_NORMAL_MS) return { usualMs: recent.ms, intervals, recent };
  // Recurring bursts raise the usual time, but a single burst raises it only a little.
  const usual = longer.isConfirmed ? { usualMs: longer.usualMs, intervals } : learn(before, limitMs);
  return { ...usual, recent, slowdown: longer };
}

function extendSlowdown({ usualMs, slowdown }: Timing, { spent, from, to, isEstimate }: Interval): Slowdown {
  if (slowdown === undefined) return { usualMs, count: spent.count, since: from, isConfirmed: isEstimate };
  const count = slowdown.count + spent.count;
  const hasLasted = count >= CONFIRMED_COUNT && to - slowdown.since >= CONFIRMED_MS;
  return { ...slowdown, count, isConfirmed: slowdown.isConfirmed || hasLasted };
}

function learn({ usualMs, intervals }: Timing, ms: number): Timing {
  const count = Math.min(intervals + 1, REMEMBERED_INTERVALS);
  return { usualMs: usualMs + (ms - usualMs) / count, intervals: count };
}

export function isSlow({ slowdown }: Timing): boolean {
  return slowdown?.isConfirmed === true;
}

/**
 * Leaves out a time that began before a run measured the cluster as fast. The run's measurement is newer, and the next
 * slow operation brings the slowdown back.
 */
export function sinceMeasuredFast(timing: Timing, fastAt: Timestamp | undefined): Timing {
  const { usualMs, intervals, recent } = timing;
  const isSuperseded = recent !== undefined && fastAt !== undefined && (recent.from ?? recent.at) < fastAt;
  return isSuperseded ? { usualMs, intervals } : timing;
}

/** Longer than a scrape interval, so that a cluster with steady requests never exceeds it. */
const FRESH_MS = 20_000;

/** Adds the age of the newest of these times to a finding's detail, unless that time is fresh. */
export function withAge(detail: string, timings: readonly Timing[], at: Timestamp): string {
  const ageMs = Math.min(...timings.map(({ recent }) => at - (recent?.at ?? at)));
  return timings.length === 0 || ageMs < FRESH_MS ? detail : `last measured ${formatDuration(ageMs)} ago: ${detail}`;
}
