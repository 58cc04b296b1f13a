import type { Config } from "../config/schema.ts";
import type { VaultCluster } from "../vault/cluster.ts";
import type { AlertThresholds } from "../vocabulary/alert-thresholds.ts";
import type { Collector } from "./collector.ts";
import { compat } from "./compat.ts";
import type { PassthroughConfig } from "./native/family-rules.ts";

/** The collectors and settings of one kind of scrape. */
export type ScrapeModule = {
  readonly collectors: readonly Collector[];
  /** The deadline if Prometheus sends none; default: the exporter's. */
  readonly timeoutMs?: number | undefined;
  /** Default: off. */
  readonly passthrough?: PassthroughConfig | undefined;
};

/** The module of `/metrics`, and of `/probe` if no other is named. */
export const DEFAULT_MODULE = "default";

/** The targets and modules that may be scraped. */
export type ExporterSetup = {
  readonly clusters: readonly VaultCluster[];
  /** By name; `default` is always there. */
  readonly modules: ReadonlyMap<string, ScrapeModule>;
  readonly timeouts: ScrapeTimeouts;
  readonly thresholds: (cluster: string) => AlertThresholds;
};

export type ScrapeTimeouts = {
  /** The deadline of a scrape if Prometheus sends none. */
  readonly defaultMs: number;
  /** How long before Prometheus' timeout the response is sent. */
  readonly offsetMs: number;
};

type SetupParts = Pick<ExporterSetup, "thresholds"> & {
  /** Called at every scrape. */
  readonly clusters: () => readonly VaultCluster[];
  /** Every collector. The same objects serve every configuration, so that they keep their state over a reload. */
  readonly collectors: readonly Collector[];
};

export function exporterSetup({ exporter }: Pick<Config, "exporter">, parts: SetupParts): ExporterSetup {
  const module = (settings: Omit<ModuleSettings, "compatMetrics">): ScrapeModule =>
    scrapeModule({ ...settings, compatMetrics: exporter.compatMetrics }, parts);
  const modules: [string, ScrapeModule][] = Object.entries(exporter.modules).map(([name, settings]) => [
    name,
    module(settings),
  ]);
  const { timeout: defaultMs, timeoutOffset: offsetMs } = exporter;
  const fallback = module({ collectors: exporter.collectors, passthrough: exporter.passthrough });
  return {
    clusters: parts.clusters(),
    // A configured module named `default` replaces the built-in one.
    modules: new Map([[DEFAULT_MODULE, fallback], ...modules]),
    timeouts: { defaultMs, offsetMs },
    thresholds: parts.thresholds,
  };
}

/** The names of the collectors that `/metrics` or any module uses. */
export function usedCollectors({ exporter }: Pick<Config, "exporter">): ReadonlySet<string> {
  return new Set([exporter.collectors, ...Object.values(exporter.modules).map(({ collectors }) => collectors)].flat());
}

type ModuleSettings = Config["exporter"]["modules"][string] & { readonly compatMetrics: boolean };

function scrapeModule(
  { collectors, timeout, passthrough, compatMetrics }: ModuleSettings,
  parts: SetupParts,
): ScrapeModule {
  const wanted: readonly string[] = collectors;
  const chosen = parts.collectors.filter(({ name }) => wanted.includes(name));
  return {
    collectors: compatMetrics ? [...chosen, compat] : chosen,
    timeoutMs: timeout,
    passthrough,
  };
}
