import type { IncidentDetails, IncidentNote } from "../../incidents/incident.ts";
import { html, type Html } from "../../lib/html.ts";
import { covers } from "../../people/access/person.ts";
import { LONGEST_TEXT } from "../requests.ts";
import { incidentPath } from "./incident-list.ts";
import { clockTag, prose, type Reader } from "./text.ts";

/** Why a note was not added, and its text without secrets. */
export type RefusedNote = { readonly why: string; readonly text: string };

export function mayAddNote({ actor }: Reader): boolean {
  return covers(actor?.role, "responder");
}

export function notesSection(incident: IncidentDetails, reader: Reader, refused: RefusedNote | undefined): Html {
  const { notes, startedAt } = incident;
  const row = ({ at, by, text }: IncidentNote): Html =>
    html`<li><p class="label"><b>${by}</b> · ${clockTag(at, startedAt)}</p>${prose(text)}</li>`;
  return html`<section id="notes"><h2>Notes</h2>
    ${notes.length > 0 && html`<ol class="rows notes">${notes.map(row)}</ol>`}
    ${mayAddNote(reader) ? noteForm(incident, refused) : html`<p class="soft">${notes.length === 0 && "Nobody has written a note. "}Adding a note needs the role responder.</p>`}</section>`;
}

function noteForm(incident: IncidentDetails, refused: RefusedNote | undefined): Html {
  return html`<form class="note" method="post" action="${incidentPath(incident)}">
    <label>What did you see or do?<textarea id="note-text" name="text" rows="2" maxlength="${LONGEST_TEXT}" required>${refused?.text}</textarea></label>
    <div><button id="note-send">Add a note</button><span class="soft">It appears in the catch-up and the post-mortem. Never paste a token or a key share.</span></div></form>`;
}
