import { expect, it } from "@jest/globals";
import { rejectedShares } from "../../../src/diagnosis/problems/rejected-shares.ts";
import { textWith } from "../../support/text-matchers.ts";
import { found, NOW, buildClusterState } from "../cluster-state.ts";

const sealed = (progress: number) =>
  ({ nodes: { "vault-2": { state: "sealed", seal: { progress, threshold: 3 } } } }) as const;
const before = (given: number) => ({
  last: { shares: { value: { "vault-2": { given, needed: 3, fellBackAt: undefined } }, at: NOW - 15_000 } },
});

it("is reported when the count fell back after the last share", () => {
  expect(found(rejectedShares, { ...sealed(0), ...before(2) })).toEqual([["vault-2", textWith("0 of 3")]]);
  expect(found(rejectedShares, { ...sealed(2), ...before(1) })).toEqual([]);
  expect(found(rejectedShares, { ...sealed(0), ...before(1) })).toEqual([]);
});

it("outlasts a poll at which the node is unresponsive, and not one at which its process is gone", () => {
  const after = (between: "silent" | "closed") => {
    const { last } = buildClusterState({ nodes: { "vault-2": between }, ...before(2) });
    return found(rejectedShares, { ...sealed(0), last });
  };

  expect(after("silent")).toHaveLength(1);
  expect(after("closed")).toEqual([]);
});
