import type { Timestamp } from "../lib/clock.ts";
import { conditionsDuring } from "./conditions.ts";
import { QUIET_MS } from "./find-spans.ts";
import { endOf, LEAD_TIME_MS, type EventLog } from "./history.ts";
import type { ConditionPeriod, Course, Incident, NodeCourse, NodePeriod, Period, TimelineEntry } from "./incident.ts";
import { formatTotal } from "./listing.ts";

type CourseSources = {
  /** The cluster's conditions over all time. */
  readonly conditions: readonly ConditionPeriod[];
  readonly states: EventLog["states"];
  /** The time of the last poll, if the cluster is not watched any more. */
  readonly watchedUntil: Timestamp | undefined;
  readonly timeline: readonly TimelineEntry[];
  readonly now: Timestamp;
};

const MIN_MARGIN_MS = 20_000;

/** A change this long before an incident may have caused it. */
export const JUST_BEFORE_MS = 120_000;

/** The result has no nodes if the incident is older than the recorded node states. */
export function courseOf(incident: Incident, sources: CourseSources): Course {
  const range = rangeOf(incident, sources);
  const nodes = sources.states
    .map(({ node, changes }) => ({ name: node, periods: periodsOf(changes, range, sources.watchedUntil) }))
    .filter(({ name, periods }) => periods.some(({ state }) => state !== "unknown") || isNamed(incident, name))
    .toSorted((left, right) => left.name.localeCompare(right.name, "en", { numeric: true }));
  return { ...range, conditions: conditionsDuring(sources.conditions, range), nodes };
}

function isNamed({ problems }: Incident, name: string): boolean {
  return problems.some(({ node }) => node === name);
}

/** The time range to show: the incident, the changes just before it, what its runs did just after it, and a margin. */
function rangeOf({ startedAt, endedAt }: Incident, { timeline, now }: CourseSources): Pick<Course, "from" | "to"> {
  const end = endedAt ?? now;
  const near = timeline
    .filter(({ at, runId }) => at > startedAt - JUST_BEFORE_MS && at <= end + (runId === undefined ? 0 : QUIET_MS))
    .map(({ at }) => at);
  const [from, to] = [Math.min(startedAt, ...near), Math.max(end, ...near)];
  const margin = Math.min(LEAD_TIME_MS, Math.max(MIN_MARGIN_MS, Math.round((to - from) / 15)));
  return { from: from - margin, to: Math.max(startedAt + 1, Math.min(now, to + margin)) };
}

/** A node's states over the whole range. Any time without a record gets the state `unknown`. */
function periodsOf(
  changes: EventLog["states"][number]["changes"],
  range: Pick<Course, "from" | "to">,
  watchedUntil: Timestamp | undefined,
): readonly NodePeriod[] {
  const unknownFrom = (at: Timestamp) => ({ at, state: "unknown" as const });
  const end = watchedUntil === undefined ? [] : [unknownFrom(Math.max(watchedUntil, changes.at(-1)?.at ?? 0))];
  return [unknownFrom(-Infinity), ...changes, ...end]
    .filter(({ state }, index, all) => state !== all[index - 1]?.state)
    .map(({ at, state }, index, all) => ({
      from: Math.max(at, range.from),
      to: Math.min(all[index + 1]?.at ?? Infinity, range.to),
      state,
    }))
    .filter(({ from, to }) => from < to);
}

/** The same labels that `sealwatch status` uses. */
export const NODE_STATE_LABELS: Readonly<Record<NodePeriod["state"], string>> = {
  active: "active",
  standby: "standby",
  unsealed: "unsealed",
  sealed: "sealed",
  uninitialized: "uninitialized",
  removed: "removed",
  foreign: "in another cluster",
  stopped: "not listening",
  "timed-out": "timed out",
  unreachable: "unreachable",
  unknown: "unknown",
};

export function isServing({ state }: NodePeriod): boolean {
  return state === "active" || state === "standby" || state === "unsealed";
}

/** How long a node was in each state in which it did not serve, such as "sealed 40s", in order of their beginning. */
export function describeDowntime({ periods }: NodeCourse, during: Period): readonly string[] {
  const clipped = periods
    .map((each) => ({ ...each, from: Math.max(each.from, during.from), to: Math.min(each.to, endOf(during)) }))
    .filter((each) => each.from < each.to && !isServing(each));
  return [...Map.groupBy(clipped, ({ state }) => state)].map(
    ([state, own]) => `${NODE_STATE_LABELS[state]} ${formatTotal(own, 0)}`,
  );
}
