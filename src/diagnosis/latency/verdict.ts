import { findCauses, hangs, MACHINE, onlyWaits, SLOW, formatNumber, type Cause } from "./causes.ts";
import { minDiskMsFrom, timeFollowers } from "./followers.ts";
import {
  type Follower,
  type LeaderMetrics,
  type TimeSpent,
  averageMs,
  medianMs,
  type LatencyFacts,
  type RequestTimings,
} from "./measurements.ts";

/** Why a cluster is slow. `causes` has the likeliest first. */
export type LatencyVerdict = {
  readonly cause: Cause["cause"] | "healthy" | "unknown";
  readonly score: number;
  /** One sentence with the numbers, without a full stop. */
  readonly reason: string;
  readonly causes: readonly Cause[];
  /** Only the leader is slow: reads on the followers are fast (or their disks, if the cause is storage). */
  readonly local: boolean;
};

/**
 * A disk, a CPU or an audit device belongs to one node. Trouble with leases, clients or the KMS would move to the next
 * leader.
 */
const CAN_BE_LOCAL: readonly LatencyVerdict["cause"][] = ["audit", "storage", "memory", "unknown"];

export function evaluateLatency(facts: LatencyFacts): LatencyVerdict {
  const slow = isSlow(facts);
  const causes = rankCauses(facts, slow);
  const [first] = causes;
  if (first === undefined && !slow)
    return { cause: "healthy", score: 1, reason: describeHealthy(facts), causes, local: false };
  const { cause, score, reason } = first ?? { cause: "unknown" as const, score: 0, reason: nothingFound(facts) };
  return { cause, score, reason, causes, local: CAN_BE_LOCAL.includes(cause) && isLocal(cause, facts) };
}

/** For a cluster that is known to be slow. */
export function likeliestCause(facts: LatencyFacts): Cause | undefined {
  return rankCauses(facts, true)[0];
}

function rankCauses(facts: LatencyFacts, slow: boolean): readonly Cause[] {
  return findCauses(facts, slow).toSorted((left, right) => right.score - left.score);
}

function isSlow(facts: LatencyFacts): boolean {
  const { worked, own } = facts;
  const served = typeof worked === "string" ? 0 : averageMs(worked.requests);
  return (
    served >= SLOW.requestMs ||
    onlyWaits(facts) ||
    own.read.unanswered + own.health.unanswered > 0 ||
    (medianMs(own.read) ?? 0) >= SLOW.ownReadMs ||
    (medianMs(own.health) ?? 0) >= SLOW.healthMs ||
    worked === "unanswered"
  );
}

function isLocal(cause: LatencyVerdict["cause"], facts: LatencyFacts): boolean {
  const { own, followers, worked } = facts;
  if (followers.length === 0) return false;
  if (cause === "storage" && typeof worked !== "string") return isOnlySlowDisk(worked, facts);
  const fast = (timed: RequestTimings): boolean =>
    timed.unanswered === 0 && (medianMs(timed) ?? Infinity) < SLOW.requestMs;
  return !fast(own.read) && followers.every(({ read }) => fast(read));
}

/**
 * A commit shows only the fastest majority, but any follower could be elected, so each is also checked by itself. With
 * few writes, a follower's mean round trip is short even if its disk is slow, so the estimates must agree.
 */
function isOnlySlowDisk(worked: LeaderMetrics, facts: LatencyFacts): boolean {
  const ownMs = averageMs(worked.disk);
  // Estimates are noisy, so they need only be far below the leader's time.
  const estimateLimitMs = Math.max(SLOW.diskMs, ownMs / 3);
  const isFast = ({ disk, trips }: Follower): boolean =>
    disk === undefined
      ? trips !== undefined && averageMs(trips) < SLOW.diskMs && minDiskMsFrom(trips, worked) < estimateLimitMs
      : averageMs(disk) < SLOW.diskMs;
  const isMajorityFast = timeFollowers(worked, facts).maxDiskMs < estimateLimitMs;
  return ownMs >= SLOW.diskMs && isMajorityFast && facts.followers.every(isFast);
}

function describeHealthy({ worked, own }: LatencyFacts): string {
  const ownRead = `probe ${formatNumber(medianMs(own.read) ?? 0)} ms`;
  if (typeof worked === "string") return `${ownRead}; sys/metrics could not be read`;
  const { requests } = worked;
  if (requests.count === 0) return `no client traffic; ${ownRead}`;
  return `requests average ${formatNumber(averageMs(requests))} ms; ${ownRead}`;
}

function nothingFound(facts: LatencyFacts): string {
  const { own, worked, host } = facts;
  const health = medianMs(own.health);
  const busy = host?.busyPercent ?? 0;
  if (health === undefined)
    return "even sys/health timed out after 2 s, which points to the host, its network or a hung process";
  if (health >= SLOW.healthMs)
    return `even sys/health took ${formatNumber(health)} ms, which points to the host${busy >= MACHINE.busy ? ` (CPU ${formatNumber(busy)} %)` : ""} or its network`;
  if (hangs(facts)) return "authenticated reads time out";
  if (typeof worked === "string")
    return `probe ${formatNumber(medianMs(own.read) ?? 2000)} ms, sys/health ${formatNumber(health)} ms, and sys/metrics could not be read`;
  if (onlyWaits(facts)) return `${formatNumber(facts.crowd?.atOnce ?? 0)} requests are waiting, although few are sent`;
  return `requests average ${formatNumber(averageMs(worked.requests))} ms, which audit and storage do not explain; a secrets engine or auth method may be waiting for its backend`;
}

/** A missing measurement is not shown as 0 ms. */
export function describeStorage({ hasRaft, commits, writes, reads }: LeaderMetrics): string {
  const timed = (what: string, spent: TimeSpent): string =>
    spent.count === 0 ? `no ${what}` : `${what} ${formatNumber(averageMs(spent))} ms`;
  return `${hasRaft ? timed("Raft commit", commits) : timed("storage write", writes)}, ${timed("storage read", reads)}`;
}
