import { expect, it } from "@jest/globals";
import { parseYaml } from "../../../src/lib/document/parse-yaml.ts";
it.each([
  ["```yaml\na: 1\n```\n", "a Markdown code block"],
  ["a: 1\rb: 2\r", "end in CR alone"],
  ["# all one comment\ra: 1\r", "end in CR alone"],
])("names the cause in %j", (text, cause) => {
  expect(parseYaml("a.yaml", text)).toMatchObject({ findings: [{ message: expect.stringContaining(cause) }] });
});
