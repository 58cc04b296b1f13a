import { serialize } from "@marcbachmann/cel-js";
import { expect, it } from "@jest/globals";
import { foldConstants } from "../../../src/runbook/expression/fold-constants.ts";
import { parseTree } from "../../../src/runbook/expression/syntax-tree.ts";

it.each([
  ["true && a", "a"],
  ["a && !(true)", "false"],
  ['a || "both" != "restore"', "true"],
  ['("x" == "y" && a) || b', "b"],
  ['"x" in ["y", "x"] ? a : b', "a"],
  ['"x" in [a, "y"]', '"x" in [a, "y"]'],
  ["list.exists(n, false || n > 1)", "list.exists(n, n > 1)"],
  ['steps.?a.?b.orValue(false) && {"k": 1 == 1}.k', 'steps.?a.?b.orValue(false) && {"k": true}.k'],
])("folds %s into %s", (expression, folded) => {
  expect(serialize(foldConstants(parseTree(expression)))).toBe(serialize(parseTree(folded)));
});
