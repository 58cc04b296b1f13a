import { expect, it } from "@jest/globals";
import { patternExamples } from "../../src/runbook/pattern-example.ts";

it.each([
  [String.raw`\d{1,4}\.\d{1,4}\.\d{1,4}(-[a-z.]{1,20})?`, ["1.2.3"]],
  [String.raw`^(?:INC|CHG)\d{4}$`, ["INC1234"]],
  ["none|[^/ ]+(/[^/ ]+)+/?", ["none", "abc/def"]],
  ["the old data is gone", ["the old data is gone"]],
  ["[α-ω]+", []],
  ["(", []],
])("makes up examples for %s", (pattern, examples) => {
  expect(patternExamples(pattern)).toEqual(examples);
});
