import { formatScaled, type Scale } from "../chart.ts";
import type { Timestamp } from "../clock.ts";
import type { FittedChart } from "./fit-chart.ts";
import { cutToWidth, textWidth } from "./text-width.ts";
import { timeTicks, valueTicks, type Tick } from "./ticks.ts";

/** The settings that differ between the interfaces that show a chart. Lengths are in SVG pixels. */
export type Frame = {
  readonly width: number;
  readonly margin: number;
  readonly plotHeight: number;
  /** 0 where the title stands beside the image. */
  readonly titleHeight: number;
  /** The heading of each line's last value. */
  readonly lastValueHeading: string;
};

export const SIZE = {
  titleFont: 16,
  font: 13,
  markRow: 17,
  unitRow: 24,
  axisHeight: 30,
  legendHead: 22,
  legendRow: 20,
  nameRow: 16,
  swatch: 22,
} as const;

/** `x` is the position of its line; `row` and `leftwards` place its label. */
type PositionedMark = {
  readonly x: number;
  readonly label: string;
  readonly row: number;
  readonly leftwards: boolean;
};

type Box = { readonly left: number; readonly right: number; readonly top: number; readonly bottom: number };

/** Where a time and a value, in the scale's units, lie in the image. */
export type Axes = { readonly x: (at: Timestamp) => number; readonly y: (value: number) => number };

type Legend = {
  readonly top: number;
  /** The width of each of the two columns of values. */
  readonly column: number;
  readonly nameWidth: number;
  /** How far the values stand below their name: 0, unless a name needs a row of its own. */
  readonly drop: number;
};

export type Layout = Frame &
  Axes & {
    readonly height: number;
    readonly plot: Box;
    readonly times: readonly Tick[];
    readonly levels: readonly Tick[];
    readonly marks: readonly PositionedMark[];
    /** The unit, if it is too long to repeat beside each value; otherwise empty. */
    readonly unit: string;
    readonly legend: Legend;
  };

/** Labels of marks that would overlap get separate rows, and the image grows with them and with the legend. */
export function layoutOf(chart: FittedChart, frame: Frame): Layout {
  const levels = levelsOf(chart, Math.floor(frame.plotHeight / 40));
  const left = frame.margin + Math.max(16, ...levels.map(({ label }) => textWidth(label, SIZE.font))) + 8;
  const right = frame.width - frame.margin - 6;
  const x = linear([chart.from, chart.to], [left, right]);
  const unit = isLong(chart.scale) ? chart.scale.suffix.trim() : "";
  const marks = positionMarks(chart, x, frame);
  const markRows = marks.reduce((rows, { row }) => Math.max(rows, row + 1), 0);
  const top = frame.titleHeight + markRows * SIZE.markRow + (unit === "" ? 8 : SIZE.unitRow);
  const bottom = top + frame.plotHeight;
  const legend = legendOf(chart, frame, bottom + SIZE.axisHeight);
  const rows = chart.lines.length === 0 ? 0 : SIZE.legendHead + chart.lines.length * (SIZE.legendRow + legend.drop);
  const height = legend.top + rows + (chart.leftOut > 0 ? SIZE.legendRow : 0) + 6;
  const y = linear([levels[0]?.at ?? 0, levels.at(-1)?.at ?? 1], [bottom, top]);
  const times = timesOf(chart, right - left);
  return { ...frame, height, plot: { left, right, top, bottom }, x, y, times, levels, marks, unit, legend };
}

/** The values of all lines, in the scale's units. */
export function valuesOf({ lines }: FittedChart): readonly number[] {
  return lines.flatMap(({ strokes }) => strokes.flat().map(([, value]) => value));
}

/** Maps one range to another, to a tenth of a pixel. What lies outside is put on the edge. */
export function linear([low, high]: readonly [number, number], [start, end]: readonly [number, number]) {
  return (value: number): number => {
    const share = Math.min(1, Math.max(0, (value - low) / (high - low || 1)));
    return Math.round((start + share * (end - start)) * 10) / 10;
  };
}

/** More lines than this get no second row, so that the image fits on a phone. */
const MAX_TWO_ROW_LINES = 5;

function legendOf({ lines, scale }: FittedChart, { width, margin }: Frame, top: number): Legend {
  const values = lines.flatMap(({ first, last }) => [formatBrief(first, scale), formatBrief(last, scale)]);
  // Bold text is wider than `textWidth` estimates.
  const column = Math.min(width * 0.3, Math.max(46, ...values.map((each) => textWidth(each, SIZE.font) * 1.1 + 10)));
  const row = width - 2 * margin - SIZE.swatch - 8;
  const isTight = lines.some(({ name }) => textWidth(name, SIZE.font) > row - 2 * column);
  if (isTight && lines.length <= MAX_TWO_ROW_LINES) return { top, column, nameWidth: row, drop: SIZE.nameRow };
  return { top, column, nameWidth: row - 2 * column, drop: 0 };
}

/** Writes a value with its unit if that is short (`ms`, `GB`). A long unit is shown once, above the axis. */
export function formatBrief(value: number, scale: Scale): string {
  return formatScaled(value, isLong(scale) ? { ...scale, suffix: "" } : scale);
}

function isLong({ suffix }: Scale): boolean {
  return suffix.length > 4;
}

function levelsOf(chart: FittedChart, parts: number): readonly Tick[] {
  if (chart.lines.length === 0) return [];
  const scale = { ...chart.scale, divisor: 1 };
  const values = valueTicks(valuesOf(chart), 10 ** -scale.decimals, parts);
  return values.map((at) => ({ at, label: formatBrief(at, scale) }));
}

/** As many as have room side by side. Labels with seconds are wider. */
function timesOf({ from, to, lines }: FittedChart, width: number): readonly Tick[] {
  if (lines.length === 0) return [];
  const ticks = timeTicks(from, to, Math.max(1, width / 62));
  return ticks.some(({ label }) => label.length > 6) ? timeTicks(from, to, Math.max(1, width / 90)) : ticks;
}

function positionMarks({ marks }: FittedChart, xOf: Axes["x"], { width, margin }: Frame): readonly PositionedMark[] {
  const rows: number[] = [];
  return marks
    .toSorted((one, other) => one.at - other.at)
    .map((mark) => {
      const x = xOf(mark.at);
      const [before, after] = [x - margin - 10, width - margin - x - 10];
      const leftwards = textWidth(mark.label, SIZE.font) > after && before > after;
      const label = cutToWidth(mark.label, leftwards ? before : after, SIZE.font);
      const length = textWidth(label, SIZE.font) + 10;
      const begin = leftwards ? x - length : x;
      const free = rows.findIndex((end) => end <= begin);
      const row = free === -1 ? rows.length : free;
      rows[row] = begin + length;
      return { x, label, row, leftwards };
    });
}
