import type * as Prometheus from "prom-client";
import type { ExposedFamily } from "../lib/metrics/family.ts";

/** Prometheus' text format 0.0.4, or OpenMetrics 1.0. */
export type PageFormat = "text" | "openmetrics";

export const CONTENT_TYPES: Readonly<Record<PageFormat, string>> = {
  text: "text/plain; version=0.0.4; charset=utf-8",
  openmetrics: "application/openmetrics-text; version=1.0.0; charset=utf-8",
};

/** OpenMetrics treats a page without its end marker as truncated. */
export const PAGE_END: Readonly<Record<PageFormat, string>> = { text: "", openmetrics: "# EOF\n" };

/**
 * Writes families, without the page's end marker. Each page has a registry of its own, so no series outlives the scrape
 * that found it. Families without samples are left out instead of showing 0. Throws for an invalid name.
 */
export async function expose(families: readonly ExposedFamily[], format: PageFormat = "text"): Promise<string> {
  const shown = families.filter(({ samples }) => samples.length > 0);
  if (shown.length === 0) return "";
  const prometheus = await import("prom-client");
  const registry = new prometheus.Registry<Prometheus.RegistryContentType>();
  if (format === "openmetrics") registry.setContentType(prometheus.Registry.OPENMETRICS_CONTENT_TYPE);
  for (const family of shown) {
    // OpenMetrics wants a quote in a help text escaped, and prom-client does not do that.
    const help = format === "openmetrics" ? family.help.replaceAll('"', "'") : family.help;
    registry.registerMetric(metricOf(prometheus, { ...family, help }));
  }
  const page = await registry.metrics();
  return page.slice(0, page.length - PAGE_END[format].length);
}

/** If a bug produces a series twice, the last one counts: Prometheus would drop either of the two. */
function metricOf({ Counter, Gauge }: typeof Prometheus, family: ExposedFamily): Prometheus.Metric {
  const { name, help, type, samples } = family;
  const labelNames = [...new Set(samples.flatMap(({ labels = {} }) => Object.keys(labels)))];
  const options = { name, help, labelNames, registers: [] };
  if (type === "counter") {
    const counter = new Counter(options);
    for (const { labels = {}, value } of samples) {
      counter.remove(labels);
      // `inc` throws for any other value, and one from a server must not cost the page.
      if (value >= 0 && value < Infinity) counter.inc(labels, value);
    }
    return counter;
  }
  const gauge = new Gauge(options);
  if (type === "gauge") {
    for (const { labels = {}, value } of samples) gauge.set(labels, value);
    return gauge;
  }
  // A histogram was counted by another registry, and cannot be set. A registry reads a metric through `get`.
  const values = samples.map(({ name: metricName, labels, value }) => ({ metricName, labels, value }));
  return Object.assign(gauge, { get: () => ({ name, help, type, values }) });
}

type MediaRange = { readonly type: string; readonly version: string | undefined; readonly quality: number };

/** Picks the client's most preferred format that we can write, as Prometheus' own libraries do. The default is text. */
export function chooseFormat(accept: string | undefined): PageFormat {
  const liked = rangesOf(accept ?? "").sort((left, right) => right.quality - left.quality);
  return liked.map(formatOf).find((format) => format !== undefined) ?? "text";
}

function formatOf({ type, version, quality }: MediaRange): PageFormat | undefined {
  if (quality === 0) return undefined;
  if (type === "application/openmetrics-text" && (version ?? "1.0.0") === "1.0.0") return "openmetrics";
  if (type === "text/plain" && (version ?? "0.0.4") !== "0.0.4") return undefined;
  return type === "text/plain" || type === "text/*" || type === "*/*" ? "text" : undefined;
}

function rangesOf(accept: string): MediaRange[] {
  return accept.split(",").map((range) => {
    const [type = "", ...parameters] = range.split(";").map((part) => part.trim().toLowerCase());
    const given = new Map(parameters.map((parameter) => keyAndValue(parameter)));
    const quality = Number(given.get("q") ?? 1);
    return { type, version: given.get("version"), quality: Number.isFinite(quality) ? quality : 0 };
  });
}

function keyAndValue(parameter: string): readonly [string, string] {
  const at = parameter.indexOf("=");
  return at === -1 ? [parameter, ""] : [parameter.slice(0, at), parameter.slice(at + 1).replaceAll('"', "")];
}
