import { nearest } from "../../lib/nearest.ts";
import { shortList } from "../../lib/short-list.ts";
import type { Mistake } from "./read-inputs.ts";

/** How a surface shows a name, and other text that it did not write. */
type Markup = { readonly quote: (name: string) => string; readonly escape: (text: string) => string };

const MAX_NAME_LENGTH = 100;
const MAX_KNOWN_NAMES = 10;

export function describeMistake(mistake: Mistake, { quote, escape }: Markup): string {
  if (mistake.kind === "value") return `Input ${quote(mistake.input)} ${escape(mistake.why)}.`;
  if (mistake.kind === "extra")
    return `${quote(mistake.word)} is one word too many. Write other inputs as ${quote("input=value")}.`;
  const { kind, word, known, within } = mistake;
  const none = `${kind === "input" ? "The runbook has" : "There is"} no ${kind} ${quote(word)}${within === undefined ? "" : ` in ${quote(within)}`}.`;
  const near = word.length > MAX_NAME_LENGTH ? undefined : nearest(word, known);
  if (near !== undefined) return `${none} Did you mean ${quote(near)}?`;
  return known.length === 0 ? none : `${none} Known: ${shortList(known.map(quote), MAX_KNOWN_NAMES)}.`;
}
