import type { BackupWatch } from "../../backup/watch.ts";
import type { ClusterConfig } from "../../config/sections/cluster.ts";
import { toListedDestination } from "../../diagnosis/facts/backups.ts";
import { kindOfDestination } from "./checklist.ts";
import type { HardeningLimits } from "./config.ts";
import type { Destination } from "./point.ts";
import { readCluster, type ClusterReading, type ReadOptions } from "./read.ts";
import { createReads } from "../../exporter/cluster-reads.ts";
import { readPodPlacement } from "./kubernetes/pod-placement.ts";
import type { KubernetesLogin } from "../../kubernetes/client.ts";
import type { VaultCluster } from "../../vault/cluster.ts";
import { discoveredStatefulSet } from "../../vault/discovery/create-discovery.ts";
import { readPodNetwork } from "./kubernetes/network-policies.ts";
import { systemClock, systemTimers } from "../../app/system.ts";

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

/** The collector takes backups and drills from the watches of the collector `backup`. */
export function watchedDestinations(
  { name, backups }: ClusterConfig,
  watches: readonly BackupWatch[],
): readonly Destination[] {
  return backups.flatMap((backup) =>
    watches
      .filter((watch) => watch.cluster === name && watch.destination === backup.name)
      .map((watch) => ({
        ...toListedDestination(watch),
        kind: kindOfDestination(backup),
        lastDrill: watch.drills?.last(),
      })),
  );
}
