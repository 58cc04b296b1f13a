import { appendFile, readFile } from "node:fs/promises";
import { Agent } from "undici";
import type { OpenBaoCluster, ServerProduct } from "../../../src/demo/openbao/openbao.ts";
import { configFile } from "../../../src/demo/openbao/server-node.ts";
import { openBaoForTest } from "../../support/openbao.ts";
import { waitUntilSettled } from "../../support/settled.ts";

export type Size = { readonly mounts: number; readonly quotas: number; readonly leases: number };

export const EMPTY: Size = { mounts: 0, quotas: 0, leases: 0 };
export const SIZES = {
  usual: { mounts: 30, quotas: 5, leases: 2000 },
  large: { mounts: 300, quotas: 50, leases: 20_000 },
} as const;

const AT_ONCE = 50;

/** The second listener of a node of Vault, which serves its metrics without a token. */
export function metricsAddressOf(address: string): string {
  return `http://127.0.0.2:${new URL(address).port}`;
}

/** Three raft nodes with TLS. Vault has one audit device. OpenBao keeps two, of which the benches read one. */
export async function startBenchCluster(product: ServerProduct): Promise<OpenBaoCluster> {
  await using stack = new AsyncDisposableStack();
  const cluster = stack.use(await openBaoForTest({ product, nodes: 3 }));
  if (product === "vault") {
    await cluster.call(await cluster.activeNode(), "DELETE", "sys/audit/file-b");
    await cluster.stop();
    for (const node of cluster.nodes) {
      const listener = `listener "tcp" {
        address = "${new URL(metricsAddressOf(node.address)).host}"
        cluster_address = "127.0.0.2:${node.clusterAddress.split(":").at(-1)}"
        tls_disable = true
        telemetry { unauthenticated_metrics_access = true }
      }\n`;
      await appendFile(configFile(node.directory), listener);
      await node.start();
    }
    await Promise.all(cluster.nodes.map(async (node) => await node.unseal()));
    await waitUntilSettled(cluster, 3);
  }
  stack.move();
  return cluster;
}

/** Each mount is used, because Vault has metrics only for those. */
export async function grow(cluster: OpenBaoCluster, from: Size, to: Size): Promise<void> {
  const { address: origin } = await cluster.activeNode();
  const agent = new Agent({ allowH2: false, connect: { ca: await readFile(cluster.caFile) } });
  const headers = { "x-vault-token": cluster.rootToken };
  const send = async (method: string, path: string, body?: object): Promise<void> => {
    const request = { origin, method, headers, path: `/v1/${path}`, body: body ? JSON.stringify(body) : null };
    const { statusCode, body: response } = await agent.request(request);
    await response.dump();
    if (statusCode >= 300) throw new Error(`cannot fill the cluster: ${path} answered ${statusCode}`);
  };
  for (let mount = from.mounts; mount < to.mounts; mount++) {
    await send("POST", `sys/mounts/m${mount}`, { type: "kv" });
    await send("POST", `m${mount}/a`, { value: "1" });
    await send("GET", `m${mount}/a`);
    await send("GET", `m${mount}/?list=true`);
    await send("DELETE", `m${mount}/a`);
  }
  for (let quota = from.quotas; quota < to.quotas; quota++)
    await send("POST", `sys/quotas/rate-limit/q${quota}`, { rate: 1000, path: `m${quota}/` });
  const lease = async () => await send("POST", "auth/token/create-orphan", { policies: ["default"], ttl: "24h" });
  for (let made = from.leases; made < to.leases; made += AT_ONCE)
    await Promise.all(Array.from({ length: AT_ONCE }, lease));
  await agent.close();
}
