import { FailureError } from "../lib/failure.ts";
import type { CallOptions } from "./call.ts";
import type { ClusterIdentity, IdentityMemory } from "./cluster.ts";
import type { VaultNode } from "./node.ts";

type IdentityQuery = {
  readonly cluster: string;
  readonly nodes: readonly VaultNode[];
  /** The id in the configuration; it wins over the remembered one. */
  readonly configuredId: string | undefined;
  readonly memory: IdentityMemory;
};

/** A hung node must not delay the callers that wait for the identity. A caller's own timeout wins. */
const READ_MS = 2000;

type Claim = { readonly node: VaultNode; readonly identity: ClusterIdentity };

/**
 * Queries every node for the cluster's identity, and remembers the first one ever seen. Throws `wrong-cluster` if a
 * node reports another id than the configured or remembered one, or if two nodes disagree. If no node can say, returns
 * what is already known.
 */
export async function readClusterIdentity(
  query: IdentityQuery,
  options: CallOptions = {},
): Promise<ClusterIdentity | undefined> {
  // Waits for every node, even a hung one: this check protects calls that cannot be undone.
  const claims = await readClaims(query.nodes, options);
  const remembered = query.memory.load(query.cluster);
  const pinned = query.configuredId ?? remembered?.clusterId ?? claims[0]?.identity.clusterId;
  const foreign = claims.find(({ identity }) => identity.clusterId !== pinned);
  if (foreign !== undefined && pinned !== undefined) throw wrongCluster(query, foreign, pinned);
  const reported = claims[0]?.identity;
  if (reported === undefined) return fallbackIdentity(query.configuredId, remembered);
  if (reported.clusterId !== remembered?.clusterId || reported.clusterName !== remembered.clusterName) {
    query.memory.save(query.cluster, reported);
  }
  return reported;
}

/** Nodes that report no cluster id (sealed, uninitialized, unreachable) are left out. A listener may hide the name. */
async function readClaims(nodes: readonly VaultNode[], options: CallOptions): Promise<Claim[]> {
  const results = await Promise.allSettled(
    nodes.map(async (node) => ({ node, health: await node.health({ timeoutMs: READ_MS, ...options }) })),
  );
  return results.flatMap((result) => {
    if (result.status === "rejected") return [];
    const { node, health } = result.value;
    if (health.clusterId === undefined || health.clusterId === "") return [];
    return [{ node, identity: { clusterId: health.clusterId, clusterName: health.clusterName ?? "" } }];
  });
}

function fallbackIdentity(
  configuredId: string | undefined,
  remembered: ClusterIdentity | undefined,
): ClusterIdentity | undefined {
  if (configuredId === undefined || configuredId === remembered?.clusterId) return remembered;
  return { clusterId: configuredId, clusterName: "" };
}

function wrongCluster({ cluster, configuredId }: IdentityQuery, { node, identity }: Claim, pinned: string): Error {
  const known = configuredId === undefined ? "is known as" : "is configured as";
  return new FailureError({
    reason: "wrong-cluster",
    retryable: false,
    message:
      `cannot trust ${node.name} (${node.address}) as a node of ${cluster}: it says cluster id ${identity.clusterId}, ` +
      `but ${cluster} ${known} ${pinned}; correct the address, or pin the new id with clusterId when the cluster was rebuilt`,
  });
}
