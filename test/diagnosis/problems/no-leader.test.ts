import { expect, it } from "@jest/globals";
import { noLeader } from "../../../src/diagnosis/problems/no-leader.ts";
import { textWith } from "../../support/text-matchers.ts";
import { found, NOW } from "../cluster-state.ts";

const ALONE = { health: { statusCode: 474, haConnectionHealthy: false } };

it("is reported when enough nodes respond and none leads", () => {
  expect(found(noLeader, { nodes: { "vault-0": "closed", "vault-1": ALONE, "vault-2": ALONE } })).toEqual([[""]]);
  expect(found(noLeader, { nodes: { "vault-0": "refuses-us" } })).toEqual([]);
});

it("is reported when the last leader is unresponsive and too few others are left to elect another", () => {
  const value = {
    lastLeader: "vault-0",
    wasReplaced: false,
    committed: 100,
    isLed: true,
    growsSince: undefined,
    grewAt: NOW,
  };
  const nodes = { "vault-0": "silent", "vault-1": "closed", "vault-2": ALONE } as const;

  expect(found(noLeader, { nodes, last: { leaderless: { value, at: NOW } } })).toEqual([
    ["", textWith("vault-0", "last leader", "too few")],
  ]);
});
