import { plain } from "../lib/plain-text.ts";
import { splitTemplate } from "./expression/split-template.ts";
import { cleanText, formatPieces, SLOT, type AuthoredText, type FormattedText } from "./formatting.ts";
import type { Step } from "./schema.ts";
import { allSteps, asidesOf, stepAtPath, type RunbookWithIncludes } from "./steps.ts";
import { templatesOf, type Text } from "./text.ts";

const MAY_HAVE_MARKUP = /```|https?:\/\//u;

/** Formats a text that a run stored. `path` names the step that produced it; without it, any step may have. */
export function formatRunText(book: RunbookWithIncludes, text: string, path?: string): FormattedText {
  if (!MAY_HAVE_MARKUP.test(text)) return formatFilled(text, []);
  const steps = path === undefined ? allSteps(book).map(({ step }) => step) : [stepAtPath(book, path)];
  return formatFilled(
    text,
    steps.flatMap((step) => (step === undefined ? [] : templatesIn(step))),
  );
}

export function templatesIn(step: Step): readonly string[] {
  // A row of causes is written on one line.
  const rows = "causes" in step ? step.causes.flatMap(({ sentences }) => templatesOf(sentences)) : [];
  const texts = [...textsIn(step), ...asidesOf(step).map(([, text]) => text)].filter((text) => text !== undefined);
  return [...rows.map((template) => template.replaceAll("\n", " ")), ...texts.flatMap((text) => templatesOf(text))];
}

function textsIn(step: Step): readonly (Text | undefined)[] {
  if ("manual" in step) return [step.manual, step.watch?.progress];
  if ("ask" in step) return [step.ask];
  if ("say" in step) return [step.say];
  if ("wait" in step) return [step.progress];
  if ("do" in step) return [step.shows];
  if ("causes" in step) return [step.none];
  if (!("check" in step)) return [];
  const { shows, otherwise } = step;
  if (typeof shows !== "object" || Array.isArray(shows)) return [shows, otherwise?.say];
  return [...("both" in shows ? [shows.both] : [shows.yes, shows.no]), otherwise?.say];
}

/**
 * Formats a text whose values are filled in. The author's part is found by matching the templates, in any order and
 * each at most once; the rest is untrusted. A value that quotes a template word for word cannot be distinguished from
 * it, so it can move a link or a block of the author's, but never choose the host behind a label.
 */
export function formatFilled(text: string, templates: readonly string[]): FormattedText {
  const pieces: (AuthoredText | string)[] = [cleanText(text)];
  // The longest goes first, because a short one may also fit inside it.
  const patterns = templates
    .map((template) => patternOf(template))
    .filter((pattern) => MAY_HAVE_MARKUP.test(pattern))
    .toSorted((left, right) => right.length - left.length);
  for (const pattern of patterns)
    for (const [index, piece] of pieces.entries()) {
      const found = typeof piece === "string" ? find(pattern, piece) : undefined;
      if (found === undefined) continue;
      pieces.splice(index, 1, ...found);
      break;
    }
  return formatPieces(pieces);
}

/** A template with `SLOT` in place of each expression. */
export function patternOf(template: string): string {
  return splitTemplate(template)
    .map((part) => (part.kind === "text" ? plain(part.text) : SLOT))
    .join("")
    .trim();
}

/** Splits a text into what comes before the pattern, the pattern with its values, and what comes after it. */
function find(pattern: string, text: string): readonly [string, AuthoredText, string] | undefined {
  const literals = pattern.split(SLOT).filter((literal) => literal !== "");
  const endsWithValue = pattern.endsWith(SLOT);
  const end = endOf(literals, text, !endsWithValue) ?? endOf(literals, text, false);
  if (end === undefined) return undefined;
  // Going back from the end gives the shortest match, which leaves the sentences before it alone.
  const values: string[] = [];
  let start = end;
  for (const literal of literals.toReversed()) {
    const at = text.lastIndexOf(literal, start - literal.length);
    values.unshift(text.slice(at + literal.length, start));
    start = at;
  }
  // Nothing marks the end of a last value. Only an address needs it, and that ends at a space or where bold ends.
  const last = endsWithValue ? (/^[^\s*]*/u.exec(text.slice(end))?.[0] ?? "") : "";
  const written = literals.join(SLOT) + (endsWithValue ? SLOT : "");
  return [text.slice(0, start), { written, values: [...values.slice(0, -1), last] }, text.slice(end + last.length)];
}

/** With `endsWord`, the last literal must end a word, so that a full stop is not found inside a host's name. */
function endOf(literals: readonly string[], text: string, endsWord: boolean): number | undefined {
  let end = 0;
  for (const [index, literal] of literals.entries()) {
    let at = text.indexOf(literal, end);
    if (endsWord && index === literals.length - 1)
      while (at !== -1 && /[^\s*]/u.test(text.charAt(at + literal.length))) at = text.indexOf(literal, at + 1);
    if (at === -1) return undefined;
    end = at + literal.length;
  }
  return end;
}
