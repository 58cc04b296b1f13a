import { html, type Html, type Page } from "../../lib/html.ts";
import { formatFilled } from "../../runbook/format-filled.ts";
import { cleanText } from "../../runbook/formatting.ts";
import type { Runbook } from "../../runbook/schema.ts";
import { flatten, isFolded, type Flow, type FlowStep, type FlowText } from "../../runs/engine/flow-model.ts";
import { inline, prose } from "./text.ts";

/** Every step of a runbook, with its conditions and texts. */
export function runbookStepsPage({ id, title }: Runbook, flow: Flow): Page {
  const body = html`<h1>${title}: every step</h1>
    <p><a href="/runbooks/${encodeURIComponent(id)}">Back to the procedure</a></p>${flowSections(flow)}`;
  return { title, body };
}

/** Each step's texts are collapsed. */
function flowSections({ summary, steps, names, ends, onAbort }: Flow): Html {
  const meanings = names.map(({ name, means }) => html`<dt><code>${name}</code></dt><dd>${inline(means)}</dd>`);
  return html`<section><h2>Steps</h2><p>${summary.join(" ")}</p>${stepList(explainedOnce(withinSize(steps), new Set()))}
      ${names.length > 0 && html`<h3>Names in the conditions</h3><dl>${meanings}</dl>`}</section>
    <section><h2>How it ends</h2>${ends.map((end) => html`<p>${inline(end)}</p>`)}
      <h3>If a person aborts</h3><p>${onAbort.says}</p>${stepList(onAbort.steps)}</section>`;
}

/** With more long loops than this, their details are left out, because the page would be too large for a phone. */
const MAX_LOOPS = 3;

const isLongLoop = (step: FlowStep): boolean => step.repeats === true && isFolded(step);

function withinSize(steps: readonly FlowStep[]): readonly FlowStep[] {
  const shorten = (step: FlowStep): FlowStep =>
    isLongLoop(step) && !flatten(step.steps).some(isLongLoop)
      ? withoutDetails(step)
      : { ...step, steps: step.steps.map(shorten) };
  return flatten(steps).filter(isLongLoop).length > MAX_LOOPS ? steps.map(shorten) : steps;
}

/**
 * Each output is explained only at the first step that uses it. Otherwise a long runbook's page would be too large for
 * a phone.
 */
function explainedOnce(steps: readonly FlowStep[], explained: Set<string>): readonly FlowStep[] {
  return steps.map((step) => {
    const meanings = step.meanings.filter((meaning) => !explained.has(meaning));
    for (const meaning of meanings) explained.add(meaning);
    return {
      ...step,
      meanings,
      steps: step.includes === undefined ? explainedOnce(step.steps, explained) : step.steps,
    };
  });
}

function stepList(steps: readonly FlowStep[]): Html | undefined {
  return steps.length === 0 ? undefined : html`<ol class="rows flow">${steps.map(stepItem)}</ol>`;
}

function stepItem(step: FlowStep): Html {
  const { number, kind, title, onlyIf, does, call, gate, end, includes } = step;
  const inner = innerSteps(step);
  const tone = gate?.danger === "destructive" ? "bad" : gate?.danger === "disruptive" ? "warn" : "idle";
  const parts = [
    includes !== undefined &&
      html`<a class="soft" href="/runbooks/${encodeURIComponent(includes)}/steps">its own page</a>`,
    onlyIf !== undefined && html`<p class="branch">Only if ${inline(onlyIf)}.</p>`,
    does.map((sentence) => html`<p class="soft">${inline(sentence)}</p>`),
    kind === "do" && call !== undefined && html`<p class="soft">Uses ${inline(call)}.</p>`,
    gate !== undefined && html`<p><span class="chip ${tone}">${gate.danger}</span> ${inline(gate.says)}</p>`,
    end !== undefined && html`<p>→ ${inline(end.says)}</p>`,
    details(step),
    isFolded(step) ? folded(inner) : stepList(inner),
  ];
  return html`<li><span>${number}</span><div><b>${inline(title)}</b> ${parts}</div></li>`;
}

/** For a long `repeat`, only its tasks, questions and calls are listed, without their conditions. */
function innerSteps(step: FlowStep): readonly FlowStep[] {
  if (step.includes !== undefined) return step.steps.map(withoutDetails);
  if (!isFolded(step)) return step.steps;
  return step.steps
    .flatMap(workIn)
    .map(({ onlyIf: _onlyIf, ...each }) => ({ ...each, does: each.repeats ? each.does : [], meanings: [] }));
}

/** An included runbook is only a link here. */
function workIn(step: FlowStep): readonly FlowStep[] {
  if (step.includes !== undefined) return [{ ...step, steps: [] }];
  return ["manual", "ask", "do"].includes(step.kind) || (step.repeats && step.steps.length === 0)
    ? [step]
    : step.steps.flatMap(workIn);
}

/** An included runbook has its details on its own page. Here they would make a page too large for a phone. */
function withoutDetails(step: FlowStep): FlowStep {
  const { call, ...rest } = step;
  if (isLongLoop(step)) {
    const calls = new Set(flatten(step.steps).flatMap(({ gate, title }) => (gate ? `${title} (${gate.danger})` : [])));
    return {
      ...rest,
      meanings: [],
      steps: [],
      does: calls.size === 0 ? step.does : [`Repeats, and may ask to approve: ${[...calls].join("; ")}.`],
    };
  }
  const brief = { ...rest, texts: [], meanings: [], steps: step.steps.map(withoutDetails) };
  return step.kind === "do" && call !== undefined ? { ...brief, call } : brief;
}

function details({ kind, call, texts, meanings }: FlowStep): Html | undefined {
  const uses = kind === "do" ? undefined : call;
  if (uses === undefined && texts.length + meanings.length === 0) return undefined;
  const parts = [
    texts.map(textBlock),
    uses !== undefined && html`<p class="soft">Uses ${inline(uses)}.</p>`,
    meanings.length > 0 && html`<div class="soft">${prose(meanings.join("\n"))}</div>`,
  ];
  return html`<details><summary>${texts.length > 0 ? "Texts and details" : "Details"}</summary>${parts}</details>`;
}

/** Steps with a gate are never collapsed. */
function folded(steps: readonly FlowStep[]): Html {
  const hasGate = flatten(steps).some(({ gate }) => gate !== undefined);
  return html`<details ${hasGate && "open"}><summary>Its ${steps.length} steps</summary>${stepList(steps)}</details>`;
}

function textBlock({ label, isCommand, parts }: FlowText): Html {
  const rendered = parts.map(({ when, text, template }) => {
    const body = isCommand
      ? html`<pre class="preview">${cleanText(text)}</pre>`
      : prose(formatFilled(text, [template]));
    return when === undefined ? body : html`<p class="branch">${inline(when)}:</p><div>${body}</div>`;
  });
  return html`<p class="soft">${inline(label)}:</p><blockquote>${rendered}</blockquote>`;
}
