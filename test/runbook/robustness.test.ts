import { describe, expect, it } from "@jest/globals";
import * as fc from "fast-check";
import { stringify } from "yaml";
import { compileRunbook } from "../../src/runbook/compile.ts";
import { includedIn } from "../../src/runbook/library.ts";
import { lintRunbook } from "../../src/runbook/lint.ts";
import { declarations } from "./declarations.ts";
import { fixtures, library, readFixture } from "./fixtures.ts";
import { FULL_RUN } from "../support/tiers.ts";
import { parseRunbook } from "../support/parse-runbook.ts";

const texts = fixtures.map(readFixture);

/** Validates a text as the catalog does, and says whether it was accepted. */
function validate(text: string): "taken" | "refused" {
  const parsing = parseRunbook("fuzz.yaml", text);
  if (!parsing.ok) {
    expect(parsing.findings.length).toBeGreaterThan(0);
    return "refused";
  }
  const findings = lintRunbook(parsing.parsed, declarations, { library });
  for (const { line, column } of findings) {
    expect(line).toBeGreaterThan(0);
    expect(line).toBeLessThanOrEqual(text.split("\n").length);
    expect(column).toBeGreaterThan(0);
  }
  const { runbook } = parsing.parsed;
  const compilation = compileRunbook(runbook, declarations, includedIn(runbook, library));
  if (findings.length === 0) expect(compilation.ok).toBe(true);
  return findings.length === 0 ? "taken" : "refused";
}

const edit = fc.record({
  at: fc.nat(),
  remove: fc.nat({ max: 12 }),
  insert: fc.oneof(
    fc.string({ maxLength: 6 }),
    fc.constantFrom("\n", ": ", "- ", "${", "}", "'", '"', "|", "&a", "*a", "!!x ", "steps.", "[", "{", "\t", "#"),
  ),
});

describe("parsing and linting", () => {
  it("never throw for any text", async () => {
    await fc.assert(fc.property(fc.string({ unit: "binary" }), (text) => validate(text) === "refused"));
  });

  it("never throw for runbooks that were edited blindly", async () => {
    await fc.assert(
      fc.property(fc.constantFrom(...texts), fc.array(edit, { minLength: 1, maxLength: 4 }), (text, edits) => {
        const edited = edits.reduce((held, { at, remove, insert }) => {
          const from = at % (held.length + 1);
          return held.slice(0, from) + insert + held.slice(from + remove);
        }, text);
        validate(edited);
      }),
      { numRuns: FULL_RUN ? 500 : 100 },
    );
  });

  it("never throw for any YAML value where a runbook, its inputs or its steps should be", async () => {
    const head = { id: "a", title: "a", meaning: "a", impact: "a", verify: "a", escalate: "a", inputs: {}, steps: [] };
    await fc.assert(
      fc.property(fc.constantFrom("id", "inputs", "steps", "extra"), fc.jsonValue(), (key, value) => {
        expect(validate(stringify({ ...head, [key]: value }))).toBe("refused");
        expect(validate(stringify(value))).toBe("refused");
      }),
    );
  });
});

describe("names that JavaScript objects have by themselves", () => {
  const head = "title: t\nmeaning: m\nimpact: i\nverify: v\nescalate: e\n";
  const messages = (text: string): readonly string[] => {
    const parsing = parseRunbook("f", text);
    const findings = parsing.ok ? lintRunbook(parsing.parsed, declarations, { library }) : parsing.findings;
    return findings.map(({ line, message }) => `${line}: ${message}`);
  };
  const book = (inputs: string, steps: string, more = ""): string =>
    `id: a\n${head}inputs:\n  cluster: { type: cluster }\n${inputs}steps:\n${steps}\n${more}`;
  const SAY = "  - { id: a, say: hello }";

  it.each(["__proto__", "constructor", "toString", "hasOwnProperty", "prototype", "valueOf"])(
    "are refused as keys, ids, inputs, loop items and given values: %s",
    (name) => {
      for (const text of [
        book("", SAY, `${name}: x`),
        book(`  ${name}: { type: string }\n`, SAY).replace("prototype", "proto-type"),
        book(`  x: { type: ${name} }\n`, SAY),
        book(`  x: { type: string, ${name}: x }\n`, SAY),
        book(`  x: { type: enum, options: [a], default: ${name} }\n`, SAY),
        book("", `  - { id: a, check: vault.raft-peers, with: { ${name}: x } }`),
        book("", `  - { id: a, include: valid-inputs, with: { node: a, ${name}: x } }`),
        book("", `  - { id: a, include: ${name} }`),
        book("", `  - { id: a, say: "\${inputs.${name}}" }`),
        book("", `  - { id: a, say: "\${steps.${name}.x}" }`),
        book("", `  - { id: a, say: "\${inputs['${name}']}" }`),
        book("", `  - { ${name}: a, say: hello }`),
      ])
        expect(messages(text)).not.toEqual([]);
    },
  );

  it.each(["__proto__", "constructor"])("are no names of steps, inputs or items: %s", (name) => {
    for (const text of [
      book("", `  - { id: ${name}, say: hello }`),
      book(`  ${name}: { type: string }\n`, SAY),
      book("", `  - { id: a, forEach: "[1]", as: ${name}, steps: [{ id: b, say: hello }] }`),
    ])
      expect(messages(text)).toHaveLength(1);
  });

  it("leave every object as it was", () => {
    const before = Object.getOwnPropertyNames(Object.prototype).sort();
    messages(book("  __proto__: { polluted: true }\n", "  - { id: a, say: hello, __proto__: { polluted: true } }"));
    expect(Object.getOwnPropertyNames(Object.prototype).sort()).toEqual(before);
    expect(({} as Record<string, unknown>)["polluted"]).toBeUndefined();
  });
});
