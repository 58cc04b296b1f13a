import { expect, it } from "@jest/globals";
import { silentNode } from "../../../src/diagnosis/problems/silent-node.ts";
import { found } from "../cluster-state.ts";

it("is there for a node that takes connections and says nothing", () => {
  expect(found(silentNode, { nodes: { "vault-1": "silent", "vault-2": "closed" } })).toEqual([["vault-1"]]);
});
