import type { Timestamp } from "../../lib/clock.ts";
import { callBudget } from "../observation/call-budget.ts";
import { viewOf } from "../observation/leader-status.ts";
import type { NativeSample } from "../observation/reads.ts";
import type { FactReads } from "./fact.ts";

/**
 * What a node's process found on its disk, according to its own counters. A node that starts on an old disk can catch up
 * between two polls, and then reports the same index as the others.
 */
export type ProcessStart = {
  readonly node: string;
  /** By sealwatch's clock. */
  readonly startedAt: Timestamp;
  /** The applied raft index on its disk was between these. Each election since then makes both too high by one. */
  readonly minIndex: number;
  readonly maxIndex: number;
  /**
   * At least this many entries went into its raft log, but never into its data, and the first of them followed `after`.
   * Each election adds one. Only a leader reports this.
   */
  readonly skipped?: { readonly count: number; readonly after: number };
};

const DEADLINE_SHARE = 0.2;

/** Vault has at most this many writes in progress. A leader that loses its quorum stores them, and never applies them. */
const MAX_UNCOMMITTED = 128;

const METRICS = {
  started: "start_time_seconds",
  applied: "raft_fsm_applyBatchNum_sum",
  stored: "raft_boltdb_logsPerBatch_sum",
  snapshots: "raft_rpc_installSnapshot_count",
  leaderships: "raft_state_leader",
};

export const START_METRICS = Object.values(METRICS);

/** The counters say nothing about the disk once a snapshot has replaced the node's data. */
export function showsStart(samples: readonly NativeSample[]): boolean {
  return valueOf(samples, "applied") !== undefined && valueOf(samples, "snapshots") === undefined;
}

/** Undefined if the node does not say. Vault's standbys serve their metrics only on a metrics listener. */
export async function readProcessStart(reads: FactReads, name: string): Promise<ProcessStart | undefined> {
  const readIndex = async () =>
    (await reads.cluster.node(name).leader(callBudget(reads, DEADLINE_SHARE))).raftAppliedIndex;
  try {
    const before = await readIndex();
    const samples = await reads.slowNative(callBudget(reads, DEADLINE_SHARE * 2), name);
    const after = await readIndex();
    if (before === undefined || after === undefined) return undefined;
    return toProcessStart(name, samples, { before, after }, viewOf(reads.observation.nodes, name));
  } catch {
    // The next poll tries again.
    return undefined;
  }
}

/** `before` and `after` are the node's applied index before and after its metrics were read. */
export function toProcessStart(
  node: string,
  samples: readonly NativeSample[],
  { before, after }: { readonly before: number; readonly after: number },
  view: { readonly clockSkewSeconds: number | undefined; readonly status?: { readonly state: string } } | undefined,
): ProcessStart | undefined {
  const [started, applied = 0, stored] = [
    valueOf(samples, "started"),
    valueOf(samples, "applied"),
    valueOf(samples, "stored"),
  ];
  if (started === undefined || !showsStart(samples)) return undefined;
  const startedAt = (started - (view?.clockSkewSeconds ?? 0)) * 1000;
  const start = { node, startedAt, minIndex: before - applied, maxIndex: after - applied };
  const leaderships = valueOf(samples, "leaderships");
  // A follower may have stored any number of entries that it is about to apply.
  if (view?.status?.state !== "active" || stored === undefined || leaderships === undefined) return start;
  const uncommitted = MAX_UNCOMMITTED * (before === after ? leaderships - 1 : leaderships);
  return { ...start, skipped: { count: stored - applied - uncommitted, after: before - stored } };
}

function valueOf(samples: readonly NativeSample[], metric: keyof typeof METRICS): number | undefined {
  return samples.find(({ name, host }) => name === METRICS[metric] && host === undefined)?.value;
}
