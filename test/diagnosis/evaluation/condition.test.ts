import { describe, expect, it } from "@jest/globals";
import { conditionOf } from "../../../src/diagnosis/evaluation/condition.ts";
import { PROBLEMS } from "../../../src/diagnosis/problems/index.ts";
import { buildStatusView } from "../../../src/diagnosis/views/status-view.ts";
import { evaluateSketch, newProblem } from "../cluster-state.ts";

const sealed = { state: "sealed" } as const;

it.each([
  ["Degraded", { "vault-2": sealed }],
  ["Down", { "vault-0": sealed, "vault-1": sealed, "vault-2": sealed }],
  ["Unknown", { "vault-0": "unreached", "vault-1": "unreached", "vault-2": "unreached" }],
] as const)("is %s with the nodes %j", (condition, nodes) => {
  expect(buildStatusView(evaluateSketch({ nodes })).condition).toBe(condition);
});

const present = PROBLEMS.map((problem) => ({ ...problem, needs: [], find: () => [{ node: "vault-1" }] }));
const evaluations = new Map(present.map((problem) => [problem.name, evaluateSketch({}, { problem })]));

it.each([
  ["Degraded", "sealed-namespace"],
  ["Degraded", "stale-backup"],
  ["Degraded", "key-service-away"],
  ["Down", "no-audit-device-writes"],
  ["Healthy, 1 warning", "unfixed-version"],
])("is %s with an active node and %s", (state, name) => {
  const evaluation = evaluations.get(name);
  expect(evaluation && buildStatusView(evaluation).state).toContain(state);
});

it.each([
  ["Down", { impact: "outage" }],
  ["Degraded", {}],
  ["Degraded", { impact: "maintenance" }],
  ["Healthy", { impact: "advisory" }],
] as const)("is %s with a new problem that declares %j", (condition, traits) => {
  expect(buildStatusView(evaluateSketch({}, { problem: newProblem(traits) })).condition).toBe(condition);
});

it("is never Healthy while a check is missing", () => {
  const signs = { serves: true, isAlerting: false, hasGaps: true };
  expect([...evaluations.values()].map((each) => conditionOf(each, signs))).not.toContain("Healthy");
});

it("takes only critical problems for outages, and only warnings for advisories", () => {
  const severities = (impact: string) =>
    new Set(PROBLEMS.filter(({ traits }) => traits?.impact === impact).map(({ severity }) => severity));
  expect([severities("outage"), severities("advisory")]).toEqual([new Set(["critical"]), new Set(["warning"])]);
});

it("says where a remedy is forbidden, and each reason once", () => {
  const lines = [...evaluations.values()].flatMap((each) => buildStatusView(each).doNot);
  expect(lines).toContainEqual(expect.stringMatching(/^Do not restart another node: /u));
  expect(lines).toContainEqual(expect.stringMatching(/^Do not restart any node: /u));
  expect(lines).toContainEqual(expect.stringMatching(/^Do not remove vault-1 from raft or use `peers.json`: /u));
});

describe("a cluster with an old version", () => {
  const old = evaluations.get("unfixed-version");
  const firing = (name: string, severity: string) => ({ ...old, alerts: { firing: [{ name, severity }] } });

  it("is told to upgrade while nothing else is wrong", () => {
    expect(buildStatusView(old).next.problem).toBe("unfixed-version");
    expect(buildStatusView(firing("VaultPolicyChanged", "info")).next.problem).toBe("unfixed-version");
  });

  it.each(PROBLEMS.filter(({ traits }) => traits?.impact !== "advisory").map(({ name }) => name))(
    "is not told to upgrade beside %s",
    (name) => {
      const problems = [...old.problems, ...evaluations.get(name).problems];

      expect(buildStatusView({ ...old, problems }).next.problem).not.toBe("unfixed-version");
    },
  );

  it.each([
    ["VaultRequestsSlow", "warning"],
    ["VaultRootTokenUsed", "critical"],
  ])("is not told to upgrade while %s fires", (name, severity) => {
    expect(buildStatusView(firing(name, severity)).next).toBeUndefined();
  });

  it("names a security alert that pages beside its state, which that does not change", () => {
    const { condition, state } = buildStatusView(firing("VaultRootTokenUsed", "critical"));

    expect([condition, state.includes("1 security alert")]).toEqual([buildStatusView(old).condition, true]);
  });
});
