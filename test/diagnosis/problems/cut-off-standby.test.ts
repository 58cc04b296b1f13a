import { expect, it } from "@jest/globals";
import { cutOffStandby } from "../../../src/diagnosis/problems/cut-off-standby.ts";
import { evaluateSketch, found } from "../cluster-state.ts";

it("is reported when a standby has lost the leader that the others have", () => {
  const alone = { health: { statusCode: 474, haConnectionHealthy: false } };

  expect(found(cutOffStandby, { nodes: { "vault-2": alone } })).toEqual([["vault-2", "vault-0 leads"]]);
  expect(found(cutOffStandby, { nodes: { "vault-0": "closed", "vault-1": alone, "vault-2": alone } })).toEqual([]);
});

it("names the port that the leader advertises if there is no raft", () => {
  const leader = { leaderClusterAddress: "https://vault-0:9301" };
  const alone = { health: { statusCode: 474, haConnectionHealthy: false }, leader };
  const nodes = { "vault-0": { leader }, "vault-1": { leader }, "vault-2": alone };

  expect(evaluateSketch({ nodes, facts: { members: [] } }).problems).toContainEqual(
    expect.objectContaining({ name: cutOffStandby.name, helps: expect.stringContaining("(9301)") }),
  );
});
