import { expect, it } from "@jest/globals";
import { sealedNode } from "../../../src/diagnosis/problems/sealed-node.ts";
import { textWith } from "../../support/text-matchers.ts";
import { found, member } from "../cluster-state.ts";

const nodes = { "vault-2": { state: "sealed", seal: { progress: 1 } } } as const;

it("reports the unseal progress", () => {
  expect(found(sealedNode, { nodes })).toEqual([["vault-2", "1 of 2 key shares entered"]]);
  expect(found(sealedNode, { nodes: { "vault-2": { state: "sealed", seal: { type: "awskms" } } } })).toEqual([
    ["vault-2", "auto-unseal by awskms"],
  ]);
});

it("does not blame the KMS for a node that waits for a seal migration", () => {
  const migrating = { "vault-2": { state: "sealed", seal: { type: "transit", migration: true } } } as const;

  expect(found(sealedNode, { nodes: migrating })).toEqual([["vault-2", textWith("migration to transit", "-migrate")]]);
});

it("says when the leader does not list the node", () => {
  const facts = { members: [member("vault-0"), member("vault-1")] };

  expect(found(sealedNode, { nodes, facts })).toEqual([
    ["vault-2", expect.stringContaining("is joining or was removed")],
  ]);
});
