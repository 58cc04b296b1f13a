import { html, type Html } from "../../lib/html.ts";
import { cleanText, formatWritten } from "../../runbook/formatting.ts";
import type { ProcedureStep } from "../../runs/procedure/procedure.ts";
import type { LinkedText, ProcedureSection } from "../../runs/procedure/sections.ts";
import { inline, prose } from "./text.ts";

/** These sections of a runbook's page, followed by the link to its details. */
export function procedureArticle(id: string, sections: readonly ProcedureSection[]): Html {
  return html`<section class="procedure">${sections.map((section) => html`<h2>${section.heading}</h2>${body(section)}`)}
    <p><a href="${pathOf(id)}/steps">Every step, condition and text</a></p></section>`;
}

function body(section: ProcedureSection): Html {
  if ("text" in section) return prose(formatWritten(section.text));
  const notes = section.notes.map((note) => html`<p>${typeof note === "string" ? note : linked(note)}</p>`);
  if ("steps" in section) return html`${stepList(section.steps, 0)}${notes}`;
  const gates = section.changes.map(
    ({ approval, actions }) =>
      html`<p>${inline(approval)}:</p><ul>${actions.map((action) => html`<li>${inline(action)}</li>`)}</ul>`,
  );
  return html`${gates}${notes}`;
}

function stepList(steps: readonly ProcedureStep[], depth: number): Html | undefined {
  if (steps.length === 0) return undefined;
  return html`<ol type="${depth % 2 === 1 ? "a" : "1"}">${steps.map((step) => stepItem(step, depth))}</ol>`;
}

function stepItem({ text, who, runbooks, commands, steps }: ProcedureStep, depth: number): Html {
  const groups = commands.map(
    ({ label, lines }) =>
      html`${label !== undefined && html`<p class="soft">${label}:</p>`}${lines.map((line) => html`<pre>${cleanText(line)}</pre>`)}`,
  );
  return html`<li><p>${inline(text)}${runbooks.map((id) => html` ${linked(["More in ", id, "."])}`)}</p>
    ${who !== "" && html`<p class="who">By ${who}</p>`}${groups}${stepList(steps, depth + 1)}</li>`;
}

function linked([before, id, after]: LinkedText): Html {
  return html`${inline(before)}<a href="${pathOf(id)}">${id}</a>${inline(after)}`;
}

function pathOf(id: string): string {
  return `/runbooks/${encodeURIComponent(id)}`;
}
