import { ourClusterId, type ClusterClaim, type KnownId } from "./cluster-id.ts";

type Cluster = {
  readonly name: string;
  readonly knownIdentity: () => KnownId | undefined;
  readonly nodes: readonly {
    readonly address: string;
    readonly health: (call: {
      signal: AbortSignal;
      timeoutMs: number;
    }) => Promise<{ readonly clusterId: ClusterClaim }>;
  }[];
};

type IdentifiedCluster = {
  readonly cluster: string;
  readonly clusterId: string | undefined;
  /** Of its nodes. */
  readonly addresses: readonly string[];
};

/** A hung node must not delay the caller. */
const HEALTH_MS = 2000;

/**
 * Returns the configured or stored id, and only without one queries the nodes. Unlike `VaultCluster.identity`, it
 * stores nothing and never rejects, so it also works for a cluster that is down or was replaced.
 */
export async function identifyCluster(cluster: Cluster, signal: AbortSignal): Promise<IdentifiedCluster> {
  const { name, nodes, knownIdentity } = cluster;
  const healths = await Promise.all(
    (knownIdentity() === undefined ? nodes : []).map(
      async (node) => await node.health({ signal, timeoutMs: HEALTH_MS }).catch(() => undefined),
    ),
  );
  const claims = healths.map((health) => health?.clusterId);
  return {
    cluster: name,
    clusterId: ourClusterId(knownIdentity, claims),
    addresses: nodes.map(({ address }) => address),
  };
}
