import { expect, it } from "@jest/globals";
import { staleNode } from "../../../src/diagnosis/problems/stale-node.ts";
import { found, member } from "../cluster-state.ts";

const facts = { members: [member("vault-0"), member("vault-1")] };

it("is there for a standby of OpenBao that raft does not list any more", () => {
  const openbao = { health: { hasVaultOnlyKeys: false } };

  expect(found(staleNode, { facts, nodes: { "vault-2": openbao } })).toEqual([["vault-2"]]);
  expect(found(staleNode, { facts })).toEqual([]);
});

it("is not reported while a member may be that node under another name", () => {
  const unknown = { members: [...facts.members, member("f00d", { node: undefined })] };

  expect(found(staleNode, { facts: unknown, nodes: { "vault-2": { health: { hasVaultOnlyKeys: false } } } })).toEqual(
    [],
  );
});

it("is unknown, and not over, while the leader's list cannot be read", () => {
  const nodes = { "vault-2": { health: { hasVaultOnlyKeys: false } } };

  expect(found(staleNode, { nodes })).toBeUndefined();
});
