import { loginDependencies, openClusters } from "../../app/clusters.ts";
import { peekClusters } from "../../app/diagnose.ts";
import type { ClusterConfig } from "../../config/sections/cluster.ts";
import type { StoreConfig } from "../../config/sections/store.ts";
import { silentLogger as logger } from "../../lib/logger.ts";
import type { VaultCluster } from "../../vault/cluster.ts";
import type { Env } from "../settings.ts";

type Options = { readonly config: ClusterConfig; readonly store: StoreConfig; readonly env: Env };

/** Opens one cluster with its nodes discovered, and with the id that the server's store remembers. */
export async function withCluster<T>(
  { config, store, env }: Options,
  use: (cluster: VaultCluster) => Promise<T>,
): Promise<T> {
  const { identityMemory, recalled } = peekClusters({ store, clusters: [config] }, env);
  const clusters = openClusters([config], { env, identityMemory, login: loginDependencies(env, logger), logger });
  try {
    await Promise.all([recalled, clusters.discover()]);
    const [cluster] = clusters.all;
    if (cluster === undefined) throw new Error(`cluster ${config.name} was not opened`);
    return await use(cluster);
  } finally {
    await clusters.close();
  }
}
