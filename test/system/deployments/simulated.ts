import { once } from "node:events";
import { createServer, request } from "node:http";
import type { AddressInfo } from "node:net";
import { systemClock } from "../../../src/app/system.ts";
import type { ServerProduct } from "../../../src/demo/openbao/openbao.ts";
import { startSimulatedCluster } from "../../../src/sandbox/vault/simulated-cluster.ts";
import type { Balancing } from "../../support/haproxy.ts";
import type { Address, Deployment, Shape } from "./deployment.ts";

export async function simulatedDeployment(product: ServerProduct, shape: Shape): Promise<Deployment> {
  const { nodes, nonVoters = 0, storage = "raft" } = shape;
  const cluster = await startSimulatedCluster({
    clock: systemClock,
    product,
    nodes,
    storage,
    nonVoters: Array.from({ length: nonVoters }, (_, index) => `vault-${nodes - 1 - index}`),
    deadAfterMs: 0,
    heartbeatMs: 1,
  });
  return {
    ...cluster,
    tokenFor: async () => cluster.rootToken,
    setStorage: (state) => {
      cluster.setStorage(state !== "down");
      cluster.setSlowness(state === "slow" ? "disk" : "none");
    },
    balance: async (balancing) => await startBalancer(cluster.nodes, balancing),
  };
}

/** Checks the nodes' health before each request. */
async function startBalancer(nodes: readonly Address[], balancing: Balancing) {
  let turn = 0;
  const codes = balancing === "round-robin" ? [200, 429] : [200];
  const pick = async () => {
    const responses = await Promise.all(
      nodes.map(async ({ address }) => await fetch(`${address}/v1/sys/health`).catch(() => undefined)),
    );
    const up = nodes.filter((_, index) => codes.includes(responses[index]?.status ?? 0));
    return up[turn++ % up.length];
  };
  const server = createServer((incoming, response) => {
    const { method, headers, url = "" } = incoming;
    void pick().then((node) => {
      if (node === undefined) return response.writeHead(503).end("<html>No server is available</html>");
      const outgoing = request(node.address + url, { method, headers }, (upstream) =>
        upstream.pipe(response.writeHead(upstream.statusCode ?? 502, upstream.headers)),
      );
      return incoming.pipe(outgoing.on("error", () => response.destroy()));
    });
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  const stop = async () => server.close().closeAllConnections();
  return { address: `http://127.0.0.1:${(server.address() as AddressInfo).port}`, stop, [Symbol.asyncDispose]: stop };
}
