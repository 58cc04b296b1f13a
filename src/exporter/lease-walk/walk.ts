import type { Exporter } from "../../config/sections/exporter.ts";
import { pathOf } from "../../diagnosis/leases/lease-tree.ts";
import { searchLeases, type LeaseSearch, type SearchLimit } from "../../diagnosis/leases/search.ts";
import { maskForeignNodes } from "../../diagnosis/observation/observation.ts";
import { createSharedReads, probeNodes } from "../../diagnosis/observation/probe-nodes.ts";
import { cacheAge, stopwatch, wait, type Clock, type Timers, type Timestamp } from "../../lib/clock.ts";
import { toFailure, type Failure } from "../../lib/failure.ts";
import { timeoutSignal } from "../../lib/running-time.ts";
import type { VaultCluster } from "../../vault/cluster.ts";
import type { VaultNode } from "../../vault/node.ts";
import { activeNode } from "../cluster-reads.ts";
import { samplesWithin } from "../native/samples.ts";

/** The time limit for finding the active node, and for reading its metrics. */
const CALL_MS = 5000;
/** Below Vault's own limit of 90 s for a request. A list that takes longer is too expensive to request. */
const LIST_MS = 60_000;

type ClusterWalkOptions = Omit<WalkOptions, "node"> & { readonly cluster: VaultCluster };

/** Never throws. A walk that could not start has no mounts. */
export async function walkActiveNode(options: ClusterWalkOptions): Promise<Walk> {
  return await findActiveNode(options).then(async (node) => await walkLeases({ ...options, node }), notStarted);
}

function notStarted(error: unknown): Walk {
  return { mounts: new Map(), requests: 0, unseen: undefined, shortfall: toFailure(error) };
}

async function findActiveNode({ cluster, clock, signal }: ClusterWalkOptions): Promise<VaultNode> {
  const deadline = { timeoutMs: CALL_MS, signal: AbortSignal.any([signal, timeoutSignal(CALL_MS)]) };
  const reads = createSharedReads(deadline);
  const probes = async () => maskForeignNodes(cluster, await probeNodes({ cluster, clock, ...reads, ...deadline }));
  return await activeNode({ cluster, probes, ...reads, ...deadline });
}

type WalkLimits = Omit<Exporter["leaseWalk"], "interval">;

/** Why a walk did not count everything: one of our limits, the node's condition, or a failed call. */
export type Shortfall = SearchLimit | Warning | Failure;

/** `wholeAt` is when the mount was counted completely. If it is undefined, `leases` is a lower bound. */
export type MountCount = { readonly leases: number; readonly wholeAt: Timestamp | undefined };

/** `shortfall` is undefined if the walk counted everything. */
export type Walk = {
  /** By mount, for example `auth/userpass/`, including those that the walk did not reach. */
  readonly mounts: ReadonlyMap<string, MountCount>;
  readonly requests: number;
  /** How many more leases Vault counts than the walk found; undefined if Vault does not report its total. */
  readonly unseen: number | undefined;
  readonly shortfall: Shortfall | undefined;
};

/** `node` is the active node. `tally` holds the counts of earlier walks, by mount. */
export type WalkOptions = {
  readonly node: VaultNode;
  readonly tally?: ReadonlyMap<string, { readonly leases: number }>;
  readonly limits: WalkLimits;
  readonly clock: Clock;
  readonly timers: Timers;
  readonly signal: AbortSignal;
};

/** Runs the lease search slowly, one list at a time, for as long as the node stays active and fast. Never throws. */
export async function walkLeases(options: WalkOptions): Promise<Walk> {
  const { node, tally, limits, clock, signal } = options;
  const throttle = createThrottle(limits.requestsPerSecond, options);
  try {
    const search = await searchLeases<Warning>({
      ...limits,
      node,
      clock,
      call: { signal, timeoutMs: LIST_MS },
      readTotal: async () =>
        (await samplesWithin(node, ["expire_num_leases"], { signal, timeoutMs: CALL_MS }))[0]?.value,
      sizeOf: (mount) => tally?.get(mount)?.leases ?? 0,
      before: async () => await throttle(signal).then(() => undefined),
      after: await watchNode({ node, clock, signal, maxLatency: limits.maxLatency }),
    });
    const { requests, unseen, shortfall } = search;
    return { mounts: countsOf(search, [...(tally?.keys() ?? [])]), requests, unseen, shortfall };
  } catch (error) {
    return notStarted(error);
  }
}

/** A known mount in a skipped namespace is reported as not reached, because it may still exist. */
function countsOf({ mounts, finishedAt, skipped }: LeaseSearch<Warning>, known: readonly string[]): Walk["mounts"] {
  const namespaces = [...skipped.keys()].filter((namespace) => namespace !== "");
  const unreached = known.filter((mount) => namespaces.some((namespace) => mount.startsWith(namespace)));
  return new Map<string, MountCount>([
    ...unreached.map((mount) => [mount, { leases: 0, wholeAt: undefined }] as const),
    ...mounts.map((mount) => [pathOf(mount), { leases: mount.leases, wholeAt: finishedAt.get(mount) }] as const),
  ]);
}

/** Returns a function that waits until the next request may be sent. There is no burst after a pause. */
function createThrottle(
  requestsPerSecond: number,
  { clock, timers }: { readonly clock: Clock; readonly timers: Timers },
): (signal: AbortSignal) => Promise<void> {
  let nextAt = clock.now();
  return async (signal) => {
    // The wait is capped at one gap, because it would be longer if the clock was set back.
    const early = Math.min(nextAt - clock.now(), 1000 / requestsPerSecond);
    if (early > 0) await wait(early, timers, signal);
    nextAt = clock.now() + 1000 / requestsPerSecond;
  };
}

const HEALTH_MS = 5000;
/**
 * Five responses make the baseline. The node is slow after three slow responses in a row, because a single slow
 * response may be due to a pause of our own process.
 */
const BASELINE_RESPONSES = 5;
const SLOW_RESPONSES = 3;
/** The health check follows a list only if this much time has passed since the last one. */
const EVERY_MS = 100;
/** A response within this time is never slow, however fast the baseline was. */
const NEVER_SLOW_MS = 50;

/** Returns a reason to stop the walk, if there is one. Skips the call if it was just made, unless `force` is set. */
type Watch = (force: boolean) => Promise<Warning | undefined>;

type Warning = "standby" | "slow";

/** `maxLatency` is how many times longer than the baseline a response may take. */
type WatchOptions = {
  readonly node: VaultNode;
  readonly maxLatency: number;
  readonly clock: Clock;
  readonly signal: AbortSignal;
};

/**
 * Measures how fast a node responds to `sys/health` (no token, no storage) before the walk. Returns a function that
 * compares with that baseline: it returns `slow` if the node takes longer, and `standby` if the node no longer leads.
 * Both functions throw if the node does not respond.
 */
async function watchNode(options: WatchOptions): Promise<Watch> {
  const { clock, maxLatency, node, signal } = options;
  const checkHealth = async () => {
    const elapsed = stopwatch(clock);
    const { sealed, standby } = await node.health({ timeoutMs: HEALTH_MS, signal });
    return { tookMs: elapsed(), leads: !sealed && !standby };
  };
  const baseline: number[] = [];
  while (baseline.length < BASELINE_RESPONSES) baseline.push((await checkHealth()).tookMs);
  const limitMs = Math.max(NEVER_SLOW_MS, median(baseline) * maxLatency);

  let lastCheckedAt = clock.now();
  return async (force) => {
    if (!force && cacheAge(lastCheckedAt, clock.now()) < EVERY_MS) return undefined;
    for (let responses = 0; responses < SLOW_RESPONSES; responses++) {
      const { tookMs, leads } = await checkHealth();
      if (!leads) return "standby";
      lastCheckedAt = clock.now();
      if (tookMs <= limitMs) return undefined;
    }
    return "slow";
  };
}

function median(values: readonly number[]): number {
  return values.toSorted((left, right) => left - right)[Math.floor(values.length / 2)] ?? 0;
}
