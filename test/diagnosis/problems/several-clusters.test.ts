import { expect, it } from "@jest/globals";
import { severalClusters } from "../../../src/diagnosis/problems/several-clusters.ts";
import { found, evaluateSketch } from "../cluster-state.ts";

const of = (clusterId: string) =>
  ({ state: "active", health: { clusterId }, view: { membership: "disputed" } }) as const;
const three = { nodes: { "vault-0": of("a"), "vault-1": of("b"), "vault-2": of("c") } };

it("is reported when each node was initialised by itself", () => {
  expect(found(severalClusters, three)).toEqual([["", "vault-0 is of a, vault-1 is of b, vault-2 is of c"]]);
});

it("is the only story then", () => {
  expect(evaluateSketch(three).problems.map(({ name }) => name)).toEqual(["several-clusters"]);
});
