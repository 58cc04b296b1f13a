import { z } from "zod";
import { parseDuration } from "../../lib/duration.ts";
import { defineCheck, type ActionContext } from "../action.ts";
import { requiredService, type Series } from "../services.ts";

const WIDTH = 40;
const MAX_SERIES = 10;
const MAX_LABEL_LENGTH = 200;
const MIN_STEP_MS = 1000;
const LONGEST_MS = 31 * 86_400_000;

const Window = z.string().refine((text) => {
  const milliseconds = parseDuration(text) ?? 0;
  return milliseconds >= MIN_STEP_MS && milliseconds <= LONGEST_MS;
}, "a time from 1s to 31d, like 30m");

/** Queries a window up to now as 40 points, and renders them as one line of text. */
export const prometheusQueryRange = defineCheck({
  name: "prometheus.query-range",
  summary: "Ask Prometheus for a value's recent history",
  input: z.strictObject({
    query: z.string().min(1).describe("PromQL; one series makes the best chart."),
    window: Window.default("1h").describe(
      "How far to look back from now, from `1s` to `31d`. It is read as at most 40 points.",
    ),
    unit: z.string().max(20).default("").describe("The unit for charts: `s`, `bytes`, or a word like `leases`."),
  }),
  output: z.object({
    found: z.boolean().describe("At least one series has a number in the window."),
    count: z.int().describe("The number of series with a value. `series` has the first 10."),
    first: z.number().describe("The oldest value of the first series; 0 if there is none."),
    last: z.number().describe("The newest value of the first series; 0 if there is none."),
    min: z.number().describe("The lowest value of all series; 0 if there is none."),
    max: z.number().describe("The highest value of all series; 0 if there is none."),
    avg: z.number().describe("The mean over all points of all series; 0 if there is none."),
    chart: z
      .string()
      .describe(
        "The first series as a line of at most 40 characters, oldest on the left; a dot is a gap. Empty when there is none.",
      ),
    from: z.number().describe("The first step of the window, in Unix milliseconds."),
    to: z.number().describe("The last step of the window, which is the time of the query, in Unix milliseconds."),
    step: z.number().describe("Milliseconds from step to step."),
    unit: z.string().describe("The input `unit`, unchanged."),
    series: z
      .array(
        z.object({
          labels: z.string().describe('Its labels as text, cut after 200 characters: `{node="vault-0"}`.'),
          first: z.number().describe("Its oldest value."),
          last: z.number().describe("Its newest value."),
          min: z.number().describe("Its lowest value."),
          max: z.number().describe("Its highest value."),
          avg: z.number().describe("The mean of its values."),
          chart: z.string().describe("Its values as a line of at most 40 characters, like `chart`."),
          points: z
            .array(z.number())
            .describe(
              "One rounded value per step, leaving out the `gaps`. Empty if all series together would be too large to store.",
            ),
          gaps: z.array(z.int()).describe("The steps without a number, counted from 0."),
        }),
      )
      .describe("The first 10 series that have a value."),
  }),
  sentence: (result) =>
    result.found
      ? `${result.chart} Last ${result.last}, min ${result.min}, max ${result.max}.`
      : "The query has no data in this window.",
  policy: [],
  read: async (context, { query, window, unit }) => {
    const range = rangeUntil(context.clock.now(), parseDuration(window) ?? MIN_STEP_MS);
    const rendered = await readSeries(context, query, range);
    const shown = rendered.slice(0, MAX_SERIES);
    const [one = NOTHING] = shown;
    const values = rendered.flatMap((each) => each.numbers);
    return {
      found: rendered.length > 0,
      count: rendered.length,
      first: one.first,
      last: one.last,
      ...extremes(values),
      chart: one.chart,
      from: range.from,
      to: range.to,
      step: range.stepMs,
      unit,
      series: withinBudget(shown.map(({ numbers: _numbers, ...each }) => each)),
    };
  },
});

type RenderedSeries = SeriesPoints & {
  readonly labels: string;
  readonly numbers: readonly number[];
  readonly chart: string;
  readonly first: number;
  readonly last: number;
  readonly min: number;
  readonly max: number;
  readonly avg: number;
};

const NOTHING = { first: 0, last: 0, chart: "" };

async function readSeries({ services, signal }: ActionContext, query: string, range: Range): Promise<RenderedSeries[]> {
  const prometheus = requiredService(services.prometheus, {
    task: "ask Prometheus",
    lack: "none is configured",
    advice: "set prometheus.url",
  });
  const series = await prometheus.queryRange(query, { ...range, signal });
  return series.flatMap((each) => renderSeries(each, range));
}

type Range = { readonly from: number; readonly to: number; readonly stepMs: number };

/**
 * Both ends are points and the last is now, so 40 points are 39 steps. Rounding may lengthen the window by a few
 * milliseconds.
 */
function rangeUntil(to: number, windowMs: number): Range {
  const steps = Math.min(WIDTH - 1, Math.floor(windowMs / MIN_STEP_MS));
  const stepMs = Math.ceil(windowMs / steps);
  return { from: to - steps * stepMs, to, stepMs };
}

function renderSeries({ labels, points }: Series, range: Range): RenderedSeries[] {
  const numbers = points.map(([, value]) => value).filter((value) => Number.isFinite(value));
  const [first] = numbers;
  if (first === undefined) return [];
  const columns = toColumns(points, range);
  return [
    {
      labels: describeLabels(labels),
      numbers,
      chart: sparkline(columns, WIDTH),
      ...writePoints(columns),
      first,
      last: numbers.at(-1) ?? first,
      ...extremes(numbers),
    },
  ];
}

/** Puts every point at its step, so that a series that came late does not look as if it had been there all the time. */
function toColumns(points: Series["points"], { from, to, stepMs }: Range): number[] {
  const columns = Array.from<number>({ length: (to - from) / stepMs + 1 }).fill(Number.NaN);
  for (const [at, value] of points) {
    const column = Math.round((at - from) / stepMs);
    if (column in columns) columns[column] = value;
  }
  return columns;
}

function extremes(numbers: readonly number[]) {
  const [first = 0] = numbers;
  return {
    min: numbers.reduce((least, value) => Math.min(least, value), first),
    max: numbers.reduce((most, value) => Math.max(most, value), first),
    avg: mean(numbers),
  };
}

function mean(numbers: readonly number[]): number {
  const sum = numbers.reduce((total, value) => total + value, 0);
  if (Number.isFinite(sum)) return sum / Math.max(1, numbers.length);
  // The sum of huge numbers can overflow to Infinity, which JSON cannot hold. Their mean does not.
  return numbers.reduce((total, value) => total + value / numbers.length, 0);
}

function describeLabels(labels: Series["labels"]): string {
  const pairs = Object.entries(labels).map(([name, value]) => `${name}=${JSON.stringify(value)}`);
  const text = `{${pairs.join(", ")}}`;
  return text.length > MAX_LABEL_LENGTH ? `${text.slice(0, MAX_LABEL_LENGTH)}…` : text;
}

/** Limits the JSON of all series in one result, because a run stores every result in its timeline. */
const MAX_BYTES = 3600;

/** A series as it is stored: its values in order, and the steps that have none. */
type SeriesPoints = { readonly points: number[]; readonly gaps: number[] };

/**
 * Rounds values to what a chart can show, 1/200 of their range; integers stay integers. Non-finite values become gaps.
 */
export function writePoints(values: readonly number[]): SeriesPoints {
  const finite = values.filter((value) => Number.isFinite(value));
  const digits = digitsFor(finite);
  return {
    points: finite.map((value) => Number(value.toPrecision(digits))),
    gaps: values.flatMap((value, step) => (Number.isFinite(value) ? [] : [step])),
  };
}

/** Drops the points of any series that no longer fits into `MAX_BYTES`, in order. Its other fields stay. */
export function withinBudget<T extends SeriesPoints>(series: readonly T[]): T[] {
  const bare = series.map((each) => ({ ...each, points: [], gaps: [] }));
  let used = bytesOf(bare);
  return series.map((each) => {
    const bytes = bytesOf(each.points) + bytesOf(each.gaps);
    if (used + bytes > MAX_BYTES) return { ...each, points: [], gaps: [] };
    used += bytes;
    return each;
  });
}

/** Significant digits (3 to 12) that keep the rounding error below 1/200 of the range; 12 for a constant series. */
function digitsFor(values: readonly number[]): number {
  const most = values.reduce((held, value) => Math.max(held, Math.abs(value)), 0);
  const low = values.reduce((held, value) => Math.min(held, value / 2), Infinity);
  const high = values.reduce((held, value) => Math.max(held, value / 2), -Infinity);
  // The values were halved because the difference of two huge numbers can overflow.
  const span = Math.log10(high - low) + Math.log10(2);
  const digits = Math.floor(Math.log10(most)) + 1 - Math.floor(span - Math.log10(200));
  return Number.isFinite(digits) ? Math.max(3, Math.min(12, digits)) : 12;
}

function bytesOf(value: unknown): number {
  return new TextEncoder().encode(JSON.stringify(value)).byteLength;
}

const BARS = ["▁", "▂", "▃", "▄", "▅", "▆", "▇", "█"] as const;
const GAP = "·";

/**
 * Renders values as one line of at most `width` characters. If there are more values, neighbours share a character and
 * the highest is shown, so that no peak is lost. Non-finite values are gaps. A constant series is a line in the middle,
 * or at the bottom if it is zero.
 */
export function sparkline(values: readonly number[], width: number): string {
  const columns = Math.min(width, values.length);
  const shown = Array.from({ length: columns }, (_, column) => {
    const from = Math.floor((column * values.length) / columns);
    const to = Math.floor(((column + 1) * values.length) / columns);
    return greatest(values.slice(from, to));
  });
  const finite = shown.filter((value) => value !== undefined);
  const lowest = finite.reduce((least, value) => Math.min(least, value), Infinity);
  const highest = finite.reduce((most, value) => Math.max(most, value), -Infinity);
  return shown.map((value) => (value === undefined ? GAP : bar(value, lowest, highest))).join("");
}

function greatest(values: readonly number[]): number | undefined {
  const finite = values.filter((value) => Number.isFinite(value));
  return finite.length === 0 ? undefined : finite.reduce((most, value) => Math.max(most, value));
}

function bar(value: number, lowest: number, highest: number): string {
  if (lowest === highest) return lowest === 0 ? BARS[0] : BARS[3];
  // Halved first, because the difference of two huge numbers can overflow.
  const share = (value / 2 - lowest / 2) / (highest / 2 - lowest / 2);
  return BARS[Math.min(BARS.length - 1, Math.floor(share * BARS.length))] ?? BARS[0];
}
