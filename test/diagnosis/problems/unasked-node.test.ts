import { expect, it } from "@jest/globals";
import { evaluateSketch } from "../cluster-state.ts";

it.each([
  ["own-side", "unasked-node"],
  [undefined, "unreached-node"],
] as const)("blames the node's machine only if the fault is not sealwatch's own: %s is %s", (obstacle, problem) => {
  const refusals = [{ path: "sys/health", reason: "unreachable", retryable: true, message: "", obstacle }] as const;

  const { problems } = evaluateSketch({ nodes: { "vault-2": { silence: "unreached", view: { refusals } } } });

  expect(problems.map(({ name, node }) => [name, node])).toEqual([[problem, "vault-2"]]);
});
