import type { OpenBaoCluster } from "../../../../src/demo/openbao/openbao.ts";
import { waitFor } from "../../../../src/demo/wait-for.ts";
import { startRequestLoop } from "../../../support/request-loop.ts";

/** When something was tried and did not work, in Unix milliseconds. */
export type Miss = { readonly from: number; readonly to: number };

/** The result of a load: the number of reads and writes, and those that failed or were lost. */
export type LoadResult = {
  readonly reads: number;
  readonly writes: number;
  /** Reads that failed on every node, one after the other. */
  readonly missedReads: readonly Miss[];
  /** Names of secrets whose writing was acknowledged and that the active node does not give back as they were written. */
  readonly lost: readonly string[];
};

/** A writer and a reader at work. */
export type Load = AsyncDisposable & { readonly end: () => Promise<LoadResult> };

/** A healthy node responds sooner than this. After this time, the client tries the next node. */
const TIMEOUT_MS = 3000;

/** Between two reads, and between two writes: the machine has other work. */
const INTERVAL_MS = 40;

/**
 * Writes one secret after the other (kv version 2, mounted here) and reads what was acknowledged, both without end, as
 * applications do: after a failed request, the next node is tried.
 */
export async function startLoad(cluster: OpenBaoCluster): Promise<Load> {
  const active = await cluster.activeNode();
  await cluster.call(active, "POST", "sys/mounts/load", { type: "kv", options: { version: "2" } });
  const { nodes, caFile, rootToken: token } = cluster;
  const [address = "", ...fallbacks] = nodes.map((node) => node.address);
  const clients = startRequestLoop({
    address,
    fallbacks,
    caFile,
    token,
    method: "POST",
    path: pathOf("#"),
    body: '{"data":{"number":#}}',
    parallel: 1,
    pauseMs: INTERVAL_MS,
    timeoutMs: TIMEOUT_MS,
    readsBack: true,
  });
  // A new mount of kv version 2 refuses for a moment.
  await waitFor("the first write", async () => clients.statuses().includes(200) || undefined);
  return {
    end: async () => {
      await clients.stop();
      const reads = clients.results().filter(({ method }) => method === "GET");
      const writes = clients.results().filter(({ method, status }) => method === "POST" && status === 200);
      return {
        reads: reads.length,
        writes: writes.length,
        missedReads: reads.filter(({ status }) => status !== 200),
        lost: await findLost(
          cluster,
          writes.map(({ number }) => number),
        ),
      };
    },
    [Symbol.asyncDispose]: clients.stop,
  };
}

async function findLost(cluster: OpenBaoCluster, acknowledged: readonly number[]): Promise<string[]> {
  const active = await cluster.activeNode();
  const lost: string[] = [];
  for (const number of acknowledged) {
    const { body } = await cluster.call(active, "GET", pathOf(number));
    const held = body as { readonly data?: { readonly data?: { readonly number?: number } } } | undefined;
    if (held?.data?.data?.number !== number) lost.push(pathOf(number));
  }
  return lost;
}

function pathOf(number: number | "#"): string {
  return `load/data/${number}`;
}
