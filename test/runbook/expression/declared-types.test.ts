import { describe, expect, it } from "@jest/globals";
import type { Json } from "../../../src/lib/json.ts";
import { compileExpression } from "../../../src/runbook/expression/compile-expression.ts";
import { evaluate } from "../../../src/runbook/expression/evaluate.ts";
import type { ValueType } from "../../../src/runbook/expression/types.ts";

function valueOf(text: string, type: ValueType, given: Json): Json {
  const compiled = compileExpression(text, { given: type }, "any");
  if (!compiled.ok) throw new Error(compiled.message);
  return evaluate(compiled.expression, { given });
}

describe("a value of another type than was declared", () => {
  it.each<[ValueType, Json, string]>([
    ["string", 1, "given is a number where string was declared"],
    ["string", true, "given is a boolean where string was declared"],
    ["bool", "true", "given is a string where bool was declared"],
    ["double", "1.5", "given is a string where double was declared"],
    [{ list: "int" }, "1", "given is a string where list of int was declared"],
    [{ list: "int" }, [1, null], "given[1] is null where int was declared"],
    [{ map: "int" }, [1], "given is a list where map of int was declared"],
    [{ object: { id: "string" } }, "a", "given is a string where object was declared"],
  ])("fails the evaluation: %j given as %j", (type, given, says) => {
    expect(() => valueOf("given", type, given)).toThrow(`cannot evaluate "given": ${says}`);
  });
});

describe("a value of no declared type", () => {
  it.each<[string, Json, Json]>([
    ["given.n / 2", { n: 5 }, 2],
    ["given.n / 2.0", { n: 0.5 }, 0.25],
    ["given.on && !given.off", { on: true, off: false }, true],
    ["given.rows[0] == null", { rows: [null] }, true],
    ["given.size()", { there: 1, gone: null }, 1],
  ])("is read as what it is: %s of %j is %j", (text, given, value) => {
    expect(valueOf(text, "any", given)).toBe(value);
  });
});

describe("a map", () => {
  it("counts as a list when the cost of its loops is estimated", () => {
    const large = Object.fromEntries(Array.from({ length: 3000 }, (_, index) => [`k${index}`, index]));
    expect(() => valueOf("given.exists(a, given.exists(b, a == b))", { map: "int" }, large)).toThrow("(3000 items");
  });
});

describe("a result that JSON cannot hold", () => {
  it("fails the evaluation, also inside a list", () => {
    expect(() => valueOf("[given.?id]", { object: { id: "string" } }, {})).toThrow("not a value that can be stored");
  });
});
