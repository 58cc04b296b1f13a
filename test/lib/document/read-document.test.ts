import { describe, expect, it } from "@jest/globals";
import * as fc from "fast-check";
import { stringify } from "yaml";
import { z } from "zod";
import { parseYaml } from "../../../src/lib/document/parse-yaml.ts";
import { readDocument } from "../../../src/lib/document/read-document.ts";
import { textWith } from "../../support/text-matchers.ts";

const schema = z.strictObject({
  name: z.string(),
  size: z.int().min(1).max(9).default(3),
  tags: z.array(z.string()).max(2).default([]),
  of: z.union([z.string(), z.strictObject({ deep: z.boolean() })]).optional(),
});

function findings(text: string): readonly string[] {
  const reading = readDocument({ file: "f", text, schema });
  return reading.ok ? [] : reading.findings.map(({ line, column, message }) => `${line}:${column} ${message}`);
}

describe("readDocument", () => {
  it("gives the value with defaults", () => {
    expect(readDocument({ file: "f", text: "name: a", schema })).toMatchObject({
      ok: true,
      value: { name: "a", size: 3 },
    });
  });

  it.each([
    { name: "an empty value", text: "name:\n", says: ['1:1 "name" is empty; it must be text'] },
    { name: "a large number", text: "name: a\nsize: 10\n", says: ['2:7 "size" must be at most 9'] },
    { name: "a fraction", text: "name: a\nsize: 1.5\n", says: [textWith('2:7 "size"', "whole number", "1.5")] },
    { name: "a long list", text: "name: a\ntags: [a, b, c]\n", says: ['2:7 "tags" must have at most 2 items'] },
    {
      name: "an item of a list",
      text: "name: a\ntags:\n  - a\n  - 7\n",
      says: ['4:5 item 2 of "tags" must be text, not a number'],
    },
    {
      name: "a choice that nothing fits",
      text: "name: a\nof: 7\n",
      says: [textWith('2:5 "of"', "text or a map", "number")],
    },
    {
      name: "a value behind an alias",
      text: "name: &a {}\nof: *a\n",
      says: ['1:10 "name" must be text, not a map', textWith('2:1 "deep"', "missing", "true or false")],
    },
    { name: "a tag that YAML does not know", text: "name: !secret a\n", says: ["1:7 unresolved tag: !secret"] },
    {
      name: "a key that JavaScript objects have by themselves",
      text: "name: a\nconstructor: b\n__proto__: c\n",
      says: [
        '2:1 unknown key "constructor"; known: name, of, size, tags',
        '3:1 unknown key "__proto__"; known: name, of, size, tags',
      ],
    },
  ])("locates and describes $name", ({ text, says }) => {
    expect(findings(text)).toEqual(says);
  });

  it("redacts what looks like a secret where it repeats a name", () => {
    const token = `hvs.${"CAESIJ".repeat(5)}`;
    expect(JSON.stringify(findings(`name: a\n${token}: b\n`))).not.toContain("CAESIJ");
  });

  it("redacts a secret that the parser quotes in a syntax error", () => {
    const said = findings(`  - a\nname:\n  - of: hvs.${"CAESIJ".repeat(5)}\n`).join("\n");
    expect(said).toContain('in YAML stream: "<redacted Vault token>"');
    expect(said).not.toContain("CAESIJ");
  });

  it("locates every finding inside the file, whatever the file", async () => {
    await fc.assert(
      fc.property(
        fc.oneof(
          fc.jsonValue().map((value) => stringify(value)),
          fc.string({ unit: "binary" }),
        ),
        (text) => {
          const reading = readDocument({ file: "f", text, schema });
          if (reading.ok) return;
          const lines = text.split("\n");
          for (const { line, column } of reading.findings) {
            expect(line).toBeLessThanOrEqual(lines.length);
            expect(column).toBeLessThanOrEqual((lines[line - 1]?.length ?? 0) + 1);
          }
        },
      ),
      { numRuns: 500 },
    );
  });
});

describe("positions", () => {
  const position = (text: string, offset: number): string => {
    const yaml = parseYaml("f", text);
    if (!yaml.ok) throw new Error("not YAML");
    const { line, column } = yaml.positions.at(["a"], { offset });
    return text.split("\n")[line - 1]?.slice(column - 1, column + 1) ?? "";
  };

  it.each([
    { name: "plain text", text: "a: some words", offset: 5 },
    { name: "single quotes", text: "a: 'some words'", offset: 5 },
    { name: "double quotes", text: 'a: "some words"', offset: 5 },
    { name: "a block", text: "a: |\n    some\n    words\nb: 1\n", offset: 5 },
    { name: "a block without its last newline", text: "a: |-\n  some\n  words", offset: 5 },
    { name: "a block with inner indentation", text: "a: |\n  some\n    words\n", offset: 7 },
  ])("find a character in $name", ({ text, offset }) => {
    expect(position(text, offset)).toBe("wo");
  });

  it.each([
    { name: "escapes", text: 'a: "so\\u006De words"', offset: 5, begins: '"s' },
    { name: "folded lines", text: "a: >\n  some\n  words\n", offset: 5, begins: ">" },
  ])("fall back to the beginning for $name", ({ text, offset, begins }) => {
    expect(position(text, offset)).toBe(begins);
  });
});

describe("characters that look like a space", () => {
  const NAMED = "here is a no-break space (U+00A0), which YAML reads as a letter; type a plain space instead";

  it.each([
    { where: "after a colon", text: "name:\u00A0a\nsize: 2\n", at: "1:6" },
    { where: "after the only colon", text: "name:\u00A0a\n", at: "1:6" },
    { where: "as indentation", text: "name: a\nof:\n\u00A0\u00A0deep: true\n", at: "3:1" },
    { where: "after a dash", text: "name: a\ntags:\n  -\u00A0b\n", at: "3:4" },
    { where: "after a name", text: "name: a\u00A0\r\n", at: "1:8" },
    { where: "before a comment", text: "name: a\u00A0# the first\n", at: "1:8" },
    { where: "in a list", text: "name: a\ntags: [b,\u00A0c]\n", at: "2:10" },
  ])("are named $where", ({ text, at }) => {
    expect(findings(text)).toEqual([`${at} ${NAMED}`]);
  });

  it.each([
    "name: 10\u00A0MB",
    'name: "\u00A0a"',
    "name: a #\u00A0b",
    "name: a sentence\u00A0",
    "name: |\n  a:\u00A0b\n",
  ])("are left alone in %j", (text) => {
    expect(findings(text)).toEqual([]);
  });

  it("are not blamed for another mistake", () => {
    expect(findings("name: 10\u00A0MB\nname: b\n")).toEqual(["2:1 this key is there already; keep one of them"]);
  });

  it.each(["name: a\nof:\n\tdeep: true\n", "tags:\n  - a\n\t- b: c\n", "tags:\n  - a: b\n  \tc: d\n"])(
    "a tab is named in %j",
    (text) => {
      expect(findings(text)).toContainEqual(expect.stringMatching(/^3:\d tabs are not allowed as indentation$/u));
    },
  );
});

describe("a comma in a text between { and }", () => {
  it.each(["as in database/config/NAME", "gently", "for instance: this"])(
    "is named as the cause of the key in %j",
    (rest) => {
      expect(findings(`{ name: The connection, ${rest} }`)).toEqual([textWith('part of "name"', "quotes", "comma")]);
    },
  );

  it("is not blamed for a misspelt key", () => {
    expect(findings("name: a\nsise:\n")).toEqual(['2:1 unknown key "sise"; did you mean "size"?']);
  });
});
