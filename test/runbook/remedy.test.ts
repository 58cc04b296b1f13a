import { expect, it } from "@jest/globals";
import { renderRemedy } from "../../src/runbook/remedy.ts";
import { createFieldCompiler } from "../../src/runbook/field-compiler.ts";

const survivors = createFieldCompiler([], {}).template([], "${survivors}", { survivors: { list: "string" } });

const lossWith = (names: readonly string[]) =>
  renderRemedy(
    {
      kind: "peers.json",
      node: survivors,
      outage: true,
      when: undefined,
      despite: undefined,
      typed: undefined,
      irreversible: undefined,
    },
    { survivors: names },
  )?.irreversible;

it.each([
  { names: ["a"], canOutvote: false },
  { names: ["a", "b"], canOutvote: false },
  { names: ["a", "b", "c"], canOutvote: true },
  { names: [], canOutvote: true },
])("warns that survivors $names may outvote the newest data after peers.json: $canOutvote", ({ names, canOutvote }) => {
  expect(lossWith(names)).toMatch(/lost nodes/u);
  expect(lossWith(names)?.includes("most survivors")).toBe(canOutvote);
});
