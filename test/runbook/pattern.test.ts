import { describe, expect, it } from "@jest/globals";
import * as fc from "fast-check";
import { readInputText } from "../../src/runbook/input-value.ts";
import { compilePattern } from "../../src/runbook/pattern.ts";

const fits = (pattern: string, text: string) => readInputText({ type: "string", pattern }, text).ok;

function expectAsJavaScript(pattern: string, text: string) {
  const [compiled, match] = [compilePattern(pattern, "part"), new RegExp(pattern, "u").exec(text)];
  expect(typeof compiled === "string" ? compiled : compiled.find(text)).toBe(match?.[1] ?? match?.[0]);
  expect(fits(pattern, text)).toBe(new RegExp(`^(?:${pattern})$`, "u").test(text));
}

describe("a pattern", () => {
  it.each(["([a-z0-9]+-?){1,9}", "(a+)+", "(?:a|a)*", ".*.*.*.*.*.*.*a"])(
    "%s terminates on a text that nearly matches",
    (pattern) => {
      expect([fits(pattern, "a".repeat(199)), fits(pattern, `${"a".repeat(199)}_`)]).toEqual([true, false]);
    },
  );

  it.each([
    ["(dev|prod)(-(eu|us))*", "prod-eu-us"],
    ["v(?<größe$>[0-9]+)[.](?<minor>[0-9]+)", "v1.21"],
    [String.raw`\p{Script=Greek}+[^\p{Letter}\d]`, "αβ-"],
    [String.raw`\uD83D\uDE00+\u{1F600}\cJ\0[\b]\/`, "😀😀😀\n\0\b/"],
    ["[[:a]+[:]", "[:a:"],
    [".{1,4096}", "text"],
    ["a{02}", "aa"],
    ["[a-z]{1,63}([.][a-z]{1,63}){1,20}", "vault.example.org"],
    ["[a-z]{1,63}(?:[.][a-z]{1,63}){0,126}", "vault"],
    ["(/[a-z]{1,255}){5,}", "/a/b/c/d/e"],
    ["", ""],
  ])("%s means what it does in JavaScript", (pattern, text) => {
    expect(fits(pattern, text)).toBe(true);
    for (const each of [text, text.slice(0, -2), `${text}\n`, `\r${text}`]) expectAsJavaScript(pattern, each);
  });

  it("of any atoms and counts finds what JavaScript finds", async () => {
    const atom = fc.constantFrom(
      ...String.raw`a - . é 😀 \d \w \W \s \S \. [^] [] [a\-] [^\s] [\S\d] [+--] (a|-1) (?:\s\d)`.split(" "),
    );
    const counted = fc
      .tuple(atom, fc.constantFrom("", "", "?", "*", "+", "*?", "{2}", "{1,3}?"))
      .map((parts) => parts.join(""));
    const pieces = fc.array(fc.oneof(counted, counted, fc.constantFrom("^", "$", "|", "\\b")), { maxLength: 4 });
    const text = fc.string({
      unit: fc.constantFrom("a", "1", "-", ".", "é", "😀", " ", "\u00A0", "\r", "\n"),
      maxLength: 5,
    });
    await fc.assert(
      fc.property(pieces, text, (parts, each) => expectAsJavaScript(parts.join(""), each)),
      { numRuns: 1000 },
    );
  });

  it.each([
    ["(?=a+)a", "look ahead"],
    ["(?<!a)b", "or behind"],
    [String.raw`(a)\1`, "refer back"],
    ["a".repeat(201), "longer than 200"],
    ["(((a{400}){400}){400}){400}", "multiply"],
    ["(a", "not a regular expression"],
  ])("%s is refused", (pattern, why) => {
    expect(compilePattern(pattern, "whole")).toContain(why);
  });
});
