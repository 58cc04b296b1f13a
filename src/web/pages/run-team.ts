import { html, type Html } from "../../lib/html.ts";
import type { OpenRun } from "../../runs/engine/run.ts";
import { noteKind } from "../../runs/engine/stored-annotations.ts";
import type { AnyRun } from "../../runs/screen/remarks.ts";
import { collapsedForm, form, mayAnswer, textField, typedIn, type FormContext } from "./run-forms.ts";
import { clockTag, prose } from "./text.ts";

/** The timeline has the earlier ones. */
const MAX_NOTES = 3;

const WARNS_FIRST = { "warns-first": "yes" } as const;

/** What people have written, and the buttons to write, to take charge and to hand over. Undefined if there is neither. */
export function teamPanel(run: AnyRun, context: FormContext): Html | undefined {
  // Without Slack, notes and calls for help are how the people on a run talk to each other.
  const notes = run.notes.filter((note) => note.by !== undefined && (noteKind(run, note) ?? "help") === "help");
  const buttons = run.status === "open" && mayAnswer(context) && teamButtons(run, context);
  if (notes.length === 0 && buttons === false) return undefined;
  const earlier = notes.length - MAX_NOTES;
  const rows = notes
    .slice(-MAX_NOTES)
    .map(
      ({ by, at, text }) =>
        html`<li><p class="soft"><b>${by?.name}</b> ${clockTag(at, run.startedAt)}</p>${prose(text)}</li>`,
    );
  return html`<section id="team"><div class="head"><h2>Notes and people</h2>${earlier > 0 && html`<span class="end soft">${earlier} earlier, under Details</span>`}</div>
    ${rows.length > 0 && html`<ol class="rows notes">${rows}</ol>`}${buttons}</section>`;
}

function teamButtons(run: OpenRun, context: FormContext): Html {
  const note = { runId: run.id, key: "note", button: "Add a note", hidden: { type: "note" }, isButton: true };
  const label = "For the timeline. Never paste a token or a key share.";
  return html`<div class="actions buttons">${collapsedForm(note, context, textField("note-text", "text", label, typedIn("note", "text", context)))}
    ${run.assignee.name !== context.actor?.name && form(run.id, { type: "assign", ...WARNS_FIRST }, html`<button id="take-over">Take charge</button>`)}
    ${handOverForm(run, context)}${helpForm(run, context)}</div>`;
}

function handOverForm({ id: runId, assignee }: OpenRun, context: FormContext): Html | undefined {
  const { responders = [], actor, help } = context;
  const others = responders.filter(({ id }) => id !== assignee.id && id !== actor?.id);
  if (others.length === 0) return undefined;
  const options = others.map(({ id, name }) => html`<option value="${id}">${name}</option>`);
  const fields = html`<label>To whom? ${help === undefined && "Without Slack, you must tell them yourself."}<select id="hand-over-person" name="person" required><option value="">Choose…</option>${options}</select></label>`;
  return collapsedForm(
    { runId, key: "hand-over", button: "Hand over", hidden: { type: "hand-over", ...WARNS_FIRST }, isButton: true },
    context,
    fields,
  );
}

function helpForm({ id: runId }: OpenRun, context: FormContext): Html | undefined {
  const { responders = [], actor, help } = context;
  const tick = (name: string, value: string, label: string): Html =>
    html`<label class="tick"><input type="checkbox" id="help-${name}" name="${name}" value="${value}" ${typedIn("call-help", name, context) !== undefined && "checked"} /> ${label}</label>`;
  const ticks = [
    ...responders.filter(({ id }) => id !== actor?.id).map(({ id, name }) => tick(`person.${id}`, id, name)),
    ...(help?.mayEscalate ? [tick("escalates", "yes", "The escalation contact")] : []),
  ];
  if (help === undefined || ticks.length === 0) return undefined;
  const reason = textField(
    "help-reason",
    "reason",
    "What do you need? They get it in Slack.",
    typedIn("call-help", "reason", context),
  );
  return collapsedForm(
    { runId, key: "call-help", button: "Call for help", hidden: { type: "call-help" }, isButton: true },
    context,
    html`${ticks}${reason}`,
  );
}
