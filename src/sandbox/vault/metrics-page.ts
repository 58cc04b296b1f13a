import type { Timestamp } from "../../lib/clock.ts";
import type { SimulatedClusterState, NodeState, Slowness } from "./state.ts";
import { unsealsItself } from "./transitions.ts";

/** A short version of `sys/metrics?format=prometheus`. Some gauges appear only on the active node, as in Vault. */
export function metricsPage(state: SimulatedClusterState, node: NodeState, now: Timestamp): string {
  const cluster = `cluster=${JSON.stringify(state.settings.clusterName)}`;
  const active = state.leader === node.name;
  const busy = busySummaries(state, node, now).filter(
    ({ name }) => state.settings.storage === "raft" || !name.startsWith("vault_raft_"),
  );
  const families = [
    gauge("go_goroutines", 580, "Number of goroutines that currently exist."),
    gauge("process_max_fds", 65_536, "Maximum number of open file descriptors."),
    gauge("process_open_fds", 25, "Number of open file descriptors."),
    gauge("process_resident_memory_bytes", 1.2e8, "Resident memory size in bytes."),
    gauge(
      "process_start_time_seconds",
      node.startedAt / 1000,
      "Start time of the process since unix epoch in seconds.",
    ),
    counter("vault_audit_log_request_failure", state.system.auditFailures),
    ...[...state.system.auditWrites].map(([path, count]) =>
      summary({ name: `vault_audit_${path.replaceAll(/[-/]/gu, "_")}_log_request`, count, sum: count / 10 }),
    ),
    gauge(`vault_core_active{${cluster}}`, Number(active)),
    gauge(`vault_core_in_flight_requests{${cluster}}`, 0),
    ...(state.settings.product === "vault"
      ? [counter('vault_core_response_status_code{code="200",type="2xx"}', 19)]
      : []),
    gauge(`vault_core_unsealed{${cluster}}`, Number(!node.sealed)),
    ...(state.settings.storage === "raft"
      ? [gauge(`vault_raft_storage_stats_applied_index{${cluster},peer_id="${node.raftNodeId}"}`, node.appliedIndex)]
      : []),
    gauge("vault_runtime_alloc_bytes", 2.0209976e7),
    ...requestSummaries(busy),
    ...(active ? activeOnly(state, now) : []),
    ...(active && state.settings.storage === "raft" ? writes(node, busy) : []),
  ];
  // A real server sorts its families by name, and readers of the page may rely on that.
  return `${families.toSorted(byName).flat().join("\n")}\n`;
}

function byName([left = ""]: readonly string[], [right = ""]: readonly string[]): number {
  return left < right ? -1 : 1;
}

function activeOnly(state: SimulatedClusterState, now: Timestamp): string[][] {
  const irrevocable = Object.values(state.leases.irrevocable).reduce((sum, count) => sum + count, 0);
  return [
    ...(state.settings.storage === "raft" ? [gauge("vault_autopilot_healthy", 1)] : []),
    gauge("vault_expire_num_irrevocable_leases", irrevocable),
    ...Object.entries({ vault_expire_num_leases: state.leases.total, ...busyGauges(state, now) }).map(([name, value]) =>
      gauge(name, value),
    ),
    ...(unsealsItself(state) ? [gauge("vault_seal_unreachable_time", state.kmsAvailable ? 0 : 60_000)] : []),
  ];
}

/** No write is pending: as many have been committed as applied. */
function writes({ appliedIndex }: NodeState, busy: readonly Summary[]): string[][] {
  const name = "vault_raft_commitTime";
  const completed = busy.find((each) => each.name === name);
  return [
    counter("vault_raft_apply", completed?.count ?? appliedIndex),
    ...(completed === undefined ? [summary({ name, count: appliedIndex, sum: 5 * appliedIndex })] : []),
  ];
}

const IDLE: readonly Summary[] = [
  { name: "vault_core_handle_request", count: 19, sum: 34.51797518879175 },
  { name: "vault_barrier_get", count: 90, sum: 9 },
  { name: "vault_route_read_sys_", count: 19, sum: 20 },
];

function requestSummaries(busy: readonly Summary[]): string[][] {
  return [...busy, ...IDLE.filter((idle) => busy.every(({ name }) => name !== idle.name))].map(summary);
}

/** The quantiles are NaN, as on a real server when nothing has happened for ten seconds. */
function summary({ name, count, sum, peers }: Summary): string[] {
  const series = peers?.map((peer) => `{peer_id="${peer}"}`) ?? [""];
  return [
    `# HELP ${name} ${name}`,
    `# TYPE ${name} summary`,
    ...["0.5", "0.9", "0.99"].map((quantile) => `${name}{quantile="${quantile}"} NaN`),
    ...series.flatMap((labels) => [`${name}_sum${labels} ${sum}`, `${name}_count${labels} ${count}`]),
  ];
}

function gauge(series: string, value: number, help?: string): string[] {
  const name = series.replace(/\{.*/u, "");
  return [`# HELP ${name} ${help ?? name}`, `# TYPE ${name} gauge`, `${series} ${value}`];
}

function counter(series: string, value: number): string[] {
  const name = series.replace(/\{.*/u, "");
  return [`# HELP ${name} ${name}`, `# TYPE ${name} counter`, `${series} ${value}`];
}

/** For each operation: how many run per second, and how many milliseconds each takes. */
type Work = Readonly<Record<string, readonly [perSecond: number, milliseconds: number]>>;

const USUAL: Work = {
  vault_audit_file_a__log_request: [40, 0.1],
  vault_audit_file_b__log_request: [40, 0.1],
  vault_audit_file_a__log_response: [40, 0.1],
  vault_audit_log_request: [40, 0.2],
  vault_audit_log_response: [40, 0.2],
  vault_barrier_get: [80, 0.1],
  vault_barrier_put: [20, 6],
  vault_core_handle_request: [40, 4],
  vault_raft_commitTime: [20, 5],
  vault_raft_leader_dispatchLog: [20, 2],
  vault_raft_replication_appendEntries_rpc: [40, 3],
  vault_raft_replication_heartbeat: [2, 1],
  vault_route_read_secret_: [40, 1],
};

const SLOW: Readonly<Record<Exclude<Slowness, "none">, Work>> = {
  audit: {
    vault_core_handle_request: [40, 495],
    vault_audit_log_request: [40, 480],
    vault_audit_file_a__log_request: [40, 479],
  },
  disk: diskOf(300),
  disks: { ...diskOf(300), vault_raft_replication_appendEntries_rpc: [40, 283] },
  network: {
    ...diskOf(300),
    vault_raft_leader_dispatchLog: [20, 2],
    vault_raft_replication_appendEntries_rpc: [40, 290],
    vault_raft_replication_heartbeat: [2, 290],
  },
  leases: {},
  client: { vault_core_handle_request: [900, 120], vault_route_read_secret_: [900, 100] },
  seal: { vault_core_handle_request: [40, 600], vault_seal_decrypt_time: [40, 500] },
  memory: { vault_core_handle_request: [40, 400] },
  backend: { vault_core_handle_request: [40, 700] },
};

function diskOf(milliseconds: number): Work {
  return {
    vault_core_handle_request: [20, milliseconds + 20],
    vault_barrier_put: [20, milliseconds + 10],
    vault_raft_commitTime: [20, milliseconds],
    vault_raft_leader_dispatchLog: [20, milliseconds - 20],
  };
}

/** The summaries of a slow cluster, counted since it started. Empty while the cluster has no requests. */
function busySummaries(state: SimulatedClusterState, node: NodeState, now: Timestamp): readonly Summary[] {
  const { slowness, startedAt } = state.system;
  if (slowness === "none") return [];
  const seconds = (now - startedAt) / 1000;
  const peers = state.nodes.filter((each) => each !== node).map(({ raftNodeId }) => raftNodeId);
  return Object.entries(workOf(slowness, state.leader === node.name)).map(([name, [perSecond, milliseconds]]) => ({
    name,
    count: perSecond * seconds,
    sum: perSecond * seconds * milliseconds,
    ...(name.startsWith("vault_raft_replication_") && { peers }),
  }));
}

/** `sum` is in milliseconds. With `peers`, there is one series for each of these followers. */
type Summary = {
  readonly name: string;
  readonly count: number;
  readonly sum: number;
  readonly peers?: readonly string[];
};

function workOf(slowness: Exclude<Slowness, "none">, leads: boolean): Work {
  if (leads) return { ...USUAL, ...SLOW[slowness] };
  return { vault_raft_rpc_appendEntries_storeLogs: [20, slowness === "disks" ? 280 : 2] };
}

/** The gauges of a lease storm, which grows with time. Empty for any other cluster. */
function busyGauges(
  { system: { slowness, startedAt } }: SimulatedClusterState,
  now: Timestamp,
): Readonly<Record<string, number>> {
  if (slowness !== "leases") return {};
  return {
    vault_expire_num_leases: 20_000 + Math.floor((300 * (now - startedAt)) / 1000),
    vault_expire_job_manager_queue_length: 4000,
  };
}
