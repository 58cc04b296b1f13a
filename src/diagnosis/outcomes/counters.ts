/*
 * Neither product counts a mount's failures. They are derived from the requests routed to the mount, minus the tokens
 * or leases that it issued. Only PKI has its own failure counter.
 */
import type { NativeSample } from "../observation/reads.ts";

export const OUTCOME_METRICS: readonly string[] = [
  ...["create", "delete", "list", "patch", "read", "update"].flatMap((verb) => [
    `route_${verb}_*__count`,
    `route_${verb}_*__sum`,
  ]),
  "core_handle_request_count",
  "core_handle_login_request_count",
  "core_response_status_code",
  "quota_rate_limit_violation",
  "token_creation",
  "secret_lease_creation",
  "database_*_error",
  ...["issue", "sign"].flatMap((call) => [`*_${call}_count`, `*_${call}_failure`]),
];

/** The value of each series, by its name and labels. */
export type Totals = Readonly<Record<string, number>>;

/** The kind of thing that a mount issues on success. */
export type MountOutput = "logins" | "credentials" | "certificates";

/** A mount's properties according to the metrics. `gives` is what it issues. PKI's metrics lack its path. */
export type MountKind = { readonly gives: MountOutput; readonly type: string; readonly path?: string | undefined };

/** `ms` is the total time of all `requests`. `tries` counts the reads and updates. */
export type MountGrowth = { requests: number; ms: number; updates: number; tries: number; ok: number; errors: number };

/** The growth of the leader's counters between two readings. Mounts are named by `keyOf`. */
export type Growth = {
  readonly mounts: ReadonlyMap<string, MountGrowth>;
  readonly kinds: ReadonlyMap<string, MountKind>;
  /** Requests and logins that have ended. */
  readonly handled: number;
  readonly logins: number;
  readonly databaseErrors: number;
  /** Responses by status code; undefined if the product does not count them. */
  readonly codes: ReadonlyMap<string, number> | undefined;
  /** Requests that were rejected, by the name of their rate limit quota. */
  readonly throttled: ReadonlyMap<string, number>;
};

const ROUTE = /^route_(create|delete|list|patch|read|update)_(.+)__(count|sum)$/u;
const PKI = /^(?<key>.+)_(?:issue|sign)_(?<part>count|failure)$/u;
const OTHER =
  /^(?:core_handle_(?:login_)?request_count|core_response_status_code|quota_rate_limit_violation|database_.+_error)$/u;
const OUTPUT_BY_METRIC: Readonly<Record<string, MountOutput>> = {
  token_creation: "logins",
  secret_lease_creation: "credentials",
};

/** How a mount's path appears in the name of a metric: `auth/k8s-eu/` is `auth_k8s_eu`. */
export function keyOf(path: string): string {
  return path.replace(/\/$/u, "").replaceAll(/[ ./=-]/gu, "_");
}

/**
 * Compares series by series, because Vault forgets a series that was not used for `prometheus_retention_time`, and
 * restarts it at 0. Without `before`, the growth is everything that the leader has counted.
 */
export function readGrowth(samples: readonly NativeSample[], before: Totals = {}): { totals: Totals; growth: Growth } {
  const totals: Record<string, number> = {};
  const mounts = new Map<string, MountGrowth>();
  const rest: NativeSample[] = [];
  for (const { name, host, labels, value } of samples) {
    const route = ROUTE.exec(name);
    if (host !== undefined || (route === null && !isCounted(name))) continue;
    const series = route === null ? [name, ...Object.values(labels)].join(" ") : name;
    const last = before[series] ?? 0;
    const more = value < last ? value : value - last;
    totals[series] = value;
    if (route === null) rest.push({ name, labels, value: more });
    else addRoute(mounts, route, more);
  }
  return { totals, growth: { mounts, kinds: addResults(mounts, rest), ...ofCluster(rest) } };
}

function isCounted(name: string): boolean {
  return PKI.test(name) || OTHER.test(name) || Object.hasOwn(OUTPUT_BY_METRIC, name);
}

function addRoute(
  mounts: Map<string, MountGrowth>,
  { 1: verb, 2: key = "", 3: part }: RegExpExecArray,
  value: number,
): void {
  const mount = mounts.getOrInsert(key, { requests: 0, ms: 0, updates: 0, tries: 0, ok: 0, errors: 0 });
  if (part === "sum") mount.ms += value;
  else {
    mount.requests += value;
    if (verb === "update") mount.updates += value;
    if (verb === "update" || verb === "read") mount.tries += value;
  }
}

function addResults(mounts: ReadonlyMap<string, MountGrowth>, grown: readonly NativeSample[]): Growth["kinds"] {
  const kinds = new Map<string, MountKind>();
  for (const sample of grown) {
    const result = creationResultOf(sample) ?? pkiResultOf(sample);
    const mount = result && mounts.get(result.key);
    if (result === undefined || mount === undefined) continue;
    kinds.set(result.key, result.kind);
    mount.ok += result.ok;
    mount.errors += result.errors;
  }
  return kinds;
}

type MountResult = { readonly key: string; readonly kind: MountKind; readonly ok: number; readonly errors: number };

/** The token store is left out: it also looks up and renews tokens, so its requests are not all attempts to get one. */
function creationResultOf({ name, labels, value }: NativeSample): MountResult | undefined {
  const { mount_point: mount = "", namespace = "root", auth_method: method, secret_engine: engine } = labels;
  const [gives, type = ""] = [OUTPUT_BY_METRIC[name], method ?? engine];
  if (gives === undefined || mount === "" || ["token", "ns_token", "pki"].includes(type)) return undefined;
  const path = namespace === "root" || namespace === "" ? mount : `${namespace}/${mount}`;
  return { key: keyOf(path), kind: { gives, type, path }, ok: value, errors: 0 };
}

/** PKI's `_count` includes the failed calls, so they are subtracted. */
function pkiResultOf({ name, value }: NativeSample): MountResult | undefined {
  const { key, part } = PKI.exec(name)?.groups ?? {};
  if (key === undefined) return undefined;
  const kind = { gives: "certificates", type: "pki" } as const;
  return part === "count" ? { key, kind, ok: value, errors: 0 } : { key, kind, ok: -value, errors: value };
}

function ofCluster(grown: readonly NativeSample[]): Omit<Growth, "mounts" | "kinds"> {
  const sum = (pattern: RegExp): number =>
    grown.reduce((total, { name, value }) => (pattern.test(name) ? total + value : total), 0);
  const sumBy = (metric: string, label: string): ReadonlyMap<string, number> => {
    const sums = new Map<string, number>();
    for (const {
      name,
      labels: { [label]: key = "" },
      value,
    } of grown)
      if (name === metric) sums.set(key, (sums.get(key) ?? 0) + value);
    return sums;
  };
  const codes = sumBy("core_response_status_code", "code");
  return {
    handled: sum(/^core_handle_(?:login_)?request_count$/u),
    logins: sum(/^core_handle_login_request_count$/u),
    // Each error is counted a second time with the plugin's name after `database_`. The pattern skips those series.
    databaseErrors: sum(/^database_[A-Za-z]+_error$/u),
    codes: codes.size === 0 ? undefined : codes,
    throttled: sumBy("quota_rate_limit_violation", "name"),
  };
}
