import { describe, expect, it } from "@jest/globals";
import type { Json } from "../../../src/lib/json.ts";
import { Secret } from "../../../src/lib/secret.ts";
import type { VaultRequest } from "../../../src/vault/call.ts";
import type { VaultCluster } from "../../../src/vault/cluster.ts";
import type { Endpoint } from "../../../src/vault/endpoint.ts";
import { sysAudit } from "../../../src/vault/endpoints/audit.ts";
import { sysHaStatus } from "../../../src/vault/endpoints/health.ts";
import { sysKeyStatus } from "../../../src/vault/endpoints/keys.ts";
import { exemptPaths, rateLimitQuota, rateLimitQuotas } from "../../../src/vault/endpoints/quotas.ts";
import { sysHostInfo, sysInFlightReq } from "../../../src/vault/endpoints/server.ts";
import { tokenLookupSelf } from "../../../src/vault/endpoints/tokens.ts";
import { createVaultTransport } from "../../../src/vault/transport.ts";
import { IDLE, nonceOf, outcomeOf, PATHS_APART, PRODUCTS, type Guarded, type ServerLine } from "./products.ts";
import type { ContractCluster } from "./vault.contract.ts";

/**
 * `server` is the cluster under test. `open` returns sealwatch's client for it, optionally with a token other than
 * root.
 */
export type SystemContractOptions = {
  readonly product: ServerLine;
  readonly server: () => ContractCluster;
  readonly open: (options?: { readonly token: string }) => VaultCluster;
};

const GUARDED: readonly Guarded[] = [
  { endpoint: sysAudit, line: `path "sys/audit" { capabilities = ["read", "sudo"] }` },
  { endpoint: sysHostInfo, line: `path "sys/host-info" { capabilities = ["read"] }` },
  { endpoint: sysHaStatus, line: `path "sys/ha-status" { capabilities = ["read"] }` },
  { endpoint: sysKeyStatus, line: `path "sys/key-status" { capabilities = ["read"] }` },
  { endpoint: rateLimitQuotas, line: `path "sys/quotas/rate-limit/" { capabilities = ["list"] }` },
  { endpoint: sysInFlightReq, line: `path "sys/in-flight-req" { capabilities = ["read"] }` },
  { endpoint: exemptPaths, line: `path "sys/quotas/config" { capabilities = ["read"] }` },
];

/** The contract of audit, keyring, key ceremonies, quotas and our own token, with a Shamir seal. */
export function systemContract({ product, server, open }: SystemContractOptions): void {
  const facts = PRODUCTS[product];
  const change = async (method: VaultRequest["method"], path: string, body?: Json): Promise<unknown> => {
    const active = await open().activeNode();
    await using transport = changing(server(), active.name);
    return (await transport.request({ method, path, token: "operate", ...(body === undefined ? {} : { body }) })).body;
  };
  const read = async <T>(endpoint: Endpoint<T>): Promise<T> => await (await open().activeNode()).read(endpoint);

  describe("the system's own affairs", () => {
    it("name the audit devices, and nothing of their options", async () => {
      const devices = [...(await read(sysAudit))].sort((left, right) => (left.path < right.path ? -1 : 1));

      expect(devices).toEqual([
        { path: "file-a/", type: "file" },
        { path: "file-b/", type: "file" },
      ]);
    });

    it("report the nodes' cluster addresses, which match raft's", async () => {
      const active = await open().activeNode();
      const { servers } = await active.raftConfiguration();

      // A standby is listed with its first heartbeat.
      const reported = await read(sysHaStatus);

      expect(reported.map(({ apiAddress }) => apiAddress)).toContain(active.address);
      expect(servers.map(({ address }) => `https://${address}`)).toEqual(
        expect.arrayContaining(reported.map(({ clusterAddress }) => clusterAddress)),
      );
    });

    it("report the active node's host, and a standby's where it is available", async () => {
      const cluster = open();
      const active = await cluster.activeNode();

      const { cpu, disks, memory } = await active.read(sysHostInfo);

      expect(cpu?.idleSeconds).toBeGreaterThan(0);
      expect(cpu?.totalSeconds).toBeGreaterThan((cpu?.idleSeconds ?? 0) + (cpu?.ioWaitSeconds ?? 0));
      expect(disks.map(({ path }) => path)).toEqual(expect.arrayContaining([expect.stringMatching(/^\//u)]));
      for (const { usedPercent } of disks) expect(usedPercent).toBeLessThanOrEqual(100);
      expect(memory?.totalBytes).toBeGreaterThan(memory?.availableBytes ?? Infinity);
      for (const standby of cluster.nodes.filter(({ name }) => name !== active.name))
        expect(await outcomeOf(standby.read(sysHostInfo))).toEqual(facts.hostInfoOnStandby);
    });

    it("count the keys of storage", async () => {
      const before = await read(sysKeyStatus);

      await change("PUT", "sys/rotate");

      const after = await read(sysKeyStatus);
      expect(after.term).toBe(before.term + 1);
      expect(after.installedAtSeconds).toBeGreaterThan(before.installedAtSeconds ?? Infinity);
      expect(Math.abs((after.installedAtSeconds ?? 0) - Date.now() / 1000)).toBeLessThan(60);
      expect(after.encryptions).toBeGreaterThanOrEqual(0);
    });

    it("report a root token generation in progress, but not its secrets", async () => {
      expect(await read(facts.rootToken)).toEqual(IDLE);

      await change("PUT", facts.rootToken.path);

      expect(await read(facts.rootToken)).toEqual({ ...IDLE, started: true });
      await change("DELETE", facts.rootToken.path);
      expect(await read(facts.rootToken)).toEqual(IDLE);
    });

    it("report a rekey in progress", async () => {
      expect(await read(facts.newShares)).toEqual(IDLE);

      const begun = await change("PUT", facts.newShares.path, { secret_shares: 5, secret_threshold: 3 });

      expect(await read(facts.newShares)).toEqual({ ...IDLE, started: true });
      const cluster = open();
      const active = await cluster.activeNode();
      const standby = cluster.nodes.find(({ name }) => name !== active.name);
      expect(await standby?.read(facts.newShares)).toEqual({ ...IDLE, started: facts.newSharesOnStandby });
      await change("DELETE", facts.newShares.path, { nonce: nonceOf(begun) });
      expect(await read(facts.newShares)).toEqual(IDLE);
    });

    it.each(PATHS_APART.map((row) => ({ endpoint: row.endpoint, outcome: row[product] ?? row.vault })))(
      "respond at $endpoint.path as this product does: $outcome",
      async ({ endpoint, outcome }) => {
        expect(await outcomeOf(read(endpoint))).toEqual(outcome);
      },
    );

    it("list the rate-limit quotas, none at first", async () => {
      expect(await read(rateLimitQuotas)).toEqual([]);

      await change("PUT", "sys/quotas/rate-limit/everybody", { rate: 5000, interval: "10s" });

      expect(await read(rateLimitQuotas)).toEqual(["everybody"]);
      expect(await read(rateLimitQuota("everybody"))).toEqual({ rate: 5000, intervalSeconds: 10, path: "" });
      await expect(read(rateLimitQuota("nobody"))).rejects.toMatchObject({ reason: "not-found" });
      await change("DELETE", "sys/quotas/rate-limit/everybody");
      expect(await read(rateLimitQuotas)).toEqual([]);
    });

    it("name the paths that no quota limits", async () => {
      expect(await read(exemptPaths)).toContain("sys/health");
    });

    it("report a node's requests in flight: this request itself, and no client address", async () => {
      const requests = await read(sysInFlightReq);

      const own = requests.find(({ path }) => path === "sys/in-flight-req");
      expect(own).toEqual({
        clientId: expect.stringMatching(/^\S{8,}$/u),
        path: "sys/in-flight-req",
        startedAtSeconds: expect.any(Number),
      });
      expect(Math.abs((own?.startedAtSeconds ?? 0) - Date.now() / 1000)).toBeLessThan(60);
    });

    it.each([...GUARDED, ...facts.guardedCeremonies])(
      "keep $endpoint.path from a token without its policy",
      async ({ endpoint, line }) => {
        const token = await server().createToken([{ path: "sys/metrics", capabilities: ["read"] }]);
        const active = await open({ token }).activeNode();

        await expect(active.read(endpoint)).rejects.toMatchObject({
          reason: "denied",
          message: expect.stringContaining(`add: ${line} `),
        });
      },
    );
  });

  describe("our own token", () => {
    it("never expires when it is the root token", async () => {
      expect(await read(tokenLookupSelf)).toEqual({
        expiresAtSeconds: undefined,
        ttlSeconds: 0,
        creationTtlSeconds: 0,
        renewable: false,
        orphan: true,
      });
    });

    it("expires, can be renewed, and is not revealed", async () => {
      const token = await server().createToken([{ path: "auth/token/lookup-self", capabilities: ["read"] }]);
      const active = await open({ token }).activeNode();

      const { expiresAtSeconds = 0, ttlSeconds, ...rest } = await active.read(tokenLookupSelf);

      expect(Math.abs(expiresAtSeconds - Date.now() / 1000 - 86_400)).toBeLessThan(60);
      expect(ttlSeconds).toBeGreaterThan(86_340);
      expect(rest).toEqual({ creationTtlSeconds: 86_400, renewable: true, orphan: true });
    });
  });
}

/** Creates a transport to one node that can send write requests, with the root token. */
function changing(server: ContractCluster, name: string) {
  const node = server.nodes.find((each) => each.name === name);
  if (node === undefined) throw new Error(`no node is called ${name}`);
  const operate = { read: async () => await Promise.resolve(new Secret(server.rootToken)) };
  const transport = createVaultTransport({ node, tls: { caFile: server.caFile }, tokens: { operate } });
  return { ...transport, [Symbol.asyncDispose]: transport.close };
}
