import { describe, expect, it } from "@jest/globals";
import { z } from "zod";
import { defineCheck } from "../../../../src/actions/action.ts";
import { actions, checks } from "../../../../src/actions/registry.ts";
import { actionsPage } from "../../../../tools/docs/actions-page.ts";

/** The inputs and outputs whose sentence is missing, has no full stop, or has no word that the name lacks. */
function unexplained(page: string): readonly string[] {
  return page.split("\n### ").flatMap((section) =>
    [...section.matchAll(/^\| `(?<name>[^`]+)` .* \| (?<sentence>.*) \|$/gmu)].flatMap(({ groups }) => {
      const { name = "", sentence = "" } = groups ?? {};
      const known = ["the", "its", "a", "of", ...wordsOf(name)];
      const explains = sentence.endsWith(".") && wordsOf(sentence).some((word) => !known.includes(word));
      return explains ? [] : [`${section.split("\n")[0]} ${name}`];
    }),
  );
}

const wordsOf = (text: string): readonly string[] => text.toLowerCase().match(/[a-z]+/gu) ?? [];

const disks = defineCheck({
  name: "test.disks",
  summary: "Read the disks",
  input: z.strictObject({
    node: z.string().describe("Which machine."),
    reads: z.int().min(1).max(3).default(1).describe("How often."),
    kind: z.enum(["ssd", "any"]).optional().describe("Only these."),
  }),
  output: z.object({
    disks: z.array(z.object({ percent: z.number(), path: z.string().describe("The path.") })).describe("Each one."),
  }),
  policy: [],
  read: async () => await Promise.resolve({ disks: [] }),
});

describe("the page of checks and actions", () => {
  const page = actionsPage([...checks.values()], [...actions.values()]);

  it("has a sentence for every input and output: give a new field `.describe(…)`", () => {
    expect(unexplained(page)).toEqual([]);
  });

  it("would show a nested field without a sentence, and a sentence that only repeats the name", () => {
    expect(unexplained(actionsPage([disks], []))).toEqual([
      "`test.disks` disks[].percent",
      "`test.disks` disks[].path",
    ]);
  });

  it("documents each input's type, its limits or choices, and whether it may be left out", () => {
    expect(actionsPage([disks], []).split("\n")).toEqual(
      expect.arrayContaining([
        "| `node` | string | **required** | Which machine. |",
        "| `reads` | int, 1 to 3 | `1` | How often. |",
        "| `kind` | string: `ssd`, `any` | optional | Only these. |",
      ]),
    );
  });

  it("gives outputs the types that expressions see", () => {
    expect(page).toContain("| `nodes[].disk_percent` | double |");
    expect(page).toContain("| `full_names` | list of string |");
  });

  it("has one row for all problems, and lists their keys once", () => {
    expect(page).toContain("| `is.PROBLEM` | string: `there`, `not-there`, `unknown` |");
    expect(page.match(/hanging_leader/gu)).toHaveLength(1);
  });
});
