import { readFileSync } from "node:fs";
import { describe, expect, it } from "@jest/globals";
import type { ASTNode } from "@marcbachmann/cel-js";
import { parse } from "yaml";
import { EXPRESSIONS } from "../../../src/runbook/assembly/use-part.ts";
import { splitTemplate } from "../../../src/runbook/expression/split-template.ts";
import { parseTree, visitTree } from "../../../src/runbook/expression/syntax-tree.ts";
import { SHIPPED_FILES, shippedFile } from "../../support/shipped-files.ts";

const MAX_IN_STEP = 3;
/** A name says what its expression means. */
const MAX_NAMED = 5;

const LOOPS = new Set(["all", "exists", "exists_one", "filter", "map"]);

/** One point for each `&&`, `||`, `? :` and loop, and for five items of a list; two for a negated group. */
function complexityOf(expression: string): number {
  const tree = parseTree(expression);
  if (tree === undefined) throw new Error(`cannot parse ${expression}`);
  return visitTree(tree).reduce((sum, { node }) => sum + pointsOf(node), 0);
}

function pointsOf(node: ASTNode): number {
  if (node.op === "!_") return ["&&", "||"].includes(node.args.op) ? 2 : 0;
  if (node.op === "list") return Math.floor(node.args.length / 5);
  return Number(node.op === "rcall" ? LOOPS.has(node.args[0]) : ["&&", "||", "?:"].includes(node.op));
}

function expressionsIn(value: unknown, key = ""): readonly string[] {
  if (typeof value === "object")
    return Object.entries(value ?? {}).flatMap(([name, inner]) => expressionsIn(inner, name));
  if (typeof value !== "string") return [];
  if (EXPRESSIONS.has(key) && !value.includes("${")) return [value];
  return splitTemplate(value).flatMap((piece) => (piece.kind === "expression" ? [piece.text] : []));
}

describe("the expressions of the shipped runbooks", () => {
  it.each(["a && !(b && !has(steps.c))", "a && (b || c || d || e)", "nodes.filter(n, n.a && n.b && n.c && n.d)"])(
    "cannot be like %s",
    (expression) => {
      expect(complexityOf(expression)).toBeGreaterThan(MAX_IN_STEP);
    },
  );

  it("are simple, or split into names", () => {
    const complex = SHIPPED_FILES.flatMap((file) => {
      const { names = {}, ...rest } = parse(readFileSync(shippedFile(file), "utf8")) as {
        names?: Record<string, string>;
      };
      return [
        ...Object.values(names).filter((expression) => complexityOf(expression) > MAX_NAMED),
        ...expressionsIn(rest).filter((expression) => complexityOf(expression) > MAX_IN_STEP),
      ].map((expression) => `${file}: ${expression}`);
    });

    expect(complex).toEqual([]);
  });
});
