import type { InFlightRequest } from "../../vault/endpoints/server.ts";
import type { Host } from "../observation/hosts.ts";

/** The metrics of one reading by their default names, each summed over all labels. */
export type Totals = ReadonlyMap<string, number>;

/** How often an operation ran in the window, and its total time. */
export type TimeSpent = { readonly count: number; readonly ms: number };

/** The active node's own metrics over the window. */
export type LeaderMetrics = {
  /** Finished requests and logins, timed until both of their audit entries were written. */
  readonly requests: TimeSpent;
  /** Writing both entries of a request, on all devices. */
  readonly audit: TimeSpent;
  /** The slowest audit device. Its name is spelled as in a metric, with underscores for punctuation. */
  readonly slowestDevice: { readonly name: string; readonly spent: TimeSpent } | undefined;
  readonly reads: TimeSpent;
  readonly writes: TimeSpent;
  /** False if the metrics have no raft commit timer. The raft fields below are then meaningless. */
  readonly hasRaft: boolean;
  /** From the start of a raft entry until a majority has it on disk. */
  readonly commits: TimeSpent;
  /** Raft entries that were started, whether or not they were committed. */
  readonly begunWrites: number;
  /** Writes of the raft log to the leader's own disk. */
  readonly disk: TimeSpent;
  /** Round trips to the followers, including their disk writes. */
  readonly replication: TimeSpent;
  /** The raft entries that those round trips carried, summed over the followers; 0 if not reported. */
  readonly replicatedEntries: number;
  /** Round trips to the followers that touch no disk. */
  readonly heartbeats: TimeSpent;
  /** Calls to the seal, which may be a KMS. */
  readonly seal: TimeSpent;
  /**
   * How long the seal has been unreachable, by the node's own health check (every one or ten minutes); 0 if it is
   * healthy.
   */
  readonly sealUnreachableMs: number;
  readonly leases: {
    readonly count: number;
    readonly perSecond: number;
    readonly queue: number;
    readonly revokedPerSecond: number;
  };
  readonly goroutines: number;
  /** The share of the window spent in garbage collection pauses. */
  readonly gcShare: number;
  readonly heapBytes: number;
  /** 0 if not reported. */
  readonly residentBytes: number;
};

/** Our own requests to one node: the durations of the completed ones, and how many timed out. */
export type RequestTimings = { readonly ms: readonly number[]; readonly unanswered: number };

/**
 * sealwatch's own requests: `sys/health`, which needs no token and is not audited, and a very small authenticated read.
 */
export type OwnRequests = { readonly health: RequestTimings; readonly read: RequestTimings };

/** Another unsealed node: our own read from it, and its disk writes if it reports them. */
export type Follower = {
  readonly name: string;
  readonly read: RequestTimings;
  readonly disk: TimeSpent | undefined;
  /** The leader's round trips to this node. They include its disk writes, which HashiCorp's standbys do not report. */
  readonly trips?: TimeSpent | undefined;
};

/** The requests that were in flight during the measurement. */
export type InFlightSummary = {
  /** Their average number, without our own. */
  readonly atOnce: number;
  readonly oldestMs: number;
  /** The client with the most requests in flight. */
  readonly busiest: Client | undefined;
};

type Client = {
  /** Opaque and short: no address, no accessor. */
  readonly name: string;
  /** From 0 to 1: the client's share of the requests in flight whose caller the server had already identified. */
  readonly share: number;
  /** The client's busiest mount, with a trailing slash, and the share of the client's requests that go there. */
  readonly mount: string;
  readonly mountShare: number;
  /** Requests per second on that mount from all clients; undefined if the metrics do not have it. */
  readonly mountPerSecond: number | undefined;
};

/** Why the active node's metrics could not be read twice: a timeout, or any other failure. */
export type MetricsFailure = "unanswered" | "refused";

export type LatencyFacts = {
  readonly seconds: number;
  readonly worked: LeaderMetrics | MetricsFailure;
  readonly own: OwnRequests;
  readonly followers: readonly Follower[];
  /** Undefined when it could not be read. */
  readonly crowd: InFlightSummary | undefined;
  /** The active node's machine. */
  readonly host: Host | undefined;
};

export function averageMs({ count, ms }: TimeSpent): number {
  return count === 0 ? 0 : ms / count;
}

/** Undefined if no request got a response. */
export function medianMs({ ms }: RequestTimings): number | undefined {
  return [...ms].sort((left, right) => left - right)[Math.floor(ms.length / 2)];
}

/** In a metric's name, the device `file/` is `file_`, followed by `_log_request`. */
const DEVICE = /^vault_audit_(?<name>.+)_log_(?:request|response)_count$/u;

/** Two readings of one node's metrics, `seconds` apart. */
export type MetricsWindow = { readonly before: Pick<Totals, "get">; readonly after: Totals; readonly seconds: number };

export function metricsBetween(between: MetricsWindow): LeaderMetrics {
  const { after, seconds } = between;
  const now = (name: string): number => after.get(name) ?? 0;
  const spent = (...names: readonly string[]): TimeSpent => spentOn(between, names);
  const handled = spent("vault_core_handle_request", "vault_core_handle_login_request");
  // The server stops its timer before it writes the second audit entry, but the client waits for that too.
  const requests = { count: handled.count, ms: handled.ms + spent("vault_audit_log_response").ms };
  return {
    requests,
    audit: spent("vault_audit_log_request", "vault_audit_log_response"),
    slowestDevice: slowestDevice(between),
    reads: spent("vault_barrier_get", "vault_barrier_list"),
    writes: spent("vault_barrier_put", "vault_barrier_delete"),
    hasRaft: after.has("vault_raft_commitTime_count"),
    commits: spent("vault_raft_commitTime"),
    begunWrites: Math.max(0, delta(between, "vault_raft_apply")),
    disk: spent("vault_raft_leader_dispatchLog"),
    replication: spent("vault_raft_replication_appendEntries_rpc"),
    replicatedEntries: Math.max(0, delta(between, "vault_raft_replication_appendEntries_logs")),
    heartbeats: spent("vault_raft_replication_heartbeat"),
    seal: spent("vault_seal_encrypt_time", "vault_seal_decrypt_time"),
    sealUnreachableMs: now("vault_seal_unreachable_time"),
    leases: {
      count: now("vault_expire_num_leases"),
      perSecond: rate(between, "vault_expire_num_leases"),
      queue: now("vault_expire_job_manager_queue_length"),
      revokedPerSecond: Math.max(0, rate(between, "vault_expire_lease_expiration")),
    },
    goroutines: now("vault_runtime_num_goroutines"),
    gcShare: seconds === 0 ? 0 : Math.max(0, delta(between, "vault_runtime_total_gc_pause_ns")) / 1e9 / seconds,
    heapBytes: now("vault_runtime_alloc_bytes"),
    residentBytes: now("process_resident_memory_bytes"),
  };
}

export function spentOn(between: MetricsWindow, names: readonly string[]): TimeSpent {
  const spent = { count: 0, ms: 0 };
  for (const name of names) {
    const count = delta(between, `${name}_count`);
    const ms = delta(between, `${name}_sum`);
    // After a restart the counters start at zero, so a negative difference is ignored.
    if (count >= 0 && ms >= 0) {
      spent.count += count;
      spent.ms += ms;
    }
  }
  return spent;
}

/** Requests per second on a mount; undefined if the server does not count them. */
export function requestsOnMount(between: MetricsWindow, mount: string): number | undefined {
  const suffix = `_${mount.replaceAll(/[ ./=-]/gu, "_")}_count`;
  const names = [...between.after.keys()].filter(
    (name) => /^vault_route_(?!rollback)[a-z]+_/u.test(name) && name.replace(/^vault_route_[a-z]+/u, "") === suffix,
  );
  if (names.length === 0 || between.seconds === 0) return undefined;
  return sum(names.map((name) => Math.max(0, delta(between, name)))) / between.seconds;
}

function slowestDevice(between: MetricsWindow): LeaderMetrics["slowestDevice"] {
  const timers = [...between.after.keys()].filter((name) => name.startsWith("vault_audit_"));
  const names = new Set(timers.flatMap((name) => DEVICE.exec(name)?.groups?.["name"] ?? []));
  const devices = [...names].map((name) => ({
    name: name.replace(/_$/u, ""),
    spent: spentOn(between, [`vault_audit_${name}_log_request`, `vault_audit_${name}_log_response`]),
  }));
  return devices.sort((left, right) => right.spent.ms - left.spent.ms)[0];
}

function rate(between: MetricsWindow, name: string): number {
  return between.seconds === 0 || between.before.get(name) === undefined ? 0 : delta(between, name) / between.seconds;
}

function delta({ before, after }: MetricsWindow, name: string): number {
  return (after.get(name) ?? 0) - (before.get(name) ?? 0);
}

function sum(numbers: readonly number[]): number {
  return numbers.reduce((total, each) => total + each, 0);
}

/** One node's requests in flight at one moment (Unix milliseconds on our clock). */
export type InFlightSample = { readonly at: number; readonly requests: readonly InFlightRequest[] };

/** The paths that sealwatch requests while it measures, and those that load balancers and monitors poll. */
const NOT_CLIENTS = [
  "auth/token/lookup-self",
  "sys/health",
  "sys/host-info",
  "sys/in-flight-req",
  "sys/leader",
  "sys/metrics",
  "sys/mounts",
  "sys/seal-status",
];
const NAME_LENGTH = 8;

/** The paths of the secrets engines, and the requests per second on each. */
type Mounts = {
  readonly paths: readonly string[];
  readonly perSecond: (mount: string) => number | undefined;
};

/** Summarises the requests in flight; undefined if they could never be read. */
export function summarizeInFlight(
  samples: readonly InFlightSample[],
  { paths, perSecond }: Mounts,
): InFlightSummary | undefined {
  if (samples.length === 0) return undefined;
  const others = samples.map(({ at, requests }) => ({
    at,
    requests: requests.filter(({ path }) => !NOT_CLIENTS.includes(path)),
  }));
  const all = others.flatMap(({ requests }) => requests);
  const known = all.filter((request) => isLogin(request) || request.clientId !== "");
  const counted = known.length === 0 ? all : known;
  const [name, own] = largest(counted, nameOf) ?? ["", []];
  const [mount, there] = largest(own, ({ path }) => mountOf(path, paths)) ?? ["", []];
  const busiest: Client = {
    name,
    share: own.length / counted.length,
    mount,
    mountShare: there.length / own.length,
    mountPerSecond: perSecond(mount),
  };
  return {
    atOnce: all.length / samples.length,
    oldestMs: oldestOf(others),
    busiest: all.length === 0 ? undefined : busiest,
  };
}

/** A client is named by the start of its client id, never by an address or a person's name. */
function nameOf(request: InFlightRequest): string {
  if (isLogin(request)) return "callers that log in";
  // The server knows the caller only after the token lookup, and a request may wait a long time before that.
  return request.clientId === "" ? "callers not known yet" : `client ${request.clientId.slice(0, NAME_LENGTH)}`;
}

/** A login has no client id yet. */
function isLogin({ clientId, path }: InFlightRequest): boolean {
  return clientId === "" && path.startsWith("auth/") && !path.startsWith("auth/token/");
}

/**
 * Mounts can be nested, so the longest match wins. Without the mount table, guesses the first segment of the path, or
 * the first two below `auth/`.
 */
function mountOf(path: string, paths: readonly string[]): string {
  const [known] = paths.filter((each) => path.startsWith(each)).sort((left, right) => right.length - left.length);
  if (known !== undefined) return known;
  const parts = path.split("/");
  return `${parts.slice(0, parts[0] === "auth" ? 2 : 1).join("/")}/`;
}

function oldestOf(samples: readonly InFlightSample[]): number {
  const ages = samples.flatMap(({ at, requests }) =>
    requests.flatMap(({ startedAtSeconds }) => (startedAtSeconds === undefined ? [] : [at - startedAtSeconds * 1000])),
  );
  return Math.max(0, ...ages);
}

function largest(
  requests: readonly InFlightRequest[],
  keyOf: (request: InFlightRequest) => string,
): [key: string, requests: readonly InFlightRequest[]] | undefined {
  const groups = Map.groupBy(requests, keyOf);
  return [...groups].sort(([, left], [, right]) => right.length - left.length)[0];
}
