import { isAvailabilityProblem, isOutageProblem } from "../diagnosis/acute.ts";
import { SEALED_ON_PURPOSE } from "../diagnosis/intentional-seal.ts";
import type { Timestamp } from "../lib/clock.ts";
import { formatIsoTime, parseIsoTime } from "../lib/iso-time.ts";
import type { ListedRun } from "../runs/runner/ports.ts";
import { conditionsDuring, firstSeenUp } from "./conditions.ts";
import { findSpans, isLasting, QUIET_MS, spanAt, type ClusterRecord, type HasPassed, type Span } from "./find-spans.ts";
import { DAY_MS, endOf, type RecordedAlert } from "./history.ts";
import type { Incident, Period } from "./incident.ts";

/** A cluster's incidents, oldest first, with their log text. Each problem, alert and run is in at most one. */
export function deriveIncidents(cluster: string, record: ClusterRecord, hasPassed: HasPassed): readonly Incident[] {
  const spans = findSpans(record, hasPassed);
  // A warning just before, or the upgrade during which a node died.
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
      title: titleOf(cluster, own, hasPassed),
      worst: WORST_FIRST.find((worst) => own.conditions.some(({ condition }) => condition === worst)) ?? "Unknown",
      cause: own.problems.find(({ cause, from }) => cause !== undefined && from <= span.to)?.cause,
      conditions: own.conditions,
      problems: own.problems.map(({ from, to, name, node, mount, isCritical, says }) => ({
        from,
        to,
        name,
        node,
        mount,
        isCritical,
        says,
      })),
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

/** A warning that merely lasted at the same time is not what the incident is about, unless people worked on it. */
function isRelevant(
  { isAcute, runbook }: Pick<RecordedAlert, "isAcute" | "runbook">,
  { runs }: Pick<ClusterRecord, "runs">,
): boolean {
  return isAcute || runs.some(({ summary }) => summary.runbook === runbook);
}

/** The outage if there was one, otherwise what began it. */
function titleOf(cluster: string, { conditions, problems, alerts, runs }: ClusterRecord, hasPassed: HasPassed): string {
  const seal = problems.find(({ name }) => name === SEALED_ON_PURPOSE);
  if (seal !== undefined)
    return `${seal.node === undefined ? "" : `${seal.node} of `}${cluster} was sealed on purpose.`;
  const relevant = problems.filter((each) => isRelevant(each, { runs }));
  const confirmed = relevant.filter(({ isConfirmed }) => isConfirmed);
  const wasDown = conditions.some((each) => each.condition === "Down" && isLasting(each, hasPassed));
  const problem =
    [...confirmed, ...relevant].find(({ name }) => wasDown && isOutageProblem(name)) ??
    [...confirmed, ...relevant].find(({ lead }) => lead) ??
    relevant[0];
  if (problem !== undefined) return firstClause(problem.says);
  const alert = alerts.find((each) => isRelevant(each, { runs }));
  if (alert !== undefined) return `${alert.name} fired for ${cluster}.`;
  return runs[0] === undefined
    ? `${cluster} was Down.`
    : `The runbook ${runs[0].summary.runbook} was started on ${cluster}.`;
}

/** A problem's sentence without its explanation. */
export function firstClause(says: string): string {
  return says.replace(/[:.] .*$/su, ".");
}
