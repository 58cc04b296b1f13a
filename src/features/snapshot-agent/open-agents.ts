import type { RunningSubsystem } from "../feature.ts";
import { SnapshotAgent } from "./agent.ts";
import type { Backup } from "../../config/sections/backup/backup.ts";
import type { Take } from "../../config/sections/backup/take.ts";
import type { ClusterConfig } from "../../config/sections/cluster.ts";
import { createKeyedMutex } from "../../lib/keyed-mutex.ts";
import { createLiveList } from "../../lib/live-list.ts";
import type { VaultCluster } from "../../vault/cluster.ts";
import { createSnapshotJob } from "./open-job.ts";
import { createSnapshotSource } from "../../app/snapshot-source.ts";
import { systemRandom, systemTimers } from "../../app/system.ts";
import type { MonitoringContext } from "../../app/monitoring.ts";
import { snapshotFamilies } from "./snapshot-metrics.ts";

type Entry = {
  readonly config: ClusterConfig;
  readonly cluster: VaultCluster;
  readonly backup: Backup;
  readonly take: Take;
};

/** One agent for each destination with `take`. At a reload, an unchanged agent goes on with its upload. */
export function createSnapshotAgents(monitoring: MonitoringContext): RunningSubsystem {
  const { reloadable, clusters, store, watches, env, logger } = monitoring;
  const queue = createKeyedMutex();
  const open = ({ config, cluster, backup, take }: Entry): SnapshotAgent => {
    const watch = () => watches.all.find((each) => each.cluster === config.name && each.destination === backup.name);
    const job = createSnapshotJob({
      source: createSnapshotSource({
        config,
        cluster: () => clusters.byName.get(config.name) ?? cluster,
        login: take,
        env,
        logger,
      }),
      backup,
      take,
      backups: () => (reloadable.config.current().clusters.find(({ name }) => name === config.name) ?? config).backups,
      hasErrors: () => !reloadable.config.status().successful,
      verifier: () => watch()?.verifier,
      records: store.store.records,
      env,
      logger,
    });
    return new SnapshotAgent({
      ...job,
      lock: store.store.timedLock,
      queue,
      timers: systemTimers,
      chance: systemRandom,
      afterIteration: () => watch()?.listNow?.(),
    });
  };
  const agents = createLiveList(open, ({ config, backup }) => JSON.stringify({ ...config, backups: [backup] }));
  const entriesOf = (config: ClusterConfig): readonly Entry[] => {
    const cluster = clusters.byName.get(config.name);
    if (cluster === undefined) return [];
    return config.backups.flatMap((backup) => (backup.take ? [{ config, cluster, backup, take: backup.take }] : []));
  };
  return {
    families: () => snapshotFamilies(agents.items.map(({ state }) => state)),
    follow: () => {
      for (const agent of agents.follow(reloadable.config.current().clusters.flatMap(entriesOf)).went)
        void agent.stop();
    },
    stop: async () => {
      await Promise.all(agents.follow([]).went.map(async (agent) => await agent.stop()));
      await queue.idle();
    },
  };
}
