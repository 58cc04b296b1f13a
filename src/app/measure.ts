import { backupFacts } from "../diagnosis/told-backup.ts";
import type { ToldCluster } from "../diagnosis/told-cluster.ts";
import { usedCollectors } from "../exporter/modules.ts";
import { collect } from "../exporter/scrape.ts";
import { VITAL_COLLECTORS } from "../exporter/vitals.ts";
import { cacheAge, wait, type Timestamp } from "../lib/clock.ts";
import type { VaultCluster } from "../vault/cluster.ts";
import type { Sources } from "../web/sources.ts";
import { systemClock, systemTimers } from "./system.ts";
import type { Watching } from "./watching.ts";

/** With scrapes at least this often, an open page adds no request to a cluster whose nodes stay as they are. */
const AGAIN_MS = 30_000;
const COLLECT_MS = 3600;

/** A page waits no longer for new numbers. It shows the earlier ones with their time, and a live page asks again. */
const PATIENCE_MS = 150;

/** Takes the numbers of the last scrape, and collects them anew if they are old or a node has changed since. */
export function createMeasure({ vitals, collectors, reloadable, watches }: Watching): NonNullable<Sources["measure"]> {
  const latest = new Map<string, { readonly nodes: string; readonly at: Timestamp }>();
  const renew = async (cluster: VaultCluster): Promise<void> => {
    const used = usedCollectors(reloadable.config.current());
    const wanted = collectors.filter(({ name }) => VITAL_COLLECTORS.includes(name) && used.has(name));
    const deadline = { signal: AbortSignal.timeout(COLLECT_MS), timeoutMs: COLLECT_MS };
    vitals.note(await collect({ ...deadline, clusters: [cluster], collectors: wanted, clock: systemClock }));
  };
  const isDue = ({ cluster, nodes: views }: ToldCluster, now: Timestamp): boolean => {
    const nodes = views.map(({ state }) => state).join();
    const before = latest.get(cluster) ?? { nodes, at: 0 };
    const at = Math.max(before.at, ...vitals.of(cluster).map((vital) => vital.at ?? 0));
    const due = before.nodes !== nodes || cacheAge(at, now) > AGAIN_MS;
    latest.set(cluster, { nodes, at: due ? now : before.at });
    return due;
  };
  return async (cluster, told) => {
    if (isDue(told, systemClock.now())) {
      const answered = new AbortController();
      await Promise.race([renew(cluster), wait(PATIENCE_MS, systemTimers, answered.signal)]);
      answered.abort();
    }
    const siblings = watches.all.filter((watch) => watch.cluster === cluster.name);
    const around = { siblings, committedIndex: undefined, now: systemClock.now() };
    return { vitals: vitals.of(cluster.name), backups: siblings.map((watch) => backupFacts(watch, around)) };
  };
}
