import { scaleOf, formatScaled, type Chart } from "../../lib/chart.ts";
import type { Timestamp } from "../../lib/clock.ts";
import { formatDuration } from "../../lib/duration.ts";
import { redact } from "../../lib/secret.ts";
import { formatRunText } from "../../runbook/format-filled.ts";
import { formatWritten } from "../../runbook/formatting.ts";
import { remedyAt, plainPath } from "../../runbook/steps.ts";
import { chartsOf } from "../charts.ts";
import type { RunEvent } from "../engine/events.ts";
import { isHiddenEvent } from "../engine/rounds.ts";
import type { FinishedRun, OpenRun } from "../engine/run.ts";
import { shownState, shownStateText } from "../engine/sealed-outcome.ts";
import { renderMarkdown, fenced } from "./render-markdown.ts";
import type { ExportFile } from "./export-file.ts";
import type { Impact, Window } from "./impact.ts";
import { line, marks, table, time, timelineRow } from "./markdown.ts";
import type { Report } from "./format-1/record.ts";

type PostmortemFacts = {
  readonly run: OpenRun | FinishedRun;
  readonly file: ExportFile;
  /** One for each entry of the report's timeline. */
  readonly events: readonly RunEvent[];
  /** When the alert that led to the run began to fire; undefined without one. */
  readonly alertAt: Timestamp | undefined;
  readonly impact: Impact;
};

/** An incident begins before its alert fires, and the cluster may need a moment after the run. */
export function windowOf(run: OpenRun | FinishedRun, alertAt: Timestamp | undefined, now: Timestamp): Window {
  const end = run.status === "finished" ? run.finishedAt : now;
  return { from: Math.min(run.startedAt, alertAt ?? run.startedAt) - 15 * 60_000, to: Math.min(now, end + 5 * 60_000) };
}

/** A draft for people to finish: it has what was recorded and measured, and guesses no cause. */
export function draftPostmortem(facts: PostmortemFacts): string {
  const { run, file, impact } = facts;
  const { report } = file;
  const parts = [
    `# Post-mortem (draft): ${line(report.runbook.title)}, ${line(report.cluster)}, ${time(report.startedAt).slice(0, 10)}`,
    ...marks(report),
    ...(file.verification.whole
      ? []
      : ["**The stored timeline was changed after it was written. Do not rely on it.**"]),
    "## Summary",
    summary(facts),
    renderMarkdown(formatRunText(run, redact(shownStateText(run)))),
    "## Impact",
    `From ${time(impact.from)} to ${time(impact.to)} UTC, as Prometheus recorded it:`,
    impactLines(impact),
    `The impact that the runbook expects of such an incident: ${renderMarkdown(formatWritten(report.runbook.impact))}`,
    ...chartSection(facts),
    "## Who decided what",
    entries(facts, (_event, { who }) => who !== undefined),
    "## Timeline",
    entries(facts, isMilestone),
    "## Left undone",
    leftUndone(report, run),
    "## For the team to write",
    [
      "What caused it?",
      "Why was it not noticed sooner?",
      "What went well, and where were we lucky?",
      "What will change, who does it, and by when?",
    ]
      .map((question) => `- [ ] ${question}`)
      .join("\n"),
    `The full record is \`sealwatch run export ${report.id}\`. The head of its chain is ${file.head}.`,
  ];
  return `${parts.join("\n\n")}\n`;
}

function summary({ run, file: { report }, alertAt }: PostmortemFacts): string {
  const { startedAt, startedBy, tookMs, runbook } = report;
  const alert =
    alertAt === undefined
      ? ""
      : `The alert began to fire at ${time(alertAt)} UTC, ${formatDuration(startedAt - alertAt)} before the run. `;
  const end =
    tookMs === undefined
      ? "**It is still open:**"
      : `It ended after ${formatDuration(tookMs)} as **${shownState(run)}**:`;
  return `${alert}${line(startedBy)} started the runbook \`${runbook.id}\` at ${time(startedAt)} UTC. ${end}`;
}

function impactLines({ withoutLeader: leader, failedRequests: requests }: Impact): string {
  const gap =
    typeof leader !== "string" && leader.unmeasuredMs > 0
      ? ` For another ${formatDuration(leader.unmeasuredMs)} there is no sample.`
      : "";
  const without =
    typeof leader === "string"
      ? `not known, because ${line(leader)}.`
      : `${leader.ms === 0 ? "none was seen" : `about ${Math.round(leader.ms / 1000)} s`}. This counts the scrapes in which no node reported that it was active; a shorter gap may fall between two.${gap}`;
  const failed =
    typeof requests === "string"
      ? `not known, because ${line(requests)}.`
      : `at least ${requests.failed} of ${requests.all} were answered with a server error. What a sealed or stopped node refused is not counted.`;
  return `- **Time without a leader:** ${without}\n- **Failed requests:** ${failed}`;
}

function chartSection({ run, impact }: PostmortemFacts): readonly string[] {
  const ofSteps = run.steps.flatMap(({ id }) => chartsOf(run, id));
  const renderedCharts = [
    ...impact.charts.flatMap((chart) => textChart(chart, impact)),
    ...ofSteps.flatMap((chart) => textChart(chart)),
  ];
  if (renderedCharts.length === 0) return [];
  return [
    "## Charts",
    "A bar shows the most unusual value of its time, and a gap that nothing is known.",
    fenced(redact(renderedCharts.join("\n\n"))),
  ];
}

const BARS = "▁▂▃▄▅▆▇█";
const COLUMNS = 60;

/** Text, so that the draft is one file that looks the same in Slack, in a wiki and in a terminal. */
function textChart({ title, unit, series }: Chart, window?: Window): readonly string[] {
  return series.flatMap(({ name, points: all }) => {
    const points = all.filter(([, value]) => Number.isFinite(value));
    const values = points.map(([, value]) => value).toSorted((left, right) => left - right);
    const [least, usual = 0, most = 0] = [values[0], values[values.length >> 1], values.at(-1)];
    if (least === undefined) return [];
    const { from, to } = window ?? { from: points[0]?.[0] ?? 0, to: points.at(-1)?.[0] ?? 0 };
    const columns = Map.groupBy(points, ([at]) =>
      Math.min(COLUMNS - 1, Math.floor((COLUMNS * (at - from)) / (to - from || 1))),
    );
    const floor = Math.min(0, least);
    const bars = Array.from({ length: COLUMNS }, (_, column) => {
      const [value] = (columns.get(column) ?? [])
        .map(([, each]) => each)
        .toSorted((left, right) => Math.abs(right - usual) - Math.abs(left - usual));
      return value === undefined ? " " : BARS[Math.round(((BARS.length - 1) * (value - floor)) / (most - floor || 1))];
    });
    const scale = scaleOf(values, unit);
    const range = [...new Set([least, most].map((value) => formatScaled(value, scale)))].join(" to ");
    const axis =
      time(from)
        .slice(11)
        .padEnd(COLUMNS - 8) + time(to).slice(11);
    return `${name === title ? title : `${title}, ${name}`}: ${range}\n${bars.join("")}\n${axis}`;
  });
}

type Entry = Report["timeline"][number];

const MILESTONES: ReadonlySet<RunEvent["type"]> = new Set([
  "GateOpened",
  "GateExpired",
  "GateVoided",
  "StepAttempted",
  "OutcomeUnknown",
  "StepSucceeded",
  "StepFailed",
  "StepStuck",
  "StepHeld",
  "LockAwaited",
  "DriverChanged",
  "AlertNoted",
  "RunFinished",
] satisfies RunEvent["type"][]);

function isMilestone(event: RunEvent, { who }: Entry): boolean {
  return who !== undefined || MILESTONES.has(event.type) || "withdrawn" in event;
}

function entries({ run, file, events }: PostmortemFacts, isWanted: (event: RunEvent, entry: Entry) => boolean): string {
  const shown = events.filter((event) => !isHiddenEvent(run, event));
  const wanted = file.report.timeline.filter(
    (entry, index) => shown[index] !== undefined && isWanted(shown[index], entry),
  );
  return table(
    ["time (UTC)", "who", "what"],
    wanted.map((entry) => timelineRow(entry, run)),
  );
}

const REPLACE_NODES =
  "Replace the nodes that peers.json leaves out. Never start them with their old data: they may only rejoin empty.";

/** Leaves out what a resolved run's last reading of its recovery shows as done. */
function afterPeersJson({ steps, results }: PostmortemFacts["run"], isCutOff: boolean): readonly string[] {
  const last = isCutOff
    ? undefined
    : steps.map(({ id }) => results[id]).findLast((result) => result?.["needs_snapshot"] !== undefined);
  const hasSnapshot = last?.["needs_snapshot"] === false;
  return [
    ...(hasSnapshot ? [] : ["Take a snapshot once peers.json has restored a leader."]),
    ...(last?.["full_strength"] === true ? [] : [REPLACE_NODES]),
  ];
}

/**
 * Set once people were told to recover with peers.json. `replaced` has the work on nodes that they gave up before it,
 * such as bringing the lost ones back, which would now lose data.
 */
function peersRecovery(run: PostmortemFacts["run"]): { readonly replaced: ReadonlySet<string> } | undefined {
  const tasks = run.steps.filter(({ kind }) => kind === "manual");
  const index = tasks.findIndex(({ id, status }) => status === "done" && remedyAt(run, id) === "peers.json");
  if (index === -1) return undefined;
  return {
    replaced: new Set(
      tasks.slice(0, index).flatMap(({ id }) => (remedyAt(run, id) === undefined ? [] : plainPath(id))),
    ),
  };
}

/** A step that the runbook did not need is not undone. One that a person skipped, or that an early end cut off, is. */
function leftUndone({ steps, gates, state, alert }: Report, run: PostmortemFacts["run"]): string {
  const recovery = peersRecovery(run);
  const isCutOff = state !== "resolved" && state !== "planned";
  const unreached = steps.filter(
    ({ status, kind }) => isCutOff && status === "pending" && (kind === "do" || kind === "manual"),
  );
  const items = [
    ...(shownState(run) === "sealed" ? [`Reopen ${run.cluster}: it was left sealed.`] : []),
    ...(recovery === undefined ? [] : afterPeersJson(run, isCutOff)),
    ...steps
      // A later round may have made up for it.
      .filter((step) => steps.findLast(({ id, title }) => id === step.id && title === step.title) === step)
      .filter(
        (step, index, all) =>
          recovery?.replaced.has(step.id) !== true ||
          all.slice(0, index).some(({ id, status }) => status === "done" && remedyAt(run, id) === "peers.json"),
      )
      .filter(
        ({ status, by }) => status === "failed" || status === "running" || (status === "skipped" && by !== undefined),
      )
      .map(
        ({ title, status, text }) =>
          `${title}: ${text ?? (status === "running" ? "started, but not finished" : status)}`,
      ),
    ...gates
      .filter(({ outcome }) => outcome === "rejected" || outcome === "expired")
      .map(({ call, outcome }) => `The gate for this call was ${outcome}: ${call}`),
    ...unreached.map(({ title }) => `Not reached, and perhaps not needed: ${title}`),
    ...(alert === "firing" ? ["The run has not heard that its alert is resolved."] : []),
  ];
  return items.length === 0
    ? "The run recorded nothing as skipped, failed or interrupted."
    : items.map((item) => `- [ ] ${line(item)}`).join("\n");
}
