import { expect, it } from "@jest/globals";
import { manyTokensEnded } from "../../../src/diagnosis/problems/many-tokens-ended.ts";
import { textWith } from "../../support/text-matchers.ts";
import { found, NOW } from "../cluster-state.ts";

const revoked = (count: number, secondsAgo: number) => {
  const lately = { count, since: NOW - 300_000, until: NOW - secondsAgo * 1000 };
  return { facts: { revocations: { leader: "vault-0", children: 0, lately, leases: 4786 } } };
};

it("says whether Vault is still at it", () => {
  expect(found(manyTokensEnded, revoked(3214, 10))).toEqual([["", textWith("3214 tokens", "goes on", "4786 leases")]]);
  expect(found(manyTokensEnded, revoked(8000, 200))).toEqual([["", expect.stringMatching(/^8000 tokens\D* over$/u)]]);
});

it("is not there for the few that a job's token takes with it", () => {
  expect(found(manyTokensEnded, revoked(40, 10))).toEqual([]);
});
