import type { Note, NoteKind, OpenRun } from "./run.ts";

/** Runs that began before 1.2.0 stored no kinds. This is how each kind of note began, and whether it names a person. */
const STORED_NOTES: readonly (readonly [NoteKind, string, boolean])[] = [
  ["break-glass", "BREAK-GLASS:", true],
  ["confirmed", "Confirmed the point of no return", true],
  ["few-approvers", "Too few approvers.", false],
  ["token-revoked", "the token of this call was revoked;", false],
];

export function noteKind({ annotated }: Pick<OpenRun, "annotated">, { kind, text, by }: Note): NoteKind | undefined {
  if (annotated || kind !== undefined) return kind;
  return STORED_NOTES.find(([, start, hasPerson]) => text.startsWith(start) && hasPerson === (by !== undefined))?.[0];
}
