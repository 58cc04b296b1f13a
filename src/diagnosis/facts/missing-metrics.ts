/*
 * A server reports a counter only after its first event, so a counter that `telemetry.prefix_filter` hides looks like
 * an idle cluster. No endpoint shows the filter. A metric counts as missing if other metrics show that its event has
 * happened.
 */
import { defineFact, type UnknownReason } from "./fact.ts";
import { viewOf } from "../observation/leader-status.ts";
import type { NativeSample } from "../observation/reads.ts";

/** Sums the samples whose names match; undefined if there is none. */
type Sum = (name: RegExp) => number | undefined;

type Expectation = { readonly name: RegExp; readonly isDue: (sum: Sum) => boolean };

/** Fewer requests prove nothing, because they may be sealwatch's own requests that have not ended yet. */
const FEW_REQUESTS = 20;

const TOKEN_CHECKS = /^core_check_token_count$/u;
const LOGINS = /^core_handle_login_request_count$/u;

const isMany = (count: number | undefined): boolean => (count ?? 0) >= FEW_REQUESTS;
const mayHaveServed = (sum: Sum): boolean => isMany(sum(TOKEN_CHECKS) ?? Infinity);
const hasIssuedToken = (sum: Sum): boolean => sum(/^expire_register_auth_count$/u) !== undefined;
const hasLogins = (sum: Sum): boolean => isMany(sum(LOGINS)) && isMany(sum(/^route_update_auth_(?!token_).+_count$/u));

/** The key is the metric's name as a filter spells it, without the prefix. */
const EXPECTED = {
  "core.handle_request": { name: /^core_handle_request_count$/u, isDue: mayHaveServed },
  "core.handle_login_request": { name: LOGINS, isDue: (sum) => sum(/^token_creation_by_login$/u) !== undefined },
  "core.in_flight_requests": { name: /^core_in_flight_requests$/u, isDue: mayHaveServed },
  "route.read": { name: /^route_read_/u, isDue: mayHaveServed },
  "route.update": { name: /^route_update_/u, isDue: hasIssuedToken },
  token: { name: /^token_lookup_count$/u, isDue: (sum) => sum(TOKEN_CHECKS) !== undefined },
  "token.creation": { name: /^token_creation/u, isDue: (sum) => hasIssuedToken(sum) || hasLogins(sum) },
  "secret.lease.creation": {
    name: /^secret_lease_creation$/u,
    isDue: (sum) => sum(/^expire_register_count$/u) !== undefined,
  },
  expire: { name: /^expire_/u, isDue: mayHaveServed },
  "expire.revoke-by-token": {
    name: /^expire_revoke_by_token_count$/u,
    isDue: (sum) => isMany(sum(/^token_revoke_tree_count$/u)),
  },
} as const satisfies Readonly<Record<string, Expectation>>;

export type ExpectedMetric = keyof typeof EXPECTED;

const METRICS = Object.keys(EXPECTED) as readonly ExpectedMetric[];

/** The metrics needed to count a mount's or a cluster's failed requests. */
export const REQUEST_METRICS: readonly ExpectedMetric[] = [
  "core.handle_request",
  "core.handle_login_request",
  "route.read",
  "route.update",
];

type MissingMetrics = {
  /** Identifies the leader and its process. A filter changes only with a restart. */
  readonly tenure: string;
  /**
   * The metrics that were seen, and so are not filtered, even if `prometheus_retention_time` has dropped them since.
   */
  readonly present: readonly ExpectedMetric[];
  readonly missing: readonly ExpectedMetric[];
  /**
   * This is the first reading. On an idle cluster, sealwatch's own requests may add missing metrics by the next one.
   */
  readonly isFirst: boolean;
};

/** `native` has only the metrics that no other fact reads. */
export const missingMetrics = defineFact<MissingMetrics>({
  policy: [{ path: "sys/metrics", capabilities: ["read"] }],
  native: ["core_check_token_count", "token_lookup_count", "expire_register_count", "expire_register_auth_count"],
  read: async ({ active, native, observation }, before) => {
    const [{ name }, samples] = await Promise.all([active(), native()]);
    const startedAt = samples.find((sample) => sample.name === "start_time_seconds")?.value;
    const tenure = `${name} ${startedAt ?? viewOf(observation.nodes, name)?.status?.leader?.activeTime ?? ""}`;
    const last = before?.value.tenure === tenure ? before.value : undefined;
    // Each mount adds several `route_` samples, so the patterns that do not need them search a shorter list.
    const others = samples.filter((sample) => !sample.name.startsWith("route_"));
    const sum: Sum = (pattern) => sumOf(pattern.source.startsWith("^route_") ? samples : others, pattern);
    const present = METRICS.filter(
      (each) => last?.present.includes(each) === true || sum(EXPECTED[each].name) !== undefined,
    );
    const missing = METRICS.filter(
      (each) => !present.includes(each) && (last?.missing.includes(each) === true || EXPECTED[each].isDue(sum)),
    );
    return { tenure, present, missing, isFirst: last === undefined };
  },
});

function sumOf(samples: readonly NativeSample[], pattern: RegExp): number | undefined {
  let sum: number | undefined;
  for (const sample of samples)
    if (pattern.test(isLogin(sample) ? "token_creation_by_login" : sample.name)) sum = (sum ?? 0) + sample.value;
  return sum;
}

function isLogin({ name, labels }: NativeSample): boolean {
  return (
    name === "token_creation" && !["token", "ns_token", "response_wrapping"].includes(labels["auth_method"] ?? "token")
  );
}

/** Why a problem that reads these metrics cannot be ruled out; undefined if none is missing. */
export function explainMissing(
  found: MissingMetrics | undefined,
  needed: readonly ExpectedMetric[] = [],
): { readonly why: string; readonly reason: UnknownReason } | undefined {
  if (found === undefined || !needed.some((each) => found.missing.includes(each))) return undefined;
  const names = found.missing.filter((each) => !found.missing.some((parent) => each.startsWith(`${parent}.`)));
  return {
    why: `the active node's metrics lack ${names.map((name) => `vault.${name}`).join(", ")}; check prefix_filter and filter_default in its telemetry stanza`,
    reason: found.isFirst ? "needs-second-poll" : "inconclusive",
  };
}
