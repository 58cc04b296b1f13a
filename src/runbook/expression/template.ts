import type { ASTNode } from "@marcbachmann/cel-js";
import { FailureError } from "../../lib/failure.ts";
import type { Json } from "../../lib/json.ts";
import { compileExpression, type Expression, type ExpressionProblem } from "./compile-expression.ts";
import { evaluate, NotKnownYet, type ExpressionValues } from "./evaluate.ts";
import type { Names } from "./expand-names.ts";
import { isCommandCall } from "./server-commands.ts";
import { splitTemplate } from "./split-template.ts";
import { sourceOf, visitTree } from "./syntax-tree.ts";
import type { Scope } from "./types.ts";

export type Template = { readonly text: string; readonly parts: readonly (string | Expression)[] };

/** The offsets of problems are 0-based positions in the template's text. */
type TemplateCompilation =
  | { readonly ok: true; readonly template: Template }
  | { readonly ok: false; readonly problems: readonly ExpressionProblem[] };

const WRITABLE = /^(?:(?:list<)?(?:string|int|double|bool|dyn)>?|list)$/u;

/** `${…}` holds an expression, and `$${` is a literal `${`. Never throws. */
export function compileTemplate(text: string, scope: Scope, names: Names = {}): TemplateCompilation {
  const problems: ExpressionProblem[] = [];
  const parts = splitTemplate(text).map((part) => {
    if (part.kind === "text") return part.text;
    if (part.kind === "open") {
      problems.push({
        message: 'a "${" is never closed; write "$${" for the characters themselves',
        offset: part.offset,
      });
      return "";
    }
    const compiled = compileExpression(part.text, scope, "any", names);
    if (!compiled.ok)
      problems.push({
        message: compiled.message,
        offset: part.offset + compiled.offset,
        ...(compiled.name !== undefined && { name: compiled.name }),
      });
    else if (WRITABLE.test(compiled.expression.type)) return compiled.expression;
    else
      problems.push({
        message: `gives ${compiled.expression.type}, which cannot be written as text`,
        offset: part.offset,
      });
    return "";
  });
  return problems.length > 0 ? { ok: false, problems } : { ok: true, template: { text, parts } };
}

/** Lists are joined with ", ". Throws `FailureError` reason `invalid-answer` if a value is absent. */
export function renderTemplate(template: Template, values: ExpressionValues): string {
  return template.parts.map((part) => (typeof part === "string" ? part : writeJson(evaluate(part, values)))).join("");
}

/** For text that people read: a failing expression becomes `(unknown)`, because a text must not stop a run. */
export function renderText(template: Template, values: ExpressionValues): string {
  return template.parts.map((part) => (typeof part === "string" ? part : writeOrUnknown(part, values))).join("");
}

/** The expression's own value if the template consists of just one, or else text. Throws like `renderTemplate`. */
export function renderValue(template: Template, values: ExpressionValues): Json {
  const [only, ...others] = template.parts;
  return typeof only === "object" && others.length === 0 ? evaluate(only, values) : renderTemplate(template, values);
}

function writeJson(value: Json): string {
  if (typeof value === "string") return value;
  if (Array.isArray(value)) return (value as readonly Json[]).map(writeJson).join(", ");
  return typeof value === "object" && value !== null ? JSON.stringify(value) : String(value);
}

function writeOrUnknown(expression: Expression, values: ExpressionValues): string {
  try {
    return writeJson(evaluate(expression, values));
  } catch (error) {
    return describeUnknown(error);
  }
}

/** The text shown instead of a value or a sentence whose expression threw. */
export function describeUnknown(error: unknown): string {
  return error instanceof NotKnownYet ? `(${error.known})` : "(unknown)";
}

const PLAIN = /^[\w%+,./:=@][\w%+,./:=@-]*$/u;
// oxlint-disable-next-line no-control-regex -- control characters are what is looked for
const CONTROL = /[\u0000-\u001F\u007F-\u009F\u2028\u2029\u202A-\u202E\u2066-\u2069]/u;

/**
 * Renders a command that a person will paste into a shell. Values are UNTRUSTED, so each is quoted if necessary and
 * stays one argument. Throws `FailureError` reason `invalid-answer` if a value is absent, begins with a dash or
 * contains control characters.
 */
export function renderCommand(template: Template, values: ExpressionValues): string {
  return template.parts.map((part) => (typeof part === "string" ? part : argumentOf(part, values))).join("");
}

/** A command of the configuration may have several lines, and each is a command to copy, also in an `&&` chain. */
export function renderCommands(template: Template, values: ExpressionValues): readonly string[] {
  const text = renderCommand(template, values);
  return template.parts.every((part) => typeof part === "object" || /^ && (?:.* && )?$/u.test(part))
    ? text.split("\n")
    : [text];
}

/** A command as the runbook and the configuration have it, without the values that it inserts. Never throws. */
export function commandWithoutValues({ text, parts }: Template, values: ExpressionValues): string {
  return renderText(
    { text, parts: parts.filter((part) => typeof part === "string" || isCommandCall(treeOf(part))) },
    values,
  );
}

function argumentOf(expression: Expression, values: ExpressionValues): string {
  try {
    const text = writeJson(evaluate(expression, values));
    return isCommandCall(treeOf(expression)) ? text : quote(text, expression.source);
  } catch (error) {
    if (error instanceof NotKnownYet) return `(${error.known})`;
    throw error;
  }
}

function quote(value: string, source: string): string {
  if (PLAIN.test(value)) return value;
  if (value.startsWith("-") || CONTROL.test(value)) throw unsafe(source);
  return `'${value.replaceAll("'", String.raw`'\''`)}'`;
}

function unsafe(source: string): FailureError {
  return new FailureError({
    reason: "invalid-answer",
    message: `cannot write the command with the value of "${source}": it begins with a dash or holds control characters; check where it comes from`,
    retryable: false,
  });
}

/**
 * True if a template picks its wording by the condition: each comparison of the condition, or its negation, appears
 * before a `?` in the template. Such a text was written for both outcomes; merely using the same values is not enough.
 */
export function branchesOn(template: Template, condition: Expression): boolean {
  const tested = template.parts.flatMap((part) =>
    typeof part === "string"
      ? []
      : visitTree(treeOf(part)).flatMap(({ node }) => (node.op === "?:" ? comparisons(node.args[0]) : [])),
  );
  return comparisons(treeOf(condition)).every((comparison) => tested.includes(comparison));
}

/**
 * True if the whole text is one `? :` on a part of `a && b`, and that part is false. Such a text says why the condition
 * failed, and has no other words that could claim that it holds.
 */
export function explainsFailure(template: Template, condition: Expression, values: ExpressionValues): boolean {
  const [only, ...others] = template.parts.filter((part) => typeof part !== "string" || /\p{L}/u.test(part));
  if (typeof only !== "object" || others.length > 0) return false;
  const tree = treeOf(only);
  const tested = tree.op === "?:" ? comparisons(tree.args[0]) : [];
  const testedParts = partsOf(treeOf(condition)).filter((part) =>
    comparisons(part).every((each) => tested.includes(each)),
  );
  return testedParts.some((part) => {
    const compiled = compileExpression(sourceOf(part), condition.scope, "bool");
    return compiled.ok && writeOrUnknown(compiled.expression, values) === "false";
  });
}

function partsOf(node: ASTNode): readonly ASTNode[] {
  return node.op === "&&" ? node.args.flatMap(partsOf) : [node];
}

function treeOf({ cel, text }: Expression): ASTNode {
  return cel.environment.parse(text).ast;
}

/** The parts between `&&`, `||` and `!`, normalised so that a comparison and its negation are the same text. */
export function comparisons(node: ASTNode): readonly string[] {
  switch (node.op) {
    case "&&":
    case "||":
      return node.args.flatMap((side) => comparisons(side));
    case "!_":
      return comparisons(node.args);
    case "==":
    case "!=":
      return [written("==", node.args)];
    case "<":
    case ">=":
      return [written("<", node.args)];
    case ">":
    case "<=":
      // For a count, `> 0` is the opposite of `== 0`.
      return [written(isZero(node.args[1]) ? "==" : ">", node.args)];
    default:
      return [shapeOf(node)];
  }
}

function isZero(node: ASTNode): boolean {
  return node.op === "value" && node.args === 0n;
}

function written(operator: string, sides: readonly ASTNode[]): string {
  return sides.map((side) => shapeOf(side)).join(operator);
}

/** Serialises a tree, so that spaces, brackets and the kind of quotes make no difference. */
function shapeOf(part: unknown): string {
  if (Array.isArray(part)) return `(${part.map((each: unknown) => shapeOf(each)).join(",")})`;
  if (typeof part === "object" && part !== null && "op" in part && "args" in part)
    return `${String(part.op)}${shapeOf([part.args])}`;
  return `${typeof part}:${String(part)}`;
}
