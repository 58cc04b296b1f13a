import { html, type Html } from "../../lib/html.ts";
import { covers } from "../../people/access/person.ts";
import { isOnRun } from "../../runs/engine/decide-join.ts";
import { catchUpOf, type CatchUpSources } from "../../runs/screen/catch-up.ts";
import type { AnyRun } from "../../runs/screen/remarks.ts";
import { joinForm, type FormContext } from "./run-forms.ts";
import { inline } from "./text.ts";

export type CatchUpContext = FormContext & CatchUpSources & { readonly showsCatchUp?: boolean };

/** A responder who is not on the run yet sees the Join button. After joining, they see the catch-up. */
export function catchUpPanel(run: AnyRun, context: CatchUpContext): Html | false {
  const { actor, showsCatchUp = false } = context;
  if (run.status !== "open" || actor === undefined || !covers(actor.role, "responder")) return false;
  const isStarter = run.startedBy.id === actor.id;
  // At a gate, Join is hidden so that it does not push the Approve button down.
  if (!isStarter && !isOnRun(run, actor)) return run.phase.name !== "gate" && joinForm(run.id);
  if (isStarter && !showsCatchUp && run.notes.every(({ kind }) => kind !== "assigned")) return false;
  const rows = catchUpOf(run, context).map(
    ({ label, text, quote }) =>
      html`<p><b>${label}:</b> ${inline(text)} ${quote !== undefined && html`<code>${quote}</code>`}</p>`,
  );
  return html`<details id="catch-up" class="choice" ${showsCatchUp && "open"}><summary id="catch-up-summary">Catch-up</summary><section>${rows}</section></details>`;
}
