import { isExporterOnly } from "../config/exporter-only.ts";
import type { Config } from "../config/schema.ts";
import type { Collector } from "../exporter/collector.ts";
import { createCallRecorder } from "../exporter/probe-history.ts";
import { createCollectors } from "../exporter/registry.ts";
import { createVitals, type Vitals } from "../exporter/vitals.ts";
import type { RunningSubsystem } from "../features/feature.ts";
import { cacheFirstSuccess } from "../lib/cache.ts";
import type { Logger } from "../lib/logger.ts";
import type { RunMetrics } from "../runs/metrics/run-metrics.ts";
import { scheduleFamilies, type ScheduleState } from "../runs/metrics/schedule-metrics.ts";
import { createDrillRecords } from "../runs/store/drill-records.ts";
import { createDeferredStore, type DeferredStore } from "../runs/store/deferred-store.ts";
import type { SlackMetrics } from "../slack/metrics.ts";
import type { SlackBot } from "../slack/start-bot.ts";
import { createBackupWatches, type BackupWatches } from "./backups.ts";
import { loginDependencies, openClusters, type Clusters } from "./clusters.ts";
import { createStandInStore } from "./stand-in-store.ts";
import { createExporter, openSlackMetrics, selfGauges, type Exporter } from "./metrics.ts";
import { openDiagnosis, type Diagnoses, type DiagnosisOptions } from "./open-diagnosis.ts";
import { createSubsystems, subsystemFamily, whyNoStore, type Subsystems } from "./subsystems.ts";
import type { Reloadable } from "./reload.ts";
import type { ServerLogs } from "./server-logs.ts";
import { systemClock, systemTimers } from "./system.ts";
import { usesStore } from "./uses-store.ts";

/** Flags of `serve`; they take precedence over the configuration. */
export type ServeFlags = {
  /** Instead of `listen`. */
  readonly listen?: string | undefined;
  /** Instead of `exporter.webConfigFile`. */
  readonly webConfigFile?: string | undefined;
  /** A second address or Unix socket that serves only `/-/healthy` and `/-/ready`, without TLS or login. */
  readonly healthListen?: string | undefined;
  /** More host names of the pages, separated by commas. */
  readonly allowedHosts?: string | undefined;
  /** Turns `exporter.compatMetrics` on, whatever the file says. */
  readonly compatMetrics?: boolean | undefined;
};

type MonitoringOptions = {
  /** The configuration at the start; `reloadable` has the current one. */
  readonly config: Config;
  readonly reloadable: Reloadable;
  readonly env: Readonly<Record<string, string | undefined>>;
  readonly logger: Logger;
  readonly flags?: ServeFlags | undefined;
};

/** Everything that `/metrics` needs. The other subsystems build on it. */
export type MonitoringContext = MonitoringOptions & {
  readonly parts: Subsystems;
  /** Without `mode.hasStore`, it keeps its records in memory. */
  readonly store: DeferredStore;
  /** Both are false for the exporter alone. A reload can turn them on, and only a restart turns them off. */
  readonly mode: { hasStore: boolean; hasRuns: boolean };
  readonly clusters: Clusters;
  readonly watches: BackupWatches;
  readonly collectors: readonly Collector[];
  /** The one diagnosis that metrics, runs, Slack and the web pages share. */
  readonly diagnosis: Diagnoses;
  readonly runMetrics: () => Promise<RunMetrics>;
  readonly slackMetrics: SlackMetrics | undefined;
  /** `slack` is undefined until the bot has started. */
  readonly bot: { slack: SlackBot | undefined };
  /** As the subsystem `schedule` last saw them. */
  readonly schedules: { states: readonly ScheduleState[] };
  /** The features' subsystems that run, by name. */
  readonly running: Map<string, RunningSubsystem>;
  /** `service` is undefined unless the subsystem `logs` runs. */
  readonly logs: { service?: ServerLogs };
  readonly exporter: Exporter;
  /** Scrape results, for the web UI. */
  readonly vitals: Vitals;
};

/** Only wires the objects: it opens no store or connection and starts nothing. */
export function openMonitoring(options: MonitoringOptions): MonitoringContext {
  const { config, reloadable, env, logger, flags } = options;
  const parts = createSubsystems({ clock: systemClock, timers: systemTimers, logger });
  const mode = modeOf(reloadable);
  const store = deferredStoreOf(mode, parts);
  const recorder = createCallRecorder(systemClock);
  const clusters = openClusters(config.clusters, {
    identityMemory: store.store.identities,
    env,
    login: loginDependencies(env, logger),
    logger,
    observe: recorder.observe,
    readIntervalMs: () => reloadable.config.current().exporter.readInterval,
  });
  const watches = watchesOf(options, { store, mode, clusters });
  const logs: MonitoringContext["logs"] = {};
  const diagnosis = diagnosisOf(options, store, { backups: watches.all, logs });
  // All collectors, because a reload may enable any of them.
  const collectors = createCollectors({
    backups: watches.all,
    diagnosis: diagnosis.forScrapes,
    leaseWalk: {
      clusters: clusters.all,
      settings: config.exporter.leaseWalk,
      lock: store.store.timedLock,
      clock: systemClock,
      timers: systemTimers,
      logger,
    },
    opened: diagnosis.features.flatMap((each) => each.collectors?.(clusters.all, watches.all) ?? []),
  });
  const runMetrics = lazyRunMetrics(options);
  const slackMetrics = openSlackMetrics(config, logger);
  const bot: MonitoringContext["bot"] = { slack: undefined };
  const schedules: MonitoringContext["schedules"] = { states: [] };
  const running: MonitoringContext["running"] = new Map();
  const vitals = createVitals(systemClock);
  const exporter = createExporter({
    observe: vitals.note,
    config: reloadable.config.current,
    compatMetrics: flags?.compatMetrics === true,
    clusters: () => clusters.all,
    collectors,
    recorder,
    gauges: selfGauges(reloadable, schedules, () => mode.hasRuns),
    families: async () => {
      const ofRuns = mode.hasRuns ? (await runMetrics()).families(store.store) : [];
      const collected = await Promise.all([ofRuns, slackMetrics?.families(bot.slack) ?? []]);
      const ofFeatures = [...running.values()].flatMap(({ families }) => families());
      return [
        subsystemFamily(parts.status()),
        ...scheduleFamilies(schedules.states),
        ...ofFeatures,
        ...collected.flat(),
      ];
    },
    logger,
  });
  const metrics = { runMetrics, slackMetrics, schedules, running, exporter, vitals };
  return { ...options, ...metrics, parts, store, mode, clusters, watches, collectors, diagnosis, bot, logs };
}

function modeOf({ config, leftOut }: Reloadable): MonitoringContext["mode"] {
  const settings = { config: config.current(), leftOut: leftOut() };
  return { hasStore: usesStore(settings), hasRuns: !isExporterOnly(settings.config, settings.leftOut) };
}

function lazyRunMetrics({ reloadable, logger }: MonitoringOptions): MonitoringContext["runMetrics"] {
  return cacheFirstSuccess(async () => (await import("./open-run-metrics.ts")).openRunMetrics(reloadable, logger));
}

function deferredStoreOf(mode: MonitoringContext["mode"], parts: Subsystems): DeferredStore {
  const memory = createStandInStore();
  return createDeferredStore(
    () => whyNoStore(parts.status()),
    () => (mode.hasStore ? undefined : memory),
  );
}

function watchesOf(
  { config, env, logger }: MonitoringOptions,
  { store, mode, clusters }: Pick<MonitoringContext, "store" | "mode" | "clusters">,
): BackupWatches {
  const drills = createDrillRecords(store.store.records);
  const storeOpened = mode.hasStore ? store.opened : Promise.resolve();
  const environment = { env, clusters: clusters.byName, records: store.store.records, storeOpened };
  return createBackupWatches(config.clusters, environment, logger, () => (mode.hasStore ? drills : undefined));
}

function diagnosisOf(
  { reloadable, env, logger }: MonitoringOptions,
  { store }: DeferredStore,
  watches: Required<DiagnosisOptions>["watches"],
): Diagnoses {
  const config = reloadable.config.current;
  return openDiagnosis({
    config,
    env,
    logger,
    watches,
    memories: store.diagnoses,
    records: store.records,
    view: async (read) => await read(store),
  });
}

/** Applies a reloaded configuration to the mode, the watches of backups, the clusters and the collectors. */
export async function applyConfig({ reloadable, mode, clusters, watches, exporter }: MonitoringContext): Promise<void> {
  const wanted = modeOf(reloadable);
  mode.hasStore ||= wanted.hasStore;
  mode.hasRuns ||= wanted.hasRuns;
  const { clusters: configured } = reloadable.config.current();
  watches.follow(configured);
  const following = clusters.follow(configured);
  exporter.follow();
  await following;
}
