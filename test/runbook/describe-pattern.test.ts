import { expect, it } from "@jest/globals";
import { describePattern } from "../../src/runbook/describe-pattern.ts";

it.each([
  ["[a-z0-9][a-z0-9_-]{0,62}", 'up to 63 lowercase letters, digits, "-" or "_", not starting with "-" or "_"'],
  ["^[A-Za-z0-9]{24}$", "24 letters or digits"],
  [String.raw`[^\s/][^\s]{0,200}`, 'up to 201 characters without spaces, not starting with "/"'],
  [String.raw`[a-z]{2,9}\.snap`, '2 to 9 lowercase letters, followed by ".snap"'],
  [String.raw`\d+\.\d+\.\d+`, 'text like "1.2.3"'],
  ["yes|the old data is gone", '"yes" or "the old data is gone"'],
  ["[^/ ]+(/[^/ ]+)+/?", undefined],
  ["[a-z]+|none", undefined],
  [".*", undefined],
  ["(", undefined],
])("describes %s", (pattern, words) => {
  expect(describePattern(pattern)).toBe(words);
});
