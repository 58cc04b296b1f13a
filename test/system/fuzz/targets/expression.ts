import assert from "node:assert/strict";
import { FailureError } from "../../../../src/lib/failure.ts";
import { compileExpression } from "../../../../src/runbook/expression/compile-expression.ts";
import { evaluate } from "../../../../src/runbook/expression/evaluate.ts";
import { FUNCTIONS, METHODS } from "../../../../src/runbook/expression/syntax-tree.ts";
import { scope, values } from "../../../runbook/expression/scope.ts";
import type { Dice } from "../../../support/dice.ts";
import { fuzzerOf } from "../fuzz.ts";
import { mutateText } from "../mutate.ts";

const LEAVES = [
  Object.keys(values.result).map((field) => `result.${field}`),
  ["inputs.node", "steps.seal.type", "result.peers[0]", "result.?type", "result.extra.deep", "result.byMount['kv/']"],
  [
    "0",
    "-1",
    "2",
    "9223372036854775807",
    "0.0",
    "1e308",
    "1u",
    "'a'",
    "''",
    "'5m'",
    "b'a'",
    "true",
    "null",
    "[]",
    "{}",
  ],
].flat();
const OPERATORS = ["+", "-", "*", "/", "%", "==", "!=", "<", ">=", "&&", "||", "in"];
const NAMES = { functions: [...FUNCTIONS], methods: [...METHODS] };

function grow(dice: Dice, depth: number): string {
  if (depth === 0) return dice.pick(LEAVES);
  const part = (): string => grow(dice, dice.below(depth));
  const parts = (least: number): string => Array.from({ length: dice.between(least, least + 1) }, part).join(", ");
  const forms = [
    () => `(${part()} ${dice.pick(OPERATORS)} ${part()})`,
    () => `(${part()} ? ${part()} : ${part()})`,
    () => `${dice.pick(NAMES.functions)}(${parts(1)})`,
    () => `${part()}.${dice.pick(NAMES.methods)}(${parts(0)})`,
    () => `${part()}.${dice.pick(["map", "filter", "all", "exists"])}(each, ${part().replace(/result\.\w+/u, "each")})`,
    () => `${part()}[${part()}]`,
    () => `[${parts(1)}]`,
    () => `{${part()}: ${part()}}`,
    () => `dyn(${part()})`,
  ];
  return dice.pick(forms)();
}

/** An expression that compiles gives a value that the journal can store unchanged, or fails with a reason. */
export const expression = fuzzerOf({
  make: (dice) => {
    const text = grow(dice, dice.between(1, 3));
    return dice.chance(0.25) ? mutateText(dice, text, [...OPERATORS, ...LEAVES, "(", ")", "."]) : text;
  },
  read: (text) => {
    const compilation = compileExpression(text, scope, "any");
    if (!compilation.ok) {
      assert.ok(compilation.offset >= 0 && compilation.offset <= text.length, "the offset is outside of the text");
      return false;
    }
    try {
      const value = evaluate(compilation.expression, values);
      assert.equal(JSON.stringify(value, refuseWhatJsonLacks), JSON.stringify(value));
      return true;
    } catch (error) {
      if (error instanceof FailureError) return false;
      throw error;
    }
  },
});

function refuseWhatJsonLacks(_key: string, value: unknown): unknown {
  assert.ok(typeof value === "number" ? Number.isFinite(value) : value !== undefined, "JSON has no such value");
  return value;
}
