import { expect, it } from "@jest/globals";
import { emptyCluster } from "../../../src/diagnosis/problems/empty-cluster.ts";
import { found } from "../cluster-state.ts";

const EMPTY = { state: "uninitialized" } as const;

it("is reported when every node is empty, and not while one may have the data", () => {
  const nodes = { "vault-0": EMPTY, "vault-1": EMPTY };

  expect(found(emptyCluster, { nodes: { ...nodes, "vault-2": EMPTY } })).toEqual([[""]]);
  expect(found(emptyCluster, { nodes: { ...nodes, "vault-2": "closed" } })).toEqual([]);
});
