import { callBudget } from "../../diagnosis/observation/call-budget.ts";
import { LEASE_NATIVE, leaseQuotasIn } from "../../diagnosis/facts/enterprise.ts";
import type { NativeSample } from "../../diagnosis/observation/reads.ts";
import { stopwatch } from "../../lib/clock.ts";
import { exemptPaths, rateLimitQuota, rateLimitQuotas, type RateLimitQuota } from "../../vault/endpoints/quotas.ts";
import type { VaultNode } from "../../vault/node.ts";
import {
  gauge,
  awaitOrNoteFailure,
  withSamples,
  withValue,
  type CollectContext,
  type Collector,
  type Family,
} from "../collector.ts";

/** The share of the deadline for each call, and also for reading all single quotas together. */
const DEADLINE_SHARE = 0.25;
const MAX_QUOTAS = 100;
/** The more quotas there are, the more rarely each is read, so that their total cost stays the same. */
const INTERVALS = { least: 20, perQuota: 5 };
const NATIVE = "quota_rate_limit_violation";

const count = gauge("sealwatch_quota_rate_limits", "Rate-limit quotas that exist.");
const partial = gauge(
  "sealwatch_quota_rate_limits_partial",
  `1 if some quotas have no samples below, because there are more than ${MAX_QUOTAS} or time ran out, 0 if all have.`,
);
const requests = gauge(
  "sealwatch_quota_rate_limit_requests",
  "Requests that the quota lets through in each interval.",
  ["quota"],
);
const interval = gauge("sealwatch_quota_rate_limit_interval_seconds", "Length of the quota's interval.", ["quota"]);
const exempt = gauge("sealwatch_quota_exempt_paths", "Paths that no rate-limit quota limits.");
const violations = {
  name: "sealwatch_quota_rate_limit_violations_total",
  help: "Requests that the active node refused because of the quota, from its own vault_quota_rate_limit_violation. No sample before the first; of more than 100 quotas, the first by name.",
  type: "counter",
  labels: ["quota"],
} as const;

const LEASE_QUOTA = "Vault Enterprise only. Of more than 100 quotas, the fullest.";
const leasesHeld = gauge(
  "sealwatch_quota_leases",
  `Leases that count against a lease-count quota, from the active node's own vault_${LEASE_NATIVE.held}. ${LEASE_QUOTA}`,
  ["quota"],
);
const leaseLimit = gauge(
  "sealwatch_quota_lease_limit",
  `Leases that a lease-count quota allows, from the active node's own vault_${LEASE_NATIVE.limit}, which outlives a deleted quota by prometheus_retention_time. ${LEASE_QUOTA}`,
  ["quota"],
);

type NamedQuota = { readonly name: string; readonly quota: RateLimitQuota };

/** Rate limits apply to all clients, including the exporter. */
export const quotas: Collector = {
  name: "quotas",
  help: "Rate-limit quotas and their violations, and lease-count quotas, from the active node.",
  families: [count, partial, requests, interval, exempt, violations, leasesHeld, leaseLimit],
  policy: [
    { path: "sys/quotas/rate-limit/", capabilities: ["list"] },
    { path: "sys/quotas/rate-limit/*", capabilities: ["read"] },
    { path: "sys/quotas/config", capabilities: ["read"] },
    { path: "sys/metrics", capabilities: ["read"] },
  ],
  native: [NATIVE, ...Object.values(LEASE_NATIVE)],
  async collect(context) {
    const active = await context.active();
    const budget = callBudget(context, DEADLINE_SHARE);
    const [limits, paths, native] = await Promise.all([
      awaitOrNoteFailure(context, limitFamilies(active, context)),
      awaitOrNoteFailure(context, active.read(exemptPaths, budget)),
      awaitOrNoteFailure(context, context.native()),
    ]);
    return [
      ...(limits ?? []),
      ...(paths ? [withValue(exempt, paths.length)] : []),
      ...(native ? [violationFamily(native), ...leaseQuotaFamilies(native)] : []),
    ];
  },
};

async function limitFamilies(active: VaultNode, context: CollectContext): Promise<readonly Family[]> {
  const names = await active.read(rateLimitQuotas, callBudget(context, DEADLINE_SHARE));
  const read = await readQuotas(active, names.slice(0, MAX_QUOTAS), context);
  const samples = (value: (quota: RateLimitQuota) => number) =>
    read.map(({ name, quota }) => ({ labels: { quota: name }, value: value(quota) }));
  return [
    withValue(count, names.length),
    withValue(partial, Number(read.length < names.length)),
    withSamples(
      requests,
      samples(({ rate }) => rate),
    ),
    withSamples(
      interval,
      samples(({ intervalSeconds }) => intervalSeconds),
    ),
  ];
}

/**
 * Sequential, so that reading the rate limits does not exceed them. Stops when time is up, or at a failure, which is
 * noted.
 */
async function readQuotas(
  active: VaultNode,
  names: readonly string[],
  context: CollectContext,
): Promise<readonly NamedQuota[]> {
  const elapsed = stopwatch(context.clock);
  const readInterval = { intervals: Math.max(INTERVALS.least, INTERVALS.perQuota * names.length) };
  const read: NamedQuota[] = [];
  for (const name of names) {
    if (elapsed() >= context.timeoutMs * DEADLINE_SHARE) break;
    const quota = await awaitOrNoteFailure(
      context,
      active.read({ ...rateLimitQuota(name), interval: readInterval }, callBudget(context, DEADLINE_SHARE)),
    );
    if (quota === undefined) break;
    read.push({ name, quota });
  }
  return read;
}

/**
 * Sums by quota, because Vault has several series for one quota. For example, a series from before the first unseal has
 * an empty cluster name.
 */
function violationFamily(native: readonly NativeSample[]): Family {
  const sums = new Map<string, number>();
  for (const { name, labels, value } of native) {
    if (name !== NATIVE) continue;
    const quota = labels["name"] ?? "";
    sums.set(quota, (sums.get(quota) ?? 0) + value);
  }
  return withSamples(
    violations,
    [...sums.keys()]
      .toSorted()
      .slice(0, MAX_QUOTAS)
      .map((quota) => ({ labels: { quota }, value: sums.get(quota) ?? 0 })),
  );
}

function leaseQuotaFamilies(native: readonly NativeSample[]): readonly Family[] {
  const fullest = leaseQuotasIn(native).slice(0, MAX_QUOTAS);
  const samples = (field: "held" | "limit") =>
    fullest.map(({ quota, [field]: value }) => ({ labels: { quota }, value }));
  return [withSamples(leasesHeld, samples("held")), withSamples(leaseLimit, samples("limit"))];
}
