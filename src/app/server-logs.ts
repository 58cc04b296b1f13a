import type { Config } from "../config/schema.ts";
import type { ClusterConfig } from "../config/sections/cluster.ts";
import { openWorkload } from "../kubernetes/open-workload.ts";
import type { KubernetesLogin } from "../lib/kubernetes.ts";
import type { RecordStore } from "../runs/runner/ports.ts";
import type { ClusterLogs } from "../server-log/node-log.ts";
import { LogFollowers, type LogTarget, type LogTargets } from "../server-log/sources/log-followers.ts";
import type { LogSink } from "../server-log/sources/log-source.ts";
import type { PodReader } from "../server-log/sources/pod-source.ts";
import type { VaultCluster } from "../vault/cluster.ts";
import { podLogLocation } from "./log-targets.ts";
import { systemClock } from "./system.ts";

type Cluster = Pick<VaultCluster, "name" | "nodes">;

/** The nodes' own logs, for the server and for a command in a terminal. */
export type ServerLogs = {
  /** Reads the files and pods that are due. Never throws. */
  readonly refresh: (cluster: Cluster, signal: AbortSignal) => Promise<void>;
  /** Exchanges summaries with other processes. Without `put` it only reads theirs. */
  readonly sync: (cluster: string, records: Pick<RecordStore, "get"> & Partial<RecordStore>) => Promise<void>;
  /** Makes no request. */
  readonly current: (cluster: string) => ClusterLogs;
  readonly findSink: (cluster: Cluster, node: string) => LogSink | undefined;
  /** Releases the sources of all clusters but these. */
  readonly close: (except?: readonly string[]) => Promise<void>;
};

/** `config` is read at every call, because a reload may change it. */
export function openServerLogs(config: () => Config, env: KubernetesLogin["env"]): ServerLogs {
  const all = new Map<string, LogFollowers>();
  const followersOf = (cluster: string): LogFollowers => {
    const followers = all.get(cluster) ?? new LogFollowers(systemClock);
    all.set(cluster, followers);
    return followers;
  };
  const targetsOf = createTargetFinder(config, env);
  return {
    refresh: async (cluster, signal) => await followersOf(cluster.name).refresh(targetsOf(cluster), signal),
    sync: async (cluster, records) => {
      const key = `server-log:${cluster}`;
      const stored = await records.get(key);
      const merged = followersOf(cluster).merge(stored);
      if (merged !== (stored ?? "[]")) await records.put?.(key, merged);
    },
    current: (cluster) => ({ nodes: all.get(cluster)?.nodes() ?? new Map(), hints: config().serverLogs?.hints ?? [] }),
    findSink: ({ name, nodes }, node) =>
      nodes.some((each) => each.name === node) ? followersOf(name).sinkFor(node) : undefined,
    close: async (except = []) => {
      const closed = [...all].filter(([name]) => !except.includes(name));
      for (const [name] of closed) all.delete(name);
      await Promise.all(closed.map(async ([, followers]) => await followers.close()));
    },
  };
}

function createTargetFinder(config: () => Config, env: KubernetesLogin["env"]): (cluster: Cluster) => LogTargets {
  const readers = new WeakMap<ClusterConfig, PodReader>();
  const podsOf = (cluster: ClusterConfig): PodReader | undefined => {
    const { namespace, container, kubeconfigFile } = podLogLocation(cluster, config()) ?? {};
    if (namespace === undefined) return undefined;
    const unused = { statefulSet: "", dataVolume: "", selfHealing: [], pods: new Map<string, string>() };
    const reader =
      readers.get(cluster) ??
      openWorkload({ ...unused, namespace, container, readOnly: true }, { kubeconfigFile, env });
    readers.set(cluster, reader);
    return reader;
  };
  return ({ name: clusterName, nodes }) => {
    const cluster = config().clusters.find(({ name }) => name === clusterName);
    if (cluster === undefined) return new Map();
    const pods = podsOf(cluster);
    const targets = nodes.flatMap(({ name, pod }): (readonly [string, LogTarget])[] => {
      const file = cluster.nodes.find((node) => node.name === name)?.log?.file;
      // Beside discovered pods, a listed node may be a machine.
      const podName = pod ?? (cluster.kubernetes && name);
      if (file !== undefined) return [[name, { source: "file", name: file }]];
      if (pods !== undefined && podName !== undefined) return [[name, { source: "pod", name: podName, pods }]];
      return config().serverLogs?.push === undefined ? [] : [[name, { source: "push" }]];
    });
    return new Map(targets);
  };
}
