import { describe, expect, it } from "@jest/globals";
import { guardCluster } from "../../../src/runs/runner/guarded-cluster.ts";
import type { VaultCluster } from "../../../src/vault/cluster.ts";
import { peerRemoval } from "../../../src/vault/endpoints/raft.ts";
import type { VaultNode } from "../../../src/vault/node.ts";
import { fakeClusterOf, fakeNode, leader, type FakeServer } from "../../vault/fake-node.ts";

function recording(sent: string[]): FakeServer {
  return async ({ path }) => {
    sent.push(path);
    return { body: "" };
  };
}

describe("guardCluster", () => {
  const createFixture = (allowed: boolean) => {
    const requests: string[] = [];
    const sent: string[] = [];
    const node = fakeNode("vault-0", { leader: async () => leader({ isSelf: true }) }, recording(sent));
    const cluster = {
      name: "prod",
      nodes: [node],
      node: () => node,
      activeNode: async () => node,
    } as unknown as VaultCluster;
    const guarded = guardCluster(cluster, async () => {
      requests.push("asked");
      if (!allowed) throw new Error("the run was ended");
    });
    return { guarded, asked: requests, sent };
  };

  it.each([
    { name: "from the list", of: (cluster: VaultCluster) => cluster.nodes[0] },
    { name: "by name", of: (cluster: VaultCluster) => cluster.node("vault-0") },
    { name: "as the active one", of: async (cluster: VaultCluster) => await cluster.activeNode() },
  ])("authorizes a changing call of a node obtained $name, and sends nothing when refused", async ({ of }) => {
    const no = createFixture(false);
    const node = await of(no.guarded);
    await expect(node?.change(peerRemoval("vault-2"))).rejects.toThrow("the run was ended");
    expect(no).toMatchObject({ asked: ["asked"], sent: [] });
    const yes = createFixture(true);
    await (await of(yes.guarded))?.change(peerRemoval("vault-2"));
    expect(yes).toMatchObject({ asked: ["asked"], sent: ["sys/storage/raft/remove-peer"] });
  });

  it("lets no method of a node send the token for actions unauthorized, except to read its capabilities", async () => {
    const operated = async (authorize: () => Promise<void>): Promise<readonly string[]> => {
      const paths: string[] = [];
      const node = fakeNode("vault-0", {}, async ({ path, token }) => {
        if (token === "operate") paths.push(path);
        throw new Error("nobody answers");
      });
      const [guarded = {}] = guardCluster(fakeClusterOf("prod", [node]), authorize).nodes;
      // Fits as an endpoint, as a change, as options and as a list of paths.
      const anything = Object.assign([], { method: "PUT", path: "any/path", token: "read" });
      for (const member of Object.values(guarded)) {
        if (typeof member === "function")
          await (member as (given: unknown) => Promise<unknown>)(anything).catch(() => {});
      }
      return paths.toSorted();
    };

    expect(await operated(async () => await Promise.reject(new Error("no")))).toEqual(["sys/capabilities-self"]);
    expect(await operated(async () => {})).toEqual([
      "any/path",
      "sys/capabilities-self",
      "sys/seal",
      "sys/storage/raft/snapshot",
    ]);
  });

  it("opens no credential for a call that may not leave", async () => {
    const open = async () => await Promise.reject(new Error("a credential was opened"));
    const cluster = { nodes: [], operator: { kind: "minted", describe: () => "", open } } as unknown as VaultCluster;
    const guarded = guardCluster(cluster, async () => await Promise.reject(new Error("the run was ended")));
    const call = { action: "vault.step-down", run: "R1", step: "down", ttlMs: 1000 };
    await expect(guarded.operator.open(call, {})).rejects.toThrow("the run was ended");
    const allowed = guardCluster(cluster, async () => {});
    await expect(allowed.operator.open(call, {})).rejects.toThrow("a credential was opened");
  });

  it("guards nodes that come later, and gives the same guarded node for as long as it is there", async () => {
    const sent: string[] = [];
    const nodeOf = (name: string): VaultNode => fakeNode(name, {}, recording(sent));
    let nodes = [nodeOf("vault-0")];
    const guarded = guardCluster(
      {
        get nodes() {
          return nodes;
        },
        node: (name: string) => nodes.find((node) => node.name === name),
      } as unknown as VaultCluster,
      async () => await Promise.reject(new Error("the run was ended")),
    );
    const first = guarded.nodes[0];

    nodes = [...nodes, nodeOf("vault-1")];

    expect(guarded.nodes.map(({ name }) => name)).toEqual(["vault-0", "vault-1"]);
    expect(guarded.nodes[0]).toBe(first);
    expect(guarded.node("vault-1")).toBe(guarded.nodes[1]);
    await expect(guarded.nodes[1]?.change(peerRemoval("vault-2"))).rejects.toThrow("the run was ended");
    expect(sent).toEqual([]);
  });

  it("leaves reads alone", async () => {
    const { guarded, asked: requests } = createFixture(false);
    expect(await guarded.nodes[0]?.leader()).toEqual(leader({ isSelf: true }));
    expect(requests).toEqual([]);
  });
});
