import type { Timestamp } from "../../lib/clock.ts";
import { callBudget } from "../observation/call-budget.ts";
import type { FactReads } from "./fact.ts";

/** How much data the leader's process had when it started. */
export type LeaderStart = {
  readonly node: string;
  /** By sealwatch's clock. */
  readonly startedAt: Timestamp;
  /** The applied raft index on its disk was at most this. */
  readonly maxIndex: number;
};

const DEADLINE_SHARE = 0.3;

/** How many entries the process has applied, and how many snapshots it has received. */
export const START_METRICS = ["raft_fsm_applyBatchNum_sum", "raft_rpc_installSnapshot_count"];

/**
 * A node that starts on an old disk can catch up between two polls, and then reports the same index as the others. But
 * it has applied more entries since its start than its last index accounts for. Undefined if the node does not say, or
 * if a snapshot has replaced its data.
 */
export async function readLeaderStart(reads: FactReads, startedAt: Timestamp): Promise<LeaderStart | undefined> {
  const [active, samples] = await Promise.all([reads.active(), reads.native()]);
  const [applied, snapshots] = START_METRICS.map((name) => samples.find((sample) => sample.name === name)?.value);
  if (applied === undefined || snapshots !== undefined) return undefined;
  // The index is read after the metrics, so that writes in between can only make the result too high.
  const { raftAppliedIndex } = (await active.leader(callBudget(reads, DEADLINE_SHARE)).catch(() => undefined)) ?? {};
  return raftAppliedIndex === undefined
    ? undefined
    : { node: active.name, startedAt, maxIndex: raftAppliedIndex - applied };
}
