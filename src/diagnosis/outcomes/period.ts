import { baselineOf, updateBaseline, NO_BASELINE, resume, type Baseline, type Rule, type Step } from "./baseline.ts";
import type { Growth } from "./counters.ts";

/** The time between two readings of the leader's counters. */
export type Period = Pick<Step, "from" | "to"> & {
  readonly growth: Growth;
  /** The growth is all that the leader has counted. It only serves what has no baseline yet. */
  readonly isPast: boolean;
  /** Since the last reading, also of another leader. */
  readonly gapMs: number;
  /** How many nodes refuse a login themselves. OpenBao's standbys do, and forward only those that succeed. */
  readonly refusingNodes: number;
};

type StepCounts = Pick<Step, "ok" | "failed" | "tookMs"> & { readonly rule: Rule };

export function advanceBaseline(
  before: Baseline | undefined,
  { rule, ...counted }: StepCounts,
  period: Period,
): Baseline {
  const { from, to, isPast, gapMs } = period;
  const step = { ...counted, from, to };
  if (!isPast) return updateBaseline(before ?? NO_BASELINE, step, rule);
  return before === undefined ? baselineOf(step) : resume(before, { at: to, gapMs });
}
