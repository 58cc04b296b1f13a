import { describe, expect, it } from "@jest/globals";
import { createRaftDiscovery, type RaftQuery } from "../../../src/vault/discovery/raft.ts";
import type { RaftServer } from "../../../src/vault/endpoints/raft.ts";
import type { VaultNode } from "../../../src/vault/node.ts";
import { textWith } from "../../support/text-matchers.ts";
import { fakeNode, health } from "../fake-node.ts";
import { failure, createManualFixture } from "./fixture.ts";

const member = (nodeId: string, address: string, voter = true): RaftServer => ({
  nodeId,
  address,
  voter,
  leader: false,
});

type ReportedState = {
  readonly members?: readonly RaftServer[];
  readonly said?: string;
  readonly pinned?: string | null;
};

/** A poll of a cluster of which vault-0 is configured and active. */
async function poll({ members = [], said = "id-1", pinned = "id-1" }: ReportedState, change: Partial<RaftQuery> = {}) {
  const asked: string[] = [];
  const active = fakeNode("vault-0", {
    health: async () => await Promise.resolve(health({ clusterId: said })),
    raftConfiguration: async () => {
      asked.push("sys/storage/raft/configuration");
      return await Promise.resolve({ index: 1, servers: members });
    },
  });
  const { fixture, logged } = createManualFixture();
  const discovery = createRaftDiscovery({ ...question(active, pinned), ...change }, fixture);
  await discovery.start();
  discovery.stop();
  return { nodes: discovery.nodes(), stale: discovery.status().stale, asked, logged: logged() };
}

function question(active: VaultNode, pinned: string | null): RaftQuery {
  return {
    scheme: "https",
    port: 8200,
    refresh: 30_000,
    configured: [{ name: "vault-0", raftNodeId: "vault-0", address: "https://vault-0.vault-internal.vault.svc:8200" }],
    cluster: () => ({
      name: "prod",
      activeNode: async () => await Promise.resolve(active),
      knownIdentity: () => (pinned === null ? undefined : { clusterId: pinned, clusterName: "prod" }),
    }),
  };
}

describe("discovery of raft's members", () => {
  it("recalls a member that was removed, for the run that replaces it", async () => {
    const servers = [member("vault-2", "10.0.0.2:8201")];
    const active = fakeNode("vault-0", { raftConfiguration: async () => ({ index: 1, servers }) });
    const discovery = createRaftDiscovery(question(active, null), createManualFixture().fixture);
    await discovery.start();
    servers.pop();
    await discovery.start();
    discovery.stop();

    expect([discovery.nodes(), discovery.recall?.("vault-2")?.address]).toEqual([[], "https://10.0.0.2:8200"]);
  });

  it("calls members that are not configured by their node ids, at the hosts of their cluster addresses", async () => {
    const { nodes, stale } = await poll({
      members: [
        member("vault-0", "vault-0.vault-internal:8201"),
        member("vault-10", "vault-10.vault-internal:8201"),
        member("vault-2", "10.0.0.2:8201", false),
        member("vault-3", "[fd00::3]:8201"),
      ],
    });

    expect(nodes).toEqual([
      { name: "vault-2", address: "https://10.0.0.2:8200", raftNodeId: "vault-2" },
      { name: "vault-3", address: "https://[fd00::3]:8200", raftNodeId: "vault-3" },
      { name: "vault-10", address: "https://vault-10.vault-internal:8200", raftNodeId: "vault-10" },
    ]);
    expect(stale).toBe(false);
  });

  it("knows a configured node by its host too, whatever id raft has for it", async () => {
    const { nodes } = await poll({ members: [member("3f0e2a9c", "vault-0.vault-internal:8201")] });

    expect(nodes).toEqual([]);
  });

  it("leaves out a member whose address is none", async () => {
    const { nodes } = await poll({ members: [member("vault-1", ""), member("vault-2", "vault-2:8201")] });

    expect(nodes.map(({ name }) => name)).toEqual(["vault-2"]);
  });

  it("sends its token to no other cluster, and takes no nodes from one", async () => {
    const { nodes, stale, asked, logged } = await poll({ members: [member("evil", "evil:8201")], said: "id-2" });

    expect({ nodes, stale, asked }).toEqual({ nodes: [], stale: true, asked: [] });
    expect(logged).toEqual([textWith("warn:", "cannot discover")]);
  });

  it("believes the active node while no identity is known", async () => {
    const { nodes } = await poll({ members: [member("vault-1", "vault-1:8201")], pinned: null, said: "id-2" });

    expect(nodes.map(({ name }) => name)).toEqual(["vault-1"]);
  });

  it("keeps the last members while there is no leader", async () => {
    let leaderless = false;
    const active = fakeNode("vault-0", {
      health: async () => await Promise.resolve(health()),
      raftConfiguration: async () => await Promise.resolve({ index: 1, servers: [member("vault-1", "vault-1:8201")] }),
    });
    const { fixture, time } = createManualFixture();
    const discovery = createRaftDiscovery(
      {
        ...question(active, "id-1"),
        cluster: () => ({
          name: "prod",
          activeNode: async () =>
            await (leaderless ? Promise.reject(failure("no-leader", "cannot find it")) : Promise.resolve(active)),
          knownIdentity: () => undefined,
        }),
      },
      fixture,
    );
    await discovery.start();
    leaderless = true;

    await time.advance(30_000);

    expect(discovery.nodes().map(({ name }) => name)).toEqual(["vault-1"]);
    expect(discovery.status().stale).toBe(true);
    discovery.stop();
  });
});
