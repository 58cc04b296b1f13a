import type { Vital } from "../../exporter/vitals.ts";
import type { Timestamp } from "../../lib/clock.ts";
import { formatDuration } from "../../lib/duration.ts";
import { html, type Html, type Page } from "../../lib/html.ts";
import { formatRunText } from "../../runbook/format-filled.ts";
import type { FormattedText } from "../../runbook/formatting.ts";
import { briefingOf } from "../../runs/engine/briefing.ts";
import { shownText } from "../../runs/engine/failure-summary.ts";
import { listedSteps } from "../../runs/engine/finish.ts";
import { viewProgramOutput, type ProgramOutputView } from "../../runs/engine/program-output.ts";
import { showValue } from "../../runs/engine/program.ts";
import type { Evidence, FinishedRun, GateRecord, OpenRun, Origin, StepRecord } from "../../runs/engine/run.ts";
import { shownState } from "../../runs/engine/sealed-outcome.ts";
import type { Shortage } from "../../runs/engine/approver-shortage.ts";
import { writtenNotes } from "../../runs/screen/catch-up.ts";
import { stepDepth, stepPosition } from "../../runs/engine/step-position.ts";
import { viewRun, type RunView } from "../../runs/engine/view.ts";
import { allVotes } from "../../runs/engine/vote-expiry.ts";
import type { LoadedRun } from "../../runs/runner/ports.ts";
import { lastingText, isWarning, toneOf, type AnyRun } from "../../runs/screen/remarks.ts";
import { bannersOf, screenOf } from "../../runs/screen/screen.ts";
import { catchUpPanel, type CatchUpContext } from "./catch-up.ts";
import { runCharts } from "./measures.ts";
import { runChip, runTarget } from "./run-list.ts";
import { offerLinks, remarkList, statusPanel, TONE_MARKS } from "./run-screen.ts";
import { waitPanels, type FormatStepText } from "./run-waits.ts";
import { inline, clockTag, formatRelativeTime, prose, templateText, timeTag } from "./text.ts";
import { assignWarning, shortageBanner } from "./too-few-approvers.ts";

type RunPageContext = CatchUpContext & {
  /** The person wanted to start it, and was led here instead. */
  readonly wasOpen?: boolean;
  readonly slackUrl: string | undefined;
  readonly shortage?: Shortage | undefined;
  /** Those of the run's cluster. */
  readonly vitals: readonly Vital[];
};

/** First what the run waits for and from whom, then its steps and timeline. Updates itself while the run is open. */
export function runPage(loaded: LoadedRun, context: RunPageContext): Page {
  const { run } = loaded;
  const { now, refusal, wasOpen, slackUrl, shortage } = context;
  const view = viewRun(run);
  const screen = screenOf(run, context);
  // At a gate only warnings may push Approve down.
  const { above = [], below = [] } = Object.groupBy(screen.remarks, (step) =>
    view.gate === undefined || step.status !== "done" || isWarning(run, step) ? "above" : "below",
  );
  const said: FormatStepText = (text, step = view.currentStep) => formatRunText(run, text, step);
  const body = html`<h1>${view.title}</h1>
    <p class="soft">${runTarget(run)} · run <code>${run.id}</code> · in charge: <b>${view.assignee}</b>${incidentLink(run)}${slackUrl !== undefined && html` · <a href="${slackUrl}" rel="noreferrer">Open in Slack</a>`}</p>
    ${refusalNotice(run, context)}
    ${wasOpen === true && html`<p class="banner warn">This run was open already, so no second one was started.</p>`}
    ${runBanners(run)}
    ${shortage !== undefined && shortageBanner(run.id, shortage, context)}
    ${catchUpPanel(run, context)}
    ${statusPanel(run, screen)}
    ${remarkList(run, above)}
    ${offerLinks(run, screen, context.actor)}
    ${run.status === "open" ? waitPanels(run, context, said) : html`<p><a class="button go" href="/runs/${encodeURIComponent(run.id)}/postmortem.md">Draft the post-mortem</a></p>`}
    ${run.status === "open" && latestNote(run)}
    ${remarkList(run, below)}
    ${runCharts(run, context.vitals, now)}
    <details id="trace" class="choice"><summary id="trace-summary">Details: every step, the timeline and the export</summary>
    ${facts(loaded)}
    <section><h2>Steps</h2><ol class="rows steps">${listedSteps(run).map((step) => stepRow(run, titled(step, run), view, said))}</ol></section>
    <section><h2>Timeline</h2>${timeline(run)}</section>
    ${evidencePanel(run.evidence, run.startedAt)}
    ${chain(loaded)}</details>`;
  return {
    title: `${shownState(run)}: ${view.title}`,
    body,
    ...liveness(loaded),
    ...(refusal !== undefined && { status: 409 }),
  };
}

function refusalNotice({ id }: AnyRun, context: RunPageContext): Html | undefined {
  const { refusal } = context;
  if (refusal?.isWarning === true) return assignWarning(id, refusal, context);
  return refusal && html`<p class="banner bad" role="alert">Nothing was done: ${refusal.why}</p>`;
}

function incidentLink({ id, dryRun, drill }: AnyRun): Html | false {
  return !dryRun && !drill && html` · <a href="/incidents/${encodeURIComponent(id)}">Incident</a>`;
}

/** For a visitor without a role: nothing that a person, a node or a program wrote. */
export function briefRunPage(loaded: LoadedRun, now: Timestamp): Page {
  const { run } = loaded;
  const [title, state] = [run.runbook.title, shownState(run)];
  const body = html`<h1>${title}</h1>
    <p>${runChip(state)} on cluster ${run.cluster}, started ${formatRelativeTime(run.startedAt, now)}</p>
    <p><a href="/runbooks/${encodeURIComponent(run.runbook.id)}?${query({ cluster: run.cluster })}">The runbook, and the cluster now</a></p>`;
  return { title: `${state}: ${title}`, body, ...liveness(loaded) };
}

/** Without Slack, notes are how the people on a run talk to each other. The timeline has the earlier ones. */
function latestNote(run: OpenRun): Html | undefined {
  const note = writtenNotes(run).at(-1);
  if (note === undefined) return undefined;
  return html`<section><p class="soft">Latest note, by <b>${note.by}</b> at ${clockTag(note.at, run.startedAt)}</p>${prose(note.text)}</section>`;
}

function liveness({ run, version }: LoadedRun): Pick<Page, "live"> {
  return run.status === "open" ? { live: { url: `/runs/${encodeURIComponent(run.id)}.json?version`, version } } : {};
}

const SURFACES: Readonly<Record<Origin["surface"], string>> = {
  slack: "Slack",
  cli: "a terminal",
  web: "the web",
  alert: "an alert",
  schedule: "the configuration",
  assistant: "an assistant",
};

function facts({ run }: LoadedRun): Html {
  const inputs = Object.entries(run.inputs)
    .filter(([, value]) => value !== "")
    .map(
      ([name, value]) => html`<dt>${run.runbook.inputs[name]?.title ?? name}</dt><dd>${inline(showValue(value))}</dd>`,
    );
  const ended =
    run.status === "finished" &&
    html`<dt>Ended</dt><dd>${timeTag(run.finishedAt)}, after ${formatDuration(run.finishedAt - run.startedAt)}</dd>`;
  return html`<section><dl>${inputs}
    <dt>Started</dt><dd>${timeTag(run.startedAt)} by ${run.startedBy.name}, from ${SURFACES[run.origin.surface]}</dd>${ended}
    ${run.alert !== "none" && html`<dt>Alert</dt><dd>${run.alert}</dd>`}
    <dt>Runbook</dt><dd><a href="/runbooks/${encodeURIComponent(run.runbook.id)}?${query(run.inputs)}">${run.runbook.id}</a></dd></dl></section>`;
}

function query(inputs: LoadedRun["run"]["inputs"]): string {
  return new URLSearchParams(
    Object.entries(inputs).map(([name, value]) => [name, showValue(value)] as [string, string]),
  ).toString();
}

function stepRow(run: AnyRun, step: StepRecord, view: RunView, said: FormatStepText): Html {
  const current = step.id === view.currentStep;
  const shown = step.text ?? (current ? (view.progress ?? view.stateText) : undefined);
  const position = stepPosition(step.id);
  return html`<li class="${step.status}${current && " now"}${inBlock(step.id)}" data-mark="${TONE_MARKS[toneOf(run, step)]}">
    <div class="row"><b class="grow">${inline(step.title)}</b>${position !== undefined && html`<span class="soft">${position}</span>`}<span class="soft">${step.status}${step.attempts > 1 && `, ${step.attempts} attempts`}${took(step)}</span></div>
    ${prose(said(lastingText(run, step), step.id))}${earlierFailure(run, step, shown)}
    ${step.printed !== undefined && printedBlock(viewProgramOutput(step.printed))}
    ${shown !== undefined && prose(said((step.kind === "ask" && shownText(step)) || shown, step.id))}</li>`;
}

function earlierFailure(run: AnyRun, { id }: StepRecord, shown: string | undefined): Html | false {
  const { failure } = briefingOf(run, id);
  return failure !== undefined && failure.message !== shown && prose(`Failed: ${failure.message}`);
}

function printedBlock({ caption, text }: ProgramOutputView): Html {
  return html`<p class="soft">${caption}</p><pre>${text}</pre>`;
}

/** A step that has not begun still has its title as a template; the inputs can already be filled in. */
function titled(step: StepRecord, { inputs }: LoadedRun["run"]): StepRecord {
  if (step.startedAt !== undefined) return step;
  const known = Object.fromEntries(Object.entries(inputs).map(([name, value]) => [name, showValue(value)]));
  return { ...step, title: templateText(step.title, known) };
}

/** The style sheet has this many levels of indentation. */
const DEEPEST = 4;

function inBlock(path: string): string {
  const depth = Math.min(DEEPEST, stepDepth(path));
  return depth === 0 ? "" : ` in${depth}`;
}

function took({ startedAt, endedAt }: StepRecord): Html | undefined {
  if (startedAt === undefined) return undefined;
  return html` · ${clockTag(startedAt, startedAt)}${endedAt !== undefined && `, ${formatDuration(endedAt - startedAt)}`}`;
}

function chain({ run, version, head }: LoadedRun): Html {
  return html`<section><h2>Proof</h2>
    <p>${version} events, each hashed onto the one before. The chain's head is</p><pre>${head}</pre>
    <p class="soft">Write it down to check later that the timeline has not been changed: <code class="command">sealwatch run verify ${run.id}</code>.</p>
    <p>Export it: <a href="/runs/${encodeURIComponent(run.id)}/export.md">Markdown</a> for people, <a href="/runs/${encodeURIComponent(run.id)}/export.json">JSON</a> with every entry and its hash, which <code>sealwatch run verify --file</code> verifies without any store.</p>
    <p><a href="/runs/${encodeURIComponent(run.id)}?runbook">The runbook as it was when the run began</a> has the SHA-256</p><pre>${run.runbookDigest}</pre>
  </section>`;
}

/** With its parts, the text is larger than all the rest of the run's page, which is fetched again at each event. */
export function runbookTextPage({ id, runbookText }: AnyRun): Page {
  const body = html`<h1>The runbook as it was when the run began</h1>
    <p><a href="/runs/${encodeURIComponent(id)}">Back to the run</a></p>
    <pre>${runbookText}</pre>`;
  return { title: `The runbook of ${id}`, body };
}

/** Banners for a dry run, a drill, and each use of break-glass. */
function runBanners(run: AnyRun): Html {
  const broken = run.gates.flatMap(({ gate, brokenBy, outcome, text }) =>
    brokenBy === undefined ? [] : [{ gate, brokenBy, outcome, text }],
  );
  return html`${bannersOf(run).map((banner) => html`<p class="banner warn">${inline(banner)}</p>`)}
    ${broken.map(
      ({ gate, brokenBy, outcome, text = "" }) =>
        html`<p class="banner bad">${inline(outcome === "broken" ? text : `BREAK-GLASS by ${brokenBy.name} alone; ${text}`)} (gate ${gate.id}: ${inline(gate.plan.explain.call)})</p>`,
    )}`;
}

type Entry = { readonly at: Timestamp; readonly who: string | undefined; readonly text: FormattedText | string };

/** Oldest first. */
function timeline(run: OpenRun | FinishedRun): Html {
  const entries = entriesOf(run).sort((left, right) => left.at - right.at);
  return html`<ol class="rows">${entries.map(
    ({ at, who, text }) =>
      html`<li class="entry"><span class="soft">${clockTag(at, run.startedAt)}</span><div>${who !== undefined && html`<b>${who}</b> `}${prose(text)}</div></li>`,
  )}</ol>`;
}

function entriesOf(run: OpenRun | FinishedRun): Entry[] {
  return [
    { at: run.startedAt, who: run.startedBy.name, text: "started the run" },
    ...run.notes.map(({ at, text, by }) => ({ at, who: by?.name, text })),
    ...run.gates.flatMap(entriesOfGate),
    ...(run.status === "finished"
      ? [{ at: run.finishedAt, who: undefined, text: formatRunText(run, `Ended, ${run.result}: ${run.text}`) }]
      : []),
  ];
}

function entriesOfGate(record: GateRecord): Entry[] {
  const { gate, text, closedAt } = record;
  return [
    { at: gate.openedAt, who: undefined, text: `Approval asked for ${gate.plan.explain.call}` },
    ...allVotes(record).map(({ at, by, expired }) => ({
      at,
      who: by.name,
      text: expired ? "approved (expired)" : "approved",
    })),
    ...(closedAt === undefined
      ? []
      : [{ at: closedAt, who: undefined, text: `Gate closed: ${text ?? "no reason given"}` }]),
  ];
}

/** Undefined if nothing is attached. An attachment's text is shown if it was stored. */
function evidencePanel(evidence: readonly Evidence[], startedAt: Timestamp): Html | undefined {
  if (evidence.length === 0) return undefined;
  return html`<section><h2>Evidence</h2><ul class="rows">${evidence.map((each, index) => evidenceRow(each, index, startedAt))}</ul></section>`;
}

function evidenceRow({ at, by, name, sha256, bytes, text }: Evidence, index: number, startedAt: Timestamp): Html {
  return html`<li><div class="row"><b class="grow">${name}</b><span class="soft">${bytes} bytes, by ${by.name} at ${clockTag(at, startedAt)}</span></div>
    <code>sha256:${sha256}</code>
    ${text !== undefined && html`<details id="evidence-${index}"><summary>Its text</summary><pre>${text}</pre></details>`}</li>`;
}
