import { html, type Html } from "../../lib/html.ts";
import { EXTEND_LABEL, maintenanceNotice } from "../../runs/screen/maintenance.ts";
import type { AnyRun } from "../../runs/screen/remarks.ts";
import { form, mayAnswer, type FormContext } from "./run-forms.ts";
import { clockTag, type Reader } from "./text.ts";

/** Until when the node that the run has taken down pages no one. */
export function maintenancePanel(run: AnyRun, context: FormContext & Pick<Reader, "now">): Html | undefined {
  const notice = maintenanceNotice(run, context.now);
  if (notice === undefined) return undefined;
  const { before, until, after, isExpired } = notice;
  return html`<section id="maintenance"><p ${isExpired && html`class="banner warn"`}>${before} ${clockTag(until, context.now)}. ${after}</p>
    ${mayAnswer(context) && form(run.id, { type: "extend" }, html`<button id="extend">${EXTEND_LABEL}</button>`)}</section>`;
}
