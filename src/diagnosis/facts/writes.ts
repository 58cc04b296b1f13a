import type { Timestamp } from "../../lib/clock.ts";
import { FailureError, toFailure } from "../../lib/failure.ts";
import { defineFact, type Dated, type FactReads } from "../fact.ts";
import { viewOf } from "../lead.ts";

/** Writes is how far the leader's writes come. */
export type Writes = {
  readonly leader: string;
  /** Writes that began since the leader's process did, and those that were committed. */
  readonly begun: number;
  readonly ended: number;
  /** How many had begun when one last ended. */
  readonly begunAtLastEnd: number;
  /** How many more writes began than ended between the two looks in which one last ended. */
  readonly unfinished?: number;
  /** When the later of these looks was. */
  readonly endedAt?: Timestamp;
  /** Requests that the leader is serving. */
  readonly underWay?: number | undefined;
  /** Since when it leads: the writes that fail at a change of leader never end. */
  readonly ledSince?: string | undefined;
  /** When it was first seen that writes have begun and none has ended since; undefined while they end, or while nothing is written. */
  readonly waitingSince: Timestamp | undefined;
  /** The index that the leader had applied; it tells that without a token. */
  readonly applied?: number | undefined;
  /** There was nothing to compare with, and requests were under way: they may wait. */
  readonly isFirst?: boolean;
};

/** A disk that is only slow ends a write within this time. Two looks may be a moment apart. */
export const SLOWEST_WRITE_MS = 5000;

/** Between two looks that are closer together a healthy write may begin and not end. */
const BETWEEN_LOOKS_MS = 1500;

const BEGUN = "raft_apply";
const ENDED = "raft_commitTime_count";
/** Has samples, its quantiles, only when a write ended within the last 10 s. */
const ENDED_JUST_NOW = "raft_commitTime";
/** Counted every 10 s. */
const UNDER_WAY = "core_in_flight_requests";

/** Whether writes come to an end on the leader, by its own counters. */
export const writes = defineFact<Writes>({
  policy: [{ path: "sys/metrics", capabilities: ["read"] }],
  native: [BEGUN, ENDED, ENDED_JUST_NOW, UNDER_WAY],
  read: async (reads, before) => {
    const { name: leader } = await reads.active();
    const applied = viewOf(reads.look.nodes, leader)?.word?.leader?.raftAppliedIndex;
    try {
      return { ...(await countWrites(leader, reads, before)), applied };
    } catch (error) {
      // Writes that wait hold locks, and sooner or later the page of metrics needs one of them.
      if (before !== undefined && stillWait(before.value, { leader, applied }) && toFailure(error).reason === "timeout")
        return before.value;
      throw error;
    }
  },
  isFirst: ({ isFirst = false }) => isFirst,
});

function stillWait(last: Writes, { leader, applied }: Pick<Writes, "leader" | "applied">): boolean {
  return last.waitingSince !== undefined && last.leader === leader && applied !== undefined && last.applied === applied;
}

async function countWrites(
  leader: string,
  { native, clock, look }: FactReads,
  before: Dated<Writes> | undefined,
): Promise<Writes> {
  const samples = await native();
  const [begun, ended, endedJustNow, underWay] = [BEGUN, ENDED, ENDED_JUST_NOW, UNDER_WAY].map(
    (name) => samples.find((sample) => sample.name === name)?.value,
  );
  if (begun === undefined || ended === undefined) {
    const message = `cannot see the writes of ${leader}: its metrics have no vault_${BEGUN}; see that no telemetry prefix_filter hides it`;
    throw new FailureError({ reason: "not-found", retryable: false, message });
  }
  const ledSince = viewOf(look.nodes, leader)?.word?.leader?.activeTime;
  const told = followWrites({ leader, begun, ended, underWay, ledSince }, before, clock.now());
  const isFirst = !isCountedOn(told, before?.value) && endedJustNow === undefined && underWay !== 0;
  return isFirst ? { ...told, isFirst } : told;
}

type Counts = Pick<Writes, "leader" | "begun" | "ended" | "underWay" | "ledSince">;

/**
 * Compares the counters with those of the look before. A write that began earlier still waits, so the comparison is with the last look at which
 * one ended, and not with the look before.
 */
export function followWrites(now: Counts, before: Dated<Writes> | undefined, at: Timestamp): Writes {
  const last = before?.value;
  const calm = { ...now, begunAtLastEnd: now.begun, waitingSince: undefined };
  if (!isCountedOn(now, last)) return calm;
  if (now.ended > last.ended) {
    const unfinished = Math.max(0, now.begun - last.begun - (now.ended - last.ended));
    return now.ledSince === last.ledSince ? { ...calm, unfinished, endedAt: at } : calm;
  }
  const { begunAtLastEnd, unfinished = 0, endedAt = before?.at ?? at } = last;
  const quietMs = at - endedAt;
  // A leader takes 128 writes at a time. In a busy cluster all of them began before the first look, and neither counter moves again.
  const waits = (now.begun > begunAtLastEnd && quietMs >= BETWEEN_LOOKS_MS) || isFull(now, unfinished, quietMs);
  return { ...now, begunAtLastEnd, unfinished, endedAt, waitingSince: waits ? (last.waitingSince ?? at) : undefined };
}

function isFull({ underWay = 0 }: Counts, unfinished: number, quietMs: number): boolean {
  return unfinished > 0 && underWay > 0 && quietMs >= SLOWEST_WRITE_MS;
}

/** Another leader has counters of its own, and a process that was started again begins at 0. */
function isCountedOn(now: Counts, last: Counts | undefined): last is Counts {
  return last !== undefined && last.leader === now.leader && now.begun >= last.begun && now.ended >= last.ended;
}
