import { parseIncidentId } from "../../incidents/derive-incidents.ts";
import { covers } from "../../people/access/person.ts";
import { describeWork } from "../../runs/engine/same-work.ts";
import type { Bot } from "../bot.ts";
import { BLOCKS, readValue, VIEWS } from "../ids.ts";
import { inputValue } from "../payloads.ts";
import { section } from "../render/content.ts";
import { incidentLink } from "../render/incident.ts";
import { line } from "../render/mrkdwn.ts";
import { needsRole, type ButtonHandler } from "./button.ts";
import { CLOSED, field, metadataOf, modal, NO_METADATA, openForm, type ModalHandler } from "./form.ts";

const TITLE = "Add a note";

/** The button's value has the id of an open or finished run, or of an incident. */
export const openNoteForm: ButtonHandler = async (bot, { identify, value, triggerId, location }) =>
  await openForm(bot, { triggerId, title: TITLE }, async () => {
    if (!covers((await identify()).role, "responder")) {
      bot.observer.refused("role");
      return needsRole("responder", "add notes");
    }
    const { runId } = readValue(value);
    const target = await describeTarget(bot, runId);
    if (typeof target === "string") return target;
    return modal(VIEWS.note, { title: TITLE, submit: "Add" }, { ...NO_METADATA, runId, ...metadataOf(location) }, [
      section(line(target.subject)),
      field(BLOCKS.note, "What did you see or do?", {
        multiline: true,
        hint: `${target.hint} Never paste a token or a key share.`,
      }),
    ]);
  });

/** A string says why no note can be added. */
async function describeTarget(
  { runs, incidents }: Bot,
  id: string,
): Promise<{ readonly subject: string; readonly hint: string } | string> {
  const run = (await runs.get(id))?.run;
  if (run?.status === "open")
    return { subject: describeWork(run), hint: "The note is posted in the thread and kept in the run's timeline." };
  const incident = await incidents?.get(id, { withLogs: false });
  if (incident !== undefined)
    return { subject: incident.title, hint: "The note appears on the incident's page and in its post-mortem." };
  return parseIncidentId(id) === undefined
    ? "This run has ended and belongs to no incident, so it takes no more notes."
    : "This incident can no longer be found.";
}

export const submitNote: ModalHandler = async (bot, { actor, body, metadata: { runId } }) => {
  const text = inputValue(body, BLOCKS.note) ?? "";
  const result = await bot.runs.request({ type: "note", runId, by: actor, text });
  if (!result.ok) return { errors: { [BLOCKS.note]: result.why } };
  const { incident } = result;
  return incident === undefined
    ? CLOSED
    : { say: `Your note was added to ${incidentLink(incident, "the incident", bot)}.` };
};
