import { formatScaled, scaleOf, type Chart } from "../../lib/chart.ts";
import type { Window } from "./impact.ts";
import { time } from "./markdown.ts";

const BARS = "▁▂▃▄▅▆▇█";
const COLUMNS = 60;

/** Text, so that the draft is one file that looks the same in Slack, in a wiki and in a terminal. */
export function textChart({ title, unit, series }: Chart, window?: Window): readonly string[] {
  return series.flatMap(({ name, points: all }) => {
    const points = all.filter(([, value]) => Number.isFinite(value));
    const values = points.map(([, value]) => value).toSorted((left, right) => left - right);
    const [least, usual = 0, most = 0] = [values[0], values[values.length >> 1], values.at(-1)];
    if (least === undefined) return [];
    const { from, to } = window ?? { from: points[0]?.[0] ?? 0, to: points.at(-1)?.[0] ?? 0 };
    const columns = Map.groupBy(points, ([at]) =>
      Math.min(COLUMNS - 1, Math.floor((COLUMNS * (at - from)) / (to - from || 1))),
    );
    const floor = Math.min(0, least);
    const bars = Array.from({ length: COLUMNS }, (_, column) => {
      const [value] = (columns.get(column) ?? [])
        .map(([, each]) => each)
        .toSorted((left, right) => Math.abs(right - usual) - Math.abs(left - usual));
      return value === undefined ? " " : BARS[Math.round(((BARS.length - 1) * (value - floor)) / (most - floor || 1))];
    });
    const scale = scaleOf(values, unit);
    const range = [...new Set([least, most].map((value) => formatScaled(value, scale)))].join(" to ");
    const axis =
      time(from)
        .slice(11)
        .padEnd(COLUMNS - 8) + time(to).slice(11);
    return `${name === title ? title : `${title}, ${name}`}: ${range}\n${bars.join("")}\n${axis}`;
  });
}
