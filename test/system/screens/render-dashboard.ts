/* Renders a dashboard as a page, from its JSON and the results of its queries. It follows Grafana's grid, not its style. */
import type { FieldConfig } from "@grafana/grafana-foundation-sdk/dashboard";
import { linear } from "../../../src/lib/chart/layout.ts";
import { textWidth } from "../../../src/lib/chart/text-width.ts";
import { timeTicks, valueTicks } from "../../../src/lib/chart/ticks.ts";
import type { DashboardJson, PositionedPanel } from "../../../tools/dashboards/dashboard.ts";
import type { Json } from "../../../tools/dashboards/panels.ts";
import { display, runPanel, runQuery, type Series, type View } from "../dashboards/grafana.ts";

/** A laptop's window. */
export const WIDTH = 1366;
/** Grafana's grid: 24 columns, rows of 30 pixels, and 8 between them. */
const [ROW, GAP] = [30, 8];
const COLORS: Readonly<Record<string, string>> = {
  green: "#73bf69",
  orange: "#ff9830",
  red: "#f2495c",
  blue: "#5794f2",
  purple: "#b877d9",
  gray: "#808080",
  text: "#ccccdc",
};
const PALETTE = ["#73bf69", "#f2cc0c", "#8ab8ff", "#ff780a", "#f2495c", "#5794f2", "#b877d9", "#705da0"];
const STYLE = `body{margin:16px;background:#111217;color:#ccccdc;font:13px sans-serif}
header{margin-bottom:12px;line-height:30px}header b{font-size:18px;margin-right:16px}kbd{font:inherit;background:#22252b;padding:5px 8px;margin-right:6px}
main{display:grid;grid-template-columns:repeat(24,minmax(0,1fr));grid-auto-rows:${ROW}px;gap:${GAP}px}
section{background:#181b1f;outline:1px solid #2c3036;overflow:hidden;display:flex;flex-direction:column}
h2{font-size:14px;margin:8px;white-space:nowrap;overflow:hidden;text-overflow:ellipsis;flex:none}a{color:#6e9fff}
figure{margin:0 8px 8px;flex:1;display:flex;align-items:center;justify-content:space-around;text-align:center}big{display:block;font-size:24px}
table{margin:0 8px;border-collapse:collapse;table-layout:fixed;width:calc(100% - 16px)}td,th{height:35px;padding:0 6px;text-align:left;border-bottom:1px solid #2c3036}`;

type Field = Json<FieldConfig>;
type Mark = { readonly color: string; readonly series: Series };

export async function renderDashboard(board: DashboardJson, view: View): Promise<string> {
  const annotations = (board.annotations.list ?? []).map(async ({ expr = "", iconColor }) =>
    (await runQuery({ expr }, view)).map((series) => ({ color: COLORS[iconColor] ?? "", series })),
  );
  const marks = (await Promise.all(annotations)).flat();
  const panels = board.panels.map(async (panel) => {
    const { x, y, w, h } = panel.gridPos;
    const body = renderPanel(panel, await runPanel(panel, view), marks, view);
    const link = panel.links?.length === 0 ? "" : " <a>↗</a>";
    return `<section style="grid-area:${y + 1}/${x + 1}/span ${h}/span ${w}"><h2>${panel.title}${link}</h2>${body}</section>`;
  });
  const chosen: Readonly<Record<string, string>> = { datasource: "Prometheus", cluster: view.cluster };
  const controls = [
    ...(board.templating.list ?? []).map(
      ({ name, label, current }) => `${label}: ${chosen[name] ?? String(current?.text)}`,
    ),
    ...(board.annotations.list ?? []).map(
      ({ name, iconColor }) => `<span style="color:${COLORS[iconColor]}">▍</span>${name}`,
    ),
  ].map((control) => `<kbd>${control}</kbd>`);
  const header = `<header><b>${board.title}</b>${controls.join("")} Not drawn by Grafana.</header>`;
  return `<!doctype html><style>${STYLE}</style>${header}<main>${(await Promise.all(panels)).join("")}</main>`;
}

function renderPanel(panel: PositionedPanel, series: readonly Series[], marks: readonly Mark[], view: View): string {
  const field = panel.fieldConfig?.defaults ?? {};
  if (series.length === 0) return `<figure>${colored(field, undefined)}</figure>`;
  if (panel.type === "table") return renderTable(panel, series);
  if (panel.type === "stat") {
    const tile = ({ name, points }: Series): string =>
      `<div>${panel.options.textMode === "value" ? "" : name}<big>${colored(field, points[0]?.[1])}</big></div>`;
    return `<figure>${series.map(tile).join("")}</figure>`;
  }
  const width = ((WIDTH - 32 + GAP) * panel.gridPos.w) / 24 - GAP;
  const height = panel.gridPos.h * (ROW + GAP) - 40;
  const isLines = panel.type === "timeseries";
  const x = linear([view.from, view.to], [isLines ? 76 : 96, width - 24]);
  const plot = { x, view, bottom: height - (isLines ? 46 : 24) };
  const times = timeTicks(view.from * 1000, view.to * 1000, 4).map(({ at, label }) =>
    text(label, x(at / 1000), plot.bottom + 16, 'text-anchor="middle"'),
  );
  const content = isLines ? lines(field, series, marks, plot) : bands(field, series, plot);
  return `<svg width="${width}" height="${height}" font-size="12" fill="#b9b8ce">${[...times, ...content].join("")}</svg>`;
}

type Plot = { readonly x: (time: number) => number; readonly view: View; readonly bottom: number };

const text = (content: string, x: number, y: number, more = ""): string =>
  `<text x="${x}" y="${y}" ${more}>${content}</text>`;

function lines(field: Field, series: readonly Series[], marks: readonly Mark[], { x, view, bottom }: Plot): string[] {
  const values = series.flatMap(({ points }) => points.map(([, value]) => value)).filter(Number.isFinite);
  const range = [0, field.custom.axisSoftMax ?? 0, ...values];
  const levels = valueTicks(range, field.decimals === 0 || range.every((value) => value === 0) ? 1 : 1e-6, 4);
  const y = linear([levels[0] ?? 0, levels.at(-1) ?? 1], [bottom, 8]);
  const grid = levels.flatMap((level) => [
    `<path stroke="#2c3036" d="M${x(view.from)} ${y(level)}H${x(view.to)}"/>`,
    text(format(field, level), x(view.from) - 8, y(level) + 4, 'text-anchor="end"'),
  ]);
  const marked = marks.map(({ color, series: { points } }) => {
    const path = points.map(([time]) => `M${x(time)} 8V${bottom}`).join("");
    return `<path stroke="${color}" stroke-dasharray="4 2" opacity="${color === COLORS["blue"] ? 0.2 : 1}" d="${path}"/>`;
  });
  let left = 8;
  const rendered = series.flatMap(({ name, points }, index) => {
    const known = points.filter(([, value]) => Number.isFinite(value));
    const path = known.map(([time, value], at) => {
      const isJoined = time - (known[at - 1]?.[0] ?? -Infinity) < view.step * 1.5;
      return `${isJoined ? "L" : "M"}${x(time)} ${y(value)}`;
    });
    const swatch = left;
    left += textWidth(name, 12) + 36;
    const stroke = `fill="none" stroke="${PALETTE[index % PALETTE.length]}" stroke-width="2"`;
    return [`<path ${stroke} d="${path.join("")}M${swatch} ${bottom + 34}h14"/>`, text(name, swatch + 19, bottom + 38)];
  });
  return [...grid, ...marked, ...rendered];
}

function bands(field: Field, series: readonly Series[], { x, view, bottom }: Plot): string[] {
  const height = bottom / series.length;
  return series.flatMap(({ name, points }, row) => {
    const middle = (row + 0.5) * height + 4;
    const changes = points.filter(([, value], index) => value !== points[index - 1]?.[1]);
    const states = changes.map(([time, value], index) => {
      const { word = "", color } = display(field, value);
      const end = changes[index + 1]?.[0] ?? view.to;
      const box = `x="${x(time)}" y="${(row + 0.1) * height}" width="${x(end) - x(time)}" height="${0.8 * height}"`;
      const label = end - time > (view.to - view.from) / 8 ? text(word, x(time) + 5, middle, 'fill="#111217"') : "";
      return `<rect ${box} fill="${COLORS[color]}"/>${label}`;
    });
    return [text(name, x(view.from) - 8, middle, 'text-anchor="end"')].concat(states);
  });
}

function renderTable({ transformations, fieldConfig }: PositionedPanel, series: readonly Series[]): string {
  const names = transformations?.[1]?.options.renameByName as Readonly<Record<string, string>>;
  const columns = Object.entries(names).map(([label, name]) => {
    const properties = fieldConfig?.overrides.find(({ matcher }) => matcher.options === name)?.properties ?? [];
    const own = Object.fromEntries(properties.map(({ id, value }) => [id, value]));
    const field: Field = { ...fieldConfig?.defaults, ...own };
    return { label, field, heading: `<th width="${own["custom.width"] ?? ""}">${name}` };
  });
  const rows = series.map(({ labels, points }) => {
    const cells = columns.map(({ label, field }) => {
      const text = label === "Value" ? colored(field, points[0]?.[1]) : (labels[label] ?? field.noValue);
      return `<td>${field.links === undefined ? text : `<a>${text}</a>`}`;
    });
    return `<tr>${cells.join("")}`;
  });
  return `<table><tr>${columns.map(({ heading }) => heading).join("")}${rows.toSorted().join("")}</table>`;
}

function colored(field: Field, value: number | undefined): string {
  const { word, color } = display(field, value);
  return `<span style="color:${COLORS[color]}">${word ?? format(field, value ?? 0)}</span>`;
}

/** Each of Grafana's units as its sizes with their suffixes, smallest first. */
const UNITS: Readonly<Record<string, Readonly<Record<string, number>>>> = {
  s: {
    " µs": 1e-6,
    " ms": 1e-3,
    " s": 1,
    " min": 60,
    " hour": 3600,
    " day": 86_400,
    " week": 604_800,
    " year": 31_557_600,
  },
  bytes: { " B": 1, " KiB": 2 ** 10, " MiB": 2 ** 20, " GiB": 2 ** 30 },
  percentunit: { "%": 0.01 },
  reqps: { " req/s": 1, "K req/s": 1e3 },
  ops: { " ops/s": 1, "K ops/s": 1e3 },
  short: { "": 1, " K": 1e3, " Mil": 1e6 },
  none: { "": 1 },
};

function format({ unit = "none", decimals }: Field, value: number): string {
  const sizes = Object.entries(UNITS[unit] ?? {});
  const [suffix, size] = sizes.findLast(([, each]) => each <= (Math.abs(value) || 1)) ?? sizes[0] ?? ["", 1];
  return `${Number(decimals === undefined ? (value / size).toPrecision(3) : (value / size).toFixed(decimals))}${suffix}`;
}
