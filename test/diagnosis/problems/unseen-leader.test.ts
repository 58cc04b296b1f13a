import { expect, it } from "@jest/globals";
import { evaluateCluster } from "../../../src/diagnosis/evaluation/evaluate.ts";
import { unseenLeader } from "../../../src/diagnosis/problems/unseen-leader.ts";
import { textWith } from "../../support/text-matchers.ts";
import { found, NOW, buildClusterState } from "../cluster-state.ts";

it("is reported when too few nodes respond, and none of them hears a leader", () => {
  const alone = { health: { haConnectionHealthy: false }, leader: { leaderAddress: "" } };

  expect(found(unseenLeader, { nodes: { "vault-0": "unreached", "vault-1": "unreached", "vault-2": alone } })).toEqual([
    [""],
  ]);
  expect(found(unseenLeader, { nodes: { "vault-0": "unreached", "vault-1": "unreached" } })).toEqual([]);
});

it("is reported when the named leader refuses us, and its standbys have lost it", () => {
  const alone = { health: { haConnectionHealthy: false } };

  expect(found(unseenLeader, { nodes: { "vault-0": "refuses-us", "vault-1": alone, "vault-2": alone } })).toEqual([
    ["", "vault-1, vault-2 do not hear vault-0, which refuses sealwatch"],
  ]);
});

it("believes one standby of OpenBao, which reports no heartbeat, only while it gets new data", () => {
  const standby = { health: { haConnectionHealthy: undefined } };
  const nodes = { "vault-0": "refuses-us", "vault-1": "refuses-us", "vault-2": standby } as const;
  const value = { leaderIndex: undefined, nodes: { "vault-2": { index: 90, standsSince: undefined } } };

  expect(found(unseenLeader, { nodes })).toEqual([["", expect.stringMatching(/^vault-0 \D*named by vault-2$/u)]]);
  expect(found(unseenLeader, { nodes, last: { progress: { value, at: NOW - 10_000 } } })).toEqual([]);
});

it("points to the discovery when there is no node at all", () => {
  const { evaluation } = evaluateCluster([unseenLeader], { ...buildClusterState({}), nodes: [] }, undefined);

  expect(evaluation.problems).toMatchObject([
    {
      detail: textWith("clusters[].discovery", "replicas"),
    },
  ]);
});
