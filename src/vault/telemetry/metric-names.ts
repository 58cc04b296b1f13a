/*
 * A server puts `telemetry.metrics_prefix` before each name, and for a gauge perhaps its host name after that. Both may
 * contain underscores, so they are learned from the names of well-known metrics on the same page.
 */
import type { PageFamily } from "./text-format.ts";

/** From many subsystems, because `prefix_filter` may hide any of them. */
const COUNTERS = [
  "audit_log_request_failure",
  "barrier_get",
  "core_check_token",
  "core_handle_request",
  "core_response_status_code",
  "raft_apply",
  "route_read_sys_",
  "runtime_gc_pause_ns",
  "token_creation",
  "token_lookup",
];
const GAUGES = ["core_active", "core_unsealed", "expire_num_leases", "runtime_alloc_bytes"];

/** The families that `learn` should see, without their prefix. */
export const WELL_KNOWN_METRICS: readonly string[] = [...COUNTERS, ...GAUGES];

const COUNTER = new RegExp(`_(?:${COUNTERS.join("|")})(?:_sum|_count)?$`, "u");
const GAUGE = new RegExp(`_(?:${GAUGES.join("|")})$`, "u");

/** A metric's name without prefix and host name. */
export type ShortName = { readonly name: string; readonly host?: string };

/** The names of one page. Call `learn` for the whole page before `shorten`. */
export type MetricNames = {
  readonly learn: (name: string) => void;
  /** Undefined for a name without the server's prefix, such as `go_goroutines`. */
  readonly shorten: (name: string, type: PageFamily["type"]) => ShortName | undefined;
};

export function createMetricNames(): MetricNames {
  let ofCounters: string | undefined;
  let ofGauges: string | undefined;
  return {
    learn: (name) => {
      // Most families are a mount's, and only those end so.
      if (ofCounters !== undefined && name.endsWith("_")) return;
      ofCounters = shorterPrefix(ofCounters, COUNTER, name);
      ofGauges = shorterPrefix(ofGauges, GAUGE, name);
    },
    shorten: (name, type) => {
      const prefix = ofCounters ?? ofGauges ?? "vault_";
      if (!name.startsWith(prefix)) return undefined;
      const withHost = type === "gauge" || type === "untyped" ? (ofGauges ?? prefix) : prefix;
      return withHost.length > prefix.length && name.startsWith(withHost)
        ? { name: name.slice(withHost.length), host: withHost.slice(prefix.length, -1) }
        : { name: name.slice(prefix.length) };
    },
  };
}

/** A mount or a peer may be named like a well-known metric. That only ever suggests a longer prefix. */
function shorterPrefix(known: string | undefined, ending: RegExp, name: string): string | undefined {
  const length = name.search(ending) + 1;
  return length > 0 && length < (known?.length ?? Infinity) ? name.slice(0, length) : known;
}
