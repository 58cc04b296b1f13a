import { expect, it } from "@jest/globals";
import { hangingTakeover } from "../../../src/diagnosis/problems/hanging-takeover.ts";
import { found, NOW } from "../cluster-state.ts";

const ledBy = (lastLeader: string) => ({
  leaderless: {
    value: { lastLeader, wasReplaced: false, committed: 100, isLed: true, growsSince: undefined, grewAt: NOW },
    at: NOW,
  },
});
const ALONE = { health: { statusCode: 474, haConnectionHealthy: false } };

it("is reported when the others name an unresponsive node that did not lead before", () => {
  const nodes = { "vault-0": "silent", "vault-1": "closed", "vault-2": ALONE } as const;

  expect(found(hangingTakeover, { nodes, last: ledBy("vault-1") })).toEqual([
    ["vault-0", "it is named as leader by vault-2"],
  ]);
  expect(found(hangingTakeover, { nodes, last: ledBy("vault-0") })).toEqual([]);
});

it("says that the node may also be a leader that hangs, if no earlier poll shows who led", () => {
  const nodes = { "vault-0": "silent", "vault-1": ALONE, "vault-2": ALONE } as const;

  expect(found(hangingTakeover, { nodes })).toEqual([
    ["vault-0", expect.stringMatching(/has not seen the previous leader.*it was active and hangs now/u)],
  ]);
});
