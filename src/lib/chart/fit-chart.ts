import { scaleOf, type Chart, type ChartSeries, type Scale } from "../chart.ts";
import type { Timestamp } from "../clock.ts";
import { redact } from "../secret.ts";

/** More lines than this cannot be told apart. */
const MAX_SERIES = 10;
const MAX_MARKS = 6;
const MAX_POINTS = 200;
/** The latest time that `Date` can hold. */
const LATEST = 8.64e15;
/** How much time is shown before and after a single point. */
const AROUND_MS = 5 * 60_000;

/** A chart with optional information about its time axis. */
export type TimedChart = Chart & {
  /** The ends of the time axis. Default: those of the values. */
  readonly from?: Timestamp;
  readonly to?: Timestamp;
  /** Nothing is known between points that are further apart. Default: derived from the points, if they are evenly spaced. */
  readonly stepMs?: number;
};

export type Line = {
  readonly name: string;
  /** The stretches between its gaps, in the scale's units. */
  readonly strokes: readonly Points[];
  /** Raw, not scaled. */
  readonly first: number;
  readonly last: number;
};

/** A chart that is safe to render: limited in size, with finite values in order, and plain texts. */
export type FittedChart = {
  readonly title: string;
  readonly lines: readonly Line[];
  /** How many series are over the limit. */
  readonly leftOut: number;
  readonly marks: Chart["marks"];
  readonly from: Timestamp;
  readonly to: Timestamp;
  readonly scale: Scale;
};

/** Drops values that are not finite, series without values, and whatever is over the limits. */
export function fitChart(chart: TimedChart): FittedChart {
  const series = chart.series.map(cleanSeries).filter(({ points }) => points.length > 0);
  const visible = series.slice(0, MAX_SERIES);
  const scale = scaleOf(
    visible.flatMap(({ points }) => points.map(([, value]) => value)),
    plainLine(chart.unit, 20),
  );
  const marks = chart.marks.filter(({ at }) => isTime(at)).slice(0, MAX_MARKS);
  const { from, to } = givenRange(chart) ?? rangeOf(visible, marks);
  return {
    title: plainLine(chart.title, 120),
    lines: visible.map((each) => lineOf(each, scale, chart.stepMs)),
    leftOut: series.length - visible.length,
    marks: marks
      .filter(({ at }) => at >= from && at <= to)
      .map(({ at, label }) => ({ at, label: plainLine(label, 40) })),
    from,
    to,
    scale,
  };
}

function isTime(at: Timestamp): boolean {
  return Number.isFinite(at) && at >= 0 && at <= LATEST - AROUND_MS;
}

type CleanSeries = { readonly name: string; readonly points: Points };

function cleanSeries({ name, points }: ChartSeries): CleanSeries {
  const ordered = points
    .filter(([at, value]) => isTime(at) && Number.isFinite(value))
    .toSorted(([left], [right]) => left - right);
  return { name: plainLine(name, 80), points: ordered };
}

function lineOf({ name, points }: CleanSeries, { divisor }: Scale, stepMs = evenStep(points) ?? Infinity): Line {
  // Gaps are found before the line is thinned, which makes the distances uneven.
  const kept = new Set(downsample(points, MAX_POINTS));
  const strokes: Point[][] = [];
  for (const [index, point] of points.entries()) {
    const before = points[index - 1];
    if (before === undefined || point[0] - before[0] >= stepMs * 1.5) strokes.push([]);
    if (kept.has(point) || index === 0 || index === points.length - 1)
      strokes.at(-1)?.push([point[0], point[1] / divisor]);
  }
  const [first = 0, last = 0] = [points[0]?.[1], points.at(-1)?.[1]];
  return { name, strokes: strokes.filter((stroke) => stroke.length > 0), first, last };
}

function givenRange({
  from = Number.NaN,
  to = Number.NaN,
}: TimedChart): { from: Timestamp; to: Timestamp } | undefined {
  return isTime(from) && isTime(to) && from < to ? { from, to } : undefined;
}

/** From the first to the last value. A mark may extend the range, but not so far that it squeezes the values. */
function rangeOf(series: readonly CleanSeries[], marks: Chart["marks"]): { from: Timestamp; to: Timestamp } {
  const starts = series.map(({ points }) => points[0]?.[0] ?? 0);
  const ends = series.map(({ points }) => points.at(-1)?.[0] ?? 0);
  if (starts.length === 0) return { from: 0, to: AROUND_MS };
  const from = Math.min(...starts);
  const to = Math.max(...ends);
  const slack = Math.max(to - from, AROUND_MS);
  const near = marks.map(({ at }) => at).filter((at) => at >= from - slack && at <= to + slack);
  const range = { from: Math.min(from, ...near), to: Math.max(to, ...near) };
  return range.from < range.to ? range : { from: Math.max(0, from - AROUND_MS), to: to + AROUND_MS };
}

type Point = readonly [at: Timestamp, value: number];

/** Values over time, in order, all finite. */
export type Points = readonly Point[];

/** Reduces a line to at most `most` points. Keeps the lowest and highest of each bucket, so that no peak is lost. */
function downsample(points: Points, most: number): Points {
  if (points.length <= most) return points;
  const buckets = Math.floor(most / 2);
  return Array.from({ length: buckets }, (_, bucket) => {
    const from = Math.floor((bucket * points.length) / buckets);
    return extremes(points.slice(from, Math.floor(((bucket + 1) * points.length) / buckets)));
  }).flat();
}

function extremes(points: Points): Points {
  const [first] = points;
  if (first === undefined) return [];
  const least = points.reduce((held, point) => (point[1] < held[1] ? point : held), first);
  const most = points.reduce((held, point) => (point[1] > held[1] ? point : held), first);
  if (least === most) return [first];
  return least[0] <= most[0] ? [least, most] : [most, least];
}

/**
 * The shortest distance, if all others are multiples of it within 5 %, as with Prometheus. Irregular measurements have
 * none, and stay connected. Needs at least four points.
 */
function evenStep(points: Points): number | undefined {
  if (points.length < 4) return undefined;
  const distances = points.slice(1).map(([at], index) => at - (points[index]?.[0] ?? at));
  const step = distances.reduce((least, distance) => Math.min(least, distance), Infinity);
  const even = (distance: number): boolean => Math.abs(distance / step - Math.round(distance / step)) < 0.05;
  return step > 0 && distances.every(even) ? step : undefined;
}

// What an SVG cannot hold (control characters, noncharacters), and what would change the direction of text.
// oxlint-disable-next-line no-control-regex -- control characters are what must go
const UNSAFE_CHARACTERS = /[\u0000-\u001F\u007F-\u009F\u200B-\u200F\u2028-\u202E\u2060-\u206F\uFEFF\uFFF9-\uFFFF]/gu;

/** Makes untrusted text one redacted line of at most `max` characters. An image cannot be redacted later. */
function plainLine(text: string, max: number): string {
  const line = redact(text.toWellFormed().replaceAll(UNSAFE_CHARACTERS, " ")).replaceAll(/\s+/gu, " ").trim();
  const characters = Array.from(line);
  return characters.length > max ? `${characters.slice(0, max - 1).join("")}…` : line;
}
