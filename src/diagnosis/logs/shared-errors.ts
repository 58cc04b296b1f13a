import type { Timestamp } from "../../lib/clock.ts";
import { countSince, type LogGroup, type LogSummary } from "../../server-log/summary.ts";
import { isSecondary } from "./secondary.ts";

/** How often an error must have been logged in the last minute, and how lately. */
const MIN_PER_MINUTE = 10;
const MAX_PAUSE_MS = 30_000;

/** How long it must go on. One that also came earlier in the last 15 minutes may be a periodic job's. */
const MIN_MS = { new: 12_000, known: 120_000 } as const;

/** The log must have been seen without it. */
const MIN_QUIET_MS = 5000;

/** After this long it is how the cluster is. */
const MAX_AGE_MS = 86_400_000;

/** The errors that a node has begun to log again and again, the most frequent first. Clients usually get them too. */
export function sharedErrors(summary: LogSummary | undefined, at: Timestamp): readonly LogGroup[] {
  if (summary === undefined) return [];
  const rateOf = (group: LogGroup): number => countSince(group, at - 60_000);
  const isRising = (group: LogGroup): boolean => {
    const { episodeAt, burstAt, lastAt } = group;
    const isNew = burstAt >= summary.coveredFrom + MIN_QUIET_MS && at - burstAt < MAX_AGE_MS;
    const lasts = lastAt - burstAt >= MIN_MS[episodeAt < burstAt ? "known" : "new"] && at - lastAt <= MAX_PAUSE_MS;
    return isNew && lasts && rateOf(group) >= MIN_PER_MINUTE;
  };
  return summary.groups
    .filter((group) => group.kind === "error" && !isSecondary(group) && isRising(group))
    .toSorted((left, right) => rateOf(right) - rateOf(left));
}
