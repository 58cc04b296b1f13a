import { serialize, type ASTNode } from "@marcbachmann/cel-js";
import type { CommandContext } from "../../vocabulary/node-command.ts";
import { clause, parse, sizeArgumentOf, type Chain, type Vocabulary } from "./describe-expression.ts";
import { callCommand, COMMAND_FUNCTIONS } from "./server-commands.ts";
import { splitTemplate } from "./split-template.ts";
import { readChain } from "./syntax-tree.ts";

/** What is known before a run. Without a `vocabulary`, a choice is shown as `…`. */
export type Preview = {
  readonly known: (chain: Chain) => string | undefined;
  readonly commands: CommandContext;
  readonly vocabulary?: Vocabulary;
};

/**
 * Shows a template before any run: `${steps.seal.type}` as `<type>`, a choice as `[if …: …; otherwise: …]`, and what is
 * computed as `…`.
 */
export function previewTemplate(template: string, { known, commands, vocabulary }: Preview): string {
  const preview = (node: ASTNode): string => {
    if (node.op === "value") return typeof node.args === "string" ? node.args : serialize(node);
    if (node.op === "+" && hasText(node)) return node.args.map(preview).join("");
    if (node.op === "?:") return vocabulary === undefined ? "…" : `[if ${choices(node, vocabulary)}]`;
    const sized = sizeArgumentOf(node);
    if (sized !== undefined) return `<number of ${readChain(sized)?.at(-1) ?? "…"}>`;
    if (node.op === "call") return previewCall(node.args[0], node.args[1].map(preview), commands);
    if (node.op === "rcall" && ["join", "map", "filter"].includes(node.args[0])) return preview(node.args[1]);
    return value(readChain(node));
  };
  const value = (chain: Chain | undefined): string =>
    chain === undefined ? "…" : (known(vocabulary?.expand(chain) ?? chain) ?? placeholder(chain));
  const choices = ({ args: [condition, yes, no] }: Extract<ASTNode, { op: "?:" }>, words: Vocabulary): string => {
    const first = `${clause(condition, true, words).text}: ${preview(yes).trim() || "nothing"}`;
    if (no.op === "?:") return `${first} | else if ${choices(no, words)}`;
    const rest = preview(no).trim();
    return rest === "" ? first : `${first} | otherwise: ${rest}`;
  };
  const parts = splitTemplate(template).map((part) => {
    if (part.kind === "text") return part.text;
    const tree = part.kind === "expression" ? parse(part.text) : undefined;
    return tree === undefined ? "…" : preview(tree);
  });
  return parts.join("");
}

/** The placeholder for an answer also shows the id of its question. */
function placeholder(chain: Chain): string {
  return `<${chain.slice(chain.at(-1) === "answer" ? -2 : -1).join(" ")}>`;
}

/** Whether a sum joins texts, and does not add numbers. */
function hasText(node: ASTNode): boolean {
  return node.op === "+" ? node.args.some(hasText) : node.op === "value" && typeof node.args === "string";
}

function previewCall(
  name: string,
  [first = "…", singular, plural]: readonly string[],
  context: CommandContext,
): string {
  const command = COMMAND_FUNCTIONS.get(name);
  if (command !== undefined) return callCommand(command, context, first, singular);
  if (name === "count") return `${first} ${plural ?? `${singular}s`}`;
  return ["string", "formatDuration", "formatDate"].includes(name) ? first : "…";
}
