import { describe, expect, it } from "@jest/globals";
import * as fc from "fast-check";
import { stringify } from "yaml";
import { compileRunbook } from "../../../src/runbook/compile.ts";
import type { CompiledStep } from "../../../src/runbook/compiled.ts";
import type { ExpressionValues } from "../../../src/runbook/expression/evaluate.ts";
import { parseRunbook } from "../../../src/runbook/parse.ts";
import { writeCommands, writeText } from "../../../src/runbook/render-text.ts";
import { upgradeRunbook } from "../../../src/runbook/upgrade/upgrade.ts";
import { declarations } from "../declarations.ts";
import { countConditionsInTexts } from "./count-conditions.ts";
import { runbookWith } from "./runbook-with.ts";

/** Each of these means something to YAML, to templates, to a shell, or to the search for a sentence's end. */
const FRAGMENTS = [
  " ",
  "it",
  "is lost",
  "was long enough  to be folded when it is written again ",
  ".",
  ". ",
  "? ",
  "\n",
  "\n\n",
  "\n- ",
  "\n1. ",
  "\n```\n",
  ": ",
  " #",
  "'",
  '"',
  "$",
  "é",
];
const literals = fc.array(fc.constantFrom(...FRAGMENTS), { maxLength: 3 }).map((parts) => parts.join(""));

const flag = fc.constantFrom("inputs.a", "inputs.b", "inputs.c", "inputs.n == 1", "inputs.n != 1", "inputs.n > 1");
const condition = fc.oneof(
  flag,
  flag.map((one) => `!(${one})`),
  fc.tuple(flag, fc.constantFrom("&&", "||"), flag).map((parts) => parts.join(" ")),
  fc.tuple(flag, flag, flag).map(([one, two, three]) => `(${one} || ${two}) && !(${three})`),
);

const value = fc.constantFrom(
  "inputs.word",
  "string(inputs.n + 1)",
  '([inputs.word] + ["z"]).join(", ")',
  '[inputs.word, "z"].join("; ")',
  '"${"',
  'string(inputs.n) + " node" + (inputs.n == 1 ? "" : "s")',
);

function expression(depth: number): fc.Arbitrary<string> {
  const simple = fc.oneof(
    literals.map((text) => JSON.stringify(text)),
    value,
  );
  if (depth === 0) return simple;
  const inner = expression(depth - 1);
  const sum = fc.tuple(inner, inner).map(([left, right]) => `(${left}) + (${right})`);
  const choice = fc.tuple(condition, inner, inner).map(([when, yes, no]) => `${when} ? (${yes}) : ${no}`);
  return fc.oneof(simple, sum, choice, choice);
}

const template = fc
  .array(fc.tuple(literals, expression(2), literals), { minLength: 1, maxLength: 3 })
  .map((parts) => parts.map(([before, inside, after]) => `${before.replace(/\$+$/u, "")}\${${inside}}${after}`))
  .map((parts) => parts.map((part) => part.replace(/\$+$/u, "")).join(""));

const style = fc.record({
  collectionStyle: fc.constantFrom("block" as const, "block" as const, "flow" as const),
  defaultStringType: fc.constantFrom("PLAIN" as const, "QUOTE_DOUBLE" as const),
  lineWidth: fc.constant(0),
  defaultKeyType: fc.constant("PLAIN" as const),
});

const BOTH = [true, false];
const ALL_VALUES: readonly ExpressionValues[] = BOTH.flatMap((a) =>
  BOTH.flatMap((b) => BOTH.flatMap((c) => [0, 1, 2].map((n) => ({ inputs: { a, b, c, n, word: "two words" } })))),
);

function compiled(source: string): CompiledStep | undefined {
  const parsing = parseRunbook("one.yaml", source);
  if (!parsing.ok) throw new Error(`${JSON.stringify(parsing.findings)}\n${source}`);
  const compilation = compileRunbook(parsing.parsed.runbook, declarations, {});
  if (!compilation.ok) throw new Error(`${JSON.stringify(compilation.problems)}\n${source}`);
  return compilation.compiled.steps.get("x");
}

/** The words of each line, without empty lines, and the commands exactly. */
function readings(source: string): readonly unknown[] {
  const step = compiled(source);
  if (step?.kind !== "manual") throw new Error("the step is gone");
  return ALL_VALUES.map((values) => ({
    lines: writeText(step.text, values)
      .split("\n")
      .map((line) => line.trim().replaceAll(/ +/gu, " "))
      .filter((line) => line !== ""),
    commands: attempt(() => writeCommands(step.commands, values)),
  }));
}

/** A command is refused if a value has a line break. */
function attempt(write: () => readonly string[]): readonly string[] | "refused" {
  try {
    return write();
  } catch {
    return "refused";
  }
}

describe("a random text and its upgrade", () => {
  it("read the same for all values, and a second upgrade changes nothing", async () => {
    const conditions = { before: 0, after: 0 };
    await fc.assert(
      fc.property(template, template, style, (manual, command, options) => {
        const steps = stringify([{ id: "x", manual, commands: ["first", command] }], options);
        const source = runbookWith(steps.trimEnd().replaceAll(/^(?=.)/gmu, "  "));
        const { text } = upgradeRunbook("one.yaml", source);
        expect(readings(text)).toEqual(readings(source));
        expect(upgradeRunbook("one.yaml", text)).toMatchObject({ text, rewritten: 0 });
        conditions.before += countConditionsInTexts(source);
        conditions.after += countConditionsInTexts(text);
      }),
      { numRuns: 150 },
    );
    // An upgrade that changed nothing would pass all of the above.
    expect(conditions.after).toBeLessThan(conditions.before / 2);
  });
});
