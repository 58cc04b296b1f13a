/* The counters from which a poll learns where the active node spends its time. */
import type { NativeSample } from "../observation/reads.ts";
import type { MetricsWindow, Totals } from "./measurements.ts";

const REQUESTS = "core_handle_request";
const IN_FLIGHT = "core_in_flight_requests";
const APPENDS = "raft_replication_appendEntries_rpc";
const HEARTBEATS = "raft_replication_heartbeat";

/** The shortest retransmission timeout of TCP on Linux: a lost packet typically causes at least this delay. */
const RETRANSMISSION_MS = 200;

const TIMERS = [
  REQUESTS,
  "core_handle_login_request",
  "audit_log_request",
  "audit_log_response",
  ...["get", "list", "put", "delete"].map((operation) => `barrier_${operation}`),
  "raft_commitTime",
  "raft_leader_dispatchLog",
  APPENDS,
  HEARTBEATS,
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
  "raft_replication_appendEntries_logs",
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
  for (const { name, labels, value } of samples) {
    if (labels["quantile"] !== undefined || !(OF_MANY.test(name) || EXACT.has(name))) continue;
    const defaultName = `vault_${name}`;
    totals.set(defaultName, (totals.get(defaultName) ?? 0) + value);
  }
  return totals;
}

/**
 * Estimates a window from a single reading. The server reports its own medians of the last ten seconds, and a timer
 * without a median has not run in that time. The requests in flight give the rate (Little's law).
 */
export function estimateWindow(samples: readonly NativeSample[], totals: Totals): MetricsWindow {
  const after = new Map<string, number>();
  for (const timer of TIMERS) {
    const count = totals.get(`vault_${timer}_count`);
    if (count === undefined) continue;
    const ms = timer === APPENDS ? estimateAppendMs(samples) : quantileOf(samples, timer, "0.5");
    after.set(`vault_${timer}_count`, ms === undefined ? 0 : count).set(`vault_${timer}_sum`, count * (ms ?? 0));
  }
  const inFlight = Math.max(1, totals.get(`vault_${IN_FLIGHT}`) ?? 0);
  return { before: new Map(), after, seconds: (after.get(`vault_${REQUESTS}_sum`) ?? 0) / 1000 / inFlight };
}

/**
 * The time of an append that carries a write. With few writes, the median append is an empty one, and those with a
 * write are the slowest. The slowest heartbeat shows how much of their time is only the network's jitter. If packets
 * are lost, an append can take any time, so it says nothing about a disk and counts as a plain round trip.
 */
function estimateAppendMs(samples: readonly NativeSample[]): number | undefined {
  const medianMs = quantileOf(samples, APPENDS, "0.5");
  if (medianMs === undefined) return undefined;
  const tripMs = quantileOf(samples, HEARTBEATS, "0.5") ?? 0;
  const jitterMs = Math.max(0, ...seriesOf(samples, HEARTBEATS, "0.99").map(({ value }) => value - tripMs));
  if (jitterMs >= RETRANSMISSION_MS) return tripMs;
  return Math.max(medianMs, (quantileOf(samples, APPENDS, "0.99") ?? 0) - jitterMs);
}

/** A timer's quantile, as the mean of its series; undefined if the timer has not run in the last ten seconds. */
function quantileOf(samples: readonly NativeSample[], timer: string, quantile: string): number | undefined {
  const series = seriesOf(samples, timer, quantile);
  return series.length === 0 ? undefined : series.reduce((sum, { value }) => sum + value / series.length, 0);
}

function seriesOf(samples: readonly NativeSample[], timer: string, quantile: string): readonly NativeSample[] {
  return samples.filter(({ name, labels }) => name === timer && labels["quantile"] === quantile);
}
