import { expect, it } from "@jest/globals";
import { evaluateCluster } from "../../../src/diagnosis/evaluation/evaluate.ts";
import { noTelemetry } from "../../../src/diagnosis/problems/no-telemetry.ts";
import { buildClusterState } from "../cluster-state.ts";

it("names the leader that has its metrics switched off", () => {
  const healthy = buildClusterState();
  const unknown = { reason: "disabled", retryable: false, message: "cannot read sys/metrics" } as const;
  const off = { ...healthy, facts: { ...healthy.facts, writes: { unknown } } };

  expect(evaluateCluster([noTelemetry], healthy, undefined).evaluation.problems).toEqual([]);
  expect(evaluateCluster([noTelemetry], off, undefined).evaluation.problems).toMatchObject([{ node: "vault-0" }]);
});
