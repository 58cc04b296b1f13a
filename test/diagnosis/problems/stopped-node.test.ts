import { expect, it } from "@jest/globals";
import { stoppedNode } from "../../../src/diagnosis/problems/stopped-node.ts";
import { found } from "../cluster-state.ts";

it("is there for a node at whose port nothing listens", () => {
  expect(found(stoppedNode, { nodes: { "vault-1": "silent", "vault-2": "closed" } })).toEqual([["vault-2"]]);
});
