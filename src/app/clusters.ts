import type { ClusterConfig } from "../config/sections/cluster.ts";
import { withoutFeatureKeys } from "../features/index.ts";
import { finishesInTime } from "../lib/deadline.ts";
import { readSecret } from "../lib/files/read-secret.ts";
import { createLiveList } from "../lib/live-list.ts";
import type { Logger } from "../lib/logger.ts";
import type { VaultCluster } from "../vault/cluster.ts";
import type { LoginDependencies } from "../vault/cluster-tokens.ts";
import { createVaultCluster, type ClusterDependencies } from "../vault/create-cluster.ts";
import { createDiscovery } from "../vault/discovery/create-discovery.ts";
import type { NodeDiscovery } from "../vault/discovery/node-discovery.ts";
import type { OneAddress } from "../vault/one-address/one-address.ts";
import { monotonicClock, systemRandom, systemClock, systemTimers } from "./system.ts";

/** How long callers wait for the first discovery of nodes. Nodes found later are added as they come. */
const FIRST_DISCOVERY_MS = 2000;

/**
 * A command polls only once, and finding the nodes behind one address takes a dozen requests in a row. Each has its own
 * timeout, so an address that hangs does not cost this long.
 */
const ONE_SHOT_DISCOVERY_MS = 8000;

/**
 * A cluster that a reload removed stays open this long, so that an approved call can finish. The longest call, a
 * revocation by prefix, may take twelve minutes.
 */
const CLOSE_DELAY_MS = 15 * 60_000;

/**
 * The configured clusters and the discovery of their nodes. `byName` and `all` are updated in place on a reload: keep
 * the reference, DO NOT COPY them.
 */
export type Clusters = {
  readonly byName: ReadonlyMap<string, VaultCluster>;
  readonly all: readonly VaultCluster[];
  /** Starts discovery and waits for it briefly: in an outage, sealwatch must not hang on DNS. */
  readonly discover: () => Promise<void>;
  /** Applies a changed configuration. A cluster whose connection settings are unchanged is kept as it is. */
  readonly follow: (configured: readonly ClusterConfig[]) => Promise<void>;
  readonly close: () => Promise<void>;
};

type ClustersOptions = Pick<ClusterDependencies, "identityMemory" | "observe" | "login" | "readIntervalMs"> & {
  readonly env: Readonly<Record<string, string | undefined>>;
  readonly logger: Logger;
};

/** Makes no request and starts no discovery yet. */
export function openClusters(configured: readonly ClusterConfig[], options: ClustersOptions): Clusters {
  // A change of backup destinations or of a feature's section does not reopen the cluster.
  const opened = createLiveList(
    (config: ClusterConfig) => openCluster(config, options),
    (config) => JSON.stringify({ ...withoutFeatureKeys("cluster", config), backups: [] }),
  );
  const byName = new Map<string, VaultCluster>();
  const all: VaultCluster[] = [];
  const leaving = new Map<OpenedCluster, () => void>();
  let isDiscovering = false;

  const apply = (entries: readonly ClusterConfig[]) => {
    const changes = opened.follow(entries);
    all.splice(0, all.length, ...opened.items.map(({ cluster }) => cluster));
    byName.clear();
    for (const cluster of all) byName.set(cluster.name, cluster);
    return changes;
  };
  const closeLater = (each: OpenedCluster): void => {
    each.discovery?.stop();
    const cancel = systemTimers.after(CLOSE_DELAY_MS, () => {
      leaving.delete(each);
      void each.cluster.close();
    });
    leaving.set(each, cancel);
  };

  apply(configured);
  return {
    byName,
    all,
    discover: async () => {
      isDiscovering = true;
      await startDiscovery(
        opened.items,
        options.readIntervalMs === undefined ? ONE_SHOT_DISCOVERY_MS : FIRST_DISCOVERY_MS,
      );
    },
    follow: async (entries) => {
      const { came, went } = apply(entries);
      for (const each of went) closeLater(each);
      if (isDiscovering) await startDiscovery(came);
    },
    close: async () => {
      for (const cancel of leaving.values()) cancel();
      for (const { discovery } of opened.items) discovery?.stop();
      await Promise.all([...opened.items, ...leaving.keys()].map(async ({ cluster }) => await cluster.close()));
    },
  };
}

type OpenedCluster = {
  readonly cluster: VaultCluster;
  readonly discovery: Pick<NodeDiscovery, "start" | "stop"> | undefined;
};

async function startDiscovery(clusters: readonly OpenedCluster[], surveyMs = FIRST_DISCOVERY_MS): Promise<void> {
  const lookups = clusters.map(async ({ cluster, discovery }) => {
    const timeoutMs = cluster.oneAddress === undefined ? FIRST_DISCOVERY_MS : surveyMs;
    if (discovery !== undefined) await finishesInTime(discovery.start(), { timers: systemTimers, timeoutMs });
  });
  await Promise.all(lookups);
}

function openCluster(config: ClusterConfig, { logger, ...options }: ClustersOptions): OpenedCluster {
  const about = withCluster(logger, config.name);
  const discovery = createDiscovery(config, {
    clock: systemClock,
    timers: systemTimers,
    chance: systemRandom,
    logger: about,
    env: options.env,
    cluster: () => cluster,
  });
  const report = ({ message }: { readonly message: string }): void =>
    about.error("cannot use a discovered node", { why: message });
  const cluster = createVaultCluster(config, {
    ...options,
    discovery,
    report,
    time: { clock: monotonicClock, timers: systemTimers },
  });
  return { cluster, discovery: cluster.oneAddress === undefined ? discovery : keepRefreshed(cluster.oneAddress) };
}

function keepRefreshed({ refresh }: OneAddress): OpenedCluster["discovery"] {
  const controller = new AbortController();
  let cancel = (): void => {};
  const start = async (): Promise<void> => {
    const afterMs = await refresh(controller.signal);
    if (!controller.signal.aborted) cancel = systemTimers.after(afterMs, () => void start());
  };
  const stop = (): void => {
    controller.abort();
    cancel();
  };
  return { start, stop };
}

function withCluster(logger: Logger, cluster: string): Logger {
  return {
    debug: (message, facts) => logger.debug(message, { cluster, ...facts }),
    info: (message, facts) => logger.info(message, { cluster, ...facts }),
    warn: (message, facts) => logger.warn(message, { cluster, ...facts }),
    error: (message, facts) => logger.error(message, { cluster, ...facts }),
  };
}

/** The dependencies that a cluster needs to log in (`clusters[].auth`). */
export function loginDependencies(
  env: Readonly<Record<string, string | undefined>>,
  logger: Logger,
): LoginDependencies {
  return {
    clock: systemClock,
    timers: systemTimers,
    random: systemRandom,
    readSecret: async (source) => await readSecret(source, { env }),
    logger,
  };
}
