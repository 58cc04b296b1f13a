import type { Gauge, Registry } from "prom-client";
import type { ExposedFamily } from "../lib/metrics/family.ts";
import { readRegistry } from "../lib/metrics/registry.ts";

/** The program's metrics about itself: version, process and runtime. */
export type SelfMetrics = { readonly families: () => Promise<readonly ExposedFamily[]> };

/** prom-client ends the names of these gauges in `_total`, which is for counters, so promtool refuses them. */
const MISNAMED = ["nodejs_active_resources_total", "nodejs_active_handles_total", "nodejs_active_requests_total"];

/** How often the event loop's lag is sampled. At prom-client's 10 ms, that takes about as much CPU as the scrapes. */
const SAMPLING_MS = 500;
const SAMPLED_LAG = /^nodejs_eventloop_lag_(?:min|max|mean|p\d+)_seconds$/u;

export type SelfGauge = {
  readonly name: `sealwatch_${string}`;
  readonly help: string;
  readonly read: () => number;
  /** Default: always. */
  readonly isPresent?: () => boolean;
};

/** A gauge with one sample of 1 for each item of the list, which is named in its only label. */
export type SelfList = {
  readonly name: `sealwatch_${string}`;
  readonly help: string;
  readonly label: string;
  readonly list: () => readonly string[];
};

type SelfOptions = {
  readonly version: string;
  readonly nodeVersion: string;
  /** The revision of the source; empty if unknown. */
  readonly revision?: string;
  readonly gauges?: readonly (SelfGauge | SelfList)[];
};

/** The registry is created at the first scrape and lives as long as the process. */
export function createSelfMetrics(options: SelfOptions): SelfMetrics {
  let opening: Promise<Registry> | undefined;
  const isPresent = ({ name }: ExposedFamily): boolean =>
    options.gauges?.some((gauge) => gauge.name === name && "read" in gauge && gauge.isPresent?.() === false) !== true;
  return {
    families: async () => (await readRegistry(await (opening ??= openRegistry(options)))).filter(isPresent).map(asLag),
  };
}

/** Node reports the time between two samples, of which only the excess is lag. */
function asLag(family: ExposedFamily): ExposedFamily {
  if (!SAMPLED_LAG.test(family.name)) return family;
  return {
    ...family,
    samples: family.samples.map(({ value }) => ({ value: Math.max(0, value - SAMPLING_MS / 1000) })),
  };
}

async function openRegistry({ version, nodeVersion, revision = "", gauges = [] }: SelfOptions): Promise<Registry> {
  // Loaded at the first scrape, because it brings OpenTelemetry's API, which would slow down the start.
  const { collectDefaultMetrics, Gauge, Registry } = await import("prom-client");
  const registry = new Registry();
  collectDefaultMetrics({ register: registry, eventLoopMonitoringPrecision: SAMPLING_MS });
  for (const name of MISNAMED) registry.removeSingleMetric(name);
  new Gauge({
    name: "sealwatch_build_info",
    help: "1, with the versions of sealwatch and of Node.js, and the revision of the source when it is known.",
    labelNames: ["version", "node_version", "revision"],
    registers: [registry],
  }).set({ version, node_version: nodeVersion, revision }, 1);
  for (const { name, help, ...what } of gauges) {
    const labelNames = "label" in what ? [what.label] : [];
    const collect = (): void => {
      if ("read" in what) gauge.set(what.read());
      else {
        gauge.reset();
        for (const each of what.list()) gauge.set({ [what.label]: each }, 1);
      }
    };
    const gauge: Gauge = new Gauge({ name, help, labelNames, registers: [registry], collect });
  }
  return registry;
}
