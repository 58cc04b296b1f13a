import type { Counter, Histogram, Registry } from "prom-client";
import type { ExposedFamily, OwnFamily } from "./family.ts";

type OpenRegistry = {
  readonly registry: Registry;
  readonly counter: (family: OwnFamily) => Counter;
  readonly histogram: (family: OwnFamily) => Histogram;
};

/** prom-client pulls in OpenTelemetry's API, so call this at the first count or scrape, not at the start. */
export async function openRegistry(): Promise<OpenRegistry> {
  const prometheus = await import("prom-client");
  const registry = new prometheus.Registry();
  return {
    registry,
    counter: ({ name, help, labels }) =>
      new prometheus.Counter({ name, help, labelNames: [...labels], registers: [registry] }),
    histogram: ({ name, help, labels, buckets = [] }) =>
      new prometheus.Histogram({ name, help, labelNames: [...labels], buckets: [...buckets], registers: [registry] }),
  };
}

export async function readRegistry(registry: Registry): Promise<readonly ExposedFamily[]> {
  const metrics = await registry.getMetricsAsJSON();
  return metrics.map(({ name, help, type, values }) => ({
    name,
    help,
    type: TYPES[String(type)] ?? "gauge",
    // The event loop lag is NaN for the second of two concurrent scrapes: the first took the measurements.
    samples: values
      .filter(({ value }) => !Number.isNaN(value))
      .map((sample) => ({
        value: sample.value,
        name: "metricName" in sample ? String(sample.metricName) : undefined,
        labels: Object.fromEntries(Object.entries(sample.labels).map(([label, value]) => [label, String(value)])),
      })),
  }));
}

const TYPES: Readonly<Record<string, ExposedFamily["type"]>> = {
  counter: "counter",
  gauge: "gauge",
  histogram: "histogram",
  summary: "summary",
};
