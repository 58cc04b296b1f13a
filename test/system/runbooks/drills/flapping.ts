import type { OpenBaoCluster } from "../../../../src/demo/openbao/openbao.ts";
import { waitFor } from "../../../../src/demo/wait-for.ts";
import { othersThan } from "./raft-of.ts";

/** A frozen leader is missed after seconds; on a busy machine after more of them. */
const LONG = { timeoutMs: 100_000 } as const;

/** A cluster whose leader keeps changing. */
export type Flapping = AsyncDisposable & {
  /** Resolves when the leader has changed this many times. */
  readonly turned: (times: number) => Promise<void>;
  /** Stops it; all nodes run when it resolves. */
  readonly stop: () => Promise<void>;
};

/** Repeatedly freezes the leader (SIGSTOP) until another node takes over, as if its machine were paused. */
export function startFlapping(cluster: OpenBaoCluster): Flapping {
  const over = new AbortController();
  let turns = 0;
  const turn = async (): Promise<void> => {
    const leader = await cluster.activeNode();
    leader.suspend();
    try {
      await waitFor(
        "another leader",
        async () => {
          for (const node of othersThan(cluster, leader)) {
            const { body } = await cluster.call(node, "GET", "sys/leader", undefined, "");
            if ((body as { is_self?: boolean }).is_self === true) return true;
          }
          return over.signal.aborted ? true : undefined;
        },
        LONG,
      );
    } finally {
      leader.resume();
    }
    turns++;
  };
  const ended = (async () => {
    while (!over.signal.aborted) await turn();
  })();
  const stop = async (): Promise<void> => {
    over.abort();
    await ended;
  };
  return {
    turned: async (times) => {
      await waitFor(`${times} changes of the lead`, async () => (turns >= times ? true : undefined), LONG);
    },
    stop,
    [Symbol.asyncDispose]: stop,
  };
}
