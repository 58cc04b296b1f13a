import { isAcuteRunbook, isDiagnosedAlert } from "../diagnosis/evaluation/acute.ts";
import { CONFIRMED_MS } from "../diagnosis/evaluation/urgency.ts";
import type { Timestamp } from "../lib/clock.ts";
import { REOPEN_RUNBOOK } from "../runs/engine/sealed-outcome.ts";
import type { ListedRun } from "../runs/runner/ports.ts";
import { firstSeenUp } from "./conditions.ts";
import { DAY_MS, endOf, type History, type RecordedAlert, type RecordedProblem } from "./history.ts";
import type { Period } from "./incident.ts";

/** A sign that comes sooner after the last one belongs to the same incident. */
export const QUIET_MS = 5 * 60_000;

/** A cluster's history with complete conditions, and its runs, oldest first, without drills and dry runs. */
export type ClusterRecord = Omit<History, "seenAt"> & { readonly runs: readonly ListedRun[] };

/** Whether that time has come. A derivation reads the clock only through this, so its caller knows how long it holds. */
export type HasPassed = (at: Timestamp) => boolean;

/** The time of a sign, or of several that belong together. */
export type Span = {
  readonly from: Timestamp;
  /** Infinity while it lasts. */
  readonly to: Timestamp;
  /** Until when a new sign joins it. */
  readonly joinsUntil: Timestamp;
  /** It is an incident by itself. */
  readonly isConfirmed: boolean;
};

/** People decide on a seal and its reopening, whatever the diagnosis says. Clients may be locked out until the run ends. */
const SEAL = "emergency-seal";

/** The times of a cluster's incidents, oldest first. */
export function findSpans(record: ClusterRecord, hasPassed: HasPassed): readonly Span[] {
  const signs = [
    ...record.problems.filter(({ isAcute }) => isAcute).map(problemSpan),
    ...record.alerts.filter(({ isAcute }) => isAcute).map((alert) => alertSpan(alert, record, hasPassed)),
    ...record.conditions.filter(({ condition }) => condition === "Down").map((down) => outageSpan(down, hasPassed)),
  ];
  const observed = joinSpans(signs);
  const ofRuns = record.runs.flatMap((run) => runSpan(run, record, spanAt(observed, run.summary.startedAt)) ?? []);
  return joinSpans([...signs, ...ofRuns]).filter(({ isConfirmed }) => isConfirmed);
}

/** The newest span to which something that began then belongs. */
export function spanAt(spans: readonly Span[], at: Timestamp): Span | undefined {
  return spans.findLast(({ from, to }) => from <= at && at <= to + QUIET_MS);
}

/** What people have lived with for a day does not swallow the next outage. */
function toSpan(from: Timestamp, to: Timestamp, joinsForMs = DAY_MS): Span {
  return { from, to, joinsUntil: Math.min(to + QUIET_MS, from + joinsForMs), isConfirmed: true };
}

/** An outage may pass through several problems, none of which lasts. */
function outageSpan(down: Period, hasPassed: HasPassed): Span {
  return { ...toSpan(down.from, endOf(down), Infinity), isConfirmed: isLasting(down, hasPassed) };
}

export function isLasting({ from, to }: Period, hasPassed: HasPassed): boolean {
  return to === undefined ? hasPassed(from + CONFIRMED_MS) : to - from >= CONFIRMED_MS;
}

function problemSpan(problem: RecordedProblem): Span {
  // One slow request a minute earlier is not the start of an outage.
  if (!problem.isConfirmed)
    return { from: problem.from, to: endOf(problem), joinsUntil: endOf(problem), isConfirmed: false };
  return toSpan(problem.from, endOf(problem), problem.lead === "down" ? Infinity : DAY_MS);
}

/** Alertmanager sends no end for an alert that it has silenced or inhibited, but it repeats one that still fires. */
function alertSpan(
  { name, from, to, reportedAt }: RecordedAlert,
  { conditions }: ClusterRecord,
  hasPassed: HasPassed,
): Span {
  const end = to ?? (hasPassed(reportedAt + 2 * DAY_MS) ? reportedAt : Infinity);
  return toSpan(from, isDiagnosedAlert(name) ? Math.min(end, firstSeenUp(conditions, from)) : end);
}

/** A run that nobody ends does not keep an observed incident open. Where nothing acute was observed, it may be the only sign. */
function runSpan(run: ListedRun, record: ClusterRecord, observed: Span | undefined): Span | undefined {
  const { runbook, startedAt, finishedAt = Infinity } = run.summary;
  if (runbook === SEAL || runbook === REOPEN_RUNBOOK) return sealSpan(run, record);
  if (observed !== undefined) return isAcuteRunbook(runbook) ? toSpan(observed.from, observed.to) : undefined;
  const healthy = record.conditions.find((each) => each.condition === "Healthy" && endOf(each) > startedAt);
  const to = Math.min(finishedAt, healthy?.from ?? Infinity);
  if (healthy !== undefined && healthy.from <= startedAt) return undefined;
  const warning = [...record.problems.filter(({ isConfirmed }) => isConfirmed), ...record.alerts].find(
    (each) =>
      each.runbook === runbook && each.from <= startedAt && startedAt <= Math.min(endOf(each), each.from + DAY_MS),
  );
  if (warning !== undefined) return toSpan(warning.from, endOf(warning));
  return isAcuteRunbook(runbook) ? toSpan(startedAt, to) : undefined;
}

/** A later reopening replaces a run that was left open. */
function sealSpan({ summary: { runbook, startedAt, finishedAt = Infinity } }: ListedRun, record: ClusterRecord): Span {
  const from = (runbook === REOPEN_RUNBOOK ? sealBefore(startedAt, record) : undefined) ?? startedAt;
  const next = record.runs.find(({ summary }) => summary.runbook === REOPEN_RUNBOOK && summary.startedAt > startedAt);
  return toSpan(from, Math.min(finishedAt, next?.summary.startedAt ?? Infinity), startedAt - from + DAY_MS);
}

/** When the seal that is being reopened began. No server may have watched meanwhile. */
function sealBefore(at: Timestamp, { runs, conditions }: ClusterRecord): Timestamp | undefined {
  const last = runs
    .map(({ summary }) => summary)
    .findLast(
      ({ runbook, state, startedAt }) =>
        startedAt < at && (runbook === SEAL || (runbook === REOPEN_RUNBOOK && state === "resolved")),
    );
  return last?.runbook === SEAL && firstSeenUp(conditions, (last.finishedAt ?? at) + QUIET_MS) >= at
    ? last.startedAt
    : undefined;
}

function joinSpans(spans: readonly Span[]): readonly Span[] {
  const joined: Span[] = [];
  for (const span of spans.toSorted((left, right) => left.from - right.from)) {
    const last = joined.at(-1);
    if (last === undefined || span.from > last.joinsUntil) joined.push(span);
    else
      joined[joined.length - 1] = {
        from: last.from,
        to: Math.max(last.to, span.to),
        joinsUntil: Math.max(last.joinsUntil, span.joinsUntil),
        isConfirmed: last.isConfirmed || span.isConfirmed,
      };
  }
  return joined;
}
