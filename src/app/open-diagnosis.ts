import type { KmsKeyReader } from "../actions/services.ts";
import type { BackupWatch } from "../backup/watch.ts";
import { storedName } from "../config/environment.ts";
import type { Config } from "../config/schema.ts";
import { createDiagnosis, type Diagnosis } from "../diagnosis/diagnosis.ts";
import { unreadRestarts } from "../diagnosis/observation/raft-disks.ts";
import type { Evaluation } from "../diagnosis/evaluation/evaluation.ts";
import { isNodeUnsealed } from "../diagnosis/facts/operations.ts";
import type { FiringAlerts } from "../diagnosis/evaluation/firing.ts";
import type { Reads, Sources } from "../diagnosis/observation/reads.ts";
import { createStoredMemory, type DiagnosisStore, type StoredMemory } from "../diagnosis/stored-memory.ts";
import { usedCollectors } from "../exporter/modules.ts";
import type { KeyWatch } from "../kms/watch.ts";
import { cachedRead } from "../lib/cache.ts";
import { abortable, finishesInTime, withDeadline } from "../lib/deadline.ts";
import type { Logger } from "../lib/logger.ts";
import { buildName } from "../lib/package/files.ts";
import { timeoutSignal } from "../lib/running-time.ts";
import { siteOf, withOperator } from "../vocabulary/site.ts";
import { createRecordedPromotions } from "../runs/runner/recorded-promotions.ts";
import { createRecordedRuns } from "../runs/runner/recorded-runs.ts";
import type { VaultCluster } from "../vault/cluster.ts";
import { hasLogSource } from "./log-targets.ts";
import { createOperatorReader } from "./read-operator.ts";
import { createDeliverySources } from "./secret-delivery.ts";
import type { ServerLogs } from "./server-logs.ts";
import { systemClock, systemTimers } from "./system.ts";
import { lateStore, type ViewStore } from "./view-store.ts";

export type DiagnosisOptions = {
  /** Read at every poll, because a reload may change it. */
  readonly config: () => Config;
  readonly env: Readonly<Record<string, string | undefined>>;
  readonly logger: Logger;
  readonly memories: Pick<DiagnosisStore, "list"> & Partial<DiagnosisStore>;
  readonly view: ViewStore;
  readonly records?: Sources["records"];
  /** Only the server has watches. Any other process reads the state that the server stores. */
  readonly watches?: {
    readonly backups: readonly BackupWatch[];
    readonly keys: readonly KeyWatch[];
    readonly logs?: { readonly service?: ServerLogs };
  };
  /** Reads the KMS keys, for a command that queries them anyway. */
  readonly readKeys?: KmsKeyReader["request"] | undefined;
};

/** One diagnosis with one memory, for three kinds of caller. */
export type Diagnoses = {
  /** Uses the last results of the watches, and waits only briefly for the store. */
  readonly forScrapes: Diagnosis;
  /** Adds the firing alerts, and the settings for commands. */
  readonly forStatus: Diagnosis;
  /** Queries the KMS at every poll, because a restart may follow. */
  readonly forRuns: Diagnosis;
  readonly memory: StoredMemory;
  /** Reports the result of every poll. Returns the function that unsubscribes. */
  readonly subscribe: (listener: (evaluation: Evaluation) => void) => () => void;
};

const SCRAPE_STORE_MS = 250;
const STORE_MS = 2000;
const LOGS_MS = 2500;
const STORED_LOGS_MS = 500;
const AUDIT_LOGS_MS = 1700;
const DELIVERY_MS = 2500;
const RECALL_MS = 1000;
const RECALL_EVERY_MS = 15_000;

/** The diagnosis of every process: the server, `status`, `doctor` and a run in the terminal. Opens nothing. */
export function openDiagnosis(options: DiagnosisOptions): Diagnoses {
  const { config, memories: store, logger, watches } = options;
  const memory = createStoredMemory({ store, version: buildName(), timers: systemTimers, logger });
  const delivery = createDeliverySources(config, options.env, watches === undefined ? DELIVERY_MS : 0);
  const { subscribe, ...diagnosis } = withListeners(
    createDiagnosis(watches === undefined ? withPeriodicReload(memory) : memory),
  );
  const [runsOf, keysOf, logsOf] = [runSource(options), keySource(options), logSource(options)];
  const operatorOf = createOperatorReader(config, options.env);
  const create = (storeMs: number, isFresh: () => boolean): Diagnosis =>
    withSources({ ...diagnosis, refreshDelivery: delivery.refresh }, ({ cluster, cluster: { name }, collectors }) => ({
      logs: logsOf(cluster),
      auditDevice: config().auditLog?.recoverErrors,
      backups: backupsOf(options, name),
      keys: keysOf(name, isFresh()),
      delivery: delivery.sourceOf(name),
      ...runsOf(storedName(config(), name), storeMs),
      records: options.records,
      unreadRestarts: async (at) => unreadRestarts((await diagnosis.lastLayout(name)).raftHistory?.value, at),
      collectors: collectors ?? usedCollectors(config()),
      thresholds: config().thresholds,
    }));
  // The KMS key watches run only if the collector `kms-key` is enabled.
  const shown = create(STORE_MS, () => !usedCollectors(config()).has("kms-key"));
  const poll: Diagnosis["poll"] = async (reads) => {
    const [evaluation, alerts] = await Promise.all([shown.poll(reads), readAlerts(options, reads.cluster.name)]);
    const settings = config().clusters.find(({ name }) => name === reads.cluster.name);
    const placement = { nodes: evaluation.nodes, entry: evaluation.topology.entry, kubernetes: settings?.kubernetes };
    const site = siteOf(settings, placement);
    const hasWork =
      !evaluation.nodes.every(isNodeUnsealed) || evaluation.problems.some(({ traits }) => traits?.recovery);
    const needsPods = settings?.kubernetes !== undefined && hasWork;
    return { ...evaluation, alerts, site: needsPods ? withOperator(site, await operatorOf(settings.name)) : site };
  };
  return {
    forScrapes: create(SCRAPE_STORE_MS, () => false),
    forStatus: { ...shown, poll },
    forRuns: create(STORE_MS, () => true),
    memory,
    subscribe,
  };
}

function withListeners(diagnosis: Diagnosis): Diagnosis & Pick<Diagnoses, "subscribe"> {
  const listeners = new Set<(evaluation: Evaluation) => void>();
  return {
    ...diagnosis,
    poll: async (reads) => {
      const evaluation = await diagnosis.poll(reads);
      if (!isCancelled(reads.signal)) for (const listener of listeners) listener(evaluation);
      return evaluation;
    },
    subscribe: (listener) => {
      listeners.add(listener);
      return () => void listeners.delete(listener);
    },
  };
}

/**
 * True if the caller cancelled the poll, whose result then says nothing about the nodes. A poll that timed out does
 * count, because it has found a node that hangs.
 */
function isCancelled({ aborted, reason }: AbortSignal): boolean {
  return aborted && !(reason instanceof DOMException && reason.name === "TimeoutError");
}

export function withSources(diagnosis: Diagnosis, of: (reads: Reads) => Sources): Diagnosis {
  return { ...diagnosis, poll: async (reads) => await diagnosis.poll({ ...reads, ...of(reads) }) };
}

function withPeriodicReload(memory: StoredMemory): StoredMemory {
  const recall = cachedRead(async () => await waitBriefly(memory.recall()), {
    clock: systemClock,
    forMs: RECALL_EVERY_MS,
  });
  return {
    ...memory,
    load: async (cluster) => {
      await recall();
      return await memory.load(cluster);
    },
  };
}

/** A subcommand goes on without a store that is missing, unreadable for this user, or slow. */
export async function waitBriefly(reading: Promise<unknown>): Promise<void> {
  await abortable(reading, timeoutSignal(RECALL_MS)).catch(() => undefined);
}

function backupsOf({ config, watches }: DiagnosisOptions, name: string): Sources["backups"] {
  if (watches !== undefined) return () => watches.backups.filter(({ cluster }) => cluster === name);
  return config().clusters.some((each) => each.name === name && each.backups.length > 0) ? undefined : () => [];
}

function runSource({
  view,
}: DiagnosisOptions): (cluster: string, withinMs: number) => Pick<Sources, "runs" | "promotions"> {
  const [readRuns, readPromotions] = [createRecordedRuns(), createRecordedPromotions()];
  return (cluster, timeoutMs) => {
    const inTime = async <T>(reading: Promise<readonly T[] | undefined>): Promise<readonly T[]> =>
      (await withDeadline(reading, { timers: systemTimers, timeoutMs }, () => {
        throw lateStore();
      })) ?? [];
    return {
      runs: async (since) => await inTime(view(async ({ runs }) => await readRuns(runs, cluster, since))),
      promotions: async () =>
        (await inTime(view(async ({ runs }) => await readPromotions(runs)))).filter((each) => each.cluster !== cluster),
    };
  };
}

/**
 * The server follows the logs in the background. Any other process reads the new lines at each poll, and keeps nothing
 * open between polls.
 */
function logSource({ config, env, view, watches }: DiagnosisOptions): (cluster: VaultCluster) => Sources["logs"] {
  let opened: ServerLogs | undefined;
  return (cluster) => {
    const { name } = cluster;
    if (!config().clusters.some((each) => each.name === name && hasLogSource(each, config()))) return undefined;
    if (watches !== undefined) return async () => await Promise.resolve(watches.logs?.service?.current(name));
    return async (signal) => {
      const { openServerLogs } = await import("./server-logs.ts");
      const logs = (opened ??= openServerLogs(config, env));
      const deadline = AbortSignal.any([signal, timeoutSignal(LOGS_MS)]);
      const stored = view(async ({ records }) => await logs.sync(name, { get: async (key) => await records.get(key) }));
      // Wait briefly for the server's stored summaries, which know the callers of tokens that were issued long ago.
      await finishesInTime(Promise.allSettled([stored]), { signal: timeoutSignal(STORED_LOGS_MS) });
      await finishesInTime(Promise.allSettled([logs.refresh(cluster, deadline, AUDIT_LOGS_MS), stored]), {
        signal: deadline,
      });
      const read = logs.current(name);
      void logs.pause(name);
      return read;
    };
  };
}

function keySource({
  config,
  env,
  watches,
  readKeys,
}: DiagnosisOptions): (cluster: string, isFresh: boolean) => Sources["keys"] {
  const settings = {
    get clusters() {
      return config().clusters;
    },
  };
  let services: KmsKeyReader | undefined;
  return (name, isFresh) => {
    if (!config().clusters.some((each) => each.name === name && (each.kmsKeys ?? []).length > 0)) return undefined;
    return async ({ signal, timeoutMs }) => {
      if (readKeys !== undefined) return await readKeys(name, { signal });
      if (watches !== undefined && !isFresh)
        return watches.keys.filter(({ cluster }) => cluster === name).map(({ report }) => report());
      services ??= (await import("./kms-keys.ts")).createKeyServices(
        settings,
        { env },
        { timeoutMs, isStateOnly: true },
      );
      return await services.request(name, { signal });
    };
  };
}

async function readAlerts({ config, env, view }: DiagnosisOptions, cluster: string): Promise<FiringAlerts> {
  const { alertmanager, prometheus } = config();
  if (alertmanager === undefined && prometheus === undefined) return { firing: [], isOff: true };
  const { readClusterAlerts } = await import("./cluster-alerts.ts");
  return await readClusterAlerts({ alertmanager, prometheus, env, view }, cluster);
}
