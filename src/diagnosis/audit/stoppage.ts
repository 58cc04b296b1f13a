/*
 * Anyone can send a failing request in a client's name, so such failures prove nothing by themselves. A client that
 * stops proves nothing either, because it may have finished. Only failures that replace expected successes are an
 * outage.
 */
import { verifiedOf, type Flow } from "../../audit-log/activity/flows.ts";
import { between, total, type Bucket, type Span } from "../../audit-log/activity/series.ts";
import type { Timestamp } from "../../lib/clock.ts";
import { intervalOf, MIN_OUTAGE_MS } from "./episode.ts";

export type Stoppage = {
  /** The steady successes that have stopped. */
  readonly usual: Span;
  /** Requests also failed during the steady successes, so a later failure may come from anyone. */
  readonly hasNoise: boolean;
};

type Period = { readonly from: Timestamp; readonly to: Timestamp };
/** Only a pause after steady successes can have been an outage. */
type Pause = Period & { readonly followsSteady: boolean };
type Run = { readonly usual: Span; readonly pauses: readonly Pause[] };

/** A client that sends at random times misses this many expected requests in a row only once in 3,000 times. */
const MIN_COUNT = 8;
const MIN_STEADY_MS = 50_000;

/** Pauses further back than this are ignored: the client is no longer expected to pause like that. */
const RECENT_MS = 300_000;

/** A deployment may take this long between the old version's last request and the new one's first. */
export const HANDOVER_MS = 120_000;

/** Failing clients may back off to this share of their usual rate. */
const BACKOFF = 0.25;

/** Whether the successes of these flows, taken together, have given way to failures. */
export function findStoppage(flows: readonly Flow[], leastMissed = MIN_COUNT): Stoppage | undefined {
  const run = lastRun(flows.flatMap(verifiedOf).flatMap(({ ok }) => ok ?? []));
  if (run === undefined) return undefined;
  const { usual } = run;
  const [series, interval] = [flows.flatMap((flow) => flow.series), intervalOf(usual) ?? Infinity];
  const pauses = run.pauses.filter((each) => !(each.followsSteady && wasOutage(series, each, interval)));
  const pause = Math.max(0, ...pauses.map(({ from, to }) => to - from));
  const failures = between(series, usual.to + 1, Infinity).flatMap(({ failed }) => failed ?? []);
  const start = failures.reduce((earliest, { from }) => Math.min(earliest, from), Infinity);
  // If the failures began much later, the client had simply finished.
  if (start - usual.to > pause + 2 * interval + Math.min(HANDOVER_MS, (usual.to - usual.from) / 4)) return undefined;
  const windowMs = Math.max(60_000, MIN_COUNT * interval);
  const noise = Math.max(
    ...[windowMs, 5 * windowMs].map((ms) => noiseIn(series, { from: usual.to - ms, to: usual.to }, interval)),
  );
  let count = 0;
  // Once the failures have amounted to an outage, it stays an outage however far the client backs off.
  const isOutage = failures
    .toSorted((left, right) => left.to - right.to)
    .some((failed) => {
      count += failed.count;
      const ms = failed.to - usual.to;
      const [missed, expected] = [ms / interval, noise * ms];
      const chance = 3 * Math.sqrt(expected * (1 + ms / windowMs));
      const isOverdue = missed >= leastMissed && failed.to - Math.max(start, usual.to + pause) >= MIN_OUTAGE_MS;
      return isOverdue && count - expected - chance >= Math.max(3, Math.min(MIN_COUNT, BACKOFF * missed));
    });
  return isOutage ? { usual, hasNoise: noise > 0 } : undefined;
}

/**
 * The latest successes, going back far enough to know their rate and their pauses. Undefined unless they are steady.
 */
function lastRun(successes: readonly Span[]): Run | undefined {
  const [last, ...earlier] = successes.toSorted((left, right) => right.to - left.to);
  if (last === undefined) return undefined;
  const pauses: Pause[] = [];
  let usual = last;
  for (const span of earlier) {
    if (isSteady(usual) && last.to - Math.max(span.to, usual.from) > RECENT_MS) break;
    const gap = usual.from - span.to;
    if (gap > 0) pauses.push({ from: span.to, to: usual.from, followsSteady: isSteady(span) });
    if (isSteady(usual) && gap > MIN_COUNT * (intervalOf(usual) ?? 0)) break;
    usual = { count: usual.count + span.count, from: Math.min(usual.from, span.from), to: last.to };
  }
  return isSteady(usual) ? { usual, pauses } : undefined;
}

function isSteady({ count, from, to }: Span): boolean {
  return count >= MIN_COUNT && to - from >= MIN_STEADY_MS;
}

/** The rate of background failures per millisecond, which replaced no success. A single failure gives no rate. */
function noiseIn(series: readonly Bucket[], period: Period, interval: number): number {
  const { from, to } = period;
  const count = total(between(series, from, to)).failed?.count ?? 0;
  return count <= 1 || wasOutage(series, period, interval) ? 0 : count / (to - from);
}

/** Whether successes were missing in this period too, and requests failed instead. */
function wasOutage(series: readonly Bucket[], { from, to }: Period, interval: number): boolean {
  const due = (to - from) / interval;
  if (due < MIN_COUNT) return false;
  const { ok, failed } = total(between(series, from, to));
  const missed = due - (ok?.count ?? 0);
  return missed >= Math.max(MIN_COUNT, due / 4) && (failed?.count ?? 0) >= BACKOFF * missed;
}
