import type { BackupWatch } from "../backup/watch.ts";
import { backupFacts } from "../diagnosis/views/backup-view.ts";
import type { ClusterStatusView } from "../diagnosis/views/status-view.ts";
import type { Collector } from "../exporter/collector.ts";
import { collect } from "../exporter/scrape.ts";
import { VITAL_COLLECTORS, type Vitals } from "../exporter/vitals.ts";
import { cacheAge, type Clock, type Timers, type Timestamp } from "../lib/clock.ts";
import { finishesInTime } from "../lib/deadline.ts";
import { timeoutSignal } from "../lib/running-time.ts";
import type { VaultCluster } from "../vault/cluster.ts";
import type { Sources } from "./sources.ts";

/**
 * Older measurements are collected again. If scrapes come at least this often, an open page causes no extra requests
 * while the nodes' states stay the same.
 */
const MAX_AGE_MS = 30_000;
const COLLECT_MS = 3600;

/**
 * How long a page waits for new measurements. After that it shows the earlier ones with their time, and a live page
 * polls again.
 */
const MAX_WAIT_MS = 150;

type MeasureOptions = {
  readonly vitals: Vitals;
  /** The collectors that are enabled now. */
  readonly collectors: () => readonly Collector[];
  readonly watches: readonly BackupWatch[];
  readonly clock: Clock;
  readonly timers: Timers;
};

/** Takes the numbers of the last scrape, and collects them anew if they are old or a node has changed since. */
export function createMeasure(options: MeasureOptions): NonNullable<Sources["measure"]> {
  const { vitals, collectors, watches, clock, timers } = options;
  const latest = new Map<string, { readonly nodes: string; readonly at: Timestamp }>();
  const renew = async (cluster: VaultCluster): Promise<void> => {
    const wanted = collectors().filter(({ name }) => VITAL_COLLECTORS.includes(name));
    const deadline = { signal: timeoutSignal(COLLECT_MS), timeoutMs: COLLECT_MS };
    vitals.note(await collect({ ...deadline, clusters: [cluster], collectors: wanted, clock }));
  };
  const isDue = ({ cluster, nodes: views }: ClusterStatusView, now: Timestamp): boolean => {
    const nodes = views.map(({ state }) => state).join();
    const before = latest.get(cluster) ?? { nodes, at: 0 };
    const at = Math.max(before.at, ...vitals.of(cluster).map((vital) => vital.at ?? 0));
    const due = before.nodes !== nodes || cacheAge(at, now) > MAX_AGE_MS;
    latest.set(cluster, { nodes, at: due ? now : before.at });
    return due;
  };
  return async (cluster, view) => {
    if (isDue(view, clock.now())) await finishesInTime(renew(cluster), { timers, timeoutMs: MAX_WAIT_MS });
    const siblings = watches.filter((watch) => watch.cluster === cluster.name);
    const around = { siblings, committedIndex: undefined, now: clock.now() };
    return { vitals: vitals.of(cluster.name), backups: siblings.map((watch) => backupFacts(watch, around)) };
  };
}
