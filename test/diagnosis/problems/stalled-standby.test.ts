import { expect, it } from "@jest/globals";
import { stalledStandby } from "../../../src/diagnosis/problems/stalled-standby.ts";
import { textWith } from "../../support/text-matchers.ts";
import { buildClusterState, found, NOW } from "../cluster-state.ts";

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

it("waits for entries that are on their way, however often it polls", () => {
  let last = {};
  const isFound = [0, 300, 2000, 3900, 4100].map((ms) => {
    const sketch = { nodes, last, at: NOW + ms };
    last = { progress: buildClusterState(sketch).last.progress };
    return found(stalledStandby, sketch).length > 0;
  });

  expect(isFound).toEqual([false, false, false, false, true]);
});
