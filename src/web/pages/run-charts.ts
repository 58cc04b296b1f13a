import { FOLLOWER_LAG } from "../../diagnosis/evaluation/limits.ts";
import { VITAL_STEP_MS, type Vital } from "../../exporter/vitals.ts";
import type { TimedChart } from "../../lib/chart/fit-chart.ts";
import type { Timestamp } from "../../lib/clock.ts";
import { html, type Html } from "../../lib/html.ts";
import { chartsOf, resultsOfChecks } from "../../runs/charts.ts";
import type { AnyRun } from "../../runs/screen/remarks.ts";
import { chartFigure } from "./chart.ts";
import { vitalChart } from "./measures.ts";

/** How much of the time before and after a run its charts show. */
const AROUND_MS = 15 * 60_000;

/** The newest charts of a run's steps; a loop can make many. */
const MAX_CHARTS = 6;

type Subject = Vital["name"];

/** A step's chart with one of these units shows the same subject as the cluster measurement that the unit maps to. */
const SUBJECT_OF_UNIT: ReadonlyMap<string, Subject> = new Map([
  ["s", "latency"],
  ["ms", "latency"],
  ["leases", "leases"],
  ["entries", "lag"],
] as const);

const LEASE_CHECKS = ["vault.leases", "vault.leases-count", "vault.lease-culprits", "vault.irrevocable-leases"];

/** `others` are the charts of steps that are not relevant to the fault. */
export type RunCharts = { readonly relevant: readonly TimedChart[]; readonly others: readonly TimedChart[] };

/**
 * The charts that are relevant to the run's fault. For each subject, these are the charts of the run's own steps.
 * Without those, they show the cluster's measurements around the run, as long as this process still has them.
 */
export function selectCharts(run: AnyRun, vitals: readonly Vital[], now: Timestamp): RunCharts {
  const subjects = subjectsOf(run, vitals);
  const ofSteps = latestOfEachTitle(run.steps.flatMap(({ id }) => chartsOf(run, id))).slice(-MAX_CHARTS);
  // A latency measurement also charts the leases, in case they are the cause.
  const isAside = ({ unit }: TimedChart): boolean =>
    SUBJECT_OF_UNIT.get(unit) === "leases" && subjects.has("latency") && !subjects.has("leases");
  const charted = new Set(ofSteps.map(({ unit }) => SUBJECT_OF_UNIT.get(unit)));
  const ofCluster = vitals
    .filter(({ name, points }) => subjects.has(name) && !charted.has(name) && points.length > 1)
    .map((vital) => vitalChart(vital, frameOf(run, now)));
  return { relevant: [...ofSteps.filter((chart) => !isAside(chart)), ...ofCluster], others: ofSteps.filter(isAside) };
}

function latestOfEachTitle(charts: readonly TimedChart[]): readonly TimedChart[] {
  return charts.filter((chart) => charts.findLast(({ title }) => title === chart.title) === chart);
}

/** The subjects that the run has checked, and those that were unusual while it ran. */
function subjectsOf(run: AnyRun, vitals: readonly Vital[]): ReadonlySet<Subject> {
  const end = run.status === "finished" ? run.finishedAt : Infinity;
  const valuesOf = (subject: Subject, before: number): readonly number[] =>
    (vitals.find(({ name }) => name === subject)?.points ?? [])
      .filter(([at]) => at + VITAL_STEP_MS > run.startedAt - before && at <= end)
      .map(([, value]) => value);
  const measurements = resultsOfChecks(run, ["vault.latency"]);
  const bears: Readonly<Partial<Record<Subject, boolean>>> = {
    margin: Math.min(...valuesOf("margin", 0)) < Math.max(...valuesOf("margin", AROUND_MS)),
    // This is autopilot's lag, which is a few seconds old. Under load, even a healthy standby is hundreds of entries
    // behind.
    lag: Math.max(...valuesOf("lag", 0)) > FOLLOWER_LAG.alert,
    latency: measurements.length > 0,
    leases: resultsOfChecks(run, LEASE_CHECKS).length > 0 || measurements.some(({ cause }) => cause === "leases"),
  };
  return new Set(vitals.map(({ name }) => name).filter((name) => bears[name]));
}

function frameOf(run: AnyRun, now: Timestamp): Required<Pick<TimedChart, "from" | "to" | "marks">> {
  const end = run.status === "finished" ? run.finishedAt : now;
  const marks = [
    { at: run.startedAt, label: "run started" },
    ...(run.status === "finished" ? [{ at: end, label: "ended" }] : []),
  ];
  return { from: run.startedAt - AROUND_MS, to: Math.min(now, end + AROUND_MS), marks };
}

/** Undefined if no chart has a value. */
export function chartsPanel(title: string, charts: readonly TimedChart[]): Html | undefined {
  const figures = charts.map(chartFigure).filter((figure) => figure !== undefined);
  return figures.length === 0
    ? undefined
    : html`<section><h2>${title}</h2><div class="charts">${figures}</div></section>`;
}
