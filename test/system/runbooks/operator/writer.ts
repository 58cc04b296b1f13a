import { setTimeout as delay } from "node:timers/promises";
import { createApiClient } from "../../../../src/demo/openbao/api-client.ts";
import type { OpenBaoCluster, OpenBaoNode } from "../../../../src/demo/openbao/openbao.ts";
import { post } from "../../../../src/demo/openbao/seals.ts";

export type Writer = AsyncDisposable & {
  /** Writes until now may be lost, except the first, which every node and snapshot has. */
  readonly acceptLoss: () => void;
  /** Stops writing, and reads every acknowledged write from the leader. */
  readonly verify: () => Promise<WriteReport>;
};

export type WriteReport = {
  readonly acknowledged: number;
  readonly lostWithConsent: number;
  readonly lostWithoutConsent: readonly string[];
};

const PAUSE_MS = 1000;

/** One client for each node, so that a second leader gets writes too. */
export async function startWriter(cluster: OpenBaoCluster): Promise<Writer> {
  const api = await createApiClient(cluster.caFile);
  await post(cluster, "sys/mounts/writes", { type: "kv" });
  await post(cluster, "writes/first", { key: "first" });
  const acknowledged = ["first"];
  let dispensable = new Set<string>();
  const stopped = new AbortController();
  const write = async ({ name, address }: OpenBaoNode): Promise<void> => {
    for (let count = 0; !stopped.signal.aborted; count++) {
      const key = `${name}-${count}`;
      const request = {
        address,
        method: "PUT",
        path: `writes/${key}`,
        body: { key },
        token: cluster.rootToken,
        timeoutMs: 3000,
      };
      if ((await api(request).catch(() => undefined))?.statusCode === 204) acknowledged.push(key);
      await delay(PAUSE_MS);
    }
  };
  const clients = Promise.all(cluster.nodes.map(write));
  const stop = async (): Promise<void> => {
    stopped.abort();
    await clients;
  };
  return {
    acceptLoss: () => void (dispensable = new Set(acknowledged.slice(1))),
    verify: async () => {
      await stop();
      await post(cluster, "writes/last", { key: "last" });
      acknowledged.push("last");
      const leader = await cluster.activeNode();
      const lost: string[] = [];
      for (const key of acknowledged) {
        const { body } = await cluster.call(leader, "GET", `writes/${key}`);
        if ((body as { data?: { key?: string } } | undefined)?.data?.key !== key) lost.push(key);
      }
      const lostWithoutConsent = lost.filter((key) => !dispensable.has(key));
      return {
        acknowledged: acknowledged.length,
        lostWithConsent: lost.length - lostWithoutConsent.length,
        lostWithoutConsent,
      };
    },
    [Symbol.asyncDispose]: stop,
  };
}
