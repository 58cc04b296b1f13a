import type { Router } from "express";
import type { Config } from "../config/schema.ts";
import type { Collector, CollectorOutcome } from "../exporter/collector.ts";
import { createCollectorLifecycle } from "../exporter/collector-lifecycle.ts";
import { exporterSetup, usedCollectors, type ExporterSetup } from "../exporter/modules.ts";
import { createExporterPages } from "../exporter/pages.ts";
import { createProbeHistory, type CallRecorder } from "../exporter/probe-history.ts";
import { createMetricsRouter } from "../exporter/router.ts";
import { createSelfMetrics, type SelfMetrics, type SelfGauge, type SelfList } from "../exporter/self.ts";
import type { LastGood } from "../lib/document/last-good.ts";
import type { SkippedConfigPart } from "../lib/finding.ts";
import type { Logger } from "../lib/logger.ts";
import type { ExposedFamily } from "../lib/metrics/family.ts";
import { packageRevision, packageVersion } from "../lib/package/files.ts";
import type { BrokenRunbook, RunbookFiles } from "../runbook/broken-runbook.ts";
import type { ScheduleState } from "../runs/metrics/schedule-metrics.ts";
import { createSlackMetrics, type SlackMetrics } from "../slack/metrics.ts";
import { INTERACTIONS, REFUSALS as SLACK_REFUSALS } from "../slack/observer.ts";
import type { VaultCluster } from "../vault/cluster.ts";
import { thresholdsOfCluster } from "../vocabulary/alert-thresholds.ts";
import { sendPage } from "../web/page.ts";
import { systemClock, systemTimers } from "./system.ts";

type ExporterOptions = {
  /** The current configuration. */
  readonly config: () => Pick<Config, "exporter" | "clusters" | "thresholds">;
  /** The flag `--compat-metrics`. */
  readonly compatMetrics: boolean;
  /** Must return the same live array every time. */
  readonly clusters: () => readonly VaultCluster[];
  /** All collectors, enabled or not. */
  readonly collectors: readonly Collector[];
  /** The recorder that the clusters report their calls to. */
  readonly recorder: CallRecorder;
  readonly gauges: readonly (SelfGauge | SelfList)[];
  /** More of sealwatch's own metrics, read at every scrape. Must never reject. */
  readonly families?: () => Promise<readonly ExposedFamily[]>;
  /** Receives the outcomes of each scrape of whole clusters. */
  readonly observe?: (outcomes: readonly CollectorOutcome[]) => void;
  readonly logger: Logger;
};

/** The routes that Prometheus scrapes, and the collectors' background work. */
export type Exporter = {
  readonly routers: readonly Router[];
  /** Starts and stops background work to match the current configuration. The routes follow it by themselves. */
  readonly follow: () => void;
  readonly stop: () => Promise<void>;
};

/** No background work starts before `follow`. */
export function createExporter(options: ExporterOptions): Exporter {
  const { config, collectors, recorder, gauges, families, observe = () => {}, logger } = options;
  const history = createProbeHistory();
  const setup = cachedSetup(options);
  const life = createCollectorLifecycle(collectors, logger);
  const self = createSelfMetrics({
    version: packageVersion(),
    nodeVersion: process.version,
    revision: packageRevision(),
    gauges,
  });
  const selfMetrics: SelfMetrics = {
    families: async () => [...(await self.families()), ...((await families?.()) ?? [])],
  };
  return {
    routers: [
      createMetricsRouter({
        setup,
        clock: systemClock,
        timers: systemTimers,
        self: selfMetrics,
        recorder,
        history,
        observe,
        logger,
      }),
      createExporterPages({ setup, history, clock: systemClock, sendPage }),
    ],
    follow: () => life.use(usedCollectors(config())),
    stop: life.stop,
  };
}

/** Builds the modules once for each loaded configuration, not at every scrape. */
function cachedSetup({ config, compatMetrics, clusters, collectors }: ExporterOptions): () => ExporterSetup {
  const thresholds: ExporterSetup["thresholds"] = (cluster) => thresholdsOfCluster(config(), cluster);
  let last: { readonly loaded: Config["exporter"]; readonly setup: ExporterSetup } | undefined;
  return () => {
    const loaded = config().exporter;
    if (last?.loaded !== loaded) {
      const exporter = { ...loaded, compatMetrics: compatMetrics || loaded.compatMetrics };
      last = { loaded, setup: exporterSetup({ exporter }, { clusters, collectors, thresholds }) };
    }
    return last.setup;
  };
}

type ReloadStatusSource = Pick<LastGood<unknown>, "status">;

export const MISCONFIGURED = {
  name: "sealwatch_misconfigured",
  help: "1 for each invalid part of the configuration and each invalid runbook: it is left out, or its last valid version is in use. Absent when all are valid.",
  label: "part",
} as const;

/** Gauges about the last reloads and about invalid files. */
export function selfGauges(
  reloadable: {
    readonly config: ReloadStatusSource;
    readonly runbooks: ReloadStatusSource & Pick<RunbookFiles, "broken">;
    readonly web: ReloadStatusSource | undefined;
    readonly leftOut: () => readonly SkippedConfigPart[];
  },
  schedules: { readonly states: readonly ScheduleState[] } = { states: [] },
  hasRuns: () => boolean = () => true,
): readonly (SelfGauge | SelfList)[] {
  return [
    {
      ...MISCONFIGURED,
      list: () => [
        ...reloadable.leftOut().map(({ part }) => part),
        ...reloadable.runbooks.broken().map(partOf),
        ...schedules.states.flatMap(({ name, error }) => (error === undefined ? [] : `schedule ${name}`)),
      ],
    },
    ...reloadGauges("config", reloadable.config),
    ...reloadGauges("runbooks", reloadable.runbooks).map((gauge) => ({ ...gauge, isPresent: hasRuns })),
    ...(reloadable.web === undefined ? [] : reloadGauges("web_config", reloadable.web)),
  ];
}

function partOf({ id }: BrokenRunbook): string {
  return id === undefined ? "runbooks" : `runbook ${id}`;
}

function reloadGauges(what: "config" | "runbooks" | "web_config", part: ReloadStatusSource): readonly SelfGauge[] {
  const subject = what.replace("_", " ");
  return [
    {
      name: `sealwatch_${what}_last_reload_successful`,
      help: `1 when the last reload of the ${subject} was good; 0: the last good set is still in use.`,
      read: () => Number(part.status().successful),
    },
    {
      name: `sealwatch_${what}_last_reload_success_timestamp_seconds`,
      help: `When the ${subject} in use were loaded, Unix time.`,
      read: () => part.status().succeededAt / 1000,
    },
  ];
}

export function openSlackMetrics({ slack }: Pick<Config, "slack">, logger: Logger): SlackMetrics | undefined {
  if (slack === undefined) return undefined;
  const parts = { clock: systemClock, timers: systemTimers, logger };
  return createSlackMetrics({ ...parts, kinds: INTERACTIONS, reasons: SLACK_REFUSALS });
}
