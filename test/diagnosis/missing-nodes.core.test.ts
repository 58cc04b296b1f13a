import { once } from "node:events";
import { createServer, type Server } from "node:http";
import type { AddressInfo } from "node:net";
import { afterAll, beforeAll, describe, expect, it } from "@jest/globals";
import { createDiagnosis } from "../../src/diagnosis/diagnosis.ts";
import { unreachedNode } from "../../src/diagnosis/problems/unreached-node.ts";
import { readMemory, writeMemory } from "../../src/diagnosis/stored-memory.ts";
import { createReads } from "../../src/exporter/cluster-reads.ts";
import { createVaultCluster } from "../../src/vault/create-cluster.ts";
import { createDnsDiscovery } from "../../src/vault/discovery/dns.ts";
import { createKubernetesDiscovery, type PodApi } from "../../src/vault/discovery/kubernetes.ts";
import { T0 } from "../runs/runner/manual-time.ts";
import { createManualFixture } from "../vault/discovery/fixture.ts";

const MINUTE = 60_000;
const ipOf = (node: number): string => `127.0.0.${node}`;

const servers: Server[] = [];
let port = 0;

/** Four unsealed nodes on PostgreSQL, of which the first is active. */
beforeAll(async () => {
  for (const node of [1, 2, 3, 4]) {
    const status = { initialized: true, sealed: false, version: "2.7.2", cluster_id: "id-1", cluster_name: "prod" };
    const bodies: Readonly<Record<string, object>> = {
      health: { ...status, standby: node !== 1, server_time_utc: 0 },
      "seal-status": { ...status, type: "shamir", t: 1, n: 1, progress: 0, nonce: "", storage_type: "postgresql" },
      leader: { ha_enabled: true, is_self: node === 1, leader_address: `http://${ipOf(1)}:${port}` },
    };
    const server = createServer(({ url = "" }, response) => {
      const body = bodies[url.replace("/v1/sys/", "").split("?")[0] ?? ""];
      response.writeHead(body === undefined ? 403 : 200).end(JSON.stringify(body ?? { errors: ["permission denied"] }));
    });
    await once(server.listen(port, ipOf(node)), "listening");
    ({ port } = server.address() as AddressInfo);
    servers.push(server);
  }
});

afterAll(() => {
  for (const server of servers) server.close().closeAllConnections();
});

function discover(kind: "dns" | "kubernetes", nodes: readonly number[], expectedNodes?: number) {
  const [{ fixture }, addressing] = [createManualFixture(), { scheme: "http", port, namespace: "vault" } as const];
  const addresses = async () => await Promise.resolve(nodes.map((node) => ({ address: ipOf(node), family: 4 })));
  const resolver = { addresses, services: async () => await Promise.resolve([]) };
  const pods = nodes.map((node) => ({ name: `vault-${node}`, ip: ipOf(node), statefulSet: "vault" }));
  const api: PodApi = {
    list: async () => await Promise.resolve({ pods, version: "1" }),
    watch: async (_version, _listener, signal) => await once(signal, "abort").then(() => "ended" as const),
  };
  const openApi = async () => await Promise.resolve(api);
  return kind === "dns"
    ? createDnsDiscovery({ ...addressing, name: "vault.test", record: "A", refresh: MINUTE }, { ...fixture, resolver })
    : createKubernetesDiscovery({ addressing, labelSelector: "app=vault", expectedNodes, openApi }, fixture);
}

/** Each call is a new process of another version, which shares only the stored text. It returns the missing nodes. */
function createRestarts(kind: "dns" | "kubernetes") {
  let [stored, at, version] = ["", T0, 0];
  return async (
    nodes: readonly number[],
    { afterMs = MINUTE, expectedNodes = undefined as number | undefined } = {},
  ) => {
    [at, version] = [at + afterMs, version + 1];
    const discovery = discover(kind, nodes, expectedNodes);
    const cluster = createVaultCluster(
      { name: "prod", product: "auto", tls: {}, nodes: [], ...(expectedNodes !== undefined && { expectedNodes }) },
      { identityMemory: { load: () => undefined, save: () => {} }, discovery },
    );
    await discovery.start();
    const diagnosis = createDiagnosis(
      {
        load: () => readMemory(stored, `${version}`),
        save: (_, memory) => (stored = writeMemory(memory, `${version}`)),
      },
      [unreachedNode],
    );
    const reads = { clock: { now: () => at }, signal: new AbortController().signal, timeoutMs: 5000, native: [] };
    const { problems } = await diagnosis.poll(createReads(cluster, reads));
    discovery.stop();
    await cluster.close();
    return problems.map(({ node }) => Number(node?.at(-1)));
  };
}

describe.each(["dns", "kubernetes"] as const)("a node that %s discovery no longer finds, without raft", (kind) => {
  it("stays missing through restarts of sealwatch, until it is back", async () => {
    const restart = createRestarts(kind);
    await restart([1, 2, 3]);

    expect(await restart([1, 2])).toEqual([3]);
    expect(await restart([1, 2], { afterMs: 10_000 * MINUTE })).toEqual([3]);
    expect(await restart([1, 2, 3])).toEqual([]);
  });

  it("is forgotten when another node takes its place", async () => {
    const restart = createRestarts(kind);
    await restart([1, 2, 3]);

    expect(await restart([1, 2, 4])).toEqual([]);
    expect(await restart([1, 2])).toEqual([4]);
  });

  it("is forgotten for good once expectedNodes says that the cluster has shrunk", async () => {
    const restart = createRestarts(kind);
    await restart([1, 2, 3]);

    expect(await restart([1, 2], { expectedNodes: 2 })).toEqual([]);
    expect(await restart([1, 2])).toEqual([]);
  });

  it("is not missed after a rollout that started its replacement first, but after a scale-up that has lasted", async () => {
    const restart = createRestarts(kind);
    await restart([1, 2, 3]);
    await restart([1, 2, 3, 4]);
    expect(await restart([1, 2, 4])).toEqual([]);

    await restart([1, 2, 3, 4], { afterMs: 120 * MINUTE });
    await restart([1, 2, 3, 4], { afterMs: 60 * MINUTE });
    expect(await restart([1, 2, 4])).toEqual([3]);
  });
});
