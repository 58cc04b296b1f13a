import { expect, it } from "@jest/globals";
import { foreignNode } from "../../../src/diagnosis/problems/foreign-node.ts";
import { found } from "../cluster-state.ts";

it("is there for a node that names another cluster", () => {
  const stranger = { state: "active", health: { clusterId: "theirs" }, view: { membership: "stranger" } } as const;

  expect(found(foreignNode, { nodes: { "vault-2": stranger } })).toEqual([["vault-2", "it names cluster id theirs"]]);
});
