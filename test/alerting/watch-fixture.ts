import { Watch, type WatchOptions } from "../../src/alerting/watch.ts";
import { evaluateCluster, type ClusterMemory } from "../../src/diagnosis/evaluation/evaluate.ts";
import { PROBLEMS } from "../../src/diagnosis/problems/index.ts";
import { silentLogger } from "../../src/lib/logger.ts";
import { createMemoryStore } from "../../src/runs/store/sqlite/open.ts";
import { member, NOW, buildClusterState, type Sketch } from "../diagnosis/cluster-state.ts";

/** What the leader says of its three members. */
export const membersWithout = (lost?: string) =>
  ["vault-0", "vault-1", "vault-2"].map((name) => member(name, { healthy: name !== lost }));

export const HEALTHY: Sketch = { facts: { members: membersWithout() } };
export const ONE_SEALED: Sketch = {
  nodes: { "vault-2": { state: "sealed" } },
  facts: { members: membersWithout("vault-2") },
};
export const ALL_SEALED: Sketch = {
  nodes: { "vault-0": { state: "sealed" }, "vault-1": { state: "sealed" }, "vault-2": { state: "sealed" } },
};

/**
 * Creates replicas of the watch that share one store and one clock. They evaluate sketches instead of a real cluster.
 */
export function watchFixture(options: Partial<WatchOptions> = {}) {
  const store = createMemoryStore();
  let now = NOW;
  const clock = { now: () => now };
  const notified: string[] = [];
  const replica = (differs: Partial<WatchOptions> = {}) => {
    let [sketch, memory] = [HEALTHY, undefined as ClusterMemory | undefined];
    const polls: boolean[] = [];
    const renewals: (() => void)[] = [];
    const scrape = () => {
      const evaluated = evaluateCluster(
        PROBLEMS,
        buildClusterState({ ...sketch, at: now, last: memory?.last ?? {} }),
        memory,
      );
      ({ memory } = evaluated);
      return evaluated.evaluation;
    };
    const poll = async ({ isFresh }: { isFresh: boolean }) => {
      polls.push(isFresh);
      return scrape();
    };
    const after = (_ms: number, renew: () => void) => {
      renewals.push(renew);
      return () => {};
    };
    const watch = new Watch({
      clusters: () => [{ name: "prod", poll, polledAt: async () => memory?.at }],
      posts: true,
      store,
      onGroup: async ({ status }) => void notified.push(status),
      clock,
      timers: { after },
      logger: silentLogger,
      ...options,
      ...differs,
    });
    const turn = async (shown: Sketch): Promise<number> => {
      sketch = shown;
      for (const renew of renewals.splice(0)) renew();
      return await watch.turn("prod", new AbortController().signal);
    };
    const see = async (shown: Sketch, seconds: number): Promise<void> => {
      const until = now + seconds * 1000;
      while (clock.now() < until) now += await turn(shown);
    };
    return { turn, see, scrape, looks: polls };
  };
  const alerts = async (): Promise<readonly string[]> =>
    (await store.alerts.list())
      .flatMap((group) => group.alerts)
      .map(({ status, labels }) => `${status} ${labels["alertname"]} ${labels["vault_node"] ?? "prod"}`)
      .toSorted();
  return { ...replica(), replica, store, clock, told: notified, alerts };
}
