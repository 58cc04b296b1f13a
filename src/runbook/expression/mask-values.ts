import type { ASTNode } from "@marcbachmann/cel-js";
import { compileExpression, type Expression } from "./compile-expression.ts";
import type { ExpressionValues } from "./evaluate.ts";
import { splitTemplate } from "./split-template.ts";
import { parseTree, sourceOf, visitTree } from "./syntax-tree.ts";
import { renderText, type Template } from "./template.ts";

/** `masked` is as long as `text`, and has `_` for each character that the runbook's author did not write. */
export type MaskedText = { readonly text: string; readonly masked: string };

const MASK = "_";

/** The strings inside an expression are the author's too, as in `${lost ? "Do not restart it." : ""}`. */
export function renderMasked({ parts }: Template, values: ExpressionValues): MaskedText {
  const pieces = parts.map((part) => {
    if (typeof part === "string") return { text: part, masked: part };
    const text = render(part, values);
    const tree = /["']/u.test(part.text) ? parseTree(part.text) : undefined;
    const holds = (condition: ASTNode): boolean => {
      const compiled = compileExpression(sourceOf(condition), part.scope, "bool");
      return compiled.ok && render(compiled.expression, values) === "true";
    };
    return maskExcept(text, tree === undefined ? [] : chosenStrings(tree, holds));
  });
  return { text: pieces.map(({ text }) => text).join(""), masked: pieces.map(({ masked }) => masked).join("") };
}

function render(expression: Expression, values: ExpressionValues): string {
  return renderText({ text: "", parts: [expression] }, values);
}

function chosenStrings(node: ASTNode, holds: (condition: ASTNode) => boolean): readonly string[] {
  if (node.op === "?:") return chosenStrings(node.args[holds(node.args[0]) ? 1 : 2], holds);
  return node.op === "+" ? node.args.flatMap((side) => chosenStrings(side, holds)) : stringsIn(node);
}

function stringsIn(tree: ASTNode | undefined): readonly string[] {
  const visits = tree === undefined ? [] : visitTree(tree);
  return visits.flatMap(({ node }) => (node.op === "value" && typeof node.args === "string" ? [node.args] : []));
}

/** Everything that the author wrote in a template, in order, whatever its conditions choose. */
export function literalsOf(template: string): readonly string[] {
  return splitTemplate(template).flatMap((part) => {
    if (part.kind === "text") return [part.text];
    return part.kind === "expression" && /["']/u.test(part.text) ? stringsIn(parseTree(part.text)) : [];
  });
}

/** A template without a run: each expression is masked, and its strings follow on lines of their own. */
export function maskTemplate(template: string): string {
  const parts = splitTemplate(template);
  const strings = parts.flatMap((part) => (part.kind === "expression" ? stringsIn(parseTree(part.text)) : []));
  return [parts.map((part) => (part.kind === "text" ? part.text : MASK)).join(""), ...strings].join("\n\n");
}

/** Masks a rendered text, except where it has one of `literals`. */
export function maskExcept(text: string, literals: readonly string[]): MaskedText {
  const masked = Array.from({ length: text.length }, () => MASK);
  for (const literal of new Set(literals)) {
    if (literal === "") continue;
    for (let at = text.indexOf(literal); at !== -1; at = text.indexOf(literal, at + literal.length))
      for (let index = at; index < at + literal.length; index++) masked[index] = text.charAt(index);
  }
  return { text, masked: masked.join("") };
}
