import { expect, it } from "@jest/globals";
import { changedCluster } from "../../../src/diagnosis/problems/changed-cluster.ts";
import { found, OUR_ID } from "../cluster-state.ts";

it("is reported while the nodes agree on another id than the remembered one", () => {
  expect(found(changedCluster, { formerId: "before" })).toEqual([["", `its id was before and is ${OUR_ID}`]]);
});
