import { expect, it } from "@jest/globals";
import { mixedVersions } from "../../../src/diagnosis/problems/mixed-versions.ts";
import { found } from "../cluster-state.ts";

it("names the version of each node", () => {
  expect(found(mixedVersions, { nodes: { "vault-2": { version: "2.2.1" } } })).toEqual([
    ["", "vault-0 2.2.2, vault-1 2.2.2, vault-2 2.2.1"],
  ]);
});
