import { needsKeyHolders } from "../../vocabulary/site.ts";
import type { Annotated, Annotations } from "../../runbook/annotations.ts";
import { literalsOf, maskExcept } from "../../runbook/expression/mask-values.ts";
import { templatesIn } from "../../runbook/format-filled.ts";
import { stepAtPath } from "../../runbook/steps.ts";
import { inferOffers, inferProhibitions, inferTask, inferWarning } from "../../runbook/wording-fallback.ts";
import { runbookAt } from "./blocks.ts";
import { briefingOf } from "./briefing.ts";
import type { FinishedRun, Note, NoteKind, OpenRun, PreconditionValue } from "./run.ts";

/* Reads what a run's texts mean. Runs that began before 1.2.0 stored only the texts, so theirs is inferred here. */

type AnyRun = OpenRun | FinishedRun;

type StoredText = Annotated & { readonly text?: string | undefined; readonly commands?: readonly string[] };

/** `paths` are the steps that may have written the text. */
export function annotationsOf(run: AnyRun, stored: StoredText, ...paths: readonly string[]): Annotations {
  const { annotations, text = "", commands = [] } = stored;
  if (run.annotated || annotations !== undefined) return annotations ?? {};
  const rendered = maskExcept(
    text,
    paths.flatMap((path) => literalsAt(run, path)),
  );
  return {
    offers: inferOffers(rendered.masked),
    prohibitions: inferProhibitions(rendered),
    ...(inferWarning(rendered.masked) && { warning: true }),
    ...inferTask(rendered.masked, commands),
    ...(needsKeyHolders(commands) && { keyHolders: true }),
  };
}

/** Those of a task's instruction, also after the task has ended. */
export function taskAnnotations(run: AnyRun, path: string): Annotations {
  return annotationsOf(run, briefingOf(run, path), path);
}

/** Rendering trims sentences, joins them with white space, and puts likely causes in bold. */
function literalsAt(run: AnyRun, path: string): readonly string[] {
  const step = stepAtPath(run, path);
  if (step === undefined) return [];
  const names = Object.values(runbookAt(run, path).names ?? {}).map((expression) => `\${${expression}}`);
  const literals = [...templatesIn(step), ...names].flatMap((template) => literalsOf(template));
  return [...literals.map((literal) => literal.trim()), " ", "\n", ...("causes" in step ? ["*"] : [])];
}

export function isWarningFact({ annotated }: AnyRun, { warning, text }: PreconditionValue): boolean {
  return warning ?? (!annotated && inferWarning(text));
}

/** How those releases began each kind of note, and whether it names a person. */
const RELEASED_NOTES: readonly (readonly [NoteKind, string, boolean])[] = [
  ["break-glass", "BREAK-GLASS:", true],
  ["confirmed", "Confirmed the point of no return", true],
  ["few-approvers", "Too few approvers.", false],
  ["token-revoked", "the token of this call was revoked;", false],
];

export function noteKind({ annotated }: Pick<AnyRun, "annotated">, { kind, text, by }: Note): NoteKind | undefined {
  if (annotated || kind !== undefined) return kind;
  return RELEASED_NOTES.find(([, start, hasPerson]) => text.startsWith(start) && hasPerson === (by !== undefined))?.[0];
}
