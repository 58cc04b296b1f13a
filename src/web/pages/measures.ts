import type { BackupFacts } from "../../diagnosis/backup-view.ts";
import { VITAL_STEP_MS, type Vital } from "../../exporter/vitals.ts";
import { scaleOf, formatScaled } from "../../lib/chart.ts";
import type { TimedChart } from "../../lib/chart/fit-chart.ts";
import type { Timestamp } from "../../lib/clock.ts";
import { html, type Html } from "../../lib/html.ts";
import { chartsOf } from "../../runs/charts.ts";
import type { FinishedRun, OpenRun } from "../../runs/engine/run.ts";
import type { Measures } from "../sources.ts";
import { chartFigure, smallChart } from "./chart.ts";
import { clockTag, formatRelativeTime, inline, type Reader } from "./text.ts";

/** A cluster's numbers with their last hours, and its backups. */
export function measuresPanel({ vitals, backups }: Measures, reader: Reader): Html {
  const times = vitals.flatMap(({ at, value }) => (value === undefined || at === undefined ? [] : [at]));
  return html`<ul class="tiles">${vitals.map((vital) => tile(vital, reader))}</ul>
    ${times.length > 0 && html`<p class="soft">Measured at ${clockTag(Math.min(...times), reader.now)}.</p>`}
    <h3>Backups</h3>
    ${backups.length === 0 ? html`<p class="soft">Not watched: no backup destination is configured.</p>` : html`<ul class="rows">${backups.map((backup) => backupRow(backup, reader))}</ul>`}`;
}

function tile(vital: Vital, { now, mayRead }: Reader): Html {
  const { title, unit, value, why, points } = vital;
  const from = Math.min(now - 5 * VITAL_STEP_MS, points[0]?.[0] ?? now);
  const shown =
    value === undefined
      ? "not known"
      : unit === "time"
        ? formatRelativeTime(value, now)
        : formatScaled(value, scaleOf([value], unit));
  return html`<li ${mayRead && why !== undefined && html`title="${why}"`}><span class="soft">${title}</span><b>${shown}</b>${smallChart(chartOf(vital, { from, to: now, marks: [] }))}</li>`;
}

function chartOf(
  { title, unit, points }: Vital,
  frame: Required<Pick<TimedChart, "from" | "to" | "marks">>,
): TimedChart {
  const inside = points.filter(([at]) => at + VITAL_STEP_MS > frame.from && at <= frame.to);
  return { ...frame, title, unit, stepMs: VITAL_STEP_MS, series: [{ name: title, points: inside }] };
}

/** The same labels as in Slack. */
const STATES = {
  fresh: ["ok", "fresh"],
  stale: ["bad", "too old"],
  missing: ["bad", "none"],
  unknown: ["idle", "not known"],
} as const;

function backupRow(backup: BackupFacts, { now, mayRead }: Reader): Html {
  const { name, state, newest, why, verified, broken, drill, report } = backup;
  const isJobFailing = report?.trouble !== undefined || broken?.isUnfinished === false;
  const [tone, label] = state === "fresh" && isJobFailing ? ["warn", "fresh so far"] : STATES[state];
  const notes = [why, verified, broken?.text, report?.trouble].filter((note) => note !== undefined);
  return html`<li><div class="row"><b>${name}</b><span class="chip ${tone}">${label}</span>${drill?.isTrouble === true && html`<span class="chip warn">drill</span>`}
      <span class="grow soft">${newest !== undefined && `newest ${formatRelativeTime(newest.at, now)}`}</span></div>
    ${mayRead && [...notes, ...(drill === undefined ? [] : [drill.text])].map((note) => html`<div class="soft">${inline(note)}</div>`)}</li>`;
}

/** How much of the time before and after a run its charts show. */
const AROUND_MS = 15 * 60_000;

/** The newest charts of a run's steps; a loop can make many. */
const MAX_CHARTS = 6;

/** What the run's steps have measured, and the cluster's numbers around the run while this process remembers them. */
export function runCharts(run: OpenRun | FinishedRun, vitals: readonly Vital[], now: Timestamp): Html | undefined {
  const end = run.status === "finished" ? run.finishedAt : now;
  const marks = [
    { at: run.startedAt, label: "run started" },
    ...(run.status === "finished" ? [{ at: end, label: "ended" }] : []),
  ];
  const frame = { from: run.startedAt - AROUND_MS, to: Math.min(now, end + AROUND_MS), marks };
  const charts = [
    ...run.steps.flatMap(({ id }) => chartsOf(run, id)).slice(-MAX_CHARTS),
    ...vitals.map((vital) => chartOf(vital, frame)),
  ];
  const figures = charts.map(chartFigure).filter((figure) => figure !== undefined);
  return figures.length === 0
    ? undefined
    : html`<section><h2>Charts</h2><div class="charts">${figures}</div></section>`;
}
