import { describe, expect, it } from "@jest/globals";
import { BUILT_IN_NAMES, builtInValues, mayReadProduct } from "../../../src/runbook/expression/built-ins.ts";
import { compileExpression } from "../../../src/runbook/expression/compile-expression.ts";
import { evaluate } from "../../../src/runbook/expression/evaluate.ts";
import type { Scope } from "../../../src/runbook/expression/types.ts";

const scope: Scope = Object.fromEntries(Object.keys(BUILT_IN_NAMES).map((name) => [name, "string"]));
const startedAt = Date.parse("2026-12-31T23:50:00Z");
const now = Date.parse("2027-01-01T00:10:05.900Z");

function valueOf(text: string, product?: string) {
  const compiled = compileExpression(text, scope, "any");
  if (!compiled.ok) throw new Error(compiled.message);
  return evaluate(compiled.expression, builtInValues({ product, startedAt, now }));
}

describe("the built-in names", () => {
  it.each([
    ["openbao", ["openbao", "bao", "openbao"]],
    ["vault", ["vault", "vault", "vault"]],
    [undefined, ["unknown", "vault", "vault"]],
  ])("name the product %s, its program and its service", (product, expected) => {
    expect(valueOf("[product, program, service]", product)).toEqual(expected);
  });

  it("keep `today` when a run passes midnight, so that a file keeps its name", () => {
    expect(valueOf("[today, now]")).toEqual(["2026-12-31", "2027-01-01T00:10:05Z"]);
  });

  it("cost a request only in a runbook that may read the product", () => {
    expect(mayReadProduct({ say: "Run\n${program} status" })).toBe(true);
    expect(mayReadProduct({ when: 'a &&\nproduct == "vault"' })).toBe(true);
    expect(mayReadProduct({ say: "${steps.nodes.product} in production" })).toBe(false);
  });
});

describe("the built-in functions", () => {
  it.each([
    ['count(0, "lease")', "0 leases"],
    ['count(1, "lease")', "1 lease"],
    ['count(1.5, "second")', "1.5 seconds"],
    ['count(2, "policy", "policies")', "2 policies"],
    ['count(["a"], "node is", "nodes are")', "1 node is"],
    ["age(today)", 86_400 + 605],
    ['age("2027-01-01T01:00:00+01:00")', 605],
    ['age("2027-01-01T00:10:00.123456789Z")', 4],
    ["age(1798762200)", 5],
    ["age(1798762200000)", 5],
    ['age(ago("2h")) == seconds("2h")', true],
    ['formatDate(0, "YYYY")', "1970"],
    ['formatDate(253402300799999, "YYYY")', "9999"],
    ['ago("30d")', "2026-12-02T00:10:05Z"],
    ["ago ( 60 )", "2027-01-01T00:09:05Z"],
    ['"2026-11-01T00:00:00Z" < ago("30d")', true],
    ['formatDate(now, "YYYY-MM-DD-HHmm, ss s")', "2027-01-01-0010, 05 s"],
    ['formatDate(ago("7d"), "weekly-YYYYMMDD.snap")', "weekly-20261225.snap"],
    [
      "[formatDuration(7500), formatDuration(0), formatDuration(-90), formatDuration(0.25)]",
      ["2h 5m", "0s", "-1m 30s", "250ms"],
    ],
  ])("%s is %j", (text, value) => {
    expect(valueOf(text)).toEqual(value);
  });

  it.each([
    ['age("2026-12-26 03:00")', "a time like"],
    ['age("2026-12-26T03:00:00")', "a time like"],
    ['age("2026-02-30")', "a time like"],
    ['age("")', "a time like"],
    ['seconds("a month")', "a duration like"],
    ['seconds("999999999999d")', "a duration like"],
    ['formatDate(253402300800000, "YYYY")', "1970 and 9999"],
    ['ago("99999d")', "1970 and 9999"],
  ])("%s fails, and says why", (text, why) => {
    expect(() => valueOf(text)).toThrow(`cannot evaluate "${text}"`);
    expect(() => valueOf(text)).toThrow(why);
  });
});
