import type { OpenBaoCluster } from "../../../../src/demo/openbao/openbao.ts";
import { post } from "../../../support/seals.ts";
import { startRequestLoop } from "../../../support/request-loop.ts";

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
  await post(cluster, "sys/mounts/writes", { type: "kv" });
  await post(cluster, "writes/first", { key: "first" });
  const { nodes, caFile, rootToken: token } = cluster;
  const write = { caFile, token, method: "POST", parallel: 1, pauseMs: PAUSE_MS, timeoutMs: 3000 } as const;
  const clients = startRequestLoop(
    ...nodes.map(({ name, address }) => ({ ...write, address, path: `writes/${name}-#`, body: `{"key":"${name}-#"}` })),
  );
  const keysUntil = (time: number): readonly string[] =>
    clients
      .results()
      .filter(({ status, to }) => status === 204 && to <= time)
      .map(({ loop, number }) => `${nodes[loop]?.name}-${number}`);
  let lossAcceptedAt = 0;
  return {
    acceptLoss: () => void (lossAcceptedAt = Date.now()),
    verify: async () => {
      await clients.stop();
      await post(cluster, "writes/last", { key: "last" });
      const acknowledged = ["first", ...keysUntil(Infinity), "last"];
      const dispensable = new Set(keysUntil(lossAcceptedAt));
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
    [Symbol.asyncDispose]: clients.stop,
  };
}
