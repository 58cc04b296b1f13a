import type { Clock, Timestamp } from "../../lib/clock.ts";
import type { Person } from "../../people/access/person.ts";
import { addNote } from "../engine/decide-people.ts";
import { personOf } from "../engine/decision.ts";
import type { RunRequest, RunResponse } from "./ports.ts";

/**
 * Takes the id of an incident or of one of its runs. Returns the incident's id, or undefined if there is no incident.
 */
export type AddIncidentNote = (
  id: string,
  note: { readonly at: Timestamp; readonly by: Person; readonly text: string },
) => Promise<string | undefined>;

/**
 * If no open run accepts a note, it goes to the incident, under the same rules. A finished run's timeline never grows,
 * because people have the head of its hash chain (P11). `response` is the run's response to the note.
 */
export async function passNoteToIncident(
  request: RunRequest & { readonly type: "note" },
  response: RunResponse,
  { addIncidentNote, clock }: { readonly addIncidentNote?: AddIncidentNote; readonly clock: Clock },
): Promise<RunResponse> {
  if (response.ok || addIncidentNote === undefined) return response;
  if (response.code !== "ended" && response.code !== "no-such-run") return response;
  const { runId, by, text } = request;
  const at = clock.now();
  const decision = addNote({ ...request, at });
  if ("refused" in decision) return { ok: false, why: decision.refused, code: decision.code };
  const incident = await addIncidentNote(runId, { at, by: personOf(by), text });
  if (incident !== undefined) return { ok: true, runId, incident };
  const why =
    response.code === "ended"
      ? "cannot add the note: this run has ended, and belongs to no incident; keep the note in your own records"
      : "cannot add the note: there is no such run or incident; `sealwatch incidents` lists them";
  return { ...response, why };
}
