import type { ASTNode } from "@marcbachmann/cel-js";
import { describe, expect, it } from "@jest/globals";
import { estimateCost, parseTree, profileCost } from "../../../src/runbook/expression/syntax-tree.ts";

describe("the cost of an expression, estimated before it is evaluated", () => {
  it.each([
    { rule: "a node costs 1", text: "a && b", list: 50, characters: 0, cost: 3 },
    { rule: "a comparison may scan the longest list", text: "a == b", list: 50, characters: 0, cost: 3 + 50 },
    { rule: "and all text, at 1 for 100 characters", text: "a == b", list: 50, characters: 700, cost: 3 + 50 + 7 },
    { rule: "each comparison scans", text: "a < b || a > b", list: 50, characters: 0, cost: 7 + 2 * 50 },
    { rule: "a sum may double the longest list", text: "a + b", list: 50, characters: 0, cost: 3 + 2 * 50 },
    { rule: "a written list may be the longest", text: "a in [1, 2, 3]", list: 0, characters: 0, cost: 6 + 3 },
    { rule: "and so may a written map", text: "a in {1: 1, 2: 2}", list: 0, characters: 0, cost: 7 + 2 },
    { rule: "a loop's body runs for each item", text: "a.all(x, !x)", list: 50, characters: 0, cost: 2 + 50 + 2 * 50 },
    {
      rule: "an inner loop's body runs for each pair",
      text: "a.all(x, a.all(y, y))",
      list: 50,
      characters: 0,
      cost: 2 + 50 + (2 + 50) * 50 + 50 * 50,
    },
  ])("$rule: $text costs $cost", ({ text, list, characters, cost }) => {
    const profile = profileCost(parseTree(text) as ASTNode);
    expect(estimateCost(profile, { longestList: list, textLength: characters })).toBe(cost);
  });
});
