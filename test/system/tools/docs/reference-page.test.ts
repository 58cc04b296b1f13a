import { describe, expect, it } from "@jest/globals";
import { compileExpression } from "../../../../src/runbook/expression/compile-expression.ts";
import { evaluate } from "../../../../src/runbook/expression/evaluate.ts";
import { FUNCTIONS, METHODS } from "../../../../src/runbook/expression/syntax-tree.ts";
import { referencePage } from "../../../../tools/docs/reference-page.ts";
import { runbookJsonSchema } from "../../../../tools/docs/runbook-schema.ts";
import { positionOf } from "../../../support/position.ts";

const page = referencePage();
const lines = page.split("\n");

/** Every key that the schema for editors knows, at any depth. */
function keysOf(schema: unknown): readonly string[] {
  if (typeof schema !== "object" || schema === null) return [];
  const own = "properties" in schema ? Object.keys(schema.properties as object) : [];
  return [...own, ...Object.values(schema).flatMap(keysOf)];
}

function valueOf(source: string): string {
  const step = { object: { voters: "int" } } as const;
  const compiled = compileExpression(source, { steps: { object: { look: step, skipped: step } } }, "any");
  return compiled.ok
    ? JSON.stringify(evaluate(compiled.expression, { steps: { look: { voters: 3 } } }))
    : compiled.message;
}

describe("the runbook reference", () => {
  it("has a row for every key that editors know", () => {
    const keys = [...new Set(keysOf(runbookJsonSchema()))].filter((key) => key !== "type");

    expect(keys).toContain("votesExpire");
    expect(keys.filter((key) => !new RegExp(`\\| \`(?:\\w+[.])?${key}\` \\|`, "u").test(page))).toEqual([]);
  });

  it("has a sentence in every row: give a new key `.describe(…)`", () => {
    expect(lines.filter((line) => line.endsWith("|  |"))).toEqual([]);
  });

  it("shows a key's type as an author writes it, and its default", () => {
    expect(page).toContain("| `timeout` | duration, at least 1s | `10m` |");
    expect(page).toContain("| `until` | expression | **required** |");
    expect(page).toContain("| `otherwise.say` | [text](#texts) | **required** |");
    expect(page).toContain("| `gate.approvals` | int, 1 to 5 |  |");
  });

  it("shows every function and method that is allowed", () => {
    expect(FUNCTIONS.filter((name) => !page.includes(`| \`${name}(`))).toEqual([]);
    expect(METHODS.filter((name) => !page.includes(`.${name}(`))).toEqual([]);
  });

  it("has examples that give what it says", () => {
    const section = page.slice(positionOf(page, "| example |"), positionOf(page, "## Limits"));
    const examples = [...section.matchAll(/^\| `(.+?)` \| `(.+?)` \|/gmu)].map(([, source = "", gives]) => ({
      source,
      gives,
    }));

    expect(examples.length).toBeGreaterThan(METHODS.length);
    expect(examples.map(({ source }) => ({ source, gives: valueOf(source) }))).toEqual(examples);
  });

  it("has no <id> outside of code, where Markdown would hide it", () => {
    expect(lines.slice(1).filter((line) => /<\w+>/u.test(line.replaceAll(/`[^`]*`/gu, "")))).toEqual([]);
  });
});
