/* The counters from which a poll learns where the active node spends its time. */
import type { NativeSample } from "../observation/reads.ts";
import type { MetricsWindow, Totals } from "./measurements.ts";

const REQUESTS = "core_handle_request";
const IN_FLIGHT = "core_in_flight_requests";

const TIMERS = [
  REQUESTS,
  "core_handle_login_request",
  "audit_log_request",
  "audit_log_response",
  ...["get", "list", "put", "delete"].map((operation) => `barrier_${operation}`),
  "raft_commitTime",
  "raft_leader_dispatchLog",
  "raft_replication_appendEntries_rpc",
  "raft_replication_heartbeat",
  "seal_encrypt_time",
  "seal_decrypt_time",
];

/** Each mount or audit device has its own timers, so their quantiles are not parsed. */
const MANY_TIMERS = [
  ...["create", "delete", "list", "patch", "read", "update"].map((verb) => `route_${verb}_*_`),
  "audit_*__log_request",
  "audit_*__log_response",
];

const OTHERS = [
  IN_FLIGHT,
  "expire_num_leases",
  "expire_lease_expiration",
  "expire_job_manager_queue_length",
  "runtime_total_gc_pause_ns",
  "runtime_alloc_bytes",
];

export const LATENCY_METRICS: readonly string[] = [
  ...TIMERS,
  ...[...TIMERS, ...MANY_TIMERS].flatMap((timer) => [`${timer}_count`, `${timer}_sum`]),
  ...OTHERS,
];

const EXACT: ReadonlySet<string> = new Set(LATENCY_METRICS);
const OF_MANY = /^(?:route_[a-z]+_.+_|audit_.+__log_(?:request|response))_(?:count|sum)$/u;

export function totalsOf(samples: readonly NativeSample[]): Totals {
  const totals = new Map<string, number>();
  for (const { name, labels, value } of samples)
    if (labels["quantile"] === undefined && (EXACT.has(name) || OF_MANY.test(name)))
      totals.set(`vault_${name}`, (totals.get(`vault_${name}`) ?? 0) + value);
  return totals;
}

/**
 * Estimates a window from a single reading. The server reports its own medians of the last ten seconds, and a timer
 * without a median has not run in that time. The requests in flight give the rate (Little's law).
 */
export function estimateWindow(samples: readonly NativeSample[], totals: Totals): MetricsWindow {
  const after = new Map<string, number>();
  for (const timer of TIMERS) {
    const medians = samples.filter(({ name, labels }) => name === timer && labels["quantile"] === "0.5");
    const count = totals.get(`vault_${timer}_count`);
    if (count === undefined) continue;
    const ms = medians.reduce((sum, { value }) => sum + value / medians.length, 0);
    after.set(`vault_${timer}_count`, medians.length === 0 ? 0 : count).set(`vault_${timer}_sum`, count * ms);
  }
  const inFlight = Math.max(1, totals.get(`vault_${IN_FLIGHT}`) ?? 0);
  return { before: new Map(), after, seconds: (after.get(`vault_${REQUESTS}_sum`) ?? 0) / 1000 / inFlight };
}
