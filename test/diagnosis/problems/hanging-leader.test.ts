import { expect, it } from "@jest/globals";
import { hangingLeader } from "../../../src/diagnosis/problems/hanging-leader.ts";
import { found, NOW } from "../cluster-state.ts";

const led = (wasReplaced: boolean) => ({
  leaderless: {
    value: { lastLeader: "vault-0", wasReplaced, committed: 100, isLed: false, growsSince: undefined, grewAt: NOW },
    at: NOW,
  },
});

it("is reported when the others still hear the heartbeat of a node that does not respond at all", () => {
  expect(found(hangingLeader, { nodes: { "vault-0": "silent" } })).toEqual([
    ["vault-0", "its heartbeat is heard by vault-1, vault-2"],
  ]);
});

it("is not reported when it is us alone whom the leader refuses", () => {
  expect(found(hangingLeader, { nodes: { "vault-0": "refuses-us" } })).toEqual([]);
});

it("is reported when HashiCorp's other heartbeat has ended, as after a step-down, and the others elect no other", () => {
  const unheard = { health: { statusCode: 474, haConnectionHealthy: false, heartbeatAgeMs: 53_000 } };
  const nodes = { "vault-0": "silent", "vault-1": unheard, "vault-2": unheard } as const;

  expect(found(hangingLeader, { nodes, last: led(false) })).toEqual([
    ["vault-0", "it is followed by vault-1, vault-2"],
  ]);
  expect(found(hangingLeader, { nodes, last: led(true) })).toEqual([]);
});
