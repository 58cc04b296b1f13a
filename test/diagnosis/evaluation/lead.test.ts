import { describe, expect, it } from "@jest/globals";
import { buildClusterState, type Sketch } from "../cluster-state.ts";

/**
 * A standby that has lost its leader. HashiCorp Vault reports that after some seconds, but keeps naming the old leader.
 */
const ALONE = { health: { statusCode: 474, haConnectionHealthy: false, heartbeatAgeMs: 20_000 } };
const NAMES_NOBODY = { ...ALONE, leader: { leaderAddress: "" } };

describe("who leads", () => {
  it.each<{ readonly name: string; readonly sketch: Sketch; readonly leaderStatus: object }>([
    {
      name: "the node that says so of itself",
      sketch: {},
      leaderStatus: { by: "itself", node: "vault-0", rivals: [] },
    },
    {
      name: "of two the one that became active later",
      sketch: { nodes: { "vault-1": { state: "active", leader: { activeTime: "2026-11-22T03:01:00Z" } } } },
      leaderStatus: { by: "itself", node: "vault-1", rivals: ["vault-0"] },
    },
    {
      name: "a node that a limit keeps from saying more than its health",
      sketch: { only: ["vault-0"], nodes: { "vault-0": { leader: { isSelf: true } } } },
      leaderStatus: { by: "itself", node: "vault-0" },
    },
    {
      name: "one that refuses us, by the heartbeats that the others hear",
      sketch: { nodes: { "vault-0": "refuses-us" } },
      leaderStatus: { by: "others", node: "vault-0", hearing: ["vault-1", "vault-2"] },
    },
    {
      name: "one that is silent and takes over, by its name alone",
      sketch: { nodes: { "vault-0": "silent", "vault-1": ALONE, "vault-2": ALONE } },
      leaderStatus: { by: "others", node: "vault-0", naming: ["vault-1", "vault-2"], hearing: [] },
    },
    {
      name: "nobody, when the process that the others name does not run",
      sketch: { nodes: { "vault-0": "closed", "vault-1": ALONE, "vault-2": ALONE } },
      leaderStatus: { by: "nobody" },
    },
    {
      name: "nobody, when all are sealed",
      sketch: {
        nodes: { "vault-0": { state: "sealed" }, "vault-1": { state: "sealed" }, "vault-2": { state: "sealed" } },
      },
      leaderStatus: { by: "nobody" },
    },
    {
      name: "unknown, when too few answer and none of them knows",
      sketch: { nodes: { "vault-0": "unreached", "vault-1": "unreached", "vault-2": NAMES_NOBODY } },
      leaderStatus: { by: "unknown" },
    },
    {
      name: "no node of another cluster",
      sketch: {
        nodes: {
          "vault-0": "closed",
          "vault-1": NAMES_NOBODY,
          "vault-2": { state: "active", view: { membership: "stranger" } },
        },
      },
      leaderStatus: { by: "nobody" },
    },
  ])("is $name", ({ sketch, leaderStatus }) => {
    expect(buildClusterState(sketch).leaderStatus).toMatchObject(leaderStatus);
  });
});
