/*
 * The four kinds of panel. Only the types of Grafana's SDK are used, so the installed package does not need it.
 * Grafana paints a missing value in the colour of the lowest threshold, so that colour is never one with a meaning.
 */
import type * as Grafana from "@grafana/grafana-foundation-sdk/dashboard";
import type { Dataquery } from "@grafana/grafana-foundation-sdk/prometheus";
import type * as Stat from "@grafana/grafana-foundation-sdk/stat";
import type * as Timeline from "@grafana/grafana-foundation-sdk/statetimeline";
import type * as Table from "@grafana/grafana-foundation-sdk/table";
import type * as Graph from "@grafana/grafana-foundation-sdk/timeseries";

/** A type of the SDK as it is written in JSON: with text and numbers instead of its enums. */
export type Json<T> = T extends string ? `${T}` : T extends object ? { readonly [K in keyof T]: Json<T[K]> } : Plain<T>;

type Plain<T> = T extends number ? number : T;

export type Target = Json<Omit<Dataquery, "_implementsDataqueryVariant">>;

/** A panel before it has its position. */
export type Panel = Json<Omit<Grafana.Panel, "targets">> & {
  readonly targets: readonly Target[];
  readonly height: number;
};

/** `text` is the theme's colour of plain text. */
type Color = "green" | "orange" | "red" | "blue" | "purple" | "gray" | "text";

type ValueLabel = readonly [text: string, color: Color];

type Content = {
  readonly title: string;
  readonly description: string;
  /** Shown instead of missing data: why it may be missing. */
  readonly empty: string;
  /** Grafana's id of the unit; `none` is a whole number. Default: a number that may be shortened, as in 1.2 K. */
  readonly unit?: "s" | "bytes" | "percentunit" | "reqps" | "ops" | "none";
  /** The colour of all values, then each value from which another colour holds. */
  readonly colors?: readonly [Color, ...(readonly [from: number, color: Color])[]];
  /** Labels shown instead of values. */
  readonly valueLabels?: Readonly<Record<number, ValueLabel>>;
  /** The runbook for a bad value. */
  readonly runbook?: string;
};

/** One query, or several by their legends. */
type Queries = string | Readonly<Record<string, string>>;

export const DATASOURCE = { type: "prometheus", uid: "${datasource}" } as const;

/** Values as they are now. The query is an instant one, because the last value of a range may be hours old. */
export function stat(content: Content & { readonly query: Queries }): Panel {
  const options: Json<Stat.Options> = {
    graphMode: "none",
    colorMode: "value",
    justifyMode: "center",
    textMode: typeof content.query === "string" ? "value" : "value_and_name",
    wideLayout: true,
    showPercentChange: false,
    percentChangeColorMode: "standard",
    reduceOptions: { calcs: ["last"] },
    orientation: "auto",
  };
  return {
    ...heading("stat", content),
    height: 3,
    targets: targets(content.query, "instant"),
    options,
    fieldConfig: { defaults: field(content), overrides: [] },
  };
}

type Limit = {
  /** The comparison that holds for a bad value, such as `> 5`. Its number may be a query. */
  readonly isBad: string;
  /** The colours of a bad value; default: orange. */
  readonly colors?: Content["colors"];
};

/** A stat that is green within a configured threshold. Grafana's own thresholds are fixed, so each colour has a query. */
export function limitedStat({
  query,
  isBad,
  colors = ["orange"],
  ...content
}: Content & Limit & { readonly query: string }): Panel {
  const bad = `(${query}) ${isBad}`;
  const properties = [{ id: "thresholds", value: field({ ...content, colors }).thresholds }];
  return {
    ...stat({ ...content, query }),
    targets: targets({ good: `(${query}) unless ${bad}`, bad }, "instant"),
    fieldConfig: {
      defaults: field({ ...content, colors: ["green"] }),
      overrides: [{ matcher: { id: "byFrameRefID", options: "B" }, properties }],
    },
  };
}

/** Values over time. Gaps stay gaps, and the axis includes 0. */
export function graph(content: Omit<Content, "colors" | "valueLabels"> & { readonly query: Queries }): Panel {
  const options: Json<Graph.Options> = {
    legend: { showLegend: true, displayMode: "list", placement: "bottom", calcs: [] },
    tooltip: { mode: "multi", sort: "desc" },
  };
  const custom: Json<Graph.FieldConfig> = { lineWidth: 2, showPoints: "auto", spanNulls: false, axisSoftMin: 0 };
  const scale = content.unit === "percentunit" ? { axisSoftMax: 1 } : {};
  return {
    ...heading("timeseries", content),
    height: 7,
    targets: targets(content.query, "range"),
    options,
    fieldConfig: {
      defaults: { ...field(content), color: { mode: "palette-classic" }, custom: { ...custom, ...scale } },
      overrides: [],
    },
  };
}

type TimelineContent = Omit<Content, "colors" | "unit" | "valueLabels"> & {
  /** The label that names a row. */
  readonly label: string;
  /** Each state with the query that has series while it holds. If replicas disagree, the later state is shown. */
  readonly states: readonly (readonly [...ValueLabel, query: string])[];
  /** A selector whose series name the rows, also while no state holds. */
  readonly rows: string;
};

/** The value of a timeline's row while no state holds. */
export const UNKNOWN = -1;

/** States over time. Grafana shows a state until the next one, also across a gap, so gaps are filled with `unknown`. */
export function timeline({ label, states, rows, ...content }: TimelineContent): Panel {
  const options: Json<Timeline.Options> = {
    showValue: "auto",
    rowHeight: 0.8,
    mergeValues: true,
    alignValue: "left",
    legend: { showLegend: false, displayMode: "list", placement: "bottom", calcs: [] },
    tooltip: { mode: "single", sort: "none" },
  };
  const custom: Json<Timeline.FieldConfig> = { fillOpacity: 80, lineWidth: 0 };
  const numbered = states.map(([, , query], index) => `${index} * group by (${label}) (${query})`);
  const unknown = `${UNKNOWN} * group by (${label}) (last_over_time(${rows}[$__range] @ end()))`;
  const words = Object.fromEntries(states.map(([text, color], index) => [index, [text, color] as const]));
  const defaults = field({ ...content, valueLabels: { ...words, [UNKNOWN]: ["unknown", "gray"] } });
  return {
    ...heading("state-timeline", content),
    height: 7,
    targets: targets({ [`{{${label}}}`]: [...numbered.toReversed(), unknown].join("\nor ") }, "range"),
    options,
    // Coloured by thresholds, a timeline would show their ranges instead of the labels.
    fieldConfig: { defaults: { ...defaults, color: { mode: "fixed", fixedColor: "gray" }, custom }, overrides: [] },
  };
}

type TableContent = Content & {
  readonly query: string;
  /** The headings by label, in their order; `Value` is the series' value. Rows are sorted by the first. */
  readonly columns: Readonly<Record<string, string>>;
  /** A link in each cell of one column: the label, and the path below sealwatch's address with `<label>` for cells. */
  readonly link?: readonly [label: string, path: string];
};

/** In pixels, so that the longest name of an alert fits on a laptop. Other columns share the rest. */
const COLUMN_WIDTHS: Readonly<Record<string, number>> = { severity: 90, alertname: 240 };

/** One row for each series, as it is now. */
export function table({ query, columns, link, ...content }: TableContent): Panel {
  const labels = Object.keys(columns);
  const [first = ""] = Object.values(columns);
  const options: Json<Table.Options> = {
    frameIndex: 0,
    showHeader: true,
    cellHeight: "sm",
    sortBy: [{ displayName: first, desc: false }],
  };
  const indexByName = Object.fromEntries(labels.map((label, index) => [label, index]));
  const { mappings = [], unit = "none", ...plain } = field(content);
  const value = { mappings, unit, "custom.cellOptions": { type: "color-text" } };
  const cell = (_: string, label: string): string => `\${__data.fields.${columns[label]}}`;
  const links = link && [sealwatchLink("Open the runbook", link[1].replaceAll(/<(\w+)>/gu, cell))];
  const overrides = Object.entries(columns).map(([label, name]) => ({
    matcher: { id: "byName", options: name },
    // Without its own `noValue`, an empty cell would repeat why the table is empty.
    properties: Object.entries({
      noValue: "-",
      ...(label in COLUMN_WIDTHS && { "custom.width": COLUMN_WIDTHS[label] }),
      ...(label === "Value" && value),
      ...(label === link?.[0] && { links }),
    }).map(([id, setting]) => ({ id, value: setting })),
  }));
  return {
    ...heading("table", content),
    height: 7,
    targets: targets(query, "instant").map((target) => ({ ...target, format: "table" })),
    transformations: [
      { id: "filterFieldsByName", options: { include: { names: labels } } },
      { id: "organize", options: { indexByName, renameByName: columns } },
    ],
    options,
    fieldConfig: { defaults: { ...plain, custom: { align: "left", minWidth: 80 } }, overrides },
  };
}

export function sealwatchLink(title: string, path: string): Json<Grafana.DashboardLink> {
  return { ...LINK, type: "link", title, url: `\${sealwatch:raw}${path}`, targetBlank: true };
}

export const LINK = {
  icon: "external link",
  tooltip: "",
  tags: [],
  asDropdown: false,
  targetBlank: false,
  includeVars: false,
  keepTime: false,
} as const;

function heading(type: string, { title, description, runbook }: Content) {
  const links = runbook === undefined ? [] : [runbook];
  return {
    type,
    title,
    description,
    datasource: DATASOURCE,
    links: links.map((id) => sealwatchLink(`Runbook ${id}`, `/runbooks/${id}?cluster=\${cluster}`)),
  };
}

function targets(queries: Queries, kind: "instant" | "range"): readonly Target[] {
  return Object.entries(typeof queries === "string" ? { __auto: queries } : queries).map(([legend, expr], index) => ({
    refId: String.fromCodePoint(65 + index),
    datasource: DATASOURCE,
    editorMode: "code",
    expr,
    legendFormat: legend,
    instant: kind === "instant",
    range: kind === "range",
  }));
}

/** Below every value that a query gives. */
const LOWEST = -1e15;

function field({ empty, unit, colors, valueLabels = {} }: Content): Json<Grafana.FieldConfig> {
  const [lowest, ...higher] = colors ?? [];
  const steps = lowest === undefined ? [] : [[LOWEST, lowest] as const, ...higher];
  const options = Object.fromEntries(
    Object.entries(valueLabels).map(([value, [text, color]]) => [value, { text, color }]),
  );
  return {
    noValue: empty,
    unit: unit ?? "short",
    ...(unit === "none" && { decimals: 0 }),
    color: { mode: "thresholds" },
    thresholds: {
      mode: "absolute",
      steps: [{ value: null, color: "text" }, ...steps.map(([value, color]) => ({ value, color }))],
    },
    mappings: Object.keys(options).length === 0 ? [] : [{ type: "value", options }],
  };
}
