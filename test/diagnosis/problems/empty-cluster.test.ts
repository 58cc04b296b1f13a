import { expect, it } from "@jest/globals";
import { emptyCluster } from "../../../src/diagnosis/problems/empty-cluster.ts";
import { found } from "../seen.ts";

const EMPTY = { state: "uninitialized" } as const;

it("is there when every node is empty, and not while one may have the data", () => {
  const nodes = { "vault-0": EMPTY, "vault-1": EMPTY };

  expect(found(emptyCluster, { nodes: { ...nodes, "vault-2": EMPTY } })).toEqual([[""]]);
  expect(found(emptyCluster, { nodes: { ...nodes, "vault-2": "closed" } })).toEqual([]);
});
