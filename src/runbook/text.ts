import { z } from "zod";
import type { DocumentPath } from "../lib/document/positions.ts";
import { annotationKeys, type Declared } from "./annotations.ts";
import { plainConditionKeys } from "./plain-conditions.ts";

/** Text in which `${…}` holds expressions. */
export const Template = z.string().min(1);

const WHEN = "Condition under which this is said.";
const when = z.string().min(1).describe(WHEN);
const elseWhen = z.string().min(1).describe("Like `when`, but only if no condition above it was true.");
const say = Template.describe("The sentence.");
const cause = Template.describe("The sentence; it marks the row as a likely cause.");
const run = Template.describe("The command.");
const Else = z.strictObject({ else: Template.describe("Used if no condition above it was true.") });

const { offer } = annotationKeys;
const WARNING = "A sentence that is not folded away, said after any other of its item. `true` marks that other one.";
const warning = Template.describe(WARNING);
const declared = {
  warning: z.union([Template, z.boolean()], "text, true or false").optional().describe(WARNING),
  offer,
};

const conditional = { when: when.optional().describe(WHEN), ...plainConditionKeys };

const SAYING = [
  z.strictObject({ ...conditional, say, ...declared }),
  z.strictObject({ elseWhen, say, ...declared }),
  Else.extend(declared),
  z.strictObject({ ...conditional, warning, offer }),
  z.strictObject({ elseWhen, warning, offer }),
] as const;

export const Sentence = z.union([Template, ...SAYING]);

export const CauseSentence = z.union([
  Template,
  ...SAYING,
  z.strictObject({ when, cause, ...declared }),
  z.strictObject({ elseWhen, cause, ...declared }),
]);

export const Command = z.union([
  Template,
  z.strictObject({ ...conditional, run }),
  z.strictObject({ elseWhen, run }),
  Else,
]);

/** People cannot check a longer list at a glance. */
export const MAX_SENTENCES = 50;

export const MAX_COMMANDS = 20;

export const Sentences = z.array(Sentence).min(1).max(MAX_SENTENCES);

/** A text for people: one template, or a list of sentences that may each have a condition. */
export const Text = z.union([Template, Sentences]);

export type Text = z.infer<typeof Text>;

/** An item of any list that chooses by conditions: a text, a row of causes, or commands. */
export type Choice = z.infer<typeof CauseSentence> | z.infer<typeof Command>;

/** A list item in one shape. `at` is the path of its template, from the list. */
export type ListedSentence = Declared & {
  readonly keyword: "when" | "elseWhen" | "else" | undefined;
  readonly condition: string | undefined;
  readonly template: string;
  /** The template of a warning that follows it. */
  readonly addedWarning?: string;
  readonly isCause: boolean;
  readonly index: number;
  readonly at: DocumentPath;
};

export function sentencesOf(text: string | readonly Choice[]): readonly ListedSentence[] {
  const plain = { keyword: undefined, condition: undefined, isCause: false };
  if (typeof text === "string") return [{ ...plain, template: text, index: 0, at: [] }];
  return text.map((item, index) => {
    if (typeof item === "string") return { ...plain, template: item, index, at: [index] };
    const keys: ItemKeys = item;
    const keyword = KEYWORDS.find((each) => keys[each] !== undefined);
    const key = TEMPLATE_KEYS.find((each) => keys[each] !== undefined) ?? "warning";
    return {
      keyword,
      condition: keys.when ?? keys.elseWhen,
      template: String(keys[key]),
      isCause: key === "cause",
      offer: keys.offer,
      ...warningOf(key === "warning" || keys.warning),
      index,
      at: [index, key],
    };
  });
}

const KEYWORDS = ["when", "elseWhen", "else"] as const;
const TEMPLATE_KEYS = ["say", "run", "cause", "else"] as const;

type ItemKeys = Pick<Declared, "offer"> & { readonly warning?: string | boolean | undefined } & {
  readonly [key in (typeof KEYWORDS | typeof TEMPLATE_KEYS)[number]]?: string | undefined;
};

function warningOf(given: ItemKeys["warning"]): Pick<ListedSentence, "warning" | "addedWarning"> {
  return typeof given === "string" ? { addedWarning: given } : { warning: given };
}

/** Every template of a list, with its path from the list. */
export function locatedTemplates(text: string | readonly Choice[]): readonly Pick<ListedSentence, "template" | "at">[] {
  return sentencesOf(text).flatMap(({ template, at, addedWarning, index }) => [
    { template, at },
    ...(addedWarning === undefined ? [] : [{ template: addedWarning, at: [index, "warning"] }]),
  ]);
}

export function templatesOf(text: string | readonly Choice[]): readonly string[] {
  return locatedTemplates(text).map(({ template }) => template);
}

/**
 * Groups each `when` with the `elseWhen` and `else` below it; at most one sentence of such a chain is shown. Any other
 * sentence is a chain of its own.
 */
export function chainsOf(text: string | readonly Choice[]): readonly (readonly ListedSentence[])[] {
  const chains: ListedSentence[][] = [];
  for (const sentence of sentencesOf(text)) {
    const last = chains.at(-1);
    const continues = sentence.keyword === "elseWhen" || sentence.keyword === "else";
    if (continues && last?.at(-1)?.condition !== undefined) last.push(sentence);
    else chains.push([sentence]);
  }
  return chains;
}

const OWN_LINE = /^(?:- |\d+[.] |```)/u;

/** Joins sentences with spaces, except that a list item or a code block gets its own lines. */
export function joinSentences(sentences: readonly { readonly template: string; readonly text: string }[]): string {
  let joined = "";
  for (const { template, text } of sentences) {
    if (text === "") continue;
    const hasOwnLine = OWN_LINE.test(template);
    if (joined !== "" && !joined.endsWith("\n")) joined += hasOwnLine ? "\n" : " ";
    joined += hasOwnLine && !text.endsWith("\n") ? `${text}\n` : text;
  }
  return joined.trimEnd();
}
