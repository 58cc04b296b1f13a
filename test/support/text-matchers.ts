import { expect } from "@jest/globals";

/** Matches text that has the parts in this order. Each must be whole: "term 3" is not found in "term 31". */
export function inOrder(...parts: readonly string[]): RegExp {
  return new RegExp(parts.map((part) => wholePart(part)).join(".*"), "su");
}

/** `inOrder` for a field of an expected object, or an item of an expected list. */
export function textWith(...parts: readonly string[]): ReturnType<typeof expect.stringMatching> {
  return expect.stringMatching(inOrder(...parts));
}

/** Matches a whole text in which each `...` stands for wording on one line that the test does not depend on. */
export function textLike(template: string): string {
  const parts = template.split(/ ?\.\.\. ?/u).map((part) => wholePart(part));
  return expect.stringMatching(new RegExp(`^${parts.join(".*")}$`, "u")) as unknown as string;
}

function wholePart(part: string): string {
  const before = /^[\w/]/u.test(part) ? String.raw`(?<![\w/-]|\w\.)` : "";
  const after = /[\w/]$/u.test(part) ? String.raw`(?![\w/-]|\.\w)` : "";
  return before + part.replaceAll(/[$()*+.?[\\\]^{|}]/gu, String.raw`\$&`) + after;
}

/** A regular expression in which an inserted pattern keeps its meaning, and an inserted string matches as it is. */
export function pattern(source: TemplateStringsArray, ...inserted: readonly (RegExp | string)[]): RegExp {
  const parts = inserted.map((each) => (typeof each === "string" ? RegExp.escape(each) : `(?:${each.source})`));
  return new RegExp(String.raw(source, ...parts), "u");
}
