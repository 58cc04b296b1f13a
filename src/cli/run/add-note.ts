import { plain } from "../../lib/plain-text.ts";
import { EXIT } from "../io.ts";
import { findIncident } from "./find-incident.ts";
import type { RemoteTerminal } from "./run-access.ts";
import { noSuchRun, reportRefusal, withRuns, type RunTerminal } from "./run-terminal.ts";

/** `name` is a run, an incident, or a cluster for its open or latest incident. */
export async function addNote(
  terminal: RunTerminal | RemoteTerminal,
  name: string,
  { text, json }: { readonly text: string; readonly json: boolean | undefined },
): Promise<number> {
  const { io } = terminal;
  return await withRuns(terminal, async (access) => {
    const runId = (await access.runs.get(name))?.run.id ?? (await findIncident(access.incidents, name.trim()))?.id;
    if (runId === undefined) return await noSuchRun(io, access, name, json);
    const by = await access.who();
    const result = await access.runs.request({ type: "note", runId, by, text });
    if (!result.ok) return reportRefusal(io, result, json);
    const { incident } = result;
    const target = incident === undefined ? runId : `the incident ${incident}`;
    const reason = incident === undefined || incident === runId ? "" : `, because ${runId} has ended`;
    io.out(json ? JSON.stringify({ ...result, by: by.name }) : plain(`${by.name} added a note to ${target}${reason}.`));
    return EXIT.fine;
  });
}
