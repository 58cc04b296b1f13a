import { expect, it } from "@jest/globals";
import { quorumAtRisk } from "../../../src/diagnosis/problems/quorum-at-risk.ts";
import { found, evaluateSketch, member, NOW } from "../cluster-state.ts";
import type { Member } from "../../../src/diagnosis/facts/members.ts";

const three = (third: Partial<Member> = {}) => ({
  facts: { members: [member("vault-0"), member("vault-1"), member("vault-2", third)] },
});

it("names the lost voter", () => {
  expect(found(quorumAtRisk, { ...three({ healthy: false }), nodes: { "vault-2": "closed" } })).toEqual([
    ["vault-2", "2 of 3 voters are healthy, and 3 nodes are expected"],
  ]);
});

it("takes no voter for lost that gets what the leader writes, whatever autopilot says", () => {
  expect(found(quorumAtRisk, three({ healthy: false }))).toEqual([]);
});

it("goes by the leader's report where nothing is written, and not while the voter's index grows", () => {
  const unheard = three({ healthy: false, lastContactMs: 45_000 });
  const value = { leaderIndex: 90, nodes: { "vault-2": { index: 90, standsSince: undefined } } };

  expect(found(quorumAtRisk, unheard)).toEqual([["vault-2", expect.any(String)]]);
  expect(found(quorumAtRisk, { ...unheard, last: { progress: { value, at: NOW - 10_000 } } })).toEqual([]);
});

it("names a lost member that is no configured node, and a runbook that needs no node", () => {
  const members = [...three().facts.members, member("vault-old", { node: undefined, healthy: false })];

  expect(evaluateSketch({ facts: { members } }, { problem: quorumAtRisk }).problems).toMatchObject([
    { node: undefined, runbook: "diagnose", detail: expect.stringContaining("vault-old") },
  ]);
});

it("cannot be said without the members", () => {
  expect(found(quorumAtRisk)).toBeUndefined();
});
