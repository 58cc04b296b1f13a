import { expect, it } from "@jest/globals";
import { majorityLost } from "../../../src/diagnosis/problems/majority-lost.ts";
import { found } from "../cluster-state.ts";

it("counts only nodes whose process does not run, or which have no data", () => {
  const alone = { health: { haConnectionHealthy: false }, leader: { leaderAddress: "" } };

  expect(
    found(majorityLost, { nodes: { "vault-0": "closed", "vault-1": { state: "uninitialized" }, "vault-2": alone } }),
  ).toEqual([["", expect.stringMatching(/needed: 2\b.*: vault-0, vault-1$/u)]]);
  expect(found(majorityLost, { nodes: { "vault-0": "closed", "vault-1": "silent", "vault-2": alone } })).toEqual([]);
  expect(found(majorityLost, { nodes: { "vault-0": "unreached", "vault-1": "unreached", "vault-2": alone } })).toEqual(
    [],
  );
});
