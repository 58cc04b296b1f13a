/* What Grafana does with a dashboard's JSON, as far as these dashboards need it: variables, queries and colours. */
import { z } from "zod";
import type { FieldConfig } from "@grafana/grafana-foundation-sdk/dashboard";
import { dashboardJson, type DashboardJson, type PositionedPanel } from "../../../tools/dashboards/dashboard.ts";
import { DASHBOARDS } from "../../../tools/dashboards/index.ts";
import type { Json } from "../../../tools/dashboards/panels.ts";

export const BOARDS: readonly DashboardJson[] = DASHBOARDS.map(dashboardJson);

/** Panels that several dashboards show are listed once. */
export const PANELS = [...new Map(BOARDS.flatMap(({ panels }) => panels).map((each) => [each.title, each])).values()];

/** A viewer's selections on the dashboard. Times are in seconds, and `step` is also the scrape interval. */
export type View = {
  readonly prometheus: string;
  readonly cluster: string;
  /** Default: all. */
  readonly node?: string;
  readonly from: number;
  readonly to: number;
  readonly step: number;
};

export type Series = {
  readonly name: string;
  readonly labels: Readonly<Record<string, string>>;
  readonly points: readonly (readonly [time: number, value: number])[];
};

const Point = z.tuple([z.number(), z.string().transform(Number)]);
const Result = z.array(
  z.object({ metric: z.record(z.string(), z.string()), value: Point.optional(), values: Point.array().optional() }),
);

type Query = { readonly expr?: string; readonly instant?: boolean; readonly legendFormat?: string };

export async function runQuery(
  { expr = "", instant = false, legendFormat = "" }: Query,
  view: View,
): Promise<Series[]> {
  const query = interpolate(expr, view);
  const data = instant
    ? await send(view, "query", { query, time: view.to })
    : await send(view, "query_range", { query, start: view.from, end: view.to, step: view.step });
  return z
    .object({ result: Result })
    .parse(data)
    .result.map(({ metric, value, values }) => ({
      name: legendFormat.replaceAll(/\{\{(\w+)\}\}/gu, (_, label: string) => metric[label] ?? ""),
      labels: metric,
      points: values ?? (value === undefined ? [] : [value]),
    }));
}

export async function runPanel({ targets }: PositionedPanel, view: View): Promise<Series[]> {
  return (await Promise.all(targets.map(async (target) => await runQuery(target, view)))).flat();
}

/** The choices of a variable whose query is `label_values(SELECTOR, LABEL)`. */
export async function choices(query: string, view: View): Promise<string[]> {
  const [, selector = "", label = ""] = /^label_values\((.+), (\w+)\)$/u.exec(query) ?? [];
  const parameters = { "match[]": interpolate(selector, view), start: view.from, end: view.to };
  return z.array(z.string()).parse(await send(view, `label/${label}/values`, parameters));
}

/** The text and the colour of a value. A missing one has the colour of the lowest threshold. */
export function display(field: Json<FieldConfig>, value: number | undefined): { word?: string; color: string } {
  const step = field.thresholds?.steps.findLast((each) => (each.value ?? -Infinity) <= (value ?? -Infinity));
  const color = field.color?.fixedColor ?? step?.color ?? "green";
  if (value === undefined) return { word: field.noValue ?? "No data", color };
  const mapped = field.mappings?.map((each) => (each.type === "value" ? each.options[value] : undefined)).find(Boolean);
  return mapped?.text === undefined ? { color } : { word: mapped.text, color: mapped.color ?? color };
}

function interpolate(query: string, { cluster, node = ".*", from, to, step }: View): string {
  const variables: Readonly<Record<string, string>> = {
    cluster,
    node,
    __range: `${Math.round(to - from)}s`,
    __interval: `${step}s`,
    __rate_interval: `${4 * step}s`,
  };
  return query.replaceAll(/\$(\w+)/gu, (_, name: string) => {
    const value = variables[name];
    if (value === undefined) throw new Error(`cannot run ${query}: there is no variable ${name}`);
    return value;
  });
}

async function send(view: View, path: string, parameters: Readonly<Record<string, string | number>>): Promise<unknown> {
  const search = new URLSearchParams();
  for (const [name, value] of Object.entries(parameters)) search.set(name, String(value));
  const response = await fetch(`${view.prometheus}/api/v1/${path}?${search.toString()}`);
  const { data, error } = (await response.json()) as { readonly data?: unknown; readonly error?: string };
  if (!response.ok) throw new Error(`Prometheus refused ${JSON.stringify(parameters)}: ${error}`);
  return data;
}
