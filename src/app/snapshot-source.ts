import type { SnapshotSource } from "../backup/take/take-snapshot.ts";
import type { Take } from "../config/sections/backup/take.ts";
import type { ClusterConfig } from "../config/sections/cluster.ts";
import { foreignNodeFailure, isForeignId } from "../lib/cluster-id.ts";
import { FailureError } from "../lib/failure.ts";
import type { Logger } from "../lib/logger.ts";
import type { CallOptions } from "../vault/call.ts";
import type { VaultCluster } from "../vault/cluster.ts";
import { createVaultCluster } from "../vault/create-cluster.ts";
import { explainBrokenSnapshot, raftSnapshot, SNAPSHOT_MS } from "../vault/endpoints/raft.ts";
import type { VaultNode } from "../vault/node.ts";
import { loginDependencies } from "./clusters.ts";

type SnapshotLogin = Pick<Take, "token" | "auth">;

type SourceOptions = {
  readonly config: ClusterConfig;
  /** Without a token or a login of its own, the cluster's read token is used. */
  readonly login: SnapshotLogin | undefined;
  /** Asked at each use, because a reload may replace it. */
  readonly cluster: () => VaultCluster;
  readonly env: Readonly<Record<string, string | undefined>>;
  readonly logger: Logger;
};

export function createSnapshotSource(options: SourceOptions): SnapshotSource {
  const clusterId: SnapshotSource["clusterId"] = async (call) =>
    (options.cluster().knownIdentity() ?? (await options.cluster().identity(call)))?.clusterId;
  return {
    cluster: options.config.name,
    clusterId,
    withSnapshot: async ({ signal: outer }, use) => {
      const cluster = options.cluster();
      const ended = new AbortController();
      const call = { signal: AbortSignal.any([outer, ended.signal]) };
      const ours = await clusterId(call);
      const active = await cluster.activeNode(call);
      const { clusterId: claim, version } = await active.health(call);
      if (isForeignId(claim, ours)) throw new FailureError(foreignNodeFailure(cluster.name, active, { claim, ours }));
      const product = await cluster.product(call);
      const origin = { cluster: cluster.name, clusterId: ours ?? claim, node: active.name, product, version };
      try {
        return await withSnapshotLogin(options, async (own) => {
          const { body } = await own.node(active.name).stream(raftSnapshot, { ...call, timeoutMs: SNAPSHOT_MS });
          await refuseStandby(active, call);
          return await use(origin, explainBrokenSnapshot(body));
        });
      } finally {
        ended.abort();
      }
    },
  };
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

/**
 * The node may have lost the lead before the request arrived. Vault then refuses, but OpenBao's standby sends its own
 * data, which may be old.
 */
async function refuseStandby(node: VaultNode, call: CallOptions): Promise<void> {
  const health = await node.health(call).catch(() => undefined);
  if (health?.standby !== true) return;
  const message = `cannot take a snapshot from ${node.name}: it has just lost the lead; try again`;
  throw new FailureError({ reason: "standby", retryable: true, message });
}
