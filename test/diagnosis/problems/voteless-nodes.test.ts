import { expect, it } from "@jest/globals";
import { votelessNodes } from "../../../src/diagnosis/problems/voteless-nodes.ts";
import { found, member, NOW } from "../cluster-state.ts";

it("is reported when only new nodes are left", () => {
  const alone = { health: { haConnectionHealthy: false }, leader: { leaderAddress: "" } };
  const value = [member("vault-0"), member("vault-1", { voter: false }), member("vault-2", { voter: false })];
  const nodes = { "vault-0": "closed", "vault-1": alone, "vault-2": alone } as const;

  expect(found(votelessNodes, { nodes, last: { members: { value, at: NOW } } })).toEqual([
    ["", "with a vote: vault-0"],
  ]);
});
