import type { Counter, Histogram, Registry } from "prom-client";
import type { ExposedFamily } from "./expose.ts";

/** Declares a metric of sealwatch itself, which no collector reads from a cluster. */
export type OwnFamily = Pick<ExposedFamily, "help" | "type"> & {
  readonly name: `sealwatch_${string}`;
  readonly labels: readonly string[];
  /** Upper bounds of a histogram's buckets, in seconds. Few, because every one is a series for every pair of labels. */
  readonly buckets?: readonly number[];
};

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
