import { isSame } from "../../people/access/accounts.ts";
import type { Person } from "../../people/access/person.ts";
import type { Command } from "./commands.ts";
import { emit, lacksRole, nothing, personOf, refuse, type Decision } from "./decision.ts";
import type { OpenRun } from "./run.ts";

/** Each of them gets a direct message. */
export const MAX_HELPERS = 10;

/** The same call within this time is a double click. */
const REPEAT_MS = 60_000;

/** Recorded once. It changes nobody's rights: a person who has joined may still approve. */
export function join({ by, at }: Command<"join">, run: OpenRun): Decision {
  const denied = lacksRole(by, "responder", "join runs");
  if (denied !== undefined) return denied;
  if (isOnRun(run, by)) return nothing;
  return emit({ type: "Said", at, kind: "joined", text: `${by.name} joined the run`, by: personOf(by) });
}

export function isOnRun({ assignee, notes }: OpenRun, person: Person): boolean {
  return isSame(assignee, person) || notes.some(({ kind, by }) => kind === "joined" && by?.id === person.id);
}

export function callForHelp(
  { by, at, reason = "", escalates, ...command }: Command<"call-help">,
  run: OpenRun,
): Decision {
  const denied = lacksRole(by, "responder", "call for help");
  if (denied !== undefined) return denied;
  const to = [...new Map(command.to.map((person) => [person.id, personOf(person)])).values()];
  const names = [...to.map(({ name }) => name), ...(escalates ? ["the escalation contact"] : [])];
  if (names.length === 0 || to.length > MAX_HELPERS)
    return refuse("answer", `choose 1 to ${MAX_HELPERS} people to call`);
  const text = `${by.name} asked ${names.join(", ")} for help${reason.trim() && `: ${reason.trim()}`}`;
  if (run.notes.some((note) => note.kind === "help" && note.text === text && at - note.at < REPEAT_MS)) return nothing;
  return emit({ type: "Said", at, kind: "help", text, by: personOf(by), to, ...(escalates && { escalates }) });
}
