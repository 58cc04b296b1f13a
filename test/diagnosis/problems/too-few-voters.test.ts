import { expect, it } from "@jest/globals";
import { tooFewVoters } from "../../../src/diagnosis/problems/too-few-voters.ts";
import { found, member } from "../cluster-state.ts";

const TWO = [member("vault-0"), member("vault-1")];

it("is there from a node's removal until another has its vote", () => {
  const there = [["", "3 nodes are expected; with a vote: vault-0, vault-1"]];

  expect(found(tooFewVoters, { facts: { members: TWO } })).toEqual(there);
  expect(found(tooFewVoters, { facts: { members: [...TWO, member("vault-2", { voter: false })] } })).toEqual(there);
  expect(found(tooFewVoters, { facts: { members: [...TWO, member("vault-2")] } })).toEqual([]);
});

it("is not there in a cluster that is meant to have two nodes, nor without raft", () => {
  expect(found(tooFewVoters, { facts: { members: TWO }, only: ["vault-0", "vault-1"] })).toEqual([]);
  expect(found(tooFewVoters, { facts: { members: [] } })).toEqual([]);
});
