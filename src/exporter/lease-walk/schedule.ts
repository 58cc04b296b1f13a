import type { Exporter } from "../../config/sections/exporter.ts";
import { wait, type Clock, type Timers, type Timestamp } from "../../lib/clock.ts";
import { toFailure, type FailureReason } from "../../lib/failure.ts";
import { silentLogger, type Logger } from "../../lib/logger.ts";
import { createPeriodicTask } from "../../lib/periodic-task.ts";
import { holdLock, LOCK_TTL_MS, type TimedLock } from "../../lib/timed-lock.ts";
import type { VaultCluster } from "../../vault/cluster.ts";
import type { BackgroundWork } from "../collector.ts";
import { addWalk, type Tally } from "./tally.ts";
import { walkActiveNode, type Shortfall, type Walk } from "./walk.ts";

/**
 * The pause before the first walk, and after one that could not start because there is no leader or the last walk is
 * too recent.
 */
const PAUSE_MS = 60_000;

/**
 * A walk that a failover interrupted is retried soon, but only once: the walk itself may be what brings the leaders
 * down.
 */
const LEADER_GONE: readonly FailureReason[] = ["unreachable", "sealed", "standby", "no-leader"];

type LastWalk = {
  readonly durationMs: number;
  readonly requests: number;
  readonly unseen: number | undefined;
  readonly shortfall: Shortfall | undefined;
};

/** This replica's view of a cluster's leases. */
export type WalkView = {
  /** Whether this replica is the one that walks. */
  readonly walker: boolean;
  readonly tally: Tally;
  readonly last: LastWalk | undefined;
  /** When the last complete walk ended. */
  readonly succeededAt: Timestamp | undefined;
};

export type WalkerOptions = {
  readonly cluster: VaultCluster;
  readonly settings: Exporter["leaseWalk"];
  readonly lock: TimedLock;
  readonly clock: Clock;
  readonly timers: Timers;
  readonly logger?: Logger;
};

export type LeaseWalker = BackgroundWork & { readonly view: () => WalkView };

/** The view before the first walk, and on a replica that does not walk. */
export const NOTHING_KNOWN: WalkView = { walker: false, tally: new Map(), last: undefined, succeededAt: undefined };

/**
 * Counts a cluster's leases at intervals. Of several replicas, one holds a lock and walks for as long as it lives. A
 * replica that loses the lock forgets its counts, so that two replicas never report different ones.
 */
export function createLeaseWalker(options: WalkerOptions): LeaseWalker {
  const { cluster, settings, clock, timers, logger = silentLogger } = options;
  const pauseMs = Math.min(PAUSE_MS, settings.interval);
  const noLock = createLockWarning(logger, cluster.name);
  const shouldRetry = createRetryRule();
  let view = NOTHING_KNOWN;

  const walkWhileLocked = async (stopped: AbortSignal): Promise<number> => {
    const lock = await holdLock({ ...options, name: `lease-walk/${cluster.name}` }).catch(noLock);
    if (lock === undefined) return LOCK_TTL_MS;
    const signal = AbortSignal.any([stopped, lock.lost]);
    view = { ...NOTHING_KNOWN, walker: true };
    while (!signal.aborted) {
      const began = await beginDueWalk(signal).catch(noLock);
      await wait(began === true ? settings.interval : pauseMs, timers, signal);
    }
    view = NOTHING_KNOWN;
    await lock.release().catch(noLock);
    return LOCK_TTL_MS;
  };
  /**
   * Walks unless any replica started a walk less than an interval ago: a program in a crash loop must not walk at every
   * start.
   */
  const beginDueWalk = async (signal: AbortSignal): Promise<boolean> => {
    const time = { at: clock.now(), ttlMs: settings.interval };
    const turn = await options.lock.acquire(`lease-walk/${cluster.name}/turn`, time);
    if (turn === undefined) return false;
    const isRetried = shouldRetry(await walkOnce(signal));
    if (isRetried) await options.lock.release(turn);
    return !isRetried;
  };
  const walkOnce = async (signal: AbortSignal): Promise<Walk> => {
    const startedAt = clock.now();
    const walk = await walkActiveNode({ ...options, limits: settings, tally: view.tally, signal });
    const { mounts, requests, unseen, shortfall } = walk;
    const endedAt = clock.now();
    view = {
      walker: true,
      tally: mounts.size === 0 ? view.tally : addWalk(view.tally, walk),
      last: { durationMs: endedAt - startedAt, requests, unseen, shortfall },
      succeededAt: shortfall === undefined ? endedAt : view.succeededAt,
    };
    if (!signal.aborted) logWalk(logger, cluster.name, walk);
    return walk;
  };
  return { ...createPeriodicTask(walkWhileLocked, timers, pauseMs), view: () => view };
}

function createRetryRule(): (walk: Walk) => boolean {
  let cutOffs = 0;
  return ({ requests, shortfall }) => {
    // A walk that could not start cost Vault nothing.
    if (requests === 0) return true;
    cutOffs = typeof shortfall === "object" && LEADER_GONE.includes(shortfall.reason) ? cutOffs + 1 : 0;
    return cutOffs === 1;
  };
}

function createLockWarning(logger: Logger, cluster: string): (error: unknown) => undefined {
  return (error) => {
    const facts = { vault_cluster: cluster, cause: toFailure(error).message };
    logger.warn("cannot tell which replica walks the leases", facts);
  };
}

function logWalk(logger: Logger, cluster: string, { requests, shortfall }: Walk): void {
  const facts = { vault_cluster: cluster, requests };
  if (shortfall === undefined) logger.info("all leases counted", facts);
  else if (typeof shortfall === "string") logger.warn("not all leases counted", { ...facts, reason: shortfall });
  else logger.warn("not all leases counted", { ...facts, reason: shortfall.reason, cause: shortfall.message });
}
