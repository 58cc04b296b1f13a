import type { Timestamp } from "../../lib/clock.ts";
import { FailureError, toFailure } from "../../lib/failure.ts";
import { defineFact, type Dated, type FactReads } from "./fact.ts";
import { viewOf } from "../observation/leader-status.ts";
import { storageOf } from "../observation/observation.ts";

/** The progress of the leader's writes. */
export type Writes = {
  readonly leader: string;
  /** Writes begun and writes committed since the leader's process started. */
  readonly begun: number;
  readonly ended: number;
  /** The value of `begun` when a write last ended. */
  readonly begunAtLastEnd: number;
  /** How many more writes began than ended between the last two polls in which `ended` grew. */
  readonly unfinished?: number;
  /** The time of the later of those two polls. */
  readonly endedAt?: Timestamp;
  /** Requests in flight on the leader. */
  readonly underWay?: number | undefined;
  /** Since when the leader leads. Writes that fail during a change of leader never count as ended. */
  readonly ledSince?: string | undefined;
  /** Since when writes have been pending with none ending; undefined while they end, or while nothing is written. */
  readonly waitingSince: Timestamp | undefined;
  /** The leader's applied index, which it reports without a token. */
  readonly applied?: number | undefined;
  /** There was no earlier poll to compare with, and requests were in flight, which may be stuck. */
  readonly isFirst?: boolean;
};

/** A disk that is merely slow finishes a write within this time. Two polls may be only a moment apart. */
export const SLOWEST_WRITE_MS = 5000;

/** If two polls are closer together, a healthy write may begin between them and not have ended yet. */
const MIN_POLL_GAP_MS = 1500;

const STARTED_METRIC = "raft_apply";
const COMMITTED_METRIC = "raft_commitTime_count";
/** The quantiles of this metric have samples only if a write ended within the last 10 s. */
const RECENT_COMMITS_METRIC = "raft_commitTime";
/** Vault updates this metric every 10 s. */
const IN_FLIGHT_METRIC = "core_in_flight_requests";

/** Whether the leader's writes finish, by raft's counters. Null with other storage. */
export const writes = defineFact<Writes | null>({
  policy: [{ path: "sys/metrics", capabilities: ["read"] }],
  native: [STARTED_METRIC, COMMITTED_METRIC, RECENT_COMMITS_METRIC, IN_FLIGHT_METRIC],
  comparesCounters: true,
  read: async (reads, last) => {
    if ((storageOf(reads.observation.nodes) ?? "raft") !== "raft") return null;
    const before = last?.value == null ? undefined : { ...last, value: last.value };
    const { name: leader } = await reads.active();
    const applied = viewOf(reads.observation.nodes, leader)?.status?.leader?.raftAppliedIndex;
    try {
      return { ...(await countWrites(leader, reads, before)), applied };
    } catch (error) {
      // Stuck writes hold locks, and sooner or later `sys/metrics` waits for one of those locks.
      if (
        before !== undefined &&
        areStillPending(before.value, { leader, applied }) &&
        toFailure(error).reason === "timeout"
      )
        return before.value;
      throw error;
    }
  },
  isFirst: (value) => value?.isFirst === true,
});

function areStillPending(last: Writes, { leader, applied }: Pick<Writes, "leader" | "applied">): boolean {
  return last.waitingSince !== undefined && last.leader === leader && applied !== undefined && last.applied === applied;
}

async function countWrites(
  leader: string,
  { native, clock, observation }: FactReads,
  before: Dated<Writes> | undefined,
): Promise<Writes> {
  const samples = await native();
  const [begun, ended, recentCommits, underWay] = [
    STARTED_METRIC,
    COMMITTED_METRIC,
    RECENT_COMMITS_METRIC,
    IN_FLIGHT_METRIC,
  ].map((name) => samples.find((sample) => sample.name === name)?.value);
  if (begun === undefined || ended === undefined) {
    const message = `cannot see the writes of ${leader}: its metrics have no vault_${STARTED_METRIC}; see that no telemetry prefix_filter hides it`;
    throw new FailureError({ reason: "not-found", retryable: false, message });
  }
  const ledSince = viewOf(observation.nodes, leader)?.status?.leader?.activeTime;
  const updated = updateWrites({ leader, begun, ended, underWay, ledSince }, before, clock.now());
  const isFirst = !isSameCounter(updated, before?.value) && recentCommits === undefined && underWay !== 0;
  return isFirst ? { ...updated, isFirst } : updated;
}

type Counts = Pick<Writes, "leader" | "begun" | "ended" | "underWay" | "ledSince">;

/**
 * Compares the counters with the last poll at which a write ended. The previous poll would not do, because a write that
 * began before it may still be pending.
 */
export function updateWrites(now: Counts, before: Dated<Writes> | undefined, at: Timestamp): Writes {
  const last = before?.value;
  const calm = { ...now, begunAtLastEnd: now.begun, waitingSince: undefined };
  if (!isSameCounter(now, last)) return calm;
  if (now.ended > last.ended) {
    const unfinished = Math.max(0, now.begun - last.begun - (now.ended - last.ended));
    return now.ledSince === last.ledSince ? { ...calm, unfinished, endedAt: at } : calm;
  }
  const { begunAtLastEnd, unfinished = 0, endedAt = before?.at ?? at } = last;
  const quietMs = at - endedAt;
  // A leader takes 128 writes at a time. In a busy cluster all of them may have begun before the first poll, and then
  // neither counter moves again.
  const waits = (now.begun > begunAtLastEnd && quietMs >= MIN_POLL_GAP_MS) || isFull(now, unfinished, quietMs);
  return { ...now, begunAtLastEnd, unfinished, endedAt, waitingSince: waits ? (last.waitingSince ?? at) : undefined };
}

function isFull({ underWay = 0 }: Counts, unfinished: number, quietMs: number): boolean {
  return unfinished > 0 && underWay > 0 && quietMs >= SLOWEST_WRITE_MS;
}

/** False for another leader, which has its own counters, and after a restart, which resets them. */
function isSameCounter(now: Counts, last: Counts | undefined): last is Counts {
  return last !== undefined && last.leader === now.leader && now.begun >= last.begun && now.ended >= last.ended;
}
