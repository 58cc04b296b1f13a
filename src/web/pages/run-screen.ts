import { html, type Html } from "../../lib/html.ts";
import { covers, type Actor } from "../../people/access/person.ts";
import { formatRunText } from "../../runbook/format-filled.ts";
import { shownText } from "../../runs/engine/failure-summary.ts";
import type { FinishedRun, StepRecord } from "../../runs/engine/run.ts";
import { shownState } from "../../runs/engine/sealed-outcome.ts";
import { viewRun } from "../../runs/engine/view.ts";
import { progressText } from "../../runs/screen/failure.ts";
import { offerLabel } from "../../runs/screen/offers.ts";
import { toneOf, type AnyRun, type Tone } from "../../runs/screen/remarks.ts";
import { stateSentence, type Screen } from "../../runs/screen/screen.ts";
import { CONDITION_TONES } from "./condition.ts";
import { logQuotes } from "./log-quotes.ts";
import { runChip } from "./run-list.ts";
import { INPUT_FIELD } from "./start-form.ts";
import { inline, prose } from "./text.ts";

export const TONE_MARKS: Readonly<Record<Tone, string>> = {
  good: "✓",
  neutral: "●",
  warning: "⚠",
  bad: "✗",
  skipped: "–",
  planned: "◇",
  current: "▶",
  pending: "○",
};

/** The cluster's state, the phases, and what comes next or how the run ended. */
export function statusPanel(run: AnyRun, { situation, phases, checks, next }: Screen): Html {
  const { currentStep } = viewRun(run);
  const progress = run.status === "open" ? progressText(run) : undefined;
  const working =
    next !== undefined &&
    html`${runChip("running")} ${inline(next.action)} ${inline(formatRunText(run, progress ?? "", currentStep))}`;
  return html`${situation !== undefined && html`<p><span class="chip ${CONDITION_TONES[situation.condition]}">${situation.condition}</span> ${inline(situation.sentences.join(" "))}</p>${logQuotes(situation.logQuotes)}`}
    <p class="soft">${phases.map(({ name, tone }) => html`<span class="phase ${tone}">${TONE_MARKS[tone]} ${name}</span> `)}${checks}</p>
    ${run.status === "finished" ? outcome(run) : html`<p>${next?.who === undefined ? working : html`${runChip("waiting")} for <b>${next.who}</b>`}</p>`}`;
}

function outcome(run: FinishedRun): Html {
  return html`<p>${runChip(shownState(run))}</p>${prose(formatRunText(run, stateSentence(run)))}`;
}

export function remarkList(run: AnyRun, remarks: readonly StepRecord[]): Html {
  return html`${remarks.map((step) => {
    const tone = toneOf(run, step);
    return html`<p><b>${tone !== "neutral" && `${TONE_MARKS[tone]} `}${inline(step.title)}</b></p>${prose(formatRunText(run, shownText(step), step.id))}`;
  })}`;
}

/** A button that starts the offered runbook, or else a link to its form. */
export function offerLinks({ dryRun, drill }: AnyRun, { offers }: Screen, actor: Actor | undefined): Html {
  const how = dryRun ? "dry" : drill ? "drill" : "run";
  return html`${offers.map((offer) => {
    const page = `/runbooks/${encodeURIComponent(offer.id)}`;
    if (!offer.isReady || !covers(actor?.role, "responder"))
      return html`<a class="button" href="${page}?${new URLSearchParams(offer.inputs).toString()}">${offerLabel(offer)}</a>`;
    const fields = Object.entries(offer.inputs).map(
      ([name, value]) => html`<input type="hidden" name="${INPUT_FIELD + name}" value="${value}" />`,
    );
    return html`<form method="post" action="${page}"><input type="hidden" name="digest" value="${offer.digest}" />${fields}<button id="offer-${offer.id}" name="how" value="${how}">${offerLabel(offer)}</button></form>`;
  })}`;
}
