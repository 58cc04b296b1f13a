import { expect } from "@jest/globals";

/**
 * Matches a whole text in which each `...` stands for wording on one line that the test does not depend on.
 * The rest must be there as written and in order. A gap never splits a word or a number.
 */
export function textLike(pattern: string): string {
  const parts = pattern.split(/ ?\.\.\. ?/u).map((part) =>
    part
      .replaceAll(/[$()*+.?[\]\\^{|}]/gu, "\\$&")
      .replace(/^\w/u, "(?<![\\w-])$&")
      .replace(/\w$/u, "$&(?![\\w-])"),
  );
  return expect.stringMatching(new RegExp(`^${parts.join(".*")}$`, "u")) as unknown as string;
}
