import { expect, it } from "@jest/globals";
import { judge } from "../../../src/diagnosis/judge.ts";
import { noTelemetry } from "../../../src/diagnosis/problems/no-telemetry.ts";
import { seen } from "../seen.ts";

it("names the leader that has its metrics switched off", () => {
  const healthy = seen();
  const unknown = { reason: "disabled", retryable: false, message: "cannot read sys/metrics" } as const;
  const off = { ...healthy, facts: { ...healthy.facts, writes: { unknown } } };

  expect(judge([noTelemetry], healthy, undefined).judgement.problems).toEqual([]);
  expect(judge([noTelemetry], off, undefined).judgement.problems).toMatchObject([{ node: "vault-0" }]);
});
