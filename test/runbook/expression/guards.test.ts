import { describe, expect, it } from "@jest/globals";
import { compileExpression, type ExpectedType } from "../../../src/runbook/expression/compile-expression.ts";
import { textLike } from "../../support/text-matchers.ts";
import { scope } from "./scope.ts";

function verdict(text: string, expected: ExpectedType = "any"): string {
  const compiled = compileExpression(text, scope, expected);
  return compiled.ok ? "accepted" : compiled.message;
}

describe("what could run for long", () => {
  it.each([
    ["alone", "inputs.node.matches('a')"],
    ["as a function", "matches(inputs.node, 'a')"],
    ["behind a negation", "!inputs.node.matches('a')"],
    ["behind a minus", "-size([inputs.node.matches('a')])"],
    ["before a method", "[inputs.node.matches('a')].size()"],
    ["in the argument of a method", "inputs.node.contains(string(inputs.node.matches('a')))"],
    ["in a map", "{'a': inputs.node.matches('a')}"],
    ["in a loop", "result.names.all(n, n.matches('a'))"],
  ])("matches() is refused %s", (_where, text) => {
    expect(verdict(text)).toEqual(textLike("matches() ... contains(), startsWith() or endsWith()"));
  });

  it.each([
    ["[1].all(a, [1].all(b, true))", "accepted"],
    ["[1].map(a, a).map(b, b).map(c, c)", "accepted"],
    ["[1].all(a, [1].all(b, string(b).contains('1')))", "accepted"],
    ["[1].all(a, [1].all(b, [1].all(c, true)))", "loops may be nested 2 deep, not deeper"],
  ])("loops may follow each other, but are nested only two deep: %s", (text, says) => {
    expect(verdict(text)).toBe(says);
  });

  it("a text of exactly 1000 characters is still accepted", () => {
    expect(verdict(`'${"a".repeat(998)}'`)).toBe("accepted");
  });
});

describe("the type of the whole expression", () => {
  it.each<[string, ExpectedType, string]>([
    ["result.?type", "any", "gives a value that may be absent (optional<string>); end it with .orValue(…)"],
    ["result.names", "bool", "gives list<string>, but true or false is wanted here"],
    ["inputs.node", "list", "gives string, but a list is wanted here"],
    ["result.byMount", "list", "gives map<string, int>, but a list is wanted here"],
    ["null", "any", "accepted"],
  ])("of %s, where %s is wanted: %s", (text, expected, says) => {
    expect(verdict(text, expected)).toBe(says);
  });
});

describe("a field", () => {
  it.each([
    ["result.?seald.orValue(true)", '"result" has no "seald"; did you mean "sealed"?'],
    ["result[?'seald'].orValue(true)", '"result" has no "seald"; did you mean "sealed"?'],
    ["has(result.seald.a.b)", '"result" has no "seald"; did you mean "sealed"?'],
    ["steps.seal[inputs.node]", 'read the fields of "steps.seal" by name'],
    ["[steps].map(s, s.seal.tipe)", '"s.seal" has no "tipe"; did you mean "type"?'],
    ["result.progress.a.b.c", "cannot index type 'int'"],
    ["result.names.a.b", "list index must be int, got 'string'"],
  ])("is refused in %s: %s", (text, says) => {
    expect(verdict(text)).toBe(says);
  });

  it("of a loop's variable is not looked for in the name that the variable hides", () => {
    expect(verdict("result.peers.map(inputs, inputs.id)")).toBe("accepted");
  });

  it("of an object in a map is checked inside has() too", () => {
    expect(
      compileExpression("has(zones.east.laeder)", { zones: { map: { object: { leader: "string" } } } }, "bool"),
    ).toMatchObject({
      message: '"zones.east" has no "laeder"; did you mean "leader"?',
    });
  });
});

describe("a refusal says what to write instead", () => {
  it.each([
    ["age()", "its arguments do not fit; write age(time)"],
    ["seconds(90)", 'its arguments do not fit; write seconds("1h30m")'],
    ["size(1)", "found no matching overload for 'size(int)'"],
    ["result.progress + 'a'", '"int + string" is not possible'],
    ["result.type == null", '"string == null" is not possible; use has(…) to test for a value that may be absent'],
    ["1 + )", "unexpected token: RPAREN"],
    ["result.names.map()", "found no matching overload for 'list.map()'"],
  ])("%s: %s", (text, says) => {
    expect(verdict(text)).toBe(says);
  });
});

describe("a scope", () => {
  it("is declared to CEL once for all its expressions", () => {
    const [one, other] = ["1", "2"].map((text) => compileExpression(text, scope, "any"));
    expect(one?.ok && other?.ok && one.expression.cel === other.expression.cel).toBe(true);
  });

  it("may be frozen", () => {
    expect(compileExpression("n > 1", Object.freeze({ n: "int" }), "bool").ok).toBe(true);
  });
});
