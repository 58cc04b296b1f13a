import { expect, it } from "@jest/globals";
import { stalledStandby } from "../../../src/diagnosis/problems/stalled-standby.ts";
import { textWith } from "../../support/text-matchers.ts";
import { found, NOW } from "../cluster-state.ts";

const before = (index: number) => ({
  last: {
    progress: { value: { leaderIndex: 95, nodes: { "vault-2": { index, standsSince: undefined } } }, at: NOW - 15_000 },
  },
});
const nodes = { "vault-2": { leader: { raftAppliedIndex: 90 } } };

it("is reported when a node did not move since the last poll, at which it was behind already", () => {
  expect(found(stalledStandby, { nodes, ...before(90) })).toEqual([["vault-2", textWith("index 90", "leader", "100")]]);
  expect(found(stalledStandby, { nodes, ...before(80) })).toEqual([]);
});

it("is not there in a cluster in which nothing is written", () => {
  expect(found(stalledStandby, before(100))).toEqual([]);
});
