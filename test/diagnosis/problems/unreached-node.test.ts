import { expect, it } from "@jest/globals";
import { unreachedNode } from "../../../src/diagnosis/problems/unreached-node.ts";
import { found } from "../cluster-state.ts";

it("says why no connection came about", () => {
  expect(found(unreachedNode, { nodes: { "vault-2": "unreached" } })).toEqual([["vault-2", "vault-2 is unreached"]]);
});
