import { describe, expect, it } from "@jest/globals";
import { matchRaftMembers } from "../../../src/vocabulary/raft.ts";
import { guardCluster } from "../../../src/runs/runner/guarded-cluster.ts";
import { createVaultCluster } from "../../../src/vault/create-cluster.ts";
import { podsToNodes } from "../../../src/vault/discovery/pod-roster.ts";

const found = podsToNodes(
  [1, 10].map((ordinal) => ({ name: `vault-${ordinal}`, ip: `10.0.0.${ordinal}` })),
  { scheme: "https", port: 8200, namespace: "vault" },
);

/** The raft ids of the pods, as an action sees them. The charts and Bank-Vaults leave these ids random. */
function idsOf(addresses: Readonly<Record<string, string>>): Readonly<Record<string, string>> {
  const cluster = createVaultCluster(
    { name: "prod", product: "auto", tls: {}, nodes: [] },
    {
      identityMemory: { load: () => undefined, save: () => {} },
      discovery: { kind: "kubernetes", nodes: () => found, status: () => ({ stale: false, lastSuccessAt: 1 }) },
    },
  );
  const members = Object.entries(addresses).map(([nodeId, address]) => ({ nodeId, address }));
  const { pairs } = matchRaftMembers(guardCluster(cluster, async () => {}).nodes, members);
  return Object.fromEntries(pairs.map(({ node, member }) => [node.name, member.nodeId]));
}

describe("pods that are reached by their IPs", () => {
  it.each([
    { by: "the charts", a: "vault-1.vault-internal:8201", b: "vault-10.vault-internal:8201" },
    { by: "Bank-Vaults", a: "vault-1:8201", b: "vault-10:8201" },
    { by: "their IPs", a: "10.0.0.1:8201", b: "10.0.0.10:8201" },
  ])("are found in raft under the addresses of $by", ({ a, b }) => {
    expect(idsOf({ a, b })).toEqual({ "vault-1": "a", "vault-10": "b" });
  });

  it("are not matched to one of two members that bear their name", () => {
    expect(idsOf({ a: "vault-1.east:8201", b: "vault-1.west:8201" })).toEqual({});
  });
});
