import type { ASTNode } from "@marcbachmann/cel-js";

/*
 * A part's inputs are written into its expressions, which leaves terms such as `true && …` or `"both" != "restore"`.
 * They are folded for people to read. The engine evaluates the expressions as they are.
 */

/** The tree without the terms that are known before any run. Its nodes have no usable positions. */
export function foldConstants(node: ASTNode): ASTNode {
  if (node.op === "value" || node.op === "id") return node;
  const folded = { op: node.op, args: foldArguments(node.args) } as ASTNode;
  return simplify(folded) ?? folded;
}

function foldArguments(value: unknown): unknown {
  if (Array.isArray(value)) return value.map((item: unknown) => foldArguments(item));
  return typeof value === "object" && value !== null ? foldConstants(value as ASTNode) : value;
}

/** Undefined unless the node is a literal `true` or `false`. */
export function truthOf(node: ASTNode): boolean | undefined {
  return node.op === "value" && typeof node.args === "boolean" ? node.args : undefined;
}

function literal(value: boolean): ASTNode {
  return { op: "value", args: value } as ASTNode;
}

function simplify(node: ASTNode): ASTNode | undefined {
  if (node.op === "&&" || node.op === "||") {
    const decides = node.op === "||";
    if (node.args.some((side) => truthOf(side) === decides)) return literal(decides);
    const [left, right] = node.args;
    return truthOf(left) === !decides ? right : truthOf(right) === !decides ? left : undefined;
  }
  if (node.op === "?:") {
    const truth = truthOf(node.args[0]);
    return truth === undefined ? undefined : node.args[truth ? 1 : 2];
  }
  const truth = constantTest(node);
  return truth === undefined ? undefined : literal(truth);
}

function constantTest(node: ASTNode): boolean | undefined {
  if (node.op === "!_") return node.args.op === "value" ? truthOf(node.args) === false : undefined;
  if (node.op !== "==" && node.op !== "!=" && node.op !== "in") return undefined;
  const [left, right] = node.args;
  const others = node.op === "in" && right.op === "list" ? right.args : [right];
  if (left.op !== "value" || others.some(({ op }) => op !== "value")) return undefined;
  return others.some(({ args }) => args === left.args) === (node.op !== "!=");
}
