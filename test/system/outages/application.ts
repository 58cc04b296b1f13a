import { createApiClient } from "../../../src/demo/openbao/api-client.ts";
import type { OpenBaoCluster } from "../../../src/demo/openbao/openbao.ts";

/** An application that keeps sending requests, whatever their outcome. */
export type Application = Disposable;

const INTERVAL_MS = 500;

/**
 * The size of the application's connection pool. With 128 waiting writes, a leader stops responding, which would be a
 * different incident.
 */
const CONCURRENCY = 40;

/**
 * Starts an application that writes new secrets through each node in turn, because most incidents stay hidden without
 * writes. Each write has a new path, because writes to one path would queue up before Vault counts them.
 */
export async function startApplication(cluster: OpenBaoCluster): Promise<Application> {
  const token = await cluster.createToken(`path "cubbyhole/*" { capabilities = ["create", "read", "update"] }`);
  const api = await createApiClient(cluster.caFile);
  let waiting = 0;
  return every(INTERVAL_MS, async (iteration) => {
    const node = cluster.nodes[iteration % cluster.nodes.length];
    if (node === undefined || waiting >= CONCURRENCY) return;
    waiting++;
    const order = {
      method: "POST",
      path: `cubbyhole/order-${iteration}`,
      body: { turn: iteration },
      token,
      timeoutMs: 600_000,
    };
    await api({ address: node.address, ...order }).finally(() => waiting--);
  });
}

/** Each of these clients queries again as soon as it has its response, so they make a queue of a fixed length. */
export function keepRequesting(clients: number, send: () => Promise<unknown>): Application {
  const stopped = new AbortController();
  const requestLoop = async (): Promise<void> => {
    while (!stopped.signal.aborted) await send();
  };
  for (let client = 0; client < clients; client++) requestLoop().catch(() => undefined);
  return { [Symbol.dispose]: () => stopped.abort() };
}

/** Sends requests at a steady rate, without waiting for the responses. */
export function every(milliseconds: number, send: (iteration: number) => Promise<unknown>): Application {
  let iteration = 0;
  const timer = setInterval(() => void send(iteration++).catch(() => undefined), milliseconds);
  return { [Symbol.dispose]: () => clearInterval(timer) };
}
