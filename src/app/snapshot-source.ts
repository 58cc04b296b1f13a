import { activeNodeSource } from "../backup/take/snapshot-source.ts";
import type { SnapshotSource } from "../backup/take/take-snapshot.ts";
import type { Take } from "../config/sections/backup/take.ts";
import type { ClusterConfig } from "../config/sections/cluster.ts";
import type { Logger } from "../lib/logger.ts";
import type { VaultCluster } from "../vault/cluster.ts";
import { createVaultCluster } from "../vault/create-cluster.ts";
import { loginDependencies } from "./clusters.ts";

type SnapshotLogin = Pick<Take, "token" | "auth">;

type SourceOptions = {
  readonly config: ClusterConfig;
  /** Without a token or a login of its own, the cluster's read token is used. */
  readonly login: SnapshotLogin | undefined;
  /** Called at each use, because a reload may replace it. */
  readonly cluster: () => VaultCluster;
  readonly env: Readonly<Record<string, string | undefined>>;
  readonly logger: Logger;
};

export function createSnapshotSource(options: SourceOptions): SnapshotSource {
  const { config, cluster } = options;
  return activeNodeSource({
    name: config.name,
    cluster,
    withLogin: async (use) => await withSnapshotLogin(options, use),
  });
}

/** Gives the cluster with the snapshots' login as its read token. A token that came from `auth` is then revoked. */
export async function withSnapshotLogin<T>(
  { config, login: { token, auth } = {}, cluster, env, logger }: SourceOptions,
  use: (cluster: VaultCluster) => Promise<T>,
): Promise<T> {
  if (token === undefined && auth === undefined) return await use(cluster());
  const own = createVaultCluster(
    { ...config, token, auth, authKey: "backups[].take.auth", operator: undefined, operatorToken: undefined },
    {
      env,
      login: loginDependencies(env, logger),
      discovery: cluster().discovery,
      identityMemory: { load: cluster().knownIdentity, save: () => {} },
    },
  );
  try {
    return await use(own);
  } finally {
    await own.close();
  }
}
