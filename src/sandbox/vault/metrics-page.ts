import type { Timestamp } from "../../lib/clock.ts";
import type { ClusterState, NodeState } from "./cluster-state.ts";
import { unsealsItself } from "./sealing.ts";
import { busyGauges, busySummaries, type Summary } from "./slowness.ts";

/** Writes a node's own metrics as `sys/metrics?format=prometheus` does: short, and with the active node's gauges on it alone. */
export function metricsPage(state: ClusterState, node: NodeState, now: Timestamp): string {
  const cluster = `cluster=${JSON.stringify(state.settings.clusterName)}`;
  const active = state.leader === node.name;
  const busy = busySummaries(state, node, now);
  const families = [
    gauge("go_goroutines", 580, "Number of goroutines that currently exist."),
    gauge("process_resident_memory_bytes", 1.2e8, "Resident memory size in bytes."),
    counter("vault_audit_log_request_failure", state.system.auditFailures),
    ...[...state.system.auditWrites].map(([path, count]) =>
      summary({ name: `vault_audit_${path.replaceAll(/[-/]/gu, "_")}_log_request`, count, sum: count / 10 }),
    ),
    gauge(`vault_core_active{${cluster}}`, Number(active)),
    gauge(`vault_core_in_flight_requests{${cluster}}`, 0),
    gauge(`vault_core_unsealed{${cluster}}`, Number(!node.sealed)),
    ...(state.settings.storage === "raft"
      ? [gauge(`vault_raft_storage_stats_applied_index{${cluster},peer_id="${node.raftNodeId}"}`, node.appliedIndex)]
      : []),
    gauge("vault_runtime_alloc_bytes", 2.0209976e7),
    ...requestSummaries(busy),
    ...(active ? activeOnly(state, now) : []),
    ...(active && state.settings.storage === "raft" ? writes(node, busy) : []),
  ];
  // A real server writes its families by their names, and who reads the page may count on it.
  return `${families.toSorted(byName).flat().join("\n")}\n`;
}

function byName([left = ""]: readonly string[], [right = ""]: readonly string[]): number {
  return left < right ? -1 : 1;
}

function activeOnly(state: ClusterState, now: Timestamp): string[][] {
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

/** Every write that began has ended. */
function writes({ appliedIndex }: NodeState, busy: readonly Summary[]): string[][] {
  const name = "vault_raft_commitTime";
  const ended = busy.find((each) => each.name === name);
  return [
    counter("vault_raft_apply", ended?.count ?? appliedIndex),
    ...(ended === undefined ? [summary({ name, count: appliedIndex, sum: 5 * appliedIndex })] : []),
  ];
}

const IDLE: Summary = { name: "vault_core_handle_request", count: 19, sum: 34.51797518879175 };

function requestSummaries(busy: readonly Summary[]): string[][] {
  return (busy.some(({ name }) => name === IDLE.name) ? busy : [...busy, IDLE]).map(summary);
}

/** Quantiles are NaN when nothing happened within ten seconds, as in the real ones. */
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

function counter(name: string, value: number): string[] {
  return [`# HELP ${name} ${name}`, `# TYPE ${name} counter`, `${name} ${value}`];
}
