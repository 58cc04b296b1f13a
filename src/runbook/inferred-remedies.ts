import { parseYaml } from "../lib/document/parse-yaml.ts";
import type { Finding } from "../lib/finding.ts";
import { REMEDIES, type Remedy } from "../lib/remedy.ts";
import { splitTemplate } from "./expression/split-template.ts";
import { parseTree, visitTree } from "./expression/syntax-tree.ts";
import { MAX_CHARACTERS, type ParsedRunbook } from "./parse.ts";

const PATTERNS: Readonly<Record<Remedy, RegExp>> = {
  "step-down": /step.down/iu,
  restart: /\brestart\b/iu,
  remove: /\bremove\b/iu,
  "peers.json": /peers[.]json/u,
  sighup: /HUP\b/u,
  unseal: /(?<!auto-)\bunseal\b/iu,
  start: /\bstart (?!the runbook)|\bbring .*\bback\b/iu,
};

/** The fallback for runbooks that do not declare their remedies. Pass the author's text, without inserted values. */
export function inferRemedies(text: string): readonly Remedy[] {
  const instructions = text.replaceAll(/\bDo not .*?(?:[.] |$)/gu, "");
  return REMEDIES.filter((remedy) => PATTERNS[remedy].test(instructions));
}

/** Of an expression only the author's words count: its strings and the functions that write commands. */
export function inferTemplateRemedies(template: string): readonly Remedy[] {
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

export const undeclaredRemedy = {
  name: "undeclared-remedy",
  summary: "A `byHand` line is plain text, so its wording decides when the procedure is withheld.",
} as const;

/** Every plain line gets a hint, because the patterns miss a remedy in other words. */
export function remedyHints({
  file,
  text,
  runbook,
}: Pick<ParsedRunbook, "file" | "text" | "runbook">): readonly Finding[] {
  const { byHand = [] } = runbook;
  const yaml = byHand.some((line) => typeof line === "string") ? parseYaml(file, text, MAX_CHARACTERS) : undefined;
  if (yaml?.ok !== true) return [];
  return byHand.flatMap((line, index): Finding[] => {
    if (typeof line !== "string") return [];
    const remedies = inferRemedies(line);
    const declaration = remedies.length === 0 ? 'a "remedy" if it acts on nodes' : `"remedy: [${remedies.join(", ")}]"`;
    const message = `this line's remedy is guessed from its wording; put it under "say", with ${declaration}`;
    return [{ file, ...yaml.positions.at(["byHand", index]), rule: undeclaredRemedy.name, level: "note", message }];
  });
}
