import type { Note, OpenRun } from "../../runs/engine/run.ts";
import { describeWork } from "../../runs/engine/same-work.ts";
import { buttons, context, section, type DesiredMessage } from "./content.ts";
import { catchUpText, joinButton } from "./joining.ts";
import { bold, line, link, mentions } from "./mrkdwn.ts";
import { memberIdOf, type RunContext } from "./run-context.ts";
import { pageOf, type AnyRun } from "./run-status.ts";

/** For a call for help, and for the hand-over that still stands; undefined for any other note. */
export function helpMessages(
  run: AnyRun,
  note: Note,
  key: string,
  runContext: RunContext,
): readonly DesiredMessage[] | undefined {
  const isHelp = note.kind === "help";
  if (run.status !== "open" || (!isHelp && !isCurrentHandOver(run, note))) return undefined;
  const { escalateTo = "" } = note.escalates ? runContext.waits : {};
  const to = [...(note.to ?? []).map((person) => memberIdOf(person, runContext) ?? ""), escalateTo].filter(Boolean);
  const text = `${mentions(to)} :${isHelp ? "mega" : "speech_balloon"}: ${line(note.text, 1000)}`.trim();
  const direct = { to, text: `${introOf(note)}\n${catchUpText(run, runContext)}` };
  const join = isHelp ? [buttons(joinButton(run))] : [];
  const message = { key, mode: "once", urgent: true, text, blocks: [section(text), ...join] } as const;
  if (!/^[CG]/u.test(escalateTo)) return [{ ...message, direct }];
  // Another channel has other readers, so only Join gives them the catch-up.
  const where = context(line(describeWork(run)), link(pageOf(run, runContext.externalUrl), "Run on the web"));
  return [
    { ...message, direct },
    { ...message, key: `${key}:escalated`, channel: escalateTo, blocks: [section(text), where, ...join] },
  ];
}

function isCurrentHandOver({ notes, assignee }: OpenRun, note: Note): boolean {
  return note === notes.findLast(({ kind }) => kind === "assigned") && note.by?.id !== assignee.id;
}

function introOf({ kind, text, by }: Note): string {
  return kind === "help" ? line(text, 1000) : `${bold(by?.name ?? "")} handed this run to you.`;
}
