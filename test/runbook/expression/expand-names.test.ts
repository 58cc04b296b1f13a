import { describe, expect, it } from "@jest/globals";
import { compileExpression } from "../../../src/runbook/expression/compile-expression.ts";
import { evaluate } from "../../../src/runbook/expression/evaluate.ts";
import { namesUsedBy, type Names } from "../../../src/runbook/expression/expand-names.ts";
import type { Scope } from "../../../src/runbook/expression/types.ts";
import { textLike } from "../../support/text-matchers.ts";

const seal = { object: { progress: "int", threshold: "int" } } as const;
const scope: Scope = { steps: { object: { seal, skipped: seal } }, program: "string" };
const values = { steps: { seal: { progress: 1, threshold: 3 } }, program: "vault" };
const names = {
  seal: "steps.seal",
  skipped: "steps.skipped\n",
  missing: "seal.threshold - seal.progress // a comment",
  progress: "99",
  program: '"ours"',
};

function valueOf(text: string, given: Names = names) {
  const compiled = compileExpression(text, scope, "any", given);
  return compiled.ok ? evaluate(compiled.expression, values) : compiled;
}

describe("a name", () => {
  it.each([
    ["stands for its expression as a whole", "missing * 10", 20],
    ["can be asked with has() if it is a path", "[has(seal), has(skipped), has(seal.progress)]", [true, false, true]],
    [
      "is no field, no text and no variable of a loop",
      '[1].map(seal, string(seal) + " seal")[0] + string(steps.seal.progress)',
      "1 seal1",
    ],
    ["hides a built-in name, so that a later built-in breaks no runbook", "program", "ours"],
  ])("%s", (_what, text, value) => {
    expect(valueOf(text)).toEqual(value);
  });

  it("leaves a later mistake at the position where the author wrote it", () => {
    expect(valueOf("missing + missing + nonsense")).toMatchObject({ ok: false, offset: 20 });
  });

  it("is refused at once if names double each other", () => {
    const doubling = Object.fromEntries(Array.from({ length: 60 }, (_, n) => [`n${n}`, `n${n + 1} + n${n + 1}`]));
    expect(valueOf("n0", { ...doubling, n60: "1" })).toMatchObject({
      message: textLike('the name "n0" ... too large ...'),
    });
  });

  it.each<[string, Names, string]>([
    ["uses itself", { a: "a + 1" }, "it stands for itself: a → a"],
    ["uses itself through another", { a: "b", b: "a" }, "it stands for itself: a → b → a"],
    ["is cut short", { a: "1 +" }, "it is no valid expression"],
    ["is written like a text", { a: "${program}" }, "write its expression without ${…}"],
    ["reads what is not there", { a: "steps.seal.progres" }, '"steps.seal" has no "progres"; did you mean "progress"?'],
  ])("is refused where it is used if it %s", (_what, given, why) => {
    expect(valueOf("1 + a + 2", given)).toEqual({ ok: false, name: "a", offset: 4, message: `the name "a": ${why}` });
  });

  it("is refused in a loop whose variable hides what it reads", () => {
    expect(valueOf("[1].map(n, seal.progress + n)")).toEqual([2]);
    expect(valueOf("[1].map(steps, seal.progress)")).toMatchObject({
      message: 'the name "seal": it reads "steps", which has another meaning here',
    });
  });

  it("needs no brackets of the author's, and may end in a comment", () => {
    expect(valueOf("sum * 10", { sum: "1 + 2" })).toBe(30);
    expect(valueOf("has(noted) && noted.progress == 1", { noted: "steps.seal // the seal" })).toBe(true);
  });

  it.each([
    ["before it", "1 + nonsense + missing", 4],
    ["right behind it", "seal.nonsense", 5],
  ])("is not blamed for a mistake %s", (_where, text, offset) => {
    expect(valueOf(text)).toEqual({ ok: false, message: expect.not.stringContaining("the name"), offset });
  });

  it("is blamed for a mistake at its very beginning", () => {
    expect(valueOf("1 + a", { a: "nonsense" })).toMatchObject({ name: "a", offset: 4 });
  });

  it("is refused at the use that makes the expression too large", () => {
    const long = { a: `"${"x".repeat(900)}"` };
    expect(valueOf("size(a + a + a + a)", long)).toBe(3600);
    expect(valueOf("size(a + a + a + a + a)", long)).toMatchObject({
      offset: 21,
      message: expect.stringContaining("too large"),
    });
  });

  it("does not hide that an expression ends too early", () => {
    expect(valueOf("missing +")).toMatchObject({ message: "it ends too early" });
  });

  it("does not count as used where a loop's variable hides it", () => {
    expect([...namesUsedBy(["[1].map(seal, seal)"], names)]).toEqual([]);
  });

  it("counts as used through other names", () => {
    expect([...namesUsedBy(["missing > steps.seal.progress"], names)]).toEqual(["missing", "seal"]);
  });
});
