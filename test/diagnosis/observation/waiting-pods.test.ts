import { expect, it } from "@jest/globals";
import { findWaitingPods } from "../../../src/diagnosis/observation/waiting-pods.ts";
import { buildClusterState } from "../cluster-state.ts";

const NAMES = ["vault-0", "vault-1", "vault-2"];
const { nodes } = buildClusterState({
  nodes: { "vault-0": { state: "sealed" }, "vault-1": "unreached", "vault-2": "unreached" },
});

it.each([
  ["only the sealed pod exists", { existing: ["vault-0"] }, ["vault-1", "vault-2"]],
  ["the nodes are listed pods", { existing: undefined }, ["vault-1", "vault-2"]],
  ["the pods exist and do not answer", { existing: NAMES }, undefined],
  ["a later pod exists", { existing: ["vault-0", "vault-2"] }, undefined],
  ["the nodes are machines", undefined, undefined],
])("finds the pods that wait when %s", (_, pods, waiting) => {
  expect(findWaitingPods({ nodes, pods }, NAMES)?.waiting).toEqual(waiting);
});
