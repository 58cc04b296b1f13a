import { z } from "zod";
import type { Timestamp } from "../../lib/clock.ts";
import { FailedRequest } from "./parse-request.ts";

const Names = z.array(z.string()).readonly();

/** How a failed request differs from its caller's last good request. Whatever always varies is left out. */
const Difference = z.object({
  fields: Names,
  lostPolicies: Names,
  gainedPolicies: Names,
  address: z.string(),
  /** Set if a lost policy came from the caller's entity or from a group: the id of that entity. */
  formerEntity: z.string().optional(),
});
export type Difference = z.infer<typeof Difference>;

/** `difference` is missing if no good request was read. */
export const Sample = FailedRequest.extend({ difference: Difference.optional() });
export type Sample = z.infer<typeof Sample>;

/** A number of requests, with the times of the first and the last. */
const Span = z.object({ count: z.number(), from: z.number(), to: z.number() });
export type Span = z.infer<typeof Span>;

/** The outcomes of a period. `first` is its first failure. */
export const Bucket = z.object({ ok: Span.optional(), failed: Span.optional(), first: Sample.optional() });
export type Bucket = z.infer<typeof Bucket>;

const BUCKET_MS = 5000;
const MAX_BUCKETS = 20;

/** The newest buckets are not merged, because another node's records may still fall between them. */
const OPEN_BUCKETS = 3;

export function startOf({ ok, failed }: Bucket): Timestamp {
  return Math.min(ok?.from ?? Infinity, failed?.from ?? Infinity);
}

export function endOf({ ok, failed }: Bucket): Timestamp {
  return Math.max(ok?.to ?? 0, failed?.to ?? 0);
}

/** The time of the last request with this outcome; 0 if there was none. */
export function lastOf(series: readonly Bucket[], outcome: "ok" | "failed"): Timestamp {
  return series.findLast((bucket) => bucket[outcome] !== undefined)?.[outcome]?.to ?? 0;
}

export function countSince(series: readonly Bucket[], outcome: "ok" | "failed", since: Timestamp): number {
  return total(between(series, since, Infinity))[outcome]?.count ?? 0;
}

/** The part of a series in a period, including both ends of the period. */
export function between(series: readonly Bucket[], from: Timestamp, to: Timestamp): readonly Bucket[] {
  return series.flatMap((bucket) => {
    const [ok, failed] = [clip(bucket.ok, from, to), clip(bucket.failed, from, to)];
    return (ok ?? failed) ? [{ ok, failed, first: failed && bucket.first }] : [];
  });
}

/** Counts a success, or a failure if it has a `sample`. Requests may come in any order. */
export function addOutcome(series: Bucket[], at: Timestamp, sample?: () => Sample): void {
  if (sample !== undefined) splitAt(series, at);
  const index = series.findLastIndex((each) => startOf(each) <= at);
  const before = series[index];
  const fits = before !== undefined && (at <= endOf(before) || at - startOf(before) < BUCKET_MS);
  const bucket: Bucket = fits ? before : { ok: undefined, failed: undefined, first: undefined };
  if (sample !== undefined && at < (bucket.failed?.from ?? Infinity)) bucket.first = sample();
  const span = (bucket[sample === undefined ? "ok" : "failed"] ??= { count: 0, from: at, to: at });
  span.count++;
  span.from = Math.min(span.from, at);
  span.to = Math.max(span.to, at);
  if (!fits) {
    series.splice(index + 1, 0, bucket);
    compact(series);
  }
  while (series.length > MAX_BUCKETS) compact(series);
}

/** Splits a long bucket of successes, so that a failure that arrives late does not make the whole bucket look mixed. */
function splitAt(series: Bucket[], at: Timestamp): void {
  const index = series.findLastIndex((each) => startOf(each) <= at);
  const { ok, failed } = series[index] ?? {};
  if (ok === undefined || failed !== undefined || at > ok.to || ok.to - ok.from <= BUCKET_MS) return;
  const spans = [clip(ok, 0, at - 1), clip(ok, at, at + BUCKET_MS - 1), clip(ok, at + BUCKET_MS, Infinity)];
  series.splice(index, 1, ...spans.filter(Boolean).map((span) => ({ ok: span, failed: undefined, first: undefined })));
}

/** Merges the two neighbours that differ least. So the start of an outage stays exact, however long it lasts. */
function compact(series: Bucket[]): void {
  if (series.length <= OPEN_BUCKETS + 1) return;
  const losses = series.slice(1, -OPEN_BUCKETS).map((bucket, index) => lossOf(series[index] ?? {}, bucket));
  const least = Math.min(...losses);
  const index = losses.indexOf(least);
  if (least === 0 || series.length > MAX_BUCKETS) series.splice(index, 2, total(series.slice(index, index + 2)));
}

/** The information that merging two buckets would lose. An unusual pause between them is worth keeping too. */
function lossOf(left: Bucket, right: Bucket): number {
  const count = (left.ok?.count ?? 0) + (left.failed?.count ?? 0);
  const usual = count > 1 ? (endOf(left) - startOf(left)) / (count - 1) : 60_000;
  const isPause = startOf(right) - endOf(left) > Math.max(20_000, 3 * usual);
  return contrast(left, right) + (isPause ? 0.5 : 0);
}

/** How unlikely it is that both buckets have the same share of failures, as a log-likelihood ratio. */
export function contrast(left: Bucket, right: Bucket): number {
  const [ok, failed] = [left.ok?.count ?? 0, left.failed?.count ?? 0];
  const [moreOk, moreFailed] = [right.ok?.count ?? 0, right.failed?.count ?? 0];
  const apart = likelihood(ok, failed) + likelihood(moreOk, moreFailed);
  return Math.max(0, apart - likelihood(ok + moreOk, failed + moreFailed));
}

function likelihood(ok: number, failed: number): number {
  return ok === 0 || failed === 0 ? 0 : ok * Math.log(ok / (ok + failed)) + failed * Math.log(failed / (ok + failed));
}

export function total(series: readonly Bucket[]): Bucket {
  const sum: Bucket = { ok: undefined, failed: undefined, first: undefined };
  for (const { ok, failed, first } of series) {
    sum.ok = join(sum.ok, ok);
    sum.failed = join(sum.failed, failed);
    sum.first ??= first;
  }
  return sum;
}

function join(left: Span | undefined, right: Span | undefined): Span | undefined {
  if (left === undefined || right === undefined) return left ?? right;
  return { count: left.count + right.count, from: Math.min(left.from, right.from), to: Math.max(left.to, right.to) };
}

/** Extends a series by what another reader of the same log saw before and after it, so nothing counts twice. */
export function extend(series: readonly Bucket[], other: readonly Bucket[]): Bucket[] {
  const [start, end] = [startOf(series[0] ?? {}), endOf(series.at(-1) ?? {})];
  const extended = [...between(other, 0, start - 1), ...series, ...between(other, end + 1, Infinity)];
  while (extended.length > MAX_BUCKETS) compact(extended);
  return extended;
}

/** Assumes that the requests are evenly spaced. */
function clip(span: Span | undefined, start: Timestamp, end: Timestamp): Span | undefined {
  if (span === undefined || span.to < start || span.from > end) return undefined;
  const { count, from, to } = span;
  const step = (to - from) / Math.max(1, count - 1);
  const first = start <= from ? 0 : Math.ceil((start - from) / step);
  const last = end >= to ? count - 1 : Math.floor((end - from) / step);
  const timeOf = (position: number): Timestamp => Math.round(from + position * step);
  return last < first ? undefined : { count: last - first + 1, from: timeOf(first), to: timeOf(last) };
}
