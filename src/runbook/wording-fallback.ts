import { FORBIDDABLE_REMEDIES, type ForbiddableRemedy } from "../vocabulary/remedy.ts";
import { SELF, type Annotations } from "./annotations.ts";
import type { MaskedText } from "./expression/mask-values.ts";
import { splitTemplate } from "./expression/split-template.ts";
import { parseTree, visitTree } from "./expression/syntax-tree.ts";

/**
 * This file has all the patterns that infer meaning from a runbook's prose. They apply to files without
 * `explicit: true`, and never see an interpolated value.
 */

const MENTION =
  /\b(?:start|run|use|with|see)\s+(?:this\s+runbook|(?:the\s+)?runbook\s+[`*"]?(?<id>[a-z][a-z0-9-]*)(?![\w-]))/giu;
const WARNING_PATTERN = /(?:^|[.:;!] )\W*(?:do not|don't|never|warning|caution|careful|danger|important)\b|⚠/imu;
const EMPHASIS = /\b(?:NOT|NEVER|WARNING)\b|\b(?:[A-Z]{2,} ){2}[A-Z]{2,}\b|(?:^|\s)\*[^\s*][^*\n]*\*/u;
const PROHIBITION = /^\W*(?:Do not|Never|Leave)\b/u;
const LEADS_TO_COMMANDS =
  /\b(?:commands? below|following|before (?:you|running|this)|only (?:if|when|after)|unless|make sure|(?:do not|don't|never) run)\b|(?:^|[.:] )first\b|\bfirst[.:]|:\s*$/iu;
const SECRETS = /operator (?:unseal|rekey|generate-root|init)|key share|(?:unseal|recovery) key|token/iu;

export function inferOffers(masked: string): readonly string[] {
  const text = withSentenceEnds(masked);
  return [...masked.matchAll(MENTION)]
    .filter(({ index }) => !isNegated(text.slice(Math.max(0, index - LOOK_BEHIND), index)))
    .map(({ groups }) => groups?.["id"] ?? SELF);
}

/** Longer than any sentence. It keeps a text with many mentions from taking quadratic time. */
const LOOK_BEHIND = 300;
const SENTENCE_END = /[.:;!?]\W*\s|\n\s*\n|\s[-–—]\s/u;
const CLAUSE_END = /,(?!\s+n?or\s)|\(|\b(?:then|but|so|(?<!try\s)and)\b/iu;
const NEGATION = /\b(?:not|cannot|never|nor|avoid|no (?:need|reason|circumstances|account|one)|nobody)\b|n['’]t\b/iu;
const IMPERATIVE = /(?:^|,)\W*(?:do\s+not|don['’]t|never)\b/iu;
const NEGATED_VERB = /(?:not|n['’]t|never)\s+(?:(?:ever|yet|(?:try|attempt|need|have) to)\s+)?$/iu;

/** Whether the clause that `before` ends in forbids what follows. The "not" of "If it does not start" forbids nothing. */
function isNegated(before: string): boolean {
  const sentence = (before.split(SENTENCE_END).at(-1) ?? "")
    .replace(/\b(do not|don['’]t|must not|never),[^,]*,/iu, "$1")
    .replace(/(?:not|n['’]t|never) (?:forget|hesitate)/iu, "");
  if (/\bn?or\s+$/u.test(sentence)) return IMPERATIVE.test(sentence);
  const clause = sentence.split(CLAUSE_END).at(-1) ?? "";
  return (/\b(?:if|when|unless)\b/iu.test(clause) ? NEGATED_VERB : NEGATION).test(clause);
}

export function inferWarning(masked: string): boolean {
  const text = withSentenceEnds(masked);
  return WARNING_PATTERN.test(text) || EMPHASIS.test(text);
}

/** The sentences of a task that forbid something, with their values. */
export function inferProhibitions({ text, masked }: MaskedText): string {
  return [...withSentenceEnds(masked).matchAll(/\S[^]*?(?:\.(?=\s)|$)/gu)]
    .filter(([sentence]) => PROHIBITION.test(sentence))
    .map(({ 0: { length }, index }) => text.slice(index, index + length).trim())
    .join(" ");
}

export function inferTask(masked: string, commands: readonly string[]): Pick<Annotations, "textFirst" | "secrets"> {
  return {
    ...(commands.length > 0 && LEADS_TO_COMMANDS.test(withSentenceEnds(masked)) && { textFirst: true }),
    ...(SECRETS.test([masked, ...commands].join(" ")) && { secrets: true }),
  };
}

/**
 * Adds the full stops that the masked text lacks. A masked value may be a whole sentence, and a line may end a sentence
 * without a full stop.
 */
function withSentenceEnds(masked: string): string {
  return masked.replaceAll(/_(?=\s\W?[A-Z][a-z])|[a-z](?=\n[A-Z][a-z])/gu, ".");
}

const REMEDY_PATTERNS: Readonly<Record<ForbiddableRemedy, RegExp>> = {
  "step-down": /step.down/iu,
  restart: /\bre(?:start|boot)\b/iu,
  remove: /\bremove\b/iu,
  "peers.json": /peers[.]json/u,
  sighup: /HUP\b/u,
  unseal: /(?<!auto-)\bunseal\b/iu,
  start: /\bstart (?!the runbook)|\bbring .*\bback\b/iu,
};

/**
 * Infers the remedies that a text asks for. This also applies to a plain `byHand` line in an explicit file, so that a
 * forgotten declaration does not remove a guard.
 */
export function inferRemedies(text: string): readonly ForbiddableRemedy[] {
  const instructions = text.replaceAll(/\bDo not .*?(?:[.] |$)/gu, "");
  return FORBIDDABLE_REMEDIES.filter((remedy) => REMEDY_PATTERNS[remedy].test(instructions));
}

/**
 * In an expression, only the author's own words are searched: its strings and the names of the functions that it calls.
 */
export function inferTemplateRemedies(template: string): readonly ForbiddableRemedy[] {
  const parts = splitTemplate(template).map((part) => {
    if (part.kind === "text") return part.text;
    const tree = part.kind === "expression" ? parseTree(part.text) : undefined;
    const words = (tree === undefined ? [] : visitTree(tree)).flatMap(({ node }) => {
      if (node.op === "call") return node.args[0].split(/(?=[A-Z])/u);
      return node.op === "value" && typeof node.args === "string" ? [node.args] : [];
    });
    return [...words, "…"].join(" ");
  });
  return inferRemedies(parts.join(""));
}
