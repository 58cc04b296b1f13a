import { expect, it } from "@jest/globals";
import { failingTakeovers } from "../../../src/diagnosis/problems/failing-takeovers.ts";
import { PROBLEMS } from "../../../src/diagnosis/problems/index.ts";
import { recoveryStateOf } from "../../../src/diagnosis/recovery/state.ts";
import { textWith } from "../../support/text-matchers.ts";
import { NOW, buildClusterState } from "../cluster-state.ts";
import { evaluateCluster, type ClusterMemory } from "../../../src/diagnosis/evaluation/evaluate.ts";

/** Polls two standbys without a leader, with these raft indexes. */
function evaluateIndexes(indexes: readonly number[], everyMs = 10_000) {
  let before: ClusterMemory | undefined;
  for (const [index, committed] of indexes.entries()) {
    const standby = {
      health: { haConnectionHealthy: false },
      leader: { leaderAddress: "", raftCommittedIndex: committed },
    };
    const at = NOW + index * everyMs;
    const state = buildClusterState({
      at,
      nodes: { "vault-0": "closed", "vault-1": standby, "vault-2": standby },
      last: before?.last ?? {},
    });
    const evaluated = evaluateCluster([failingTakeovers], state, before);
    before = evaluated.memory;
    if (index === indexes.length - 1) return evaluated.evaluation;
  }
  throw new Error("no index was given");
}

const pollIndexes = (indexes: readonly number[], everyMs?: number) => evaluateIndexes(indexes, everyMs).problems;

it.each([
  [[85, 87], 0],
  [[85, 129, 170, 210], 1],
])("interrupts a recovery only once it has outlasted an election: %j", (indexes, count) => {
  const operations = { seals: [], readAt: NOW, recovery: { run: "run-1", session: "", status: "open" as const } };

  expect(recoveryStateOf({ ...evaluateIndexes(indexes), operations }).problems).toHaveLength(count);
});

it("is reported while raft goes on and no node leads", () => {
  expect(pollIndexes([85, 129, 170, 210])).toMatchObject([{ since: NOW + 10_000, detail: textWith("index 210") }]);
});

it("lasts through the pauses that OpenBao makes between two tries, and ends after half a minute without one", () => {
  expect(pollIndexes([47, 124, 142, 142, 142, 145])).toMatchObject([{ since: NOW + 10_000 }]);
  expect(pollIndexes([47, 124, 142, 142, 142, 142])).toEqual([]);
});

it.each([2000, 5000])("ends after ten seconds if two polls %i ms apart saw the writes of one takeover", (everyMs) => {
  const standstill = Array.from({ length: 10_000 / everyMs }, () => 89);

  expect(pollIndexes([85, 87, 89, ...standstill], everyMs)).toEqual([]);
});

it("is not there without a majority, when the index stands still, nor after the first election", () => {
  expect(pollIndexes([85, 85, 85])).toEqual([]);
  expect(pollIndexes([85, 87, 87])).toEqual([]);
});

it("is not reported when the first node of a sealed cluster is unsealed and reports its index", () => {
  expect(pollIndexes([0, 44])).toEqual([]);
});

it.each(["refuses-us", "unreached"] as const)(
  "is not reported while OpenBao's standbys follow a leader that we cannot query: %s",
  (leader) => {
    let before: ClusterMemory | undefined;
    const reported = [100, 120, 140].map((index, turn) => {
      const standby = {
        health: { haConnectionHealthy: undefined },
        leader: { raftCommittedIndex: index, raftAppliedIndex: index },
      };
      const nodes = { "vault-0": leader, "vault-1": standby, "vault-2": standby };
      const { evaluation, memory } = evaluateCluster(
        PROBLEMS,
        buildClusterState({ at: NOW + turn * 10_000, nodes, last: before?.last ?? {} }),
        before,
      );
      before = memory;
      return evaluation.problems.filter(({ severity }) => severity === "critical");
    });

    expect(reported.at(-1)).toEqual([]);
  },
);
