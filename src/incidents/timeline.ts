import type { Timestamp } from "../lib/clock.ts";
import { shortList } from "../lib/short-list.ts";
import { firstClause } from "./derive-incidents.ts";
import { QUIET_MS } from "./find-spans.ts";
import { LEAD_TIME_MS } from "./history.ts";
import type { AlertPeriod, ClusterEvent, ConditionPeriod, Incident, TimelineEntry } from "./incident.ts";

type TimelineSources = {
  /** The cluster's, over all time. */
  readonly events: readonly ClusterEvent[];
  readonly conditions: readonly ConditionPeriod[];
  /** The entries of its runs and notes. */
  readonly ofPeople: readonly TimelineEntry[];
  /** The end of the incident before, whose events are not this one's. */
  readonly previousEnd: Timestamp;
};

export function buildTimeline(
  incident: Incident,
  { events, conditions, ofPeople, previousEnd }: TimelineSources,
): readonly TimelineEntry[] {
  const { cluster, startedAt, endedAt = Infinity, problems, alerts } = incident;
  const from = Math.max(startedAt - LEAD_TIME_MS, previousEnd + 1);
  const observed: readonly TimelineEntry[] = [
    ...events.map(({ at, kind, text }) => ({ at, kind, text })),
    ...problems.map((each) => ({ at: each.from, kind: "problem" as const, text: firstClause(each.says) })),
    ...conditions
      .filter((each) => each.from >= startedAt && each.from <= endedAt)
      .map(({ from: at, condition }) => ({
        at,
        kind: "condition" as const,
        text: condition === "Unknown" ? `The state of ${cluster} is Unknown.` : `${cluster} is ${condition}.`,
      })),
  ];
  return [
    ...observed.filter(({ at }) => at >= from && at <= endedAt + QUIET_MS),
    ...alertEntries(alerts, "from"),
    ...alertEntries(alerts, "to"),
    ...ofPeople,
  ].toSorted((left, right) => left.at - right.at);
}

/** One entry for the nodes on which an alert changed at the same time. */
function alertEntries(alerts: readonly AlertPeriod[], edge: "from" | "to"): readonly TimelineEntry[] {
  return [...Map.groupBy(alerts, (each) => `${each[edge]} ${each.name}`).values()].flatMap((group) => {
    const at = group[0]?.[edge];
    if (at === undefined) return [];
    const nodes = shortList(group.flatMap(({ node }) => node ?? []));
    const text = `${group[0]?.name} ${edge === "from" ? "fired" : "ended"}${nodes && ` for ${nodes}`}.`;
    return [{ at, kind: "alert" as const, text }];
  });
}
