import { createApiClient } from "../../src/demo/openbao/api-client.ts";
import type { OpenBaoCluster } from "../../src/demo/openbao/openbao.ts";

/** An application that goes on asking, whatever comes of it. */
export type Application = Disposable;

const PACE_MS = 500;

/** Its pool of connections. When 128 writes wait, a leader answers nothing at all, which is a trouble of its own. */
const AT_ONCE = 40;

/**
 * Starts an application that writes new secrets through each node in turn: a cluster in which nothing is written hides most troubles. While one
 * write waits, others of the same path wait before Vault counts them.
 */
export async function startApplication(cluster: OpenBaoCluster): Promise<Application> {
  const token = await cluster.createToken(`path "cubbyhole/*" { capabilities = ["create", "read", "update"] }`);
  const api = await createApiClient(cluster.caFile);
  let waiting = 0;
  return every(PACE_MS, async (turn) => {
    const node = cluster.nodes[turn % cluster.nodes.length];
    if (node === undefined || waiting >= AT_ONCE) return;
    waiting++;
    const order = { method: "POST", path: `cubbyhole/order-${turn}`, body: { turn }, token, timeoutMs: 600_000 };
    await api({ address: node.address, ...order }).finally(() => waiting--);
  });
}

/** Each of these clients asks again as soon as it has its answer, so they make a queue of a fixed length. */
export function keepAsking(clients: number, ask: () => Promise<unknown>): Application {
  const stopped = new AbortController();
  const askOn = async (): Promise<void> => {
    while (!stopped.signal.aborted) await ask();
  };
  for (let client = 0; client < clients; client++) askOn().catch(() => undefined);
  return { [Symbol.dispose]: () => stopped.abort() };
}

/** Asks at a steady pace, without waiting for the answers. */
export function every(milliseconds: number, ask: (turn: number) => Promise<unknown>): Application {
  let turn = 0;
  const timer = setInterval(() => void ask(turn++).catch(() => undefined), milliseconds);
  return { [Symbol.dispose]: () => clearInterval(timer) };
}
