import { FORBIDDABLE_REMEDIES, type ForbiddableRemedy } from "../vocabulary/remedy.ts";
import { splitTemplate } from "./expression/split-template.ts";
import { parseTree, visitTree } from "./expression/syntax-tree.ts";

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
