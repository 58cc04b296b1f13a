import { expect, it } from "@jest/globals";
import { removedNode } from "../../../src/diagnosis/problems/removed-node.ts";
import { found, member } from "../cluster-state.ts";

const nodes = { "vault-2": { state: "removed" } } as const;

it("says when the leader lists the node all the same", () => {
  const listed = { members: [member("vault-0"), member("vault-2", { voter: false })] };

  expect(found(removedNode, { nodes })).toEqual([["vault-2"]]);
  expect(found(removedNode, { nodes, facts: listed })).toEqual([["vault-2", expect.stringContaining("too slow")]]);
});
