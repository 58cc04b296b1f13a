import { wait, type Clock, type Timers } from "../../lib/clock.ts";
import { formatDuration } from "../../lib/duration.ts";
import { toFailure } from "../../lib/failure.ts";
import type { HardeningLimits } from "./config.ts";

export type Walk<T> = {
  /** How many items the server listed, and how many of them were read. */
  readonly listed: number;
  readonly read: number;
  readonly found: readonly T[];
  /** Why the walk ended early. */
  readonly cutShort?: string;
};

export type WalkThrottle = Pick<HardeningLimits, "requestsPerSecond" | "maxRequests"> & {
  readonly clock: Clock;
  readonly timers: Timers;
  readonly signal: AbortSignal;
};

/** Ends a walk on a node that responds slowly, however many requests are left. */
const MAX_DURATION_MS = 30 * 60_000;

/**
 * Reads one item at a time, with a pause between two, and ends at the first failure. An item that is gone since it was
 * listed is no failure.
 */
export async function walk<T>(
  keys: readonly string[],
  visit: (key: string) => Promise<readonly T[]>,
  { requestsPerSecond, maxRequests, clock, timers, signal }: WalkThrottle,
): Promise<Walk<T>> {
  const startedAt = clock.now();
  const found: T[] = [];
  let read = 0;
  const cut = (cutShort: string): Walk<T> => ({ listed: keys.length, read, found, cutShort });
  for (const [index, key] of keys.entries()) {
    if (index === maxRequests) return cut(`exporter.hardening.maxRequests allows ${maxRequests}`);
    if (clock.now() - startedAt > MAX_DURATION_MS)
      return cut(`the scan stops after ${formatDuration(MAX_DURATION_MS)}`);
    if (index > 0) await wait(1000 / requestsPerSecond, timers, signal);
    if (signal.aborted) return cut("the walk was stopped");
    try {
      found.push(...(await visit(key)));
      read++;
    } catch (error) {
      const { reason, message } = toFailure(error);
      if (reason !== "not-found") return cut(message);
    }
  }
  return read === 0 && keys.length > 0
    ? cut("the node found none of those that it had listed")
    : { listed: keys.length, read, found };
}
