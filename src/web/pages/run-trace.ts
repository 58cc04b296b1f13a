import type { Timestamp } from "../../lib/clock.ts";
import { formatDuration } from "../../lib/duration.ts";
import { html, type Html } from "../../lib/html.ts";
import { formatRunText } from "../../runbook/format-filled.ts";
import type { FormattedText } from "../../runbook/formatting.ts";
import { briefingOf } from "../../runs/engine/briefing.ts";
import { shownText } from "../../runs/engine/failure-summary.ts";
import { listedSteps } from "../../runs/engine/finish.ts";
import { viewProgramOutput, type ProgramOutputView } from "../../runs/engine/program-output.ts";
import { showValue } from "../../runs/engine/program.ts";
import type { Evidence, FinishedRun, GateRecord, OpenRun, Origin, StepRecord } from "../../runs/engine/run.ts";
import { stepDepth, stepPosition } from "../../runs/engine/step-position.ts";
import { viewRun, type RunView } from "../../runs/engine/view.ts";
import { allVotes } from "../../runs/engine/vote-expiry.ts";
import type { LoadedRun } from "../../runs/runner/ports.ts";
import { lastingText, toneOf, type AnyRun } from "../../runs/screen/remarks.ts";
import { TONE_MARKS } from "./run-screen.ts";
import type { FormatStepText } from "./run-waits.ts";
import { inline, clockTag, prose, templateText, timeTag } from "./text.ts";

/** The whole record of a run: every step, the timeline, the evidence and the export. */
export function tracePanels(loaded: LoadedRun, said: FormatStepText): Html {
  const { run } = loaded;
  const view = viewRun(run);
  return html`${facts(loaded)}
    <section><h2>Steps</h2><ol class="rows steps">${listedSteps(run).map((step) => stepRow(run, titled(step, run), view, said))}</ol></section>
    <section><h2>Timeline</h2>${timeline(run)}</section>
    ${evidencePanel(run.evidence, run.startedAt)}
    ${chain(loaded)}`;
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
