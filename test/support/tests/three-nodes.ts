import { afterAll, beforeAll, expect, it } from "@jest/globals";
import { readFile } from "node:fs/promises";
import { join } from "node:path";
import type { OpenBaoCluster, OpenBaoNode, ServerProduct } from "../../../src/demo/openbao/openbao.ts";
import { waitFor } from "../../../src/demo/wait-for.ts";
import { openBaoForTest } from "../openbao.ts";

type Health = {
  readonly initialized: boolean;
  readonly sealed: boolean;
  readonly standby: boolean;
  readonly version: string;
  readonly cluster_id?: string;
};

/** Reads `sys/health` without a token. */
export const healthOf = async (cluster: OpenBaoCluster, node: OpenBaoNode): Promise<Health> =>
  (await cluster.call(node, "GET", "sys/health", undefined, "")).body as Health;

const votersOf = async (cluster: OpenBaoCluster): Promise<readonly string[]> => {
  const response = await cluster.call(await cluster.activeNode(), "GET", "sys/storage/raft/configuration");
  const { data } = response.body as {
    data: { config: { servers: { node_id: string; voter: boolean; leader: boolean }[] } };
  };
  return data.config.servers.filter(({ voter }) => voter).map((server) => server.node_id);
};

/** Tests the helper that starts a real three-node cluster with a Shamir seal, for either product. */
export function threeNodes(product: ServerProduct): void {
  let cluster: OpenBaoCluster;

  beforeAll(async () => {
    cluster = await openBaoForTest({ product, nodes: 3 });
  });

  afterAll(async () => {
    await cluster[Symbol.asyncDispose]();
  });

  it("has three voters, one leader and two standbys when it is handed over", async () => {
    const health = await Promise.all(cluster.nodes.map((node) => healthOf(cluster, node)));
    expect(health.filter(({ standby }) => !standby)).toHaveLength(1);
    expect(health.every(({ sealed, initialized }) => initialized && !sealed)).toBe(true);
    expect([...(await votersOf(cluster))].sort()).toEqual(["vault-0", "vault-1", "vault-2"]);
  });

  it("has three shares, of which two unseal", async () => {
    const { body } = await cluster.call(await cluster.activeNode(), "GET", "sys/seal-status");
    expect(body).toMatchObject({ type: "shamir", t: 2, n: 3, storage_type: "raft", cluster_name: "sandbox" });
    expect(cluster.unsealKeys).toHaveLength(3);
  });

  it("responds over TLS with a certificate that only its own CA vouches for", async () => {
    const node = cluster.node("vault-1");
    expect(node.address).toMatch(/^https:\/\/127\.0\.0\.1:\d+$/u);
    await expect(fetch(`${node.address}/v1/sys/health`)).rejects.toThrow("fetch failed");
    expect([200, 429]).toContain((await cluster.call(node, "GET", "sys/health")).statusCode);
  });

  it("writes every authenticated call to both audit devices", async () => {
    const active = await cluster.activeNode();
    await cluster.call(active, "GET", "sys/mounts");
    for (const name of ["file-a", "file-b"])
      expect(await readFile(join(active.directory, `audit-${name}.log`), "utf8")).toContain('"path":"sys/mounts"');
  });

  it("shows no metrics without a token", async () => {
    const active = await cluster.activeNode();
    const path = "sys/metrics?format=prometheus";
    expect((await cluster.call(active, "GET", path, undefined, "")).statusCode).toBe(403);
    expect((await cluster.call(active, "GET", path)).body).toContain('vault_core_unsealed{cluster="sandbox"} 1');
  });

  it("gives a token that can do what its policy says and nothing else", async () => {
    const active = await cluster.activeNode();
    const token = await cluster.createToken('path "sys/mounts" { capabilities = ["read"] }');
    const code = async (path: string): Promise<number> =>
      (await cluster.call(active, "GET", path, undefined, token)).statusCode;
    expect(await code("sys/mounts")).toBe(200);
    expect(await code("sys/auth")).toBe(403);
    expect(await code("auth/token/lookup-self")).toBe(403);
  });

  it("seals one node and unseals it again while the others go on", async () => {
    const active = await cluster.activeNode();
    const standby = cluster.nodes.find((node) => node !== active) ?? active;
    await standby.seal();
    expect(await healthOf(cluster, standby)).toMatchObject({ sealed: true });
    expect(await cluster.activeNode()).toBe(active);
    const [first = "", second = ""] = cluster.unsealKeys;
    await standby.unsealWith(first);
    expect((await cluster.call(standby, "GET", "sys/seal-status")).body).toMatchObject({ sealed: true, progress: 1 });
    await standby.unsealWith(second);
    await waitFor("the standby unsealed", async () => ((await healthOf(cluster, standby)).sealed ? undefined : true));
  });

  it("has another leader when the leader steps down", async () => {
    const before = await cluster.activeNode();
    expect((await cluster.call(before, "PUT", "sys/step-down")).statusCode).toBe(204);
    await waitFor("another leader", async () => ((await cluster.activeNode()) === before ? undefined : true));
  });

  it("elects another leader when the leader is killed, and takes the killed one back", async () => {
    const before = await cluster.activeNode();
    await before.kill();
    expect(before.pid).toBeUndefined();
    expect(await cluster.activeNode()).not.toBe(before);
    await before.start();
    expect(await healthOf(cluster, before)).toMatchObject({ initialized: true, sealed: true });
    await before.unseal();
    expect(await healthOf(cluster, before)).toMatchObject({ sealed: false });
  });

  it("does not get a response from a suspended node until it is resumed", async () => {
    const active = await cluster.activeNode();
    const standby = cluster.nodes.find((node) => node !== active) ?? active;
    const timeout = AbortSignal.timeout(400);
    standby.suspend();
    const response = cluster.call(standby, "GET", "sys/health");
    const first = await Promise.race([
      response.then(() => "answered"),
      new Promise((resolve) => timeout.addEventListener("abort", () => resolve("silent"))),
    ]);
    standby.resume();
    expect(first).toBe("silent");
    expect((await response).statusCode).toBe(429);
  });

  it("lets a node that lost its data join again by itself, once it is unsealed", async () => {
    const active = await cluster.activeNode();
    const standby = cluster.nodes.find((node) => node !== active) ?? active;
    await expect(standby.removeData()).rejects.toThrow(`cannot remove the data of ${standby.name}: it is running`);
    await standby.kill();
    await standby.removeData();
    await standby.start();
    await standby.unseal();
    expect(await healthOf(cluster, standby)).toMatchObject({ initialized: true, sealed: false });
  });

  it("lists its nodes when an unknown one is requested", () => {
    expect(() => cluster.node("vault-7")).toThrow('cannot find the node "vault-7"; did you mean "vault-0"?');
  });
}
