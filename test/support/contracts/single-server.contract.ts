import { afterAll, beforeAll, describe, expect, it } from "@jest/globals";
import type { VaultCluster } from "../../../src/vault/cluster.ts";
import { createVaultCluster } from "../../../src/vault/create-cluster.ts";
import type { VaultNode } from "../../../src/vault/node.ts";

/** A simulated or real server without raft or high availability. It is initialised and unsealed. */
export type SingleServer = AsyncDisposable & {
  readonly address: string;
  readonly rootToken: string;
  readonly unsealKey: string;
  readonly storage: string;
};

/** The contract of a single server with `inmem` or `file` storage: what it reports about the leader and about raft. */
export function singleServerContract(start: () => Promise<SingleServer>): void {
  let server: SingleServer;
  let cluster: VaultCluster;
  let node: VaultNode;

  beforeAll(async () => {
    server = await start();
    const nodes = [{ name: "alone", address: server.address }];
    cluster = createVaultCluster(
      { name: "single", product: "auto", nodes, tls: { caFile: undefined }, token: { env: "TOKEN" } },
      { identityMemory: { load: () => undefined, save: () => {} }, env: { TOKEN: server.rootToken } },
    );
    node = cluster.node("alone");
  });

  afterAll(async () => {
    await cluster.close();
    await server[Symbol.asyncDispose]();
  });

  const call = async (method: string, path: string, body?: object) => {
    const response = await fetch(`${server.address}/v1/${path}`, {
      method,
      headers: { "x-vault-token": server.rootToken },
      ...(body && { body: JSON.stringify(body) }),
    });
    const text = await response.text();
    return { code: response.status, body: text === "" ? undefined : (JSON.parse(text) as unknown) };
  };

  const expectNobodyNamed = async (): Promise<void> => {
    const { code, body } = await call("GET", "sys/leader");
    const { is_self: isSelf = false, leader_address: leader = "" } = body as Record<string, unknown>;
    expect({ code, isSelf, leader }).toEqual({ code: 200, isSelf: false, leader: "" });
  };

  it("leads itself while it is unsealed, though sys/leader names nobody", async () => {
    await expectNobodyNamed();
    expect(await node.health()).toMatchObject({ statusCode: 200, sealed: false, standby: false });
    expect(await node.sealStatus()).toMatchObject({ storageType: server.storage });
    expect(await node.leader()).toMatchObject({ haEnabled: false, isSelf: true, activeTime: undefined });
    expect((await cluster.activeNode()).name).toBe("alone");
  });

  it("stays active after a step-down request", async () => {
    expect(await call("PUT", "sys/step-down")).toMatchObject({ code: 204 });
    expect(await node.leader()).toMatchObject({ isSelf: true });
  });

  describe.each(["configuration", "autopilot/state", "snapshot"])("queried for raft's %s", (path) => {
    it("has no such path, and we say that there is no raft", async () => {
      const errorBody = { errors: ["1 error occurred:\n\t* unsupported path\n\n"] };
      expect(await call("GET", `sys/storage/raft/${path}`)).toEqual({ code: 404, body: errorBody });
      const reads = {
        configuration: async () => await node.raftConfiguration(),
        "autopilot/state": async () => await node.autopilotState(),
        snapshot: async () => await node.streamRaftSnapshot(),
      };
      await expect(reads[path as keyof typeof reads]()).rejects.toMatchObject({
        reason: "not-found",
        message: expect.stringContaining("on alone: no raft here: "),
      });
    });
  });

  it("does not lead while it is sealed, and says the same in sys/leader", async () => {
    expect(await call("PUT", "sys/seal")).toMatchObject({ code: 204 });

    await expectNobodyNamed();
    await expect(node.leader()).rejects.toMatchObject({
      reason: "sealed",
      message: "cannot read sys/leader on alone: the node is sealed; unseal it, or ask an unsealed node",
    });
    await expect(cluster.activeNode()).rejects.toMatchObject({
      reason: "no-leader",
      message: expect.stringContaining("alone: sealed"),
    });

    expect(await call("PUT", "sys/unseal", { key: server.unsealKey })).toMatchObject({ body: { sealed: false } });
    expect(await node.leader()).toMatchObject({ isSelf: true });
  });
}
