import type { HardeningLimits } from "./config.ts";
import { HARDENING_POLICY } from "./permissions.ts";
import type { Destination } from "./point.ts";
import type { ClusterReading } from "./read.ts";
import type { Clock, Timers, Timestamp } from "../../lib/clock.ts";
import type { Logger } from "../../lib/logger.ts";
import { createPeriodicTask } from "../../lib/periodic-task.ts";
import type { VaultCluster } from "../../vault/cluster.ts";
import { gauge, withSamples, withValue, type BackgroundWork, type Collector } from "../../exporter/collector.ts";

const hardening = gauge(
  "sealwatch_hardening",
  "1 for the state of each point of `sealwatch doctor --hardening`, 0 for the others: good, bad, unknown or not-applicable. Every point is unknown until the cluster was first read.",
  ["point", "state"],
);

const lastRead = gauge(
  "sealwatch_hardening_read_timestamp_seconds",
  "When sealwatch last began to read the cluster for its hardening, as a Unix time.",
);

export type HardeningOptions = {
  /** Updated in place by a reload. */
  readonly clusters: readonly VaultCluster[];
  readonly interval: HardeningLimits["interval"];
  /** Never throws. Undefined for a cluster that is no longer configured. */
  readonly read: (cluster: VaultCluster, signal: AbortSignal) => Promise<ClusterReading | undefined>;
  /** Makes no request, so backups and drills are evaluated as they are at each scrape. */
  readonly destinations: (cluster: string) => Promise<readonly Destination[]>;
  readonly clock: Clock;
  readonly timers: Timers;
  readonly logger: Logger;
};

type LastReading = { readonly cluster: VaultCluster; readonly reading: ClusterReading; readonly at: Timestamp };

const IDLE: BackgroundWork = { start: () => {}, stop: async () => await Promise.resolve() };

/** Without options nothing is read, as when generating the docs or the policy. */
export function createHardeningCollector(options?: HardeningOptions): Collector {
  const last = new Map<string, LastReading>();
  return {
    name: "hardening",
    help: "The hardening checklist, read in the background (`exporter.hardening`). Off by default. The point `root-tokens` is unknown without two more rights, which `sealwatch policy hardening` prints.",
    families: [hardening, lastRead],
    isOptIn: true,
    policy: HARDENING_POLICY,
    background: options === undefined ? IDLE : readAtIntervals(last, options),
    collect: async ({ cluster }) => {
      const [{ POINTS }, { POINT_STATES }] = await Promise.all([import("./checklist.ts"), import("./point.ts")]);
      const known = last.get(cluster.name);
      const points = known && options ? await evaluate(known.reading, options) : [];
      const samples = POINTS.flatMap(({ name: point }) => {
        const found = points.find((each) => each.point === point)?.state ?? "unknown";
        return POINT_STATES.map((state) => ({ labels: { point, state }, value: Number(state === found) }));
      });
      return [withSamples(hardening, samples), withValue(lastRead, known && known.at / 1000)];
    },
  };
}

async function evaluate(reading: ClusterReading, { destinations, clock }: HardeningOptions) {
  const { evaluateHardening } = await import("./checklist.ts");
  return evaluateHardening({ ...reading, destinations: await destinations(reading.config.name), now: clock.now() });
}

/** Also before the first reading, so that a program in a crash loop does not list every token at each start. */
const PAUSE_MS = 60_000;

/** The pause after a reading that got nothing from the active node, and so put no load on it. */
const RETRY_MS = 300_000;

function readAtIntervals(last: Map<string, LastReading>, options: HardeningOptions): BackgroundWork {
  const { clusters, interval, clock, timers, logger } = options;
  const pauseMs = Math.min(PAUSE_MS, interval);

  const isDue = (cluster: VaultCluster): boolean => {
    const before = last.get(cluster.name);
    if (before?.cluster !== cluster) return true;
    const { auditDevices, policies, rootTokens } = before.reading;
    const isBlank = [auditDevices, policies, rootTokens].every((part) => "why" in part);
    return Math.abs(clock.now() - before.at) >= (isBlank ? Math.min(RETRY_MS, interval) : interval);
  };
  const readOne = async (cluster: VaultCluster, signal: AbortSignal): Promise<void> => {
    const at = clock.now();
    const reading = await options.read(cluster, signal);
    if (reading === undefined || signal.aborted) return;
    last.set(cluster.name, { cluster, reading, at });
    for (const { point, state, seen } of await evaluate(reading, options))
      if (state === "unknown")
        logger.info("a point of hardening is unknown", { vault_cluster: cluster.name, point, seen });
  };
  const readDue = async (signal: AbortSignal): Promise<number> => {
    for (const cluster of clusters.filter(isDue)) if (!signal.aborted) await readOne(cluster, signal);
    return pauseMs;
  };
  return createPeriodicTask(readDue, timers, pauseMs);
}
