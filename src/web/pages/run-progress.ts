import { html, type Html } from "../../lib/html.ts";
import type { StepRecord } from "../../runs/engine/run.ts";
import { answerOf, type ShownPhase } from "../../runs/screen/phases.ts";
import type { AnyRun, Tone } from "../../runs/screen/remarks.ts";
import type { Screen } from "../../runs/screen/screen.ts";
import { TONE_MARKS } from "./run-screen.ts";
import { clockTag, inline } from "./text.ts";

/** The number of actions that are shown for each phase. A loop can produce many. */
const MAX_ACTIONS = 5;

/** What a mark means, for people who cannot see it. */
const TONE_LABELS: Readonly<Record<Tone, string>> = {
  good: "succeeded",
  neutral: "ended",
  warning: "ended with a warning",
  bad: "failed",
  skipped: "skipped",
  planned: "planned",
  current: "current",
  pending: "still to come",
};

/** The phases of the procedure, each with the tasks, calls and answers that it took. */
export function progressPanel(run: AnyRun, { phases, checks }: Screen): Html | undefined {
  if (phases.length === 0) return undefined;
  return html`<section id="progress"><div class="head"><h2>Progress</h2>${checks !== undefined && html`<span class="end soft">${checks}</span>`}</div>
    <ol class="phases">${phases.map((phase) => phaseRow(run, phase))}</ol>
    <p class="soft"><a href="/runbooks/${encodeURIComponent(run.runbook.id)}">The whole procedure</a></p></section>`;
}

function phaseRow(run: AnyRun, { name, tone, actions }: ShownPhase): Html {
  const earlier = actions.length - MAX_ACTIONS;
  const list = html`<ul>${earlier > 0 && html`<li>${earlier} earlier, under Details</li>`}${actions.slice(-MAX_ACTIONS).map((step) => actionRow(run, step))}</ul>`;
  return html`<li class="${tone}" ${tone === "current" && html`aria-current="step"`}><i role="img" aria-label="${TONE_LABELS[tone]}">${TONE_MARKS[tone]}</i><b>${name}</b>${actions.length > 0 && list}</li>`;
}

/** A title alone would read as an instruction, so the row begins with how the step ended. */
function actionRow({ startedAt }: AnyRun, step: StepRecord): Html {
  const { title, by, endedAt = startedAt } = step;
  const answer = answerOf(step);
  const ending = step.status.replace(/^./u, (first) => first.toUpperCase());
  const text = answer === undefined ? `${ending}: ${title}` : `${answer} · ${title}`;
  return html`<li><span>${inline(text)}</span><small>${clockTag(endedAt, startedAt)}${by !== undefined && answer === undefined && ` · ${by.name}`}</small></li>`;
}
