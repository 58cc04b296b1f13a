import { expect, it } from "@jest/globals";
import { emptyNode } from "../../../src/diagnosis/problems/empty-node.ts";
import { found } from "../cluster-state.ts";

const EMPTY = { state: "uninitialized" } as const;

it("is there for a node that did not join the others", () => {
  expect(found(emptyNode, { nodes: { "vault-2": EMPTY } })).toEqual([["vault-2"]]);
  expect(found(emptyNode, { only: ["vault-0"], nodes: { "vault-0": EMPTY } })).toEqual([]);
});
