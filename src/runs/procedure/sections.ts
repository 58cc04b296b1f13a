import { RECOVERY } from "../../runbook/assembly/marks.ts";
import type { Runbook } from "../../runbook/schema.ts";
import type { Procedure } from "./procedure.ts";

/** A sentence that names a runbook, which each surface links in its own way. */
export type LinkedText = readonly [before: string, runbook: string, after: string];

/** `isAbout` marks the four texts that anyone who follows an alert's link may read. */
export type ProcedureSection = { readonly heading: string; readonly isAbout?: boolean } & (
  | { readonly text: string }
  | { readonly steps: Procedure["steps"]; readonly notes: readonly LinkedText[] }
  | { readonly changes: Procedure["changes"]["gates"]; readonly notes: readonly (string | LinkedText)[] }
);

/** The sections of a runbook's page, in the order in which the terminal, the web UI and the manual show them. */
export function sectionsOf(runbook: Runbook, { steps, onFault, changes }: Procedure): readonly ProcedureSection[] {
  const section = (heading: string, text: string | undefined, isAbout = false): readonly ProcedureSection[] =>
    text === undefined ? [] : [{ heading, isAbout, text: text.trim() }];
  const faults = onFault.map((id): LinkedText => [
    "Go on only while every node is healthy. If one fails, the run recovers the cluster with ",
    id,
    ", and then goes on.",
  ]);
  return [
    ...section("Meaning", runbook.meaning, true),
    ...section("Impact", runbook.impact, true),
    { heading: "Steps", steps, notes: faults },
    { heading: "What sealwatch may change", changes: changes.gates, notes: notesOn(changes, onFault) },
    ...section("Done when", runbook.verify, true),
    ...section("Rollback", runbook.rollback),
    ...section("Escalation", runbook.escalate, true),
    ...section("Why not the usual way", runbook.departs),
  ];
}

function notesOn(
  { gates, inRecovery }: Procedure["changes"],
  [recovery = RECOVERY.runbook]: readonly string[],
): readonly (string | LinkedText)[] {
  if (inRecovery.length === 0) return gates.length === 0 ? ["Nothing: sealwatch only reads."] : [];
  const actions = inRecovery.map((action) =>
    action.replace(/^\p{Lu}(?=\p{Ll})/u, (first) => first.toLowerCase()).slice(0, -1),
  );
  const lead = gates.length === 0 ? "Only in a recovery, it may" : "In a recovery, it may also";
  return [[`${lead} ${actions.join("; ")}. `, recovery, " says who approves each."]];
}

/** List markers alternate by depth: `3` at the top level, `b` below it, and `3` again below that. */
export function markerOf(index: number, depth: number): string {
  return depth % 2 === 1 && index < 26 ? String.fromCodePoint(97 + index) : String(index + 1);
}
