import { expect, it } from "@jest/globals";
import { unlikeShares } from "../../../src/diagnosis/problems/unlike-shares.ts";
import { found } from "../cluster-state.ts";

const SEALED = { state: "sealed", seal: { threshold: 3, shares: 5 } } as const;

it("is reported when a sealed node requires other key shares than the rest", () => {
  expect(found(unlikeShares, { nodes: { "vault-1": SEALED } })).toEqual([
    ["", "vault-0 2 of 3, vault-1 3 of 5, vault-2 2 of 3"],
  ]);
});
