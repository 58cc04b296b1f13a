import { describe, expect, it } from "@jest/globals";
import { certificates } from "../../../src/actions/checks/certificates.ts";
import type { ListenerCertificate } from "../../../src/vault/call.ts";
import { contextOf } from "../../support/contracts/action.contract.ts";
import { certificate, NOW } from "../../diagnosis/cluster-state.ts";
import { createFakeCluster, type FakeState } from "../fake-cluster.ts";

const DAY_MS = 86_400_000;
const SOON = certificate({ notAfter: NOW + 2 * DAY_MS });
const EXPIRED = certificate({ notAfter: NOW - DAY_MS, trusted: false });

type Node = readonly [state: FakeState, shown: ListenerCertificate | undefined, address?: string];

async function read(...given: readonly Node[]) {
  const fake = createFakeCluster(given.map(([state]) => state));
  const nodes = fake.cluster.nodes.map((node, index) => ({
    ...node,
    address: given[index]?.[2] ?? node.address,
    probeListener: async () => ({ resolveMs: 0, connectMs: 1, tlsMs: 1, certificate: given[index]?.[1] }),
  }));
  const context = { ...contextOf(fake), cluster: { ...fake.cluster, nodes }, clock: { now: () => NOW } };
  return await certificates.read(context, {});
}

describe("vault.certificates", () => {
  it("has the standbys renewed before the leader", async () => {
    expect(await read(["active", SOON], ["standby", certificate()], ["standby", SOON])).toMatchObject({
      due_names: ["vault-2", "vault-0"],
    });
  });

  it("has a node that clients refuse renewed first, also if it leads", async () => {
    expect(await read(["standby", SOON], ["active", EXPIRED], ["unreachable", EXPIRED])).toMatchObject({
      due_names: ["vault-2", "vault-1", "vault-0"],
    });
  });

  it("says when a CA expires before the node's own certificate", async () => {
    expect(await read(["active", certificate({ chainNotAfter: NOW + DAY_MS })])).toMatchObject({
      nodes: [{ verdict: "ends-soon", chain_ends_first: true }],
    });
  });

  it("distinguishes a node without TLS from one that showed nothing, and calls neither good", async () => {
    const plain: Node = ["active", undefined, "http://vault-0:8200"];
    expect(await read(plain, ["unreachable", undefined], ["sealed", certificate()])).toMatchObject({
      nodes: [{ name: "vault-2", verdict: "good", state: "sealed" }],
      plain_names: ["vault-0"],
      unseen_names: ["vault-1"],
      sealed_names: ["vault-2"],
    });
  });
});
