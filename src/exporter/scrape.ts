import type { Deadline } from "../diagnosis/observation/call-budget.ts";
import { stopwatch, type Clock, type Timestamp } from "../lib/clock.ts";
import { finishesInTime, untilAborted } from "../lib/deadline.ts";
import { toFailure, type Failure, type FailureReason } from "../lib/failure.ts";
import type { Logger } from "../lib/logger.ts";
import { timeoutSignal } from "../lib/running-time.ts";
import type { VaultCluster } from "../vault/cluster.ts";
import { isDrSecondary } from "../vault/endpoints/health.ts";
import type { ReaderKind } from "../vault/response-cache.ts";
import { createReads, type ClusterReads, type ReadOptions } from "./cluster-reads.ts";
import type { CollectContext, Collector, Family, CollectorOutcome } from "./collector.ts";
import type { PassthroughConfig } from "./native/family-rules.ts";
import { createPassthrough, passthroughFamilies } from "./native/passthrough.ts";
import { createRulesCache, type RulesCache } from "./native/rules-cache.ts";
import type { CallRecorder, ProbeHistory, ProbeRecord } from "./probe-history.ts";
import type { ExporterSetup } from "./modules.ts";
import type { ProbeRequest } from "./probe-request.ts";
import { nodeFamilies, scrapeFamilies, thresholdFamily } from "./scrape-families.ts";

/** The state that lasts from one scrape to the next. */
export type ScrapeState = {
  /** Called at every scrape, so that a reload applies from the next scrape on. */
  readonly setup: () => ExporterSetup;
  readonly clock: Clock;
  readonly recorder: CallRecorder;
  readonly history: ProbeHistory;
  readonly lastSuccess: LastSuccess;
  readonly rules: RulesCache;
  readonly logFailures: (outcomes: readonly CollectorOutcome[]) => void;
  /** Called with the outcomes of each scrape of whole clusters. */
  readonly observe: (outcomes: readonly CollectorOutcome[]) => void;
};

export type ScrapeDeadline = Deadline & { readonly disconnected: AbortSignal };

type ScrapeResult = { readonly families: readonly Family[]; readonly record: ProbeRecord };

type Scrape = NativePage & {
  /** Undefined if the client disconnected: the calls that this cut off are not failures, so nothing is recorded. */
  readonly scraped: Promise<ScrapeResult | undefined>;
};

/** Starts one scrape: runs the collectors of a module on a target, records how that went, and joins their families. */
export function scrape(
  { target, module, moduleName, debug }: ProbeRequest,
  deadline: ScrapeDeadline,
  state: ScrapeState,
): Scrape {
  const { clock, recorder, history, lastSuccess, rules, logFailures, observe } = state;
  const { collectors, passthrough } = module;
  const { signal, timeoutMs, disconnected } = deadline;
  const options = { clusters: target.clusters, collectors, passthrough, clock, rules, signal, timeoutMs };
  const { reads, ...nativePage } = prepareReads({ ...options, reader: debug ? "fresh" : "scrape" });
  const startedAt = clock.now();
  const recording = recorder.record(async () => await collect(options, reads));
  const scraped = recording.then(({ result: outcomes, calls }) => {
    if (disconnected.aborted) return undefined;
    const record = history.add({
      target: target.name,
      module: moduleName,
      startedAt,
      durationMs: clock.now() - startedAt,
      timeoutMs,
      results: outcomes.map(({ families: _families, ...result }) => result),
      calls,
    });
    if (target.node !== undefined) return { families: nodeFamilies(outcomes, collectors), record };
    lastSuccess.note(outcomes);
    logFailures(outcomes);
    observe(outcomes);
    const thresholds = thresholdFamily(target.clusters, state.setup().thresholds);
    return { families: [...scrapeFamilies(target.clusters, outcomes, lastSuccess), thresholds], record };
  });
  return { ...nativePage, scraped };
}

export type CollectOptions = Deadline & {
  readonly clusters: readonly VaultCluster[];
  readonly collectors: readonly Collector[];
  readonly clock: Clock;
  readonly rules?: RulesCache;
  /** Default: `view`. */
  readonly reader?: ReaderKind;
};

type NativePage = {
  /**
   * Vault's own metrics in Prometheus' text format 0.0.4, in chunks of whole lines; undefined if passthrough is off.
   * Never throws. The caller MUST read it at once and to the end: collectors wait for samples in it.
   */
  readonly native: AsyncIterable<Uint8Array> | undefined;
  /** The metrics on how reading Vault's own metrics went; complete once `native` has ended. */
  readonly nativeFamilies: () => readonly Family[];
};

/** Calls no node yet. With passthrough, each node's own metrics are read once, for our page and for the collectors. */
export function prepareReads(
  options: CollectOptions & { readonly passthrough?: PassthroughConfig | undefined },
): NativePage & { readonly reads: readonly ClusterReads[] } {
  const { passthrough: config, collectors, clock, signal, timeoutMs, rules = createRulesCache() } = options;
  const wanted = collectors.flatMap(({ native = [] }) => native);
  const shared = { clock, signal, timeoutMs };
  const used = {
    reader: options.reader ?? "view",
    native: wanted,
    collectors: new Set(collectors.map(({ name }) => name)),
  };
  const open = (samplesOf?: ReadOptions["samplesOf"]): readonly ClusterReads[] =>
    options.clusters.map((cluster) => createReads(cluster, { ...shared, ...used, samplesOf }));
  if (config === undefined || config.mode === "off")
    return { reads: open(), native: undefined, nativeFamilies: () => [] };
  const clusters = open(async (cluster) => await passthrough.native(cluster));
  const reserved = collectors
    .flatMap(({ families }) => families.map(({ name }) => name))
    .filter((name) => !name.startsWith("sealwatch_"));
  const passthrough = createPassthrough({
    ...shared,
    rules,
    elapsed: stopwatch(clock),
    clusters,
    config,
    wanted,
    reserved,
  });
  return {
    reads: clusters,
    native: passthrough.page,
    nativeFamilies: () => passthroughFamilies(passthrough.outcomes()),
  };
}

/** Runs every collector on every cluster in parallel, until the deadline. Never throws, whatever a collector does. */
export async function collect(
  options: CollectOptions,
  clusters = prepareReads(options).reads,
): Promise<readonly CollectorOutcome[]> {
  const running = clusters.flatMap((reads) => options.collectors.map((collector) => runCollector(collector, reads)));
  return await Promise.all(running);
}

async function runCollector(collector: Collector, reads: ClusterReads): Promise<CollectorOutcome> {
  const { cluster, clock } = reads;
  const startedAt = clock.now();
  const failures: Failure[] = [];
  const unseen: Failure[] = [];
  const note = (failure: Failure): void => {
    // Data that a single address or a namespace's token cannot show is not a collector's failure. `status` reports that
    // gap once.
    const isBeyondEntry = failure.reason === "standby" && cluster.oneAddress?.entry() !== undefined;
    (isBeyondEntry || failure.namespace === "root-only" ? unseen : failures).push(failure);
  };
  let families: readonly Family[] = [];
  try {
    families = await collectInTime(collector, { ...reads, note });
  } catch (error) {
    note(toFailure(error));
  }
  const excused = failures.length > 0 && collector.policy.length > 0 && (await isOnDrSecondary(reads));
  return {
    cluster: cluster.name,
    collector: collector.name,
    families: excused ? [] : families,
    durationMs: clock.now() - startedAt,
    failure: excused ? undefined : failures[0],
    outOfSight: excused ? failures[0] : unseen[0],
  };
}

async function collectInTime(collector: Collector, context: CollectContext): Promise<readonly Family[]> {
  const { name, graceMs } = collector;
  const { cluster, signal } = context;
  const work = collector.collect(context);
  const needsGrace = graceMs !== undefined && !(await finishesInTime(work, { signal }));
  const what = `cannot finish collector ${name} on ${cluster.name}`;
  return await untilAborted(work, needsGrace ? timeoutSignal(graceMs) : signal, what);
}

/**
 * A disaster recovery secondary (472 on every node) is healthy but accepts no token, so a collector that needs one has
 * not failed there.
 */
async function isOnDrSecondary({ probes }: ClusterReads): Promise<boolean> {
  const found = await probes().catch(() => []);
  return found.some(({ health }) => isDrSecondary(health));
}

/** When each collector last succeeded, since the start of the program. */
type LastSuccess = {
  readonly note: (outcomes: readonly CollectorOutcome[]) => void;
  /** 0 if the collector has never succeeded. */
  readonly of: (outcome: Pick<CollectorOutcome, "cluster" | "collector">) => Timestamp;
};

export function createLastSuccess(clock: Clock): LastSuccess {
  const times = new Map<string, Timestamp>();
  const key = ({ cluster, collector }: Pick<CollectorOutcome, "cluster" | "collector">): string =>
    `${cluster}/${collector}`;
  return {
    note: (outcomes) => {
      for (const outcome of outcomes) if (outcome.failure === undefined) times.set(key(outcome), clock.now());
    },
    of: (outcome) => times.get(key(outcome)) ?? 0,
  };
}

/** Logs a failing collector when the reason changes and when it recovers, not at every scrape. */
export function createFailureLog(logger: Logger): (outcomes: readonly CollectorOutcome[]) => void {
  const failing = new Map<string, FailureReason>();
  return (outcomes) => {
    for (const { cluster, collector, failure } of outcomes) {
      const key = `${cluster}/${collector}`;
      const facts = { vault_cluster: cluster, collector };
      if (failure === undefined) {
        if (failing.delete(key)) logger.info("collector recovered", facts);
      } else if (failing.get(key) !== failure.reason) {
        failing.set(key, failure.reason);
        logger.warn("collector could not read all", { ...facts, reason: failure.reason, cause: failure.message });
      }
    }
  };
}
