import type { Outcomes } from "../facts/outcomes.ts";
import type { Finding } from "../evaluation/problem.ts";
import { failedShare, perSecond, type Baseline, type Streak } from "./baseline.ts";

/** Limits alerts and series. If a fault hits more mounts than this, its cause is not in the mounts. */
const MAX_MOUNTS = 20;

/** A streak is confirmed after 45 s at the earliest. */
const WATCHED_ENOUGH_MS = 60_000;

/**
 * Failures are the difference of two counters. A request in flight, such as sealwatch's own, is in only one counter and
 * looks like a failure.
 */
const MIN_FAILURES = 10;

/** Keeps the findings that began first. */
export function limitFindings(findings: readonly Finding[]): readonly Finding[] {
  return findings.toSorted((left, right) => (left.since ?? 0) - (right.since ?? 0)).slice(0, MAX_MOUNTS);
}

/** Failures that began before sealwatch started cannot be distinguished from chance yet. */
export function explainTooEarly(outcomes: Outcomes | undefined, baselines: readonly Baseline[]): string | undefined {
  if (outcomes === undefined || outcomes.readAt - outcomes.watchedSince >= WATCHED_ENOUGH_MS) return undefined;
  const isFailing = baselines.some(
    ({ streak, usual }) =>
      streak?.since === outcomes.watchedSince && streak.failed >= 3 && streak.failed + usual.failed >= MIN_FAILURES,
  );
  return isFailing ? "requests fail right now, and it takes a minute to rule out a brief spike" : undefined;
}

/** Returns text such as "52 % of 480 requests, usually 1 %". */
export function describeFailureShare(streak: Streak, { usual }: Baseline): string {
  const percent = (share: number): string => `${Math.round(share * 100)} %`;
  const all = Math.round(streak.ok + streak.failed);
  return `${percent(failedShare(streak))} of ${all} requests, usually ${percent(failedShare(usual))}`;
}

export function usualRate({ usual }: Baseline): string {
  return formatRate(perSecond(usual.ok, usual.seconds));
}

/** "2/s", or "6/min" for less than one a second. */
export function formatRate(rate: number): string {
  if (rate * 3600 < 0.5) return "0";
  if (rate >= 0.95) return `${Math.round(rate)}/s`;
  return rate * 60 >= 0.95 ? `${Math.round(rate * 60)}/min` : `${Math.round(rate * 3600)}/h`;
}
