import { expect, it } from "@jest/globals";
import { majoritySealed } from "../../../src/diagnosis/problems/majority-sealed.ts";
import { found } from "../cluster-state.ts";

const SEALED = { state: "sealed" } as const;

it("says how many must be unsealed before a node can lead", () => {
  const alone = { health: { haConnectionHealthy: false } };

  expect(found(majoritySealed, { nodes: { "vault-0": SEALED, "vault-1": SEALED, "vault-2": alone } })).toEqual([
    ["", expect.stringMatching(/^1 more\D*vault-0, vault-1$/u)],
  ]);
  expect(found(majoritySealed, { nodes: { "vault-1": SEALED } })).toEqual([]);
});

it("is not there outside of raft while one node may lead", () => {
  const consul = { seal: { storageType: "consul" } };
  const nodes = {
    "vault-0": { ...SEALED, ...consul },
    "vault-1": { ...SEALED, ...consul },
    "vault-2": { ...consul, leader: { leaderAddress: "" } },
  };

  expect(found(majoritySealed, { nodes })).toEqual([]);
});
