import type { BackupWatch } from "../backup/watch.ts";
import type { ClusterConfig } from "../config/sections/cluster.ts";
import { hardeningLimits, type HardeningLimits } from "../config/sections/exporter.ts";
import { toListedDestination } from "../diagnosis/facts/backups.ts";
import { kindOfDestination } from "../diagnosis/hardening/checklist.ts";
import { readCluster, type ClusterReading, type ReadOptions } from "../diagnosis/hardening/read.ts";
import { createReads } from "../exporter/cluster-reads.ts";
import type { HardeningOptions } from "../exporter/collectors/hardening.ts";
import { readPodPlacement } from "../kubernetes/pod-placement.ts";
import type { KubernetesLogin } from "../kubernetes/client.ts";
import type { VaultCluster } from "../vault/cluster.ts";
import { discoveredStatefulSet } from "../vault/discovery/create-discovery.ts";
import { readPodNetwork } from "../vault/discovery/network-policies.ts";
import type { Reloadable } from "./reload.ts";
import { systemClock, systemTimers } from "./system.ts";

const TIME = { clock: systemClock, timers: systemTimers };

/** For probing the nodes and finding the active one; each call gets about half of it. */
const PROBE_MS = 10_000;

type HardeningRead = Pick<ReadOptions, "signal" | "onWalk"> & {
  readonly config: ClusterConfig;
  readonly limits: HardeningLimits;
  readonly env: KubernetesLogin["env"];
};

/** Reads what the hardening checklist needs from the nodes and from Kubernetes. Never throws. */
export async function readHardening(
  cluster: VaultCluster,
  { limits, env, ...rest }: HardeningRead,
): Promise<ClusterReading> {
  const { config, signal } = rest;
  const { discovery } = config;
  const { probes, active } = createReads(cluster, { clock: systemClock, signal, timeoutMs: PROBE_MS, native: [] });
  const statefulSet = discoveredStatefulSet(config);
  const network =
    discovery?.type === "kubernetes"
      ? async () => await readPodNetwork({ ...discovery, statefulSet, env }, signal)
      : undefined;
  const podSource = discovery?.type === "kubernetes" ? discovery : config.kubernetes;
  const pods: ReadOptions["pods"] =
    podSource && (async (names) => await readPodPlacement({ ...podSource, env }, names, signal));
  return await readCluster({ ...rest, ...limits, cluster, probes, active, network, pods, ...TIME });
}

type HardeningDependencies = Pick<HardeningOptions, "logger"> & {
  readonly reloadable: Reloadable;
  readonly env: KubernetesLogin["env"];
};

/** For the collector `hardening`, which takes backups and drills from the watches of the collector `backup`. */
export function hardeningOptions(
  { reloadable, env, logger }: HardeningDependencies,
  clusters: readonly VaultCluster[],
  backups: readonly BackupWatch[],
): HardeningOptions {
  const config = reloadable.config.current;
  const limits = hardeningLimits(config().exporter);
  const entryOf = (cluster: string) => config().clusters.find(({ name }) => name === cluster);
  return {
    ...TIME,
    clusters,
    logger,
    interval: limits.interval,
    read: async (cluster, signal) => {
      const entry = entryOf(cluster.name);
      return entry && (await readHardening(cluster, { config: entry, limits, env, signal }));
    },
    destinations: (cluster) =>
      (entryOf(cluster)?.backups ?? []).flatMap((backup) =>
        backups
          .filter((watch) => watch.cluster === cluster && watch.destination === backup.name)
          .map((watch) => ({
            ...toListedDestination(watch),
            kind: kindOfDestination(backup),
            lastDrill: watch.drills?.last(),
          })),
      ),
  };
}
