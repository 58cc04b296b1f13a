import { foreignNodeFailure, isForeignId } from "../../vocabulary/cluster-id.ts";
import { FailureError } from "../../lib/failure.ts";
import type { CallOptions } from "../../vault/call.ts";
import type { VaultCluster } from "../../vault/cluster.ts";
import { explainBrokenSnapshot, raftSnapshot, SNAPSHOT_MS } from "../../vault/endpoints/raft.ts";
import type { VaultNode } from "../../vault/node.ts";
import type { SnapshotSource } from "./take-snapshot.ts";

type SourceOptions = {
  readonly name: string;
  /** Called at each use, because a reload may replace it. */
  readonly cluster: () => VaultCluster;
  /** Provides the cluster with the token that may read snapshots. */
  readonly withLogin: <T>(use: (cluster: VaultCluster) => Promise<T>) => Promise<T>;
};

/** Streams snapshots from the cluster's active node, and from no other. */
export function activeNodeSource(options: SourceOptions): SnapshotSource {
  const clusterId: SnapshotSource["clusterId"] = async (call) =>
    (options.cluster().knownIdentity() ?? (await options.cluster().identity(call)))?.clusterId;
  return {
    cluster: options.name,
    clusterId,
    withSnapshot: async ({ signal: outer }, use) => {
      const cluster = options.cluster();
      const controller = new AbortController();
      const call = { signal: AbortSignal.any([outer, controller.signal]) };
      const ours = await clusterId(call);
      const active = await cluster.activeNode(call);
      const { clusterId: claim, version } = await active.health(call);
      if (isForeignId(claim, ours)) throw new FailureError(foreignNodeFailure(cluster.name, active, { claim, ours }));
      const product = await cluster.product(call);
      const { name: node, address } = active;
      const origin = { cluster: cluster.name, clusterId: ours ?? claim, node, address, product, version };
      try {
        return await options.withLogin(async (own) => {
          const { body } = await own.node(active.name).stream(raftSnapshot, { ...call, timeoutMs: SNAPSHOT_MS });
          await refuseStandby(active, call);
          return await use(origin, explainBrokenSnapshot(body));
        });
      } finally {
        controller.abort();
      }
    },
  };
}

/**
 * The node may have lost leadership before the request arrived. Vault then refuses, but OpenBao's standby sends its own
 * data, which may be old.
 */
async function refuseStandby(node: VaultNode, call: CallOptions): Promise<void> {
  const health = await node.health(call).catch(() => undefined);
  if (health?.standby !== true) return;
  const message = `cannot take a snapshot from ${node.name}: it has just lost leadership; try again`;
  throw new FailureError({ reason: "standby", retryable: true, message });
}
