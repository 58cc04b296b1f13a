import { ClusterActivity } from "../audit-log/activity/cluster-activity.ts";
import type { LoginCounts } from "../audit-log/events/setup-period.ts";
import type { Config } from "../config/schema.ts";
import type { ClusterConfig } from "../config/sections/cluster.ts";
import { openWorkload } from "../kubernetes/open-workload.ts";
import type { KubernetesLogin } from "../kubernetes/client.ts";
import type { RecordStore } from "../runs/runner/ports.ts";
import type { ClusterLogs } from "../server-log/node-log.ts";
import { AuditFollowers } from "../server-log/sources/audit-followers.ts";
import { LogFollowers, type LogTarget, type LogTargets } from "../server-log/sources/log-followers.ts";
import type { PodReader } from "../server-log/sources/pod-source.ts";
import type { LogKind, PushSink } from "../server-log/sources/push-router.ts";
import type { VaultCluster } from "../vault/cluster.ts";
import { podLogLocation } from "./log-targets.ts";
import { systemClock } from "./system.ts";

type Cluster = Pick<VaultCluster, "name" | "nodes">;
type Records = Pick<RecordStore, "get"> & Partial<RecordStore>;
type Followers = { readonly server: LogFollowers; readonly audit: AuditFollowers };

/** The nodes' own logs and audit logs, for the server and for a command in a terminal. */
export type ServerLogs = {
  /** Reads the files and pods that are due. With `withinMs`, it skips old audit records to end in time. Never throws. */
  readonly refresh: (cluster: Cluster, signal: AbortSignal, withinMs?: number) => Promise<void>;
  /** Exchanges summaries with other processes. Without `put` it only reads theirs. */
  readonly sync: (cluster: string, records: Records) => Promise<void>;
  /** Makes no request. */
  readonly current: (cluster: string) => ClusterLogs;
  readonly findSink: (cluster: Cluster, node: string, kind: LogKind) => PushSink | undefined;
  /** Closes the files of a cluster until its next `refresh`. */
  readonly pause: (cluster: string) => Promise<void>;
  /** Releases the sources of all clusters but these. */
  readonly close: (except?: readonly string[]) => Promise<void>;
};

/** `config` is read at every call, because a reload may change it. */
export function openServerLogs(
  config: () => Config,
  env: KubernetesLogin["env"],
  loginCounts?: (cluster: string) => LoginCounts | undefined,
): ServerLogs {
  const all = new Map<string, Followers>();
  const followersOf = (cluster: string): Followers =>
    all.getOrInsertComputed(cluster, () => createFollowers(openActivity(cluster)));
  const openActivity = (cluster: string): ClusterActivity =>
    new ClusterActivity({
      cluster,
      clock: systemClock,
      settings: () => config().auditLog,
      loginCounts: () => loginCounts?.(cluster),
    });
  const targetsOf = createTargetFinder(config, env);
  return {
    refresh: async (cluster, signal, withinMs) => {
      const { server, audit } = followersOf(cluster.name);
      await Promise.all([
        audit.refresh(targetsOf(cluster, "auditLog"), { signal, withinMs }),
        server.refresh(targetsOf(cluster, "log"), signal, withinMs !== undefined),
      ]);
    },
    sync: async (cluster, records) => await sync(cluster, followersOf(cluster), records),
    current: (cluster) => ({ ...logsOf(all.get(cluster)), hints: config().serverLogs?.hints ?? [] }),
    findSink: ({ name, nodes }, node, kind) =>
      nodes.some((each) => each.name === node) ? followersOf(name)[kind].sinkFor(node) : undefined,
    pause: async (cluster) => await release(followersOf(cluster)),
    close: async (except = []) => {
      const closed = [...all].filter(([name]) => !except.includes(name));
      for (const [name] of closed) all.delete(name);
      await Promise.all(closed.map(async ([, followers]) => await release(followers)));
    },
  };
}

function createFollowers(activity: ClusterActivity): Followers {
  const audit = new AuditFollowers(activity, systemClock);
  return { audit, server: new LogFollowers(systemClock, (node) => audit.podStreamFor(node)) };
}

function logsOf(followers: Followers | undefined): Omit<ClusterLogs, "hints"> {
  const nodes = followers?.server.nodes() ?? new Map<string, never>();
  return { nodes, audit: followers?.audit.current(nodes) };
}

async function sync(cluster: string, { server, audit }: Followers, records: Records): Promise<void> {
  const exchange = async (key: string, merge: (stored: string | undefined) => string): Promise<void> => {
    const stored = await records.get(key);
    const merged = merge(stored);
    if (merged !== (stored ?? "[]")) await records.put?.(key, merged);
  };
  await exchange(`server-log:${cluster}`, (stored) => server.merge(stored));
  await audit.activity.sync(records);
  await exchange(`audit-sources:${cluster}`, (stored) => audit.merge(stored, records.put === undefined));
}

async function release({ server, audit }: Followers): Promise<void> {
  await Promise.all([server.close(), audit.close()]);
}

function createTargetFinder(
  config: () => Config,
  env: KubernetesLogin["env"],
): (cluster: Cluster, kind: "log" | "auditLog") => LogTargets {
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
  return ({ name: clusterName, nodes }, kind) => {
    const cluster = config().clusters.find(({ name }) => name === clusterName);
    if (cluster === undefined) return new Map();
    const pods = podsOf(cluster);
    const targets = nodes.flatMap(({ name, pod }): (readonly [string, LogTarget])[] => {
      const listed = cluster.nodes.find((node) => node.name === name);
      const file = listed?.[kind]?.file;
      // Beside discovered pods, a listed node may be a machine.
      const podName = listed?.log ? undefined : (pod ?? (cluster.kubernetes && name));
      if (file !== undefined) return [[name, { source: "file", name: file }]];
      if (pods !== undefined && podName !== undefined) return [[name, { source: "pod", name: podName, pods }]];
      return config().serverLogs?.push === undefined ? [] : [[name, { source: "push" }]];
    });
    return new Map(targets);
  };
}
