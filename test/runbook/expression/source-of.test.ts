import type { ASTNode } from "@marcbachmann/cel-js";
import { describe, expect, it } from "@jest/globals";
import { parseTree, sourceOf } from "../../../src/runbook/expression/syntax-tree.ts";

describe("sourceOf", () => {
  it.each([
    ["keeps the brackets of the first and the last operand", "(a || b) && (c || d)", "(a || b) && (c || d)"],
    ["keeps several of them", "((a + b) * c) > f(d) + (e * (f + g))", "((a + b) * c) > f(d) + (e * (f + g))"],
    ["drops the brackets around the whole", "((a && b))", "a && b"],
    ["joins lines and drops comments", "a  &&\n // why (\n b", "a && b"],
    ["counts no bracket in a text", "a == ')' && (b)", "a == ')' && (b)"],
    ["changes nothing in a text", String.raw`a == "x\"  // y"`, String.raw`a == "x\"  // y"`],
  ])("%s", (_what, text, source) => {
    expect(sourceOf(parseTree(text) as ASTNode)).toBe(source);
  });
});
