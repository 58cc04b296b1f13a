import type { Timestamp } from "../../lib/clock.ts";
import { INTERVAL_MS, type LogGroup } from "../../server-log/summary.ts";

/** The layers of a server all log one failure within less than this time, which is no repetition. */
export const MIN_REPEATS_MS = 5000;

/** A line may arrive this late. */
const DELAY_MS = 5000;

/** Whether a message has come several times, and has not yet paused for much longer than it usually does. */
export function isRepeating({ burstAt, lastAt, counts }: LogGroup, now: Timestamp): boolean {
  const starts = counts.map(([start]) => start).filter((start) => start + INTERVAL_MS > burstAt);
  const longestPause = Math.max(INTERVAL_MS, ...starts.map((start, index) => start - (starts[index - 1] ?? start)));
  return lastAt - burstAt >= MIN_REPEATS_MS && now - lastAt < 1.5 * longestPause + DELAY_MS;
}

const CHAIN_MS = 2000;

/**
 * The newest failure comes first. Each layer of the server logs a failure in turn, and the first line has the cause.
 */
export function inOrderOfCause(left: LogGroup, right: LogGroup): number {
  const chainOf = ({ burstAt }: LogGroup): number => Math.floor(burstAt / CHAIN_MS);
  return chainOf(right) - chainOf(left) || left.burstAt - right.burstAt || right.text.length - left.text.length;
}
