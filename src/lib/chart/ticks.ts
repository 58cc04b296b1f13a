import type { Timestamp } from "../clock.ts";

const MINUTE = 60_000;
const HOUR = 60 * MINUTE;
const DAY = 24 * HOUR;
/** Round distances between ticks. */
const STEPS = [
  1000,
  2000,
  5000,
  10_000,
  15_000,
  30_000,
  MINUTE,
  2 * MINUTE,
  5 * MINUTE,
  10 * MINUTE,
  15 * MINUTE,
  30 * MINUTE,
  HOUR,
  2 * HOUR,
  3 * HOUR,
  6 * HOUR,
  12 * HOUR,
  DAY,
  2 * DAY,
  7 * DAY,
  14 * DAY,
  28 * DAY,
] as const;

/** A position on an axis, and its label. */
export type Tick = { readonly at: number; readonly label: string };

/** Chooses round times in UTC, which divide the time axis into at most so many parts. */
export function timeTicks(from: Timestamp, to: Timestamp, parts: number): readonly Tick[] {
  const wanted = (to - from) / parts;
  const step = STEPS.find((each) => each >= wanted) ?? Math.ceil(wanted / DAY) * DAY;
  const first = Math.ceil(from / step) * step;
  const times = Array.from({ length: Math.floor((to - first) / step) + 1 }, (_, index) => first + index * step);
  return times.map((at) => ({ at, label: formatTick(at, step) }));
}

/** Chooses round values, at least `finest` apart, of which the first and the last enclose all of `values`. */
export function valueTicks(values: readonly number[], finest: number, parts: number): readonly number[] {
  const [least, most] = [Math.min(...values), Math.max(...values)];
  const size = Math.max(Math.abs(least), Math.abs(most));
  // Without zooming in, small changes of a large value would be a flat line above an empty plot.
  const isZoomed = most - least < size * 0.25 && most - least > size * 1e-12;
  const [low, high] = isZoomed ? [least, most] : [Math.min(0, least), Math.max(0, most)];
  const wanted = Math.max(finest, (high - low) / (parts + 1));
  const power = 10 ** Math.floor(Math.log10(wanted));
  const step = power * ([1, 2, 5].find((factor) => factor * power >= wanted) ?? 10);
  const first = Math.floor(low / step + 1e-9);
  const count = Math.max(1, Math.ceil(high / step - 1e-9) - first);
  return Array.from({ length: count + 1 }, (_, index) => (first + index) * step);
}

/** Writes the day, or both days, of a range: `22 Nov 2026, UTC`. */
export function formatDateRange(from: Timestamp, to: Timestamp, withYear: boolean): string {
  const days = [partsOf(from), partsOf(to)].map(({ day, year }) => (withYear ? `${day} ${year}` : day));
  return `${[...new Set(days)].join(" – ")}, UTC`;
}

function formatTick(at: Timestamp, step: number): string {
  const { day, time } = partsOf(at);
  if (step < MINUTE) return time;
  return at % DAY === 0 ? day : time.slice(0, 5);
}

function partsOf(at: Timestamp): { readonly day: string; readonly year: string; readonly time: string } {
  const [, date, month, year = "", time = ""] = new Date(at).toUTCString().split(" ");
  return { day: `${Number(date)} ${month}`, year, time };
}
