import { expect, it } from "@jest/globals";
import type { Operations } from "../../../src/diagnosis/facts/operations.ts";
import type { FailedRequest } from "../../../src/diagnosis/observation/probe-nodes.ts";
import { balancerDown } from "../../../src/diagnosis/problems/balancer-down.ts";
import { recoveryStateOf } from "../../../src/diagnosis/recovery/state.ts";
import { buildStatusView } from "../../../src/diagnosis/views/status-view.ts";
import { buildClusterState, evaluateSketch, NOW, type NodeSketch, type Sketch } from "../cluster-state.ts";

const PATHS = ["sys/health", "sys/seal-status", "sys/leader"] as const;

function refusals(differs: Partial<FailedRequest>, paths: readonly FailedRequest["path"][] = PATHS) {
  const failure = { reason: "unreachable", retryable: true, message: "cannot read it: no; mend" } as const;
  return { refusals: paths.map((path) => ({ ...failure, obstacle: undefined, path, ...differs })) };
}

const failing = (differs: Partial<FailedRequest> = {}): NodeSketch => ({ silence: "closed", view: refusals(differs) });

function evaluate(addresses: Readonly<Record<string, NodeSketch>>, sketch: Sketch = {}) {
  const balancers = buildClusterState({ nodes: addresses, only: [] }).nodes;
  return evaluateSketch({ ...sketch, facts: { ...sketch.facts, balancers } }, { problem: balancerDown });
}

const ONE_FAILS = { view: refusals({ reason: "server-error" }, ["sys/leader"]) };

it.each<[string, string, Record<string, NodeSketch>, Sketch?]>([
  ["Healthy", "works", { "client-address": {} }],
  ["Down", "fails every request", { "client-address": failing() }],
  ["Down", "leads only to a sealed node", { "client-address": { state: "sealed" } }],
  ["Down", "fails, while sealwatch's own works", { lb: {}, "client-address": failing() }],
  ["Degraded", "works, while sealwatch's own fails", { lb: failing(), "client-address": {} }],
  ["Degraded", "fails some requests", { "client-address": ONE_FAILS }],
  ["Degraded", "may refuse only sealwatch", { "client-address": failing({ reason: "denied" }) }],
  ["Unknown", "is beyond sealwatch's broken DNS", { "client-address": failing({ obstacle: "own-side" }) }],
  ["Unknown", "limits sealwatch's rate", { "client-address": failing({ reason: "rate-limited" }) }],
  ["Healthy", "passes on a node's own error", { "client-address": ONE_FAILS }, { nodes: { "vault-1": ONE_FAILS } }],
])("makes the cluster %s if the clients' address %s", (condition, _what, addresses, sketch = {}) => {
  const view = buildStatusView(evaluate(addresses, sketch));

  expect(view.condition).toBe(condition);
  expect(view.serves).toBe(condition === "Healthy" || condition === "Unknown");
});

it("comes before the recovery of a node, which would not end the outage", () => {
  const { next } = buildStatusView(evaluate({ "client-address": failing() }, { nodes: { "vault-2": "closed" } }));

  expect(next).toMatchObject({ step: "advice", problem: "balancer-down", command: "" });
});

it("is neither found nor ruled out while a reopening keeps the clients out", () => {
  const inCharge = { run: "R1", procedure: "reopening", explains: [] } as unknown as Operations["inCharge"];
  const facts = { operations: { seals: [], lifted: [], readAt: NOW, inCharge } };

  const { problems, unknown } = evaluate({ "client-address": failing() }, { facts });

  expect([problems, unknown.map(({ name }) => name)]).toEqual([[], ["balancer-down"]]);
  expect(evaluate({ "client-address": {} }, { facts }).unknown).toEqual([]);
});

it("interrupts an upgrade only once it has lasted", () => {
  const upgrade = { run: "R1", by: "alice", at: NOW };
  const facts = { operations: { seals: [], lifted: [], readAt: NOW, upgrade } };
  const evaluation = evaluate({ "client-address": failing() }, { facts });
  const lasting = { ...evaluation, problems: evaluation.problems.map((found) => ({ ...found, isSettled: true })) };

  expect([evaluation, lasting].map((each) => recoveryStateOf(each).problems.length)).toEqual([0, 1]);
});
