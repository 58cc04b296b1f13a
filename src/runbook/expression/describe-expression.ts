import { serialize, type ASTNode } from "@marcbachmann/cel-js";
import { foldConstants, truthOf } from "./fold-constants.ts";
import { parseTree, readChain } from "./syntax-tree.ts";

/** A chain of names, such as `steps.seal.type`. */
export type Chain = readonly string[];

/** The meaning of the chains of names at one position in a runbook. */
export type Vocabulary = {
  /** Replaces one of the author's `names` that stands for a plain chain by that chain. */
  readonly expand: (chain: Chain) => Chain;
  /** "`sealed` of step 4", or "`seal.sealed` (step 4)" if the author has named it. Takes the chain as written. */
  readonly value: (chain: Chain) => string;
  /** "step 4 ran" or "step 4 did not run"; undefined if the chain is not a step. */
  readonly ran: (chain: Chain, holds: boolean) => string | undefined;
  /** A better clause than "… is …" for a comparison with a constant, if there is one. */
  readonly equals: (chain: Chain, constant: string | boolean, holds: boolean) => string | undefined;
};

/** The tree without its constant terms. Undefined if the text does not parse. */
export function parse(text: string): ASTNode | undefined {
  const tree = parseTree(text);
  return tree && foldConstants(tree);
}

/** The value of a condition that is the same in every run, and otherwise undefined. */
export function constantOf(condition: string | undefined): boolean | undefined {
  const tree = condition === undefined ? undefined : parse(condition);
  return tree && truthOf(tree);
}

/** Undefined unless the expression is a plain chain of names. */
export function chainOf(expression: string): Chain | undefined {
  const tree = parse(expression);
  return tree === undefined ? undefined : readChain(tree);
}

/** Describes a condition, or with `holds: false` its opposite. A part that has no simple description is shown as `code`. */
export function describeCondition(condition: string, vocabulary: Vocabulary, holds = true): string {
  const tree = parse(condition);
  return tree === undefined ? `${code(condition)} is ${holds}` : clause(tree, holds, vocabulary).text;
}

/** Describes any expression: a condition as a clause, anything else as a noun or as `code`. */
export function describeValue(expression: string, vocabulary: Vocabulary): string {
  const tree = parse(expression);
  if (tree === undefined) return code(expression);
  const isCondition =
    ["&&", "||", "!_", "in"].includes(tree.op) || isComparison(tree) || hasArgumentOf(tree) !== undefined;
  return isCondition ? clause(tree, true, vocabulary).text : noun(tree, vocabulary);
}

/** `joint` is set if the text joins several clauses. Such a text needs parentheses inside a larger clause. */
type Clause = { readonly text: string; readonly joint?: "and" | "or" };

/** A negation moves inwards, because people misread "not (this and that)". */
export function clause(node: ASTNode, holds: boolean, vocabulary: Vocabulary): Clause {
  if (node.op === "!_") return clause(node.args, !holds, vocabulary);
  if (node.op !== "&&" && node.op !== "||") return { text: fact(node, holds, vocabulary) };
  const joint = (node.op === "&&") === holds ? "and" : "or";
  const all = operands(node, node.op);
  const relevant = node.op === "&&" && holds ? all.filter((each) => !isImplied(each, all, vocabulary)) : all;
  const clauses = relevant.map((each) => clause(each, holds, vocabulary));
  const [only, ...others] = clauses;
  if (only !== undefined && others.length === 0) return only;
  const texts = clauses.map((each) =>
    each.joint === undefined || each.joint === joint ? each.text : `(${each.text})`,
  );
  return { text: texts.join(` ${joint} `), joint };
}

function operands(node: ASTNode, op: "&&" | "||"): readonly ASTNode[] {
  return node.op === op ? node.args.flatMap((side) => operands(side, op)) : [node];
}

/** "Step 4 ran" is implied by any other condition that reads a result of step 4. */
function isImplied(node: ASTNode, all: readonly ASTNode[], { expand }: Vocabulary): boolean {
  const tested = hasArgumentOf(node);
  if (tested === undefined) return false;
  const prefix = `${expand(tested).join(".")}.`;
  return all.some((other) => {
    const subject = other.op === "!_" ? other.args : isComparison(other) ? other.args[0] : other;
    const chain = readChain(sizeArgumentOf(subject) ?? subject);
    return chain !== undefined && expand(chain).join(".").startsWith(prefix);
  });
}

function fact(node: ASTNode, holds: boolean, vocabulary: Vocabulary): string {
  if (isComparison(node)) return comparison(node, holds, vocabulary);
  if (node.op === "in")
    return `${noun(node.args[0], vocabulary)} is ${holds ? "" : "not "}among ${noun(node.args[1], vocabulary)}`;
  const tested = hasArgumentOf(node);
  if (tested !== undefined) {
    const chain = vocabulary.expand(tested);
    return vocabulary.ran(chain, holds) ?? `${vocabulary.value(tested)} is ${holds ? "there" : "missing"}`;
  }
  const chain = readChain(node);
  const better = chain === undefined ? undefined : vocabulary.equals(vocabulary.expand(chain), holds, true);
  return better ?? `${noun(node, vocabulary)} is ${holds}`;
}

const COMPARISONS = {
  "==": { words: "is", opposite: "!=" },
  "!=": { words: "is not", opposite: "==" },
  "<": { words: "is less than", opposite: ">=" },
  "<=": { words: "is at most", opposite: ">" },
  ">": { words: "is more than", opposite: "<=" },
  ">=": { words: "is at least", opposite: "<" },
} as const;

/** Between two values, "is" would read as a definition. */
const EQUALITY: Readonly<Record<string, string>> = { "==": "equals", "!=": "differs from" };

type Comparison = Extract<ASTNode, { op: keyof typeof COMPARISONS }>;

function isComparison(node: ASTNode): node is Comparison {
  return Object.hasOwn(COMPARISONS, node.op);
}

function comparison(node: Comparison, holds: boolean, vocabulary: Vocabulary): string {
  const [left, right] = node.args;
  const op = holds ? node.op : COMPARISONS[node.op].opposite;
  const better = right.op === "value" ? againstConstant(left, op, right.args, vocabulary) : undefined;
  const phrase = (right.op === "value" ? undefined : EQUALITY[op]) ?? COMPARISONS[op].words;
  return better ?? `${noun(left, vocabulary)} ${phrase} ${noun(right, vocabulary)}`;
}

/** Phrases for a comparison of a size with 0, or of a text with "". */
const EMPTINESS: Readonly<Record<string, string>> = {
  "==": "empty",
  "<=": "empty",
  "!=": "not empty",
  ">": "not empty",
};

function againstConstant(left: ASTNode, op: string, constant: unknown, vocabulary: Vocabulary): string | undefined {
  const measured = constant === 0n ? sizeArgumentOf(left) : constant === "" ? left : undefined;
  if (measured !== undefined && op in EMPTINESS) return `${noun(measured, vocabulary)} is ${EMPTINESS[op]}`;
  const chain = op in EQUALITY ? readChain(left) : undefined;
  if (chain === undefined || typeof constant !== "string") return undefined;
  return vocabulary.equals(vocabulary.expand(chain), constant, op === "==");
}

function noun(node: ASTNode, vocabulary: Vocabulary): string {
  if (node.op === "value") return serialize(node);
  if (node.op === "list" && node.args.length > 0) return node.args.map((item) => noun(item, vocabulary)).join(", ");
  const chain = readChain(node);
  if (chain !== undefined) return vocabulary.value(chain);
  if ((node.op === "+" || node.op === "-") && node.args.every((side) => side.op === "value" || readChain(side)))
    return node.args.map((side) => noun(side, vocabulary)).join(node.op === "+" ? " plus " : " minus ");
  const sized = sizeArgumentOf(node);
  return sized === undefined ? code(serialize(node)) : `the size of ${noun(sized, vocabulary)}`;
}

/** The `x` of `has(x)`. */
function hasArgumentOf(node: ASTNode): Chain | undefined {
  const argument = node.op === "call" && node.args[0] === "has" ? node.args[1][0] : undefined;
  return argument === undefined ? undefined : readChain(argument);
}

/** The `x` of `x.size()` or `size(x)`. */
export function sizeArgumentOf(node: ASTNode): ASTNode | undefined {
  if (node.op === "rcall" && node.args[0] === "size") return node.args[1];
  return node.op === "call" && node.args[0] === "size" ? node.args[1][0] : undefined;
}

/** Formats text as inline code. Backticks are replaced, because they would end the code span. */
function code(text: string): string {
  return `\`${text.trim().replaceAll(/\s+/gu, " ").replaceAll("`", "'")}\``;
}
