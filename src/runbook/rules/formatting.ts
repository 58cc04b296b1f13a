import { patternOf } from "../format-filled.ts";
import { isWebAddress, MARKUP, SLOT } from "../formatting.ts";
import type { ListPosition, RunbookProblem } from "../field-compiler.ts";
import { locatedTemplates } from "../text.ts";
import type { Rule } from "./rule.ts";

/** A text that is one string is left alone, because a finding would keep a runbook that works from loading. */
export const brokenFormatting: Rule = {
  name: "broken-formatting",
  summary: "A sentence has a block of code that is not closed, or a link that cannot be rendered as one.",
  *check({ compilations }) {
    for (const { at, lists } of compilations) for (const list of lists) yield* problemsOf(list, list.path[at.length]);
  },
};

/** `key` is the step's key under which the list stands. */
function* problemsOf({ path, list }: ListPosition, key: PropertyKey | undefined): Generator<RunbookProblem> {
  if (key === "commands") return;
  for (const { template, at } of locatedTemplates(list))
    for (const message of mistakesIn(patternOf(template), key === "causes")) yield { path: [...path, ...at], message };
}

/** Brackets right behind a word are an index, as in `nodes[0](…)`. */
const LINK = /(?<!\w)\[[^[\]\n]+\]\((?<address>[^)\n]*)\)/gu;

function* mistakesIn(pattern: string, isRow: boolean): Generator<string> {
  const found = [...pattern.matchAll(MARKUP)].map(({ groups = {} }) => groups);
  if (isRow && found.some(({ block }) => block !== undefined))
    yield 'a row of "causes" is one line and has no room for a block of code; write `code`, or use a later step';
  // The remainder has none of the blocks, code and labelled links that are rendered.
  const rest = pattern.replaceAll(MARKUP, (whole) => (whole.startsWith("http") ? whole : " "));
  if (rest.includes("```")) yield "a block of code is never closed; end it with three backticks in the same sentence";
  for (const { groups: { address = "" } = {} } of rest.matchAll(LINK)) yield whyNoLink(address);
  for (const { target } of found)
    if (target !== undefined && !isWebAddress(target.replaceAll(SLOT, "x"))) yield whyNoLink(target);
}

function whyNoLink(address: string): string {
  if (address.startsWith(SLOT) || /^https?:\/\/[^/?#]*\uFFF9/u.test(address))
    return "the text of a link hides its host, so the host cannot come from ${…}; write it out, or give the bare address";
  return /^https?:\/\//u.test(address)
    ? "the address of a link must have a valid host, no spaces, and no user name or password"
    : "the address of a link must begin with http:// or https://";
}
