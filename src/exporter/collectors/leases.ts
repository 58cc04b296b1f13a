import { callBudget } from "../../diagnosis/observation/call-budget.ts";
import type { NativeSample } from "../../diagnosis/observation/reads.ts";
import { cacheAge, type Timestamp } from "../../lib/clock.ts";
import type { Failure } from "../../lib/failure.ts";
import type { IrrevocableLeases } from "../../vault/endpoints/leases.ts";
import { sysAuthMethods, sysMounts } from "../../vault/endpoints/mounts.ts";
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

const DEADLINE_SHARE = 0.25;
/** Limits the series by mount: there may be thousands of mounts. */
const MAX_MOUNTS = 50;
const NATIVE = {
  count: "expire_num_leases",
  byExpiration: "expire_leases_by_expiration",
  invalidationKey: "expire_num_irrevocable_leases",
};

const HORIZONS_MS = { "5m": 300_000, "1h": 3_600_000, "24h": 86_400_000 };

const total = gauge(
  "sealwatch_leases",
  "Leases that exist, from the active node's own gauge vault_expire_num_leases (rounded above 16777216). Needs a telemetry stanza in Vault's configuration.",
);
const expiring = gauge(
  "sealwatch_leases_expiring",
  "Leases that expire within this time, at most, each time including the shorter ones. From the active node's own gauge vault_expire_leases_by_expiration: it counts by the hour (lease_metrics_epsilon), so an hour that the time touches counts in full and 5m is mostly the current hour; it is written every 10 minutes (usage_gauge_period), so leases made, renewed or revoked since are not seen. No sample without that gauge, as for up to 20 minutes after a fail-over.",
  ["within"],
);
const irrevocable = gauge(
  "sealwatch_leases_irrevocable",
  "Leases that Vault gave up revoking: credentials that still work in some backend.",
);
const irrevocableByMount = gauge(
  "sealwatch_leases_irrevocable_by_mount",
  "Leases that Vault gave up revoking, by the mount that made them, for instance database/ or auth/userpass/; the 50 with the most. Empty mount: no mount has this accessor any more, or the mounts could not be read. A mount that was moved has its old name for up to 10 minutes.",
  ["mount", "mount_accessor"],
);

/** Reads only the active node: a former leader repeats its last numbers for a day. */
export function createLeasesCollector(): Collector {
  const mountNames = createMountNames();
  return {
    name: "leases",
    help: "Leases, those that expire soon and those that cannot be revoked, from the active node.",
    families: [total, expiring, irrevocable, irrevocableByMount],
    policy: [
      { path: "sys/auth", capabilities: ["read"] },
      { path: "sys/leases/count", capabilities: ["read"] },
      { path: "sys/metrics", capabilities: ["read"] },
      { path: "sys/mounts", capabilities: ["read"] },
    ],
    native: Object.values(NATIVE),
    async collect(context) {
      const active = await context.active();
      const [counted, stuck] = await Promise.all([
        awaitOrNoteFailure(context, context.native()),
        awaitOrNoteFailure(context, irrevocableFamilies(context, active, mountNames)),
      ]);
      return [...(counted ? nativeFamilies(context, active, counted) : []), ...(stuck ?? [])];
    },
  };
}

function nativeFamilies(context: CollectContext, { name }: VaultNode, samples: readonly NativeSample[]) {
  const count = samples.find((sample) => sample.name === NATIVE.count)?.value;
  if (count === undefined) context.note(noCount(name));
  const buckets = expiryBuckets(samples.filter((sample) => sample.name === NATIVE.byExpiration));
  const horizons = buckets.length === 0 ? [] : Object.entries(HORIZONS_MS);
  return [
    ...(count === undefined ? [] : [withValue(total, count)]),
    withSamples(
      expiring,
      horizons.map(([within, milliseconds]) => ({
        labels: { within },
        value: expiringWithin(buckets, context.clock.now(), milliseconds),
      })),
    ),
  ];
}

function noCount(nodeName: string): Failure {
  return {
    reason: "not-found",
    retryable: false,
    message: `cannot read the number of leases on ${nodeName}: its metrics have no vault_expire_num_leases; check that no telemetry prefix_filter hides it`,
  };
}

async function irrevocableFamilies(
  context: CollectContext,
  active: VaultNode,
  mountNames: MountNames,
): Promise<readonly Family[]> {
  const { total: all, byMountAccessor }: IrrevocableLeases = await active.irrevocableLeases(
    callBudget(context, DEADLINE_SHARE),
  );
  const names = await mountNames(context, active, Object.keys(byMountAccessor));
  const largest = Object.entries(byMountAccessor)
    .sort(([, left], [, right]) => right - left)
    .slice(0, MAX_MOUNTS);
  const samples = largest.map(([accessor, value]) => ({
    labels: { mount: names.get(accessor) ?? "", mount_accessor: accessor },
    value,
  }));
  return [withValue(irrevocable, all), withSamples(irrevocableByMount, samples)];
}

/** Vault's default width of a bucket (`lease_metrics_epsilon`). */
const HOUR_MS = 3_600_000;

/** A time as Go prints it: `2026-08-21 15:00:00 +0000 UTC`. */
const GO_TIME = /^(?<date>\d{4}-\d\d-\d\d) (?<time>\d\d:\d\d:\d\d)(?:[.]\d+)? (?<hours>[+-]\d\d)(?<minutes>\d\d)/u;

/** Leases whose expiry Vault rounded to the same time. */
export type ExpiryBucket = { readonly at: Timestamp; readonly leases: number };

/** Reads the samples of `expire_leases_by_expiration`, skipping those whose label is not a time. */
export function expiryBuckets(samples: readonly NativeSample[]): readonly ExpiryBucket[] {
  return samples.flatMap(({ labels, value }) => {
    const time = GO_TIME.exec(labels["expiring"] ?? "")?.groups;
    const at = time && Date.parse(`${time["date"]}T${time["time"]}${time["hours"]}:${time["minutes"]}`);
    return at === undefined || Number.isNaN(at) ? [] : [{ at, leases: value }];
  });
}

/**
 * An upper bound of the leases that expire within `withinMs`. A bucket extends half its width to each side of its time,
 * and counts in full if it overlaps the period. Past buckets are ignored: Vault repeats their last value until it
 * forgets the series.
 */
export function expiringWithin(buckets: readonly ExpiryBucket[], now: Timestamp, withinMs: number): number {
  const half = widthMs(buckets) / 2;
  const touched = buckets.filter(({ at }) => at + half > now && at - half < now + withinMs);
  return touched.reduce((sum, { leases }) => sum + leases, 0);
}

/**
 * Vault does not report the width. It is at most the smallest gap between two buckets; we assume an hour unless that
 * gap is smaller.
 */
function widthMs(buckets: readonly ExpiryBucket[]): number {
  const times = [...new Set(buckets.map(({ at }) => at))].sort((left, right) => left - right);
  const gaps = times.slice(1).map((at, index) => at - (times[index] ?? at));
  return Math.min(HOUR_MS, ...gaps);
}

/**
 * How long mount names are cached: every read is audited, and mounts rarely change. A moved mount keeps its old name
 * this long.
 */
export const MOUNT_NAMES_MAX_AGE_MS = 600_000;

/** Maps accessors to mounts such as `database/` or `auth/userpass/`. An unknown accessor is missing or maps to "". */
type MountNames = (
  context: CollectContext,
  node: VaultNode,
  accessors: readonly string[],
) => Promise<ReadonlyMap<string, string>>;

type CachedMountNames = { readonly readAt: number; readonly names: ReadonlyMap<string, string> };

/**
 * Caches mount names by cluster; a new accessor is looked up at once. The mounts are read even if there is no accessor
 * to name, so that a missing permission shows before an incident. A table that cannot be read is noted, and only its
 * own names are missing.
 */
function createMountNames(): MountNames {
  const known = new Map<string, CachedMountNames>();
  return async (context, node, accessors) => {
    const { cluster, clock } = context;
    const held = known.get(cluster.name);
    const young = held !== undefined && cacheAge(held.readAt, clock.now()) < MOUNT_NAMES_MAX_AGE_MS;
    const names = held?.names ?? new Map<string, string>();
    if (young && accessors.every((accessor) => names.has(accessor))) return names;
    const tables = await readTables(context, node);
    const found = tables.flatMap((table) => table ?? []).map(({ accessor, path }) => [accessor, path] as const);
    if (tables.includes(undefined)) return new Map([...names, ...found]);
    // An accessor without a mount is cached too, or every scrape would look it up again.
    const all = new Map([...accessors.map((accessor) => [accessor, ""] as const), ...found]);
    known.set(cluster.name, { readAt: clock.now(), names: all });
    return all;
  };
}

async function readTables(context: CollectContext, node: VaultNode) {
  const call = callBudget(context, DEADLINE_SHARE);
  return await Promise.all([
    awaitOrNoteFailure(context, node.read(sysMounts, call)),
    awaitOrNoteFailure(context, node.read(sysAuthMethods, call)),
  ]);
}
