import type { Timestamp } from "../lib/clock.ts";
import { endOf, MAX_POLL_GAP_MS, STORE_EVERY_MS, type History } from "./history.ts";
import type { ConditionPeriod, Period } from "./incident.ts";

/** The time of the last poll if the cluster is not watched any more; undefined while it is. */
export function watchedUntil(seenAt: Timestamp, now: Timestamp): Timestamp | undefined {
  return now - seenAt > MAX_POLL_GAP_MS + STORE_EVERY_MS ? seenAt : undefined;
}

/** Fills the gaps between the recorded conditions with Unknown, so that the result covers all time. */
export function completeConditions({ conditions, seenAt }: History, now: Timestamp): readonly ConditionPeriod[] {
  const starts: ConditionPeriod[] = [{ from: 0, condition: "Unknown" }];
  const begin = (period: ConditionPeriod): void => {
    while ((starts.at(-1)?.from ?? -Infinity) >= period.from) starts.pop();
    if (starts.at(-1)?.condition !== period.condition) starts.push(period);
  };
  for (const { from, to = watchedUntil(seenAt, now), ...state } of conditions) {
    begin({ from, ...state });
    // A condition that only one poll saw lasts 1 ms, so that it is not dropped.
    if (to !== undefined) begin({ from: Math.max(to, from + 1), condition: "Unknown" });
  }
  return starts.map((period, index) => ({ ...period, to: starts[index + 1]?.from }));
}

/**
 * The conditions within the period, clipped to it. This function and the ones below need conditions that are in order
 * and do not overlap.
 */
export function conditionsDuring(conditions: readonly ConditionPeriod[], period: Period): readonly ConditionPeriod[] {
  return conditions
    .slice(indexAt(conditions, period.from), indexAt(conditions, endOf(period)) + 1)
    .filter((each) => each.from < endOf(period) || each.from === period.from)
    .map((each) => ({
      ...each,
      from: Math.max(each.from, period.from),
      to: endOf(each) < endOf(period) ? each.to : period.to,
    }));
}

/** The first time at or after `since` at which the cluster was Healthy or Degraded; Infinity if there is none. */
export function firstSeenUp(conditions: readonly ConditionPeriod[], since: Timestamp): Timestamp {
  const up = conditions
    .slice(indexAt(conditions, since))
    .find(({ condition }) => condition === "Healthy" || condition === "Degraded");
  return Math.max(since, up?.from ?? Infinity);
}

/**
 * The index of the first period that has not ended by `at`. It is a binary search, because it runs for every incident.
 */
function indexAt(periods: readonly Period[], at: Timestamp): number {
  let [low, high] = [0, periods.length];
  while (low < high) {
    const middle = (low + high) >> 1;
    if ((periods[middle]?.to ?? Infinity) > at) high = middle;
    else low = middle + 1;
  }
  return low;
}
