import { EvaluationError, ParseError, TypeError as CelTypeError, type ASTNode } from "@marcbachmann/cel-js";
import { suggestion } from "../../lib/nearest.ts";
import { redact } from "../../lib/secret.ts";
import { BUILT_IN_FUNCTIONS } from "./built-ins.ts";
import { expandNames, type Names } from "./expand-names.ts";
import { createEnvironment, valueTypeOf, type CelEnvironment } from "./environment.ts";
import {
  FUNCTIONS,
  isAccess,
  METHODS,
  profileCost,
  readChain,
  visitTree,
  type CostProfile,
  type Visit,
} from "./syntax-tree.ts";
import { fieldNames, fieldType, type Scope, type ValueType } from "./types.ts";

/** A type-checked expression, ready to evaluate. Expressions of one scope share their environment. */
export type Expression = {
  /** As the author wrote it. */
  readonly source: string;
  /** With every name replaced by its expression. */
  readonly text: string;
  /** CEL's name of the result type: `bool`, `int`, `list<string>`, or `dyn` if it is only known at evaluation. */
  readonly type: string;
  readonly scope: Scope;
  readonly expected: ExpectedType;
  readonly cost: CostProfile;
  readonly cel: CelEnvironment;
  readonly program: (values: Record<string, unknown>) => unknown;
};

export type ExpectedType = "bool" | "string" | "list" | "any";

/** `offset` is the 0-based position of the problem in the text. */
type ExpressionCompilation =
  { readonly ok: true; readonly expression: Expression } | ({ readonly ok: false } & ExpressionProblem);

export const MAX_LENGTH = 1000;

const WANTED = { bool: "true or false", string: "text", list: "a list" } as const;

/**
 * Declaring a scope to CEL costs more time and memory than all its expressions. Scopes never change, so the environment
 * is cached on the scope object. In a WeakMap it would live until the next full garbage collection, which means
 * hundreds of megabytes for a large directory.
 */
const DECLARED = Symbol("declared");
type DeclaredScope = Scope & { [DECLARED]?: CelEnvironment };

/** Parses and type-checks an expression in a scope. Never throws. */
export function compileExpression(
  source: string,
  scope: Scope,
  expected: ExpectedType,
  names: Names = {},
): ExpressionCompilation {
  if (source.trim() === "") return refuse("an expression is missing", 0);
  if (source.length > MAX_LENGTH) return refuse(`longer than ${MAX_LENGTH} characters; split it over several steps`, 0);
  const { text, origin, problem } = expandNames(source, names);
  if (problem !== undefined) return inName({ ok: false, ...problem });
  const compiled = compileExpanded({ source, text, scope, expected }, names);
  return compiled.ok ? compiled : inName({ ...compiled, ...origin(compiled.offset) });
}

function inName(refused: Extract<ExpressionCompilation, { ok: false }>): ExpressionCompilation {
  const { name, message } = refused;
  return name === undefined ? refused : { ...refused, message: `the name "${name}": ${message}` };
}

function compileExpanded(
  written: Pick<Expression, "source" | "text" | "scope" | "expected">,
  names: Names,
): ExpressionCompilation {
  const { text, scope, expected } = written;
  const refusal = (error: unknown): ExpressionCompilation => {
    const { message, offset } = explainRefusal(error, text, scope, names);
    return refuse(message, offset);
  };
  const cel = environmentOf(scope);
  try {
    const program = cel.environment.parse(text);
    const problem = validateTree(program.ast, scope);
    if (problem !== undefined) return refuse(problem.message, problem.offset);
    const { error, type = "dyn" } = program.check();
    if (error !== undefined) return refusal(error);
    const misfit = typeMismatchOf(type, expected);
    if (misfit !== undefined) return refuse(misfit, 0);
    return { ok: true, expression: { ...written, type, cost: profileCost(program.ast), cel, program } };
  } catch (error) {
    return refusal(error);
  }
}

function environmentOf(scope: DeclaredScope): CelEnvironment {
  const known = scope[DECLARED];
  if (known !== undefined) return known;
  const created = createEnvironment(scope);
  if (Object.isExtensible(scope)) Object.defineProperty(scope, DECLARED, { value: created });
  return created;
}

function typeMismatchOf(type: string, expected: ExpectedType): string | undefined {
  if (type.startsWith("optional")) return `gives a value that may be absent (${type}); end it with .orValue(…)`;
  if (expected === "any" || type === "dyn" || type === expected) return undefined;
  if (expected === "list" && type.startsWith("list<")) return undefined;
  return `gives ${type}, but ${WANTED[expected]} is wanted here`;
}

function refuse(message: string, offset: number): ExpressionCompilation {
  return { ok: false, message: redact(message), offset };
}

/** `offset` is 0-based. `name` is set if the fault lies in the expression of that name. */
export type ExpressionProblem = { readonly message: string; readonly offset: number; readonly name?: string };

export const MAX_LOOP_DEPTH = 2;

/** Finds what CEL's checker misses: calls that could run long, unknown names in `has()`, literals that JSON lacks. */
function validateTree(tree: ASTNode, scope: Scope): ExpressionProblem | undefined {
  for (const visit of visitTree(tree)) {
    const message = validateCall(visit) ?? validateLiteral(visit.node) ?? validateChain(visit, scope);
    if (message !== undefined) return { message, offset: visit.node.pos };
  }
  return undefined;
}

function validateCall({ node, depth }: Visit): string | undefined {
  if (depth > MAX_LOOP_DEPTH) return `loops may be nested ${MAX_LOOP_DEPTH} deep, not deeper`;
  if (node.op === "call") return validateName(node.args[0], FUNCTIONS, "function");
  return node.op === "rcall" ? validateName(node.args[0], METHODS, "method") : undefined;
}

function validateName(name: string, known: readonly string[], kind: string): string | undefined {
  if (known.includes(name)) return undefined;
  if (name === "matches")
    return "matches() is not available, because matching can take too long; use contains(), startsWith() or endsWith()";
  return `unknown ${kind} "${name}"${suggestion(name, known)}`;
}

function validateLiteral(node: ASTNode): string | undefined {
  if (node.op !== "value" || node.args === null || typeof node.args !== "object") return undefined;
  return "bytes and unsigned numbers are not available";
}

/** CEL checks only the first name in `has(a.b.c)` and accepts any name in `a.?b`. Here every name must be declared. */
function validateChain({ node, bound }: Visit, scope: Scope): string | undefined {
  if (!isAccess(node)) return undefined;
  const left = readChain(node.args[0]);
  if (left === undefined || bound.has(left[0] ?? "")) return undefined;
  const type = typeOfChain(left, scope);
  if (type === undefined || typeof type === "string" || !("object" in type)) return undefined;
  const key = readChain(node)?.at(-1);
  if (key === undefined) return `read the fields of "${left.join(".")}" by name`;
  return fieldType(type, key) === undefined ? unknownField(left.join("."), key, type) : undefined;
}

/** Undefined if a name in the chain does not exist. */
function typeOfChain(chain: readonly string[], scope: Scope): ValueType | undefined {
  return chain.reduce<ValueType | undefined>((type, name) => (type === undefined ? undefined : fieldType(type, name)), {
    object: scope,
  });
}

/** The error message for a field that a type does not have. */
function unknownField(owner: string, field: string, type: ValueType): string {
  return `"${owner}" has no "${field}"${suggestion(field, fieldNames(type))}`;
}

/** Rewords CEL's error for the author of the runbook. */
function explainRefusal(error: unknown, text: string, scope: Scope, names: Names): ExpressionProblem {
  if (!(error instanceof ParseError || error instanceof CelTypeError || error instanceof EvaluationError))
    return { message: error instanceof RangeError ? "too deeply nested" : "cannot be understood", offset: 0 };
  const offset = Math.min(error.range?.start ?? 0, Math.max(0, text.length - 1));
  const node = error.node as ASTNode | undefined;
  return { message: describeRefusal(error, node, scope, names), offset };
}

function describeRefusal(
  error: { code: string; summary: string },
  node: ASTNode | undefined,
  scope: Scope,
  names: Names,
): string {
  const usage = node?.op === "call" && error.code.includes("overload") ? usageOf(node.args[0]) : undefined;
  if (usage !== undefined) return `its arguments do not fit; write ${usage}`;
  if (error.code === "unknown_variable" && node?.op === "id")
    return `unknown name "${node.args}"${suggestion(node.args, [...Object.keys(names), ...Object.keys(scope)])}`;
  if (error.code === "no_such_key" && node?.op === ".") {
    const owner = ownerOf(node.args[0], scope);
    if (owner !== undefined) return unknownField(owner.name, node.args[1], owner.type);
  }
  return describeErrorCode(error);
}

function usageOf(name: string): string | undefined {
  return Object.entries(BUILT_IN_FUNCTIONS).find(([known]) => known === name)?.[1].usage;
}

/**
 * The object whose field is read. For a list element or a loop variable only CEL knows the type, and puts it on the
 * node.
 */
function ownerOf(node: ASTNode, scope: Scope): { readonly name: string; readonly type: ValueType } | undefined {
  const { checkedType } = node as { readonly checkedType?: { readonly name: string } };
  if (checkedType === undefined) return undefined;
  const type = valueTypeOf(checkedType.name, scope);
  return type === "any" ? undefined : { name: readChain(node)?.join(".") ?? checkedType.name, type };
}

function describeErrorCode({ code, summary }: { code: string; summary: string }): string {
  if (code === "unexpected_token" && summary.endsWith("EOF")) return "it ends too early";
  if (code !== "no_such_overload") return summary.replace(/^[A-Z](?=[a-z])/u, (letter) => letter.toLowerCase());
  const said = summary.replace(/^no such overload: (.*)$/u, '"$1" is not possible');
  return /\bnull\b/u.test(said) ? `${said}; use has(…) to test for a value that may be absent` : said;
}
