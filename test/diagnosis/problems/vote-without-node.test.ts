import { expect, it } from "@jest/globals";
import { voteWithoutNode } from "../../../src/diagnosis/problems/vote-without-node.ts";
import { found, member } from "../cluster-state.ts";

it("names the members that are unresponsive and match no configured node", () => {
  const old = member("vault-9", { node: undefined, healthy: false });

  expect(found(voteWithoutNode, { facts: { members: [member("vault-0"), old] } })).toEqual([
    ["", "vault-9 at vault-9:8201"],
  ]);
});
