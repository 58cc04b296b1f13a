import type { ASTNode } from "@marcbachmann/cel-js";
import { sourceOf } from "../expression/syntax-tree.ts";

/** A condition, or its negation. */
export type Claim = { readonly condition: ASTNode; readonly holds: boolean };

/** Whether a condition holds wherever the claim does; undefined if the claim does not settle that. */
export function follows(condition: ASTNode, claim: Claim): boolean | undefined {
  return evaluate(condition, new Map(factsOf(claim)));
}

function factsOf({ condition, holds }: Claim): readonly (readonly [string, boolean])[] {
  if (condition.op === "!_") return factsOf({ condition: condition.args, holds: !holds });
  if ((condition.op === "&&" && holds) || (condition.op === "||" && !holds))
    return condition.args.flatMap((side) => factsOf({ condition: side, holds }));
  return [
    [write({ condition, holds }), true],
    [write({ condition, holds: !holds }), false],
  ];
}

function evaluate(condition: ASTNode, facts: ReadonlyMap<string, boolean>): boolean | undefined {
  const known = facts.get(sourceOf(condition));
  if (known !== undefined) return known;
  if (condition.op === "!_") {
    const inner = evaluate(condition.args, facts);
    return inner === undefined ? undefined : !inner;
  }
  if (condition.op !== "&&" && condition.op !== "||") return undefined;
  const decisive = condition.op === "||";
  const sides = condition.args.map((side) => evaluate(side, facts));
  if (sides.includes(decisive)) return decisive;
  return sides.includes(undefined) ? undefined : !decisive;
}

/** The expression that is true when all the claims are. */
export function writeAll(claims: readonly Claim[]): string {
  if (claims.length === 1) return claims.map(write).join("");
  return claims.map((claim) => (isLoose(claim) ? `(${write(claim)})` : write(claim))).join(" && ");
}

/** Whether it binds less tightly than `&&`. */
function isLoose({ condition, holds }: Claim): boolean {
  if (condition.op === "!_") return !holds && isLoose({ condition: condition.args, holds: true });
  return holds && (condition.op === "||" || condition.op === "?:");
}

function write({ condition, holds }: Claim): string {
  return holds ? sourceOf(condition) : negation(condition);
}

const OPPOSITES = { "==": "!=", "!=": "==", "<": ">=", ">=": "<", ">": "<=", "<=": ">" } as const;

/** As a person would write it: `a != b`, not `!(a == b)`. */
function negation(condition: ASTNode): string {
  if (condition.op === "!_") return sourceOf(condition.args);
  if (!Object.hasOwn(OPPOSITES, condition.op)) return `!${operand(condition)}`;
  const [left, right] = condition.args as [ASTNode, ASTNode];
  const isSize = (left.op === "rcall" || left.op === "call") && left.args[0] === "size";
  if (isSize && sourceOf(right) === "0" && (condition.op === ">" || condition.op === "=="))
    return `${sourceOf(left)} ${condition.op === ">" ? "==" : ">"} 0`;
  const opposite = OPPOSITES[condition.op as keyof typeof OPPOSITES];
  return `${operand(left, ARITHMETIC)} ${opposite} ${operand(right, ARITHMETIC)}`;
}

const TIGHT: readonly string[] = ["id", "value", ".", ".?", "[]", "[?]", "call", "rcall", "list", "map"];
const ARITHMETIC: readonly string[] = ["+", "-", "*", "/", "%", "-_", "!_"];

function operand(node: ASTNode, alsoBare: readonly string[] = []): string {
  return TIGHT.includes(node.op) || alsoBare.includes(node.op) ? sourceOf(node) : `(${sourceOf(node)})`;
}
