import { expect, it } from "@jest/globals";
import { cutOffStandby } from "../../../src/diagnosis/problems/cut-off-standby.ts";
import { found } from "../cluster-state.ts";

it("is reported when a standby has lost the leader that the others have", () => {
  const alone = { health: { statusCode: 474, haConnectionHealthy: false } };

  expect(found(cutOffStandby, { nodes: { "vault-2": alone } })).toEqual([["vault-2", "vault-0 leads"]]);
  expect(found(cutOffStandby, { nodes: { "vault-0": "closed", "vault-1": alone, "vault-2": alone } })).toEqual([]);
});
