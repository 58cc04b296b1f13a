import { readdirSync } from "node:fs";
import { describe, expect, it } from "@jest/globals";
import { actions, checks } from "../../src/actions/registry.ts";
import { FEATURES } from "../../src/features/index.ts";
import { actionContract, checkContract } from "../support/contracts/action.contract.ts";

const ofFeatures = FEATURES.flatMap((feature) => [...(feature.checks ?? []), ...(feature.actions ?? [])]);
const root = new URL("../../src/actions/", import.meta.url);

describe("the registry", () => {
  it.each([
    { folder: "checks", names: [...checks.keys()] },
    { folder: "changes", names: [...actions.keys()] },
  ])("lists exactly the files of $folder/, each called by its name without `vault.`", ({ folder, names }) => {
    const files = names
      .filter((name) => ofFeatures.every((each) => each.name !== name))
      .map((name) => `${name.replace(/^vault[.]/u, "").replace(".", "-")}.ts`);
    expect(files.sort()).toEqual(readdirSync(new URL(`${folder}/`, root)).sort());
  });

  it("keeps each under its own name, and no name twice", () => {
    const all = [...checks, ...actions];
    expect(all.filter(([name, item]) => name !== item.name)).toEqual([]);
    expect(new Set(all.map(([name]) => name)).size).toBe(all.length);
  });
});

describe.each([...checks.values()])("check $name", (check) => {
  checkContract(check);
});

describe.each([...actions.values()])("action $name", (action) => {
  actionContract(action);
});
