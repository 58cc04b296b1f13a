import type { Finding } from "../../lib/finding.ts";
import { parseTree } from "../expression/syntax-tree.ts";
import { comparisons } from "../expression/template.ts";
import { MAX_COMMANDS, MAX_SENTENCES } from "../text.ts";
import {
  assume,
  countChoices,
  isChoice,
  readCommand,
  readText,
  withCounts,
  writeTemplate,
  type Piece,
} from "./pieces.ts";
import { rewrite, type Change, type Replacement } from "./rewrite.ts";
import { MAX_VERSIONS, toCommands, toSentences, type Item } from "./sentences.ts";
import { countConditions, textsWithConditions, type WrittenText } from "./texts.ts";

export type Upgrade = {
  readonly text: string;
  /** The number of texts and commands that were rewritten. */
  readonly rewritten: number;
  /** Each text that keeps a `? :`, with the reason: at its line in the old text, and in the new one. */
  readonly left: { readonly before: readonly Finding[]; readonly after: readonly Finding[] };
};

/**
 * Rewrites the `? :` in a runbook's texts as sentences with `when`. `source` is the text of a runbook that parses, and
 * `file` is only used in findings.
 */
export function upgradeRunbook(file: string, source: string): Upgrade {
  const { changes, left } = plan(file, source);
  const text = rewrite(source, changes);
  return { text, rewritten: changes.length, left: { before: left, after: plan(file, text).left } };
}

function plan(
  file: string,
  source: string,
): { readonly changes: readonly Change[]; readonly left: readonly Finding[] } {
  const changes: Change[] = [];
  const left: Finding[] = [];
  for (const text of textsWithConditions(source)) {
    const translation = translate(text, roomFor(text, changes));
    const { line, column } = text;
    if ("to" in translation) changes.push({ text, to: translation.to });
    else left.push({ file, line, column, rule: "not-upgraded", message: `"? :" stays here: ${translation.why}` });
  }
  return { changes, left };
}

/** How many items may replace a command, after the earlier changes to its list. */
function roomFor({ list }: WrittenText, changes: readonly Change[]): number {
  const added = changes.flatMap(({ text, to }) => (text.list === list ? [to].flat().slice(1) : []));
  return MAX_COMMANDS - (list?.items.length ?? 0) - added.length + 1;
}

type Translation = { readonly to: Replacement } | { readonly why: string };

const WHY = {
  anchor: "the text has a YAML anchor, and a list may not fit everywhere that it is used",
  broken: 'an expression does not parse; "sealwatch runbook lint" says why',
  inValue:
    "it is part of a calculation or a condition, and does not choose words; give the whole expression a name under `names`",
  title: "a title cannot be a list of sentences; say it in the step's text",
  sentence: 'the sentence is in a list already; give each of its versions a "when"',
  tooMany: `one sentence or command would be repeated more than ${MAX_VERSIONS} times; split it into shorter ones`,
  tooLong: `the list would have more than ${MAX_SENTENCES} sentences or ${MAX_COMMANDS} commands; split the step`,
  empty: "the text is empty in every case",
  expect:
    'the text does not branch on all of "expect"; put it under "both" if it is true of either outcome, or else under "yes" and add a "no", then upgrade again',
} as const;

function translate(text: WrittenText, room: number): Translation {
  const { kind, scalar, around, expect } = text;
  if (scalar.anchor !== undefined) return { why: WHY.anchor };
  const isCommand = text.path.includes("commands");
  const read = isCommand ? readCommand(scalar.value, around) : readText(scalar.value, around);
  if (read === undefined) return { why: WHY.broken };
  if (countChoices(read) === 0 && !simplifies(text, read)) return { why: WHY.inValue };
  const pieces = isCommand ? read : withCounts(read);
  if (expect !== undefined && branchesOn(read, expect)) return showsOf(pieces, expect);
  if (!pieces.some(isChoice)) return { to: writeTemplate(pieces) };
  if (kind === "title" || kind === "sentence") return { why: WHY[kind] };
  if (expect !== undefined) return { why: WHY.expect };
  return isCommand ? checked(toCommands(pieces), room) : checked(toSentences(pieces));
}

/** Whether `program` or `service` has replaced a `? :`. */
function simplifies({ conditions }: WrittenText, pieces: readonly Piece[]): boolean {
  return countConditions(writeTemplate(pieces)) < conditions;
}

function checked<To extends string | readonly Item[]>(
  to: To | undefined,
  room = MAX_SENTENCES,
): { readonly to: To } | { readonly why: string } {
  if (to === undefined) return { why: WHY.tooMany };
  if (typeof to !== "string" && to.length > room) return { why: WHY.tooLong };
  return to.length === 0 ? { why: WHY.empty } : { to };
}

/** By the rule with which a run decides that a single `shows` was written for both outcomes. */
function branchesOn(pieces: readonly Piece[], expect: string): boolean {
  const testedIn = (within: readonly Piece[]): readonly string[] =>
    within
      .filter(isChoice)
      .flatMap(({ condition, yes, no }) => [...comparisons(condition), ...testedIn(yes), ...testedIn(no)]);
  const [tree, tested] = [parseTree(expect), testedIn(pieces)];
  return tree !== undefined && comparisons(tree).every((comparison) => tested.includes(comparison));
}

/** `yes` and `no` if knowing the outcome makes both of them simpler, and else `both`. */
function showsOf(pieces: readonly Piece[], expect: string): Translation {
  const condition = parseTree(expect);
  const [yes, no] = [true, false].map((holds) => {
    const assumed = condition === undefined ? pieces : assume(pieces, { condition, holds });
    return countChoices(assumed) < countChoices(pieces) ? checked(toSentences(assumed)) : undefined;
  });
  if (yes !== undefined && no !== undefined && "to" in yes && "to" in no) return { to: { yes: yes.to, no: no.to } };
  const both = checked(toSentences(pieces));
  return "to" in both ? { to: { both: both.to } } : both;
}
