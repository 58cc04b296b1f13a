import { MAX_CLOCK_SKEW_SECONDS } from "../evaluation/limits.ts";
import type { NodeView } from "./observation.ts";

export type ClockComparison = {
  /** How many seconds each responding node is ahead of sealwatch. */
  readonly skews: readonly { readonly name: string; readonly seconds: number }[];
  readonly spreadSeconds: number;
  /** The nodes that are furthest from the median, or too far from it. Empty exactly if the nodes' clocks agree. */
  readonly oddNames: readonly string[];
  /** How far the median is ahead of sealwatch; 0 if that is within the limit. */
  readonly commonSkewSeconds: number;
};

export function compareClocks(nodes: readonly NodeView[]): ClockComparison {
  const skews = nodes.flatMap(({ name, clockSkewSeconds: seconds }) =>
    seconds === undefined ? [] : { name, seconds },
  );
  const sorted = skews.map(({ seconds }) => seconds).toSorted((left, right) => left - right);
  const [earliest, latest, median] = [sorted[0] ?? 0, sorted.at(-1) ?? 0, medianOf(sorted)];
  const spreadSeconds = latest - earliest;
  const oddFrom = Math.min(MAX_CLOCK_SKEW_SECONDS + 1, Math.max(median - earliest, latest - median));
  const odd = skews.filter(({ seconds }) => Math.abs(seconds - median) >= oddFrom);
  return {
    skews,
    spreadSeconds,
    oddNames: spreadSeconds > MAX_CLOCK_SKEW_SECONDS ? odd.map(({ name }) => name) : [],
    commonSkewSeconds: Math.abs(median) > MAX_CLOCK_SKEW_SECONDS ? median : 0,
  };
}

/** Of two middle values, the median is the one closer to our clock. */
function medianOf(sorted: readonly number[]): number {
  const half = (sorted.length - 1) / 2;
  const [left = 0, right = 0] = [sorted[Math.floor(half)], sorted[Math.ceil(half)]];
  return Math.abs(left) <= Math.abs(right) ? left : right;
}
