/*
 * Renders the charts of Slack and of the pages. Each element has its colour for a white background as an attribute, and
 * a class by which a style sheet can give it another.
 */
import { formatScaled } from "../chart.ts";
import { html, type Html } from "../html.ts";
import type { FittedChart, Line, Points } from "./fit-chart.ts";
import { layoutOf, linear, SIZE, valuesOf, formatBrief, type Axes, type Frame, type Layout } from "./layout.ts";
import { cutMiddle, cutToWidth, textWidth } from "./text-width.ts";
import { formatDateRange } from "./ticks.ts";

const INKS = { ink: "#1d1c1d", quiet: "#5a5a5e", faint: "#e3e3e6", paper: "#ffffff" } as const;

/** Distinguishable by colour-blind people, and dark enough on white. Further lines repeat them, dashed. */
const COLORS = ["#0072b2", "#d55e00", "#00805c", "#a8327d", "#3d3d3d"] as const;

/** A line with at most this many points shows each as a dot. */
const DOTS = 12;

/** With axes, marks and a legend. Texts are measured for the font DejaVu Sans, which is wider than most. */
export function renderSvg(chart: FittedChart, frame: Frame): Html {
  const layout = layoutOf(chart, frame);
  const { width, height, plot } = layout;
  const middle = { x: (plot.left + plot.right) / 2, y: (plot.top + plot.bottom) / 2 - 8 };
  const content =
    chart.lines.length === 0
      ? text("no values", { ...middle, ink: "quiet", anchor: "middle" })
      : [grid(layout), chart.lines.map((line, index) => renderLine(line, index, layout)), table(chart, layout)];
  return html`<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 ${width} ${height}" role="img" aria-label="${summaryOf(chart)}" font-family="DejaVu Sans" font-size="${SIZE.font}"><rect ${inkAttributes("paper")} fill="currentColor" width="${width}" height="${height}" />${renderTitle(chart, layout)}${renderMarks(layout)}${content}</svg>`;
}

/** Only the lines and the area below them, stretched to the room that the image gets. */
export function renderSparkline(chart: FittedChart, bounds: readonly [low: number, high: number]): Html {
  const [width, height] = [200, 40];
  const axes = {
    x: linear([chart.from, chart.to], [0, width]),
    y: linear(bounds, [height, 0]),
  };
  const area = (stroke: Points): string => `${pathOf([stroke], axes)}V${axes.y(0)}H${axes.x(stroke[0]?.[0] ?? 0)}z`;
  const lines = chart.lines.map(
    ({ strokes }, index) =>
      html`<path ${colorAttributes(index)} fill="currentColor" opacity=".1" d="${strokes.map(area)}" /><path ${strokeAttributes(index)} stroke-width="2" stroke-linecap="round" vector-effect="non-scaling-stroke" d="${pathOf(strokes, axes)}" />`,
  );
  return html`<svg viewBox="0 0 ${width} ${height}" preserveAspectRatio="none" role="img" aria-label="${summaryOf(chart)}">${lines}</svg>`;
}

/** The lowest and the highest value: `4 ms to 420 ms`. */
function formatRange(chart: FittedChart): string {
  const values = valuesOf(chart);
  const bounds = [Math.min(...values), Math.max(...values)];
  return [...new Set(bounds.map((value) => formatScaled(value, { ...chart.scale, divisor: 1 })))].join(" to ");
}

/** The text alternative for screen readers. */
function summaryOf(chart: FittedChart): string {
  const { title, lines, scale } = chart;
  const lineSummaries = lines.map(
    ({ name, first, last }) => `${name} from ${formatScaled(first, scale)} to ${formatScaled(last, scale)}`,
  );
  return [`${title}, range ${formatRange(chart)}`, ...lineSummaries].join("; ");
}

function renderTitle({ title }: FittedChart, { width, margin, titleHeight }: Layout): Html | undefined {
  if (titleHeight === 0) return undefined;
  // Bold text is wider than `textWidth` estimates.
  const shown = cutToWidth(title, width - 2 * margin, SIZE.titleFont * 1.06);
  return text(shown, { x: margin, y: 10, size: SIZE.titleFont, isBold: true });
}

function grid({ plot, levels, times, unit, x, y, width, margin }: Layout): Html {
  const across = levels.map(({ at }) => `M${plot.left} ${y(at)}H${plot.right}`);
  const axis = [`M${plot.left} ${plot.bottom}H${plot.right}`, ...times.map(({ at }) => `M${x(at)} ${plot.bottom}v5`)];
  const labels = [
    ...levels.map(({ at, label }) => text(label, { x: plot.left - 8, y: y(at) - 8, ink: "quiet", anchor: "end" })),
    ...times.map(({ at, label }) => {
      const half = textWidth(label, SIZE.font) / 2;
      const centre = Math.min(width - half - margin / 2, Math.max(half, x(at)));
      return text(label, { x: centre, y: plot.bottom + 7, ink: "quiet", anchor: "middle" });
    }),
    unit !== "" && text(unit, { x: margin, y: plot.top - SIZE.unitRow - 1, ink: "quiet" }),
  ];
  return html`<path ${inkAttributes("faint")} stroke="currentColor" d="${across}" /><path ${inkAttributes("quiet")} stroke="currentColor" d="${axis}" />${labels}`;
}

function renderMarks({ marks, plot, titleHeight }: Layout): Html | undefined {
  if (marks.length === 0) return undefined;
  const topOf = (row: number): number => titleHeight + row * SIZE.markRow;
  const down = marks.map(({ x, row }) => `M${x} ${topOf(row)}V${plot.bottom}`);
  const labels = marks.map(({ x, label, row, leftwards }) => {
    // Keeps the label readable where the line of another mark crosses it.
    const length = textWidth(label, SIZE.font);
    const paper = html`<rect ${inkAttributes("paper")} fill="currentColor" x="${Math.round(leftwards ? x - 4 - length : x + 4)}" y="${topOf(row)}" width="${Math.round(length)}" height="${SIZE.markRow - 1}" />`;
    return [paper, text(label, { x: leftwards ? x - 5 : x + 5, y: topOf(row), anchor: leftwards ? "end" : "start" })];
  });
  return html`<path ${inkAttributes("ink")} stroke="currentColor" stroke-width="1.5" stroke-dasharray="4 3" d="${down}" />${labels}`;
}

/** On a long line, only the last point and points between two gaps, which would otherwise be invisible, get a dot. */
function renderLine({ strokes }: Line, index: number, axes: Axes): Html {
  const points = strokes.flat();
  const dots =
    points.length <= DOTS ? points : [...strokes.filter(({ length }) => length === 1).flat(), ...points.slice(-1)];
  const circles = dots.map(([at, value]) => html`<circle cx="${axes.x(at)}" cy="${axes.y(value)}" r="3" />`);
  return html`<path ${strokeAttributes(index)} stroke-width="2.5" d="${pathOf(strokes, axes)}" /><g ${colorAttributes(index)} fill="currentColor">${circles}</g>`;
}

/** `h0` gives a point that stands alone a length, so that its round ends are drawn. */
function pathOf(strokes: readonly Points[], { x, y }: Axes): string {
  return strokes.map((stroke) => `M${stroke.map(([at, value]) => `${x(at)} ${y(value)}`).join("L")}h0`).join("");
}

/** The table below the plot: the date, and each line's first and last value. */
function table(chart: FittedChart, { legend, width, margin, lastValueHeading }: Layout): readonly (Html | false)[] {
  const { lines, leftOut, from, to, scale } = chart;
  const { top, column, nameWidth, drop } = legend;
  const right = width - margin;
  const yOf = (index: number): number => top + SIZE.legendHead + index * (SIZE.legendRow + drop);
  const cell = (value: number): string => cutToWidth(formatBrief(value, scale), column - 4, SIZE.font);
  const rows = lines.flatMap(({ name, first, last }, index) => [
    html`<path ${strokeAttributes(index)} stroke-width="4" d="M${margin} ${yOf(index) + 8}h${SIZE.swatch}" />`,
    text(cutMiddle(name, nameWidth, SIZE.font), { x: margin + SIZE.swatch + 8, y: yOf(index) }),
    text(cell(first), { x: right - column, y: yOf(index) + drop, anchor: "end" }),
    text(cell(last), { x: right, y: yOf(index) + drop, anchor: "end", isBold: true }),
  ]);
  const hasRoom = textWidth(formatDateRange(from, to, true), SIZE.font) < right - column - 40 - margin;
  return [
    text(formatDateRange(from, to, hasRoom), { x: margin, y: top, ink: "quiet" }),
    text("start", { x: right - column, y: top, ink: "quiet", anchor: "end" }),
    text(lastValueHeading, { x: right, y: top, ink: "quiet", anchor: "end" }),
    ...rows,
    leftOut > 0 && text(`and ${leftOut} more, not shown`, { x: margin, y: yOf(lines.length), ink: "quiet" }),
  ];
}

/** `y` is the top of the text; `x` is its start, middle or end, according to `anchor`. */
type TextStyle = {
  readonly x: number;
  readonly y: number;
  readonly anchor?: "start" | "middle" | "end";
  readonly ink?: keyof typeof INKS;
  readonly size?: number;
  readonly isBold?: boolean;
};

function text(content: string, { x, y, anchor = "start", ink = "ink", size, isBold = false }: TextStyle): Html {
  const font = [size !== undefined && html` font-size="${size}"`, isBold && html` font-weight="bold"`];
  const baseline = Math.round(y + (size ?? SIZE.font) * 0.95);
  return html`<text ${inkAttributes(ink)} fill="currentColor" x="${Math.round(x)}" y="${baseline}" text-anchor="${anchor}"${font}>${content}</text>`;
}

function inkAttributes(ink: keyof typeof INKS): Html {
  return html`class="${ink}" color="${INKS[ink]}"`;
}

function colorAttributes(index: number): Html {
  return html`class="line${index % COLORS.length}" color="${COLORS[index % COLORS.length]}"`;
}

/** The first ten lines all look different. */
function strokeAttributes(index: number): Html {
  return html`${colorAttributes(index)} fill="none" stroke="currentColor" stroke-linejoin="round"${index >= COLORS.length && html` stroke-dasharray="5 4"`}`;
}
