import { isAvailabilityProblem } from "../diagnosis/evaluation/acute.ts";
import type { Timestamp } from "../lib/clock.ts";
import { formatIsoTime, parseIsoTime } from "../lib/iso-time.ts";
import type { ListedRun } from "../runs/runner/ports.ts";
import { conditionsDuring, firstSeenUp } from "./conditions.ts";
import { findSpans, isLasting, QUIET_MS, spanAt, type ClusterRecord, type HasPassed, type Span } from "./find-spans.ts";
import { causeOf, headlineOf, isRelevant } from "./headline.ts";
import { DAY_MS, endOf, type RecordedProblem } from "./history.ts";
import type { Incident, Period, ProblemPeriod } from "./incident.ts";

/** A cluster's incidents, oldest first, with their log text. Each problem, alert and run is in at most one. */
export function deriveIncidents(cluster: string, record: ClusterRecord, hasPassed: HasPassed): readonly Incident[] {
  const spans = findSpans(record, hasPassed);
  // A period also belongs to an incident that begins during it, within `leadMs` of its start. Examples are a warning
  // just before the incident, and an upgrade run during which a node died.
  const spanOf = (period: Period, leadMs: number): Span | undefined =>
    spanAt(spans, period.from) ??
    spans.find(({ from }) => from > period.from && from <= Math.min(endOf(period), period.from + leadMs));
  const problems = Map.groupBy(
    record.problems.filter(
      (each) => each.isConfirmed || isLasting(each, hasPassed) || isAvailabilityProblem(each.name),
    ),
    (each) => spanOf(each, QUIET_MS),
  );
  const alerts = Map.groupBy(record.alerts, (each) => spanOf(each, QUIET_MS));
  const runs = Map.groupBy(record.runs, (run) => spanOf(periodOf(run), DAY_MS));
  return spans.map((span) => {
    const endedAt = span.to === Infinity ? undefined : span.to;
    const own: ClusterRecord = {
      conditions: conditionsDuring(record.conditions, { from: span.from, to: endedAt }),
      problems: (problems.get(span) ?? []).toSorted((left, right) => left.from - right.from),
      alerts: alerts.get(span) ?? [],
      runs: runs.get(span) ?? [],
    };
    return {
      id: `${cluster}-${formatIsoTime(span.from).replaceAll(/[-:]/gu, "")}`,
      cluster,
      startedAt: span.from,
      endedAt,
      state: stateOf(span, record, hasPassed),
      ...headlineOf(cluster, own, hasPassed),
      worst: WORST_FIRST.find((worst) => own.conditions.some(({ condition }) => condition === worst)) ?? "Unknown",
      conditions: own.conditions,
      problems: own.problems.map((problem) => toProblemPeriod(problem, own)),
      alerts: own.alerts.map(({ from, to, name, node, group, ...sign }) => ({
        from,
        to,
        name,
        node,
        group,
        isRelated: isRelevant(sign, own),
      })),
      runs: own.runs,
    };
  });
}

function toProblemPeriod(problem: RecordedProblem, own: ClusterRecord): ProblemPeriod {
  const { from, to, name, node, mount, isCritical, isUnchecked, says, reason } = problem;
  return {
    from,
    to,
    name,
    node,
    mount,
    isCritical,
    isUnchecked,
    says,
    cause: causeOf(problem),
    reason,
    isRelated: isRelevant(problem, own),
  };
}

const WORST_FIRST = ["Down", "Degraded", "Unknown", "Healthy"] as const;

/** Undefined if it is not an incident's id. */
export function parseIncidentId(id: string): { readonly cluster: string; readonly at: Timestamp } | undefined {
  const [, cluster, time = ""] = /^(.+)-(\d{8}T\d{6}Z)$/iu.exec(id.trim()) ?? [];
  const at = parseIsoTime(time.toUpperCase().replace(/^(....)(..)(.....)(..)/u, "$1-$2-$3:$4:"));
  return cluster === undefined || at === undefined ? undefined : { cluster, at };
}

function periodOf({ summary }: ListedRun): Period {
  return { from: summary.startedAt, to: summary.finishedAt };
}

function stateOf({ to }: Span, { conditions }: ClusterRecord, hasPassed: HasPassed): Incident["state"] {
  if (to === Infinity) return "open";
  if (firstSeenUp(conditions, to) > to + QUIET_MS) return "unconfirmed";
  return hasPassed(to + QUIET_MS) ? "resolved" : "monitoring";
}
