import { z } from "zod";
import type { Timestamp } from "../../lib/clock.ts";
import { BUCKETS, type BucketCounts } from "./bucket-counts.ts";
import type { CallerTable } from "./caller-table.ts";
import { MINUTE_MS, minuteOf } from "./request-tally.ts";

/** Names and paths are UNTRUSTED. */
const CallerLoad = z.object({
  /** Empty if only its address identifies it. */
  caller: z.string(),
  /** Of its latest request. */
  address: z.string(),
  /** With its namespace; `MOUNT/*` or `*` if its paths vary. */
  path: z.string(),
  perSecond: z.number(),
  /** Its median minute in the hour before; absent if the log does not reach that far back. */
  usualPerSecond: z.number().optional(),
  /** Of the whole cluster's, from 0 to 1. */
  share: z.number(),
});
export type CallerLoad = z.infer<typeof CallerLoad>;

/** The busiest callers of the last two to three minutes, the busiest first. */
export const Load = z.object({ requests: z.array(CallerLoad), leases: z.array(CallerLoad) });
export type Load = z.infer<typeof Load>;

const RECENT_MINUTES = 3;

/** `since` is the time of the oldest record. */
export function measureLoad(
  callers: CallerTable,
  totals: Readonly<Record<keyof Load, BucketCounts>>,
  { since, now }: { readonly since: Timestamp; readonly now: Timestamp },
): Load {
  const minute = minuteOf(now);
  const start = minute - RECENT_MINUTES + 1;
  const seconds = Math.max(1, (now - Math.max(since, start * MINUTE_MS)) / 1000);
  // A minute without any record is a gap in the log, and the first one is incomplete.
  const past = Array.from({ length: BUCKETS - RECENT_MINUTES }, (_, back) => start - 1 - back).filter(
    (each) => each > minuteOf(since) && totals.requests.sum(each, 1) > 0,
  );
  const of = (measure: keyof Load): CallerLoad[] =>
    callers.top(measure, minute, RECENT_MINUTES).map(({ tally, count }) => {
      const counts = past.map((each) => tally.minutes.sum(each, 1)).sort((left, right) => left - right);
      const median = counts[Math.floor((counts.length - 1) / 2)];
      return {
        caller: tally.latest.caller,
        address: tally.latest.address,
        path: tally.mainPath(),
        perSecond: count / seconds,
        ...(median !== undefined && { usualPerSecond: median / 60 }),
        share: count / totals[measure].sum(minute, RECENT_MINUTES),
      };
    });
  return { requests: of("requests"), leases: of("leases") };
}
