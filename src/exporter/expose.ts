import type { Request } from "express";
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

/** What prom-client writes between two families. */
const SEPARATORS: Readonly<Record<PageFormat, string>> = { text: "\n", openmetrics: "" };

/** The last text of each family by its name, and what it was written from. Most are the same at every scrape. */
const lastWritten = new Map<string, { readonly source: string; readonly text: string }>();

let library: Promise<typeof Prometheus> | undefined;

/**
 * Writes families, without the page's end marker. Families without samples are left out instead of showing 0. Throws
 * for an invalid name.
 */
export async function expose(families: readonly ExposedFamily[], format: PageFormat = "text"): Promise<string> {
  const texts: string[] = [];
  for (const family of families.filter(({ samples }) => samples.length > 0)) {
    // JSON alone would not tell NaN from the infinities.
    const source = format + JSON.stringify(family) + family.samples.map(({ value }) => value).join();
    const last = lastWritten.get(family.name);
    const text = last?.source === source ? last.text : await write(family, format);
    if (last?.source !== source) lastWritten.set(family.name, { source, text });
    texts.push(text);
  }
  return texts.join(SEPARATORS[format]);
}

/** The family gets a registry of its own, so no series outlives the scrape that found it. */
async function write(family: ExposedFamily, format: PageFormat): Promise<string> {
  const prometheus = await (library ??= import("prom-client"));
  const registry = new prometheus.Registry<Prometheus.RegistryContentType>();
  if (format === "openmetrics") registry.setContentType(prometheus.Registry.OPENMETRICS_CONTENT_TYPE);
  // OpenMetrics wants a quote in a help text escaped, and prom-client does not do that.
  const help = format === "openmetrics" ? family.help.replaceAll('"', "'") : family.help;
  registry.registerMetric(metricOf(prometheus, { ...family, help }));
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

/** Prometheus 3 names one of these in `Accept`. Our names need no escaping, so a page fits them all. */
const ESCAPINGS = ["allow-utf-8", "underscores", "dots", "values"];

/** Picks the client's most preferred format that we can write. The default is text. */
export function chooseFormat(request: Pick<Request, "accepts">): PageFormat {
  const offered = [CONTENT_TYPES.text, CONTENT_TYPES.openmetrics].flatMap((type) =>
    ESCAPINGS.map((escaping) => `${type}; escaping=${escaping}`),
  );
  const chosen = request.accepts(offered);
  return chosen !== false && chosen.startsWith(CONTENT_TYPES.openmetrics) ? "openmetrics" : "text";
}
