import { describe, expect, it } from "@jest/globals";
import { evaluateCluster } from "../../../src/diagnosis/evaluation/evaluate.ts";
import { defineProblem } from "../../../src/diagnosis/evaluation/problem.ts";
import { evaluateSketch, NOW, buildClusterState } from "../cluster-state.ts";

const SAYS = {
  severity: "warning",
  says: "{node} of {cluster} limps",
  helps: "Help it.",
  alert: "VaultLimps",
} as const;
const limps = defineProblem({ ...SAYS, name: "limps", settlesMs: 10_000, find: () => [{ node: "vault-1" }] });
const falls = defineProblem({
  ...SAYS,
  name: "falls",
  severity: "critical",
  settlesMs: 0,
  explains: ["limps"],
  forbids: { restart: "{node} would not get up" },
  find: ({ nodes }) => nodes.filter(({ contact }) => contact === "closed").map(({ name }) => ({ node: name })),
});
const counts = defineProblem({ ...SAYS, name: "counts", settlesMs: 0, needs: ["writes"], find: () => [{}] });

describe("evaluating a cluster", () => {
  it("fills in the names, and remembers since when each problem is seen", () => {
    const first = evaluateCluster([limps], buildClusterState(), undefined);
    const second = evaluateCluster([limps], buildClusterState({ at: NOW + 10_000 }), first.memory);

    expect(first.evaluation.problems).toMatchObject([{ says: "vault-1 of prod limps", since: NOW, isSettled: false }]);
    expect(second.evaluation.problems).toMatchObject([{ since: NOW, isSettled: true }]);
  });

  it("treats a problem as new after a long gap between polls", () => {
    const { memory } = evaluateCluster([limps], buildClusterState(), undefined);
    const later = (minutes: number) =>
      evaluateCluster([limps], buildClusterState({ at: NOW + minutes * 60_000 }), memory).evaluation;

    expect(later(15).problems).toMatchObject([{ since: NOW }]);
    expect(later(16).problems).toMatchObject([{ since: NOW + 16 * 60_000, isSettled: false }]);
  });

  it("leaves out what is only the consequence of another at the same node", () => {
    const at = (node: string) =>
      evaluateCluster([limps, falls], buildClusterState({ nodes: { [node]: "closed" } }), undefined).evaluation;

    expect(at("vault-1").problems.map(({ name }) => name)).toEqual(["falls"]);
    expect(at("vault-1").consequences.map(({ name }) => name)).toEqual(["limps"]);
    expect(at("vault-2").problems.map(({ name }) => name)).toEqual(["falls", "limps"]);
  });

  it("says why a remedy would do harm, with the node's name", () => {
    const { problems } = evaluateSketch({ nodes: { "vault-2": "closed" } }, { problem: falls });

    expect(problems[0]?.forbids).toEqual([{ remedy: "restart", why: "vault-2 would not get up" }]);
  });

  it("reports a problem as unknown if a fact is missing, and keeps its start time", () => {
    const writes = { leader: "vault-0", begun: 1, ended: 1, begunAtLastEnd: 1, waitingSince: undefined };
    const first = evaluateCluster([counts], buildClusterState({ facts: { writes } }), undefined);
    const second = evaluateCluster([counts], buildClusterState({ at: NOW + 5000 }), first.memory);
    const third = evaluateCluster([counts], buildClusterState({ at: NOW + 9000, facts: { writes } }), second.memory);

    expect(second.evaluation).toMatchObject({
      problems: [],
      unknown: [{ name: "counts", why: "writes was not told" }],
    });
    expect(third.evaluation.problems).toMatchObject([{ since: NOW }]);
  });
});

it("prints no line twice for a problem whose sentence does not name its nodes", () => {
  const problem = { ...limps, says: "{cluster} is odd.", find: () => [{ node: "vault-0" }, { node: "vault-1" }] };

  expect(evaluateSketch({}, { problem }).problems.map(({ detail }) => detail)).toEqual([
    expect.stringContaining("vault-0"),
    expect.stringContaining("vault-1"),
  ]);
});
