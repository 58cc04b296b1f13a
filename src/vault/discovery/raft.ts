import { FailureError } from "../../lib/failure.ts";
import { matchRaftMembers, type ConfiguredNode } from "../../vocabulary/raft.ts";
import type { CallOptions } from "../call.ts";
import type { VaultCluster } from "../cluster.ts";
import type { RaftServer } from "../endpoints/raft.ts";
import type { VaultNode } from "../node.ts";
import {
  apiAddress,
  byName,
  createPolledDiscovery,
  type ApiPort,
  type DiscoveredNode,
  type DiscoveryEnvironment,
  type NodeDiscovery,
} from "./node-discovery.ts";

export type RaftQuery = ApiPort & {
  readonly refresh: number;
  /** Members that match one of these are not discovered a second time. */
  readonly configured: readonly ConfiguredNode[];
  /** A function, because the cluster is created after its discovery. */
  readonly cluster: () => Pick<VaultCluster, "name" | "activeNode" | "knownIdentity" | "responseCache">;
};

const TIMEOUT_MS = 5000;

/** How often to take over the members that scrapes or the watch have read. That makes no request. */
const SHARED_REFRESH_MS = 5000;

/** Raft's members (`read`), including dead ones and non-voters. Queries the active node unless a poll has just done so. */
export function createRaftDiscovery(query: RaftQuery, dependencies: DiscoveryEnvironment): NodeDiscovery {
  let isShared = false;
  // A run that removes a member goes on naming it.
  const everFound = new Map<string, DiscoveredNode>();
  const poll = async (signal: AbortSignal): Promise<readonly DiscoveredNode[]> => {
    const shared = await query.cluster().responseCache?.members();
    isShared = shared !== undefined;
    const nodes = membersToNodes(
      shared?.servers ?? (await readMembers(query, { signal, timeoutMs: TIMEOUT_MS })),
      query,
    );
    for (const node of nodes) everFound.set(node.name, node);
    return nodes;
  };
  const refreshMs = (): number => Math.min(query.refresh, isShared ? SHARED_REFRESH_MS : Infinity);
  return {
    ...createPolledDiscovery({ kind: "raft", refreshMs, poll }, dependencies),
    recall: (name) => everFound.get(name),
  };
}

async function readMembers({ cluster }: RaftQuery, call: CallOptions): Promise<readonly RaftServer[]> {
  const active = await cluster().activeNode(call);
  await refuseOtherCluster(cluster(), active, call);
  return (await active.raftConfiguration(call)).servers;
}

/** An address may lead to another cluster by now. That cluster must neither get our token nor supply our nodes. */
async function refuseOtherCluster(
  cluster: ReturnType<RaftQuery["cluster"]>,
  node: VaultNode,
  call: CallOptions,
): Promise<void> {
  const pinned = cluster.knownIdentity()?.clusterId;
  if (pinned === undefined) return;
  const { clusterId } = await node.health(call);
  if (clusterId === undefined || clusterId === pinned) return;
  throw new FailureError({
    reason: "wrong-cluster",
    retryable: false,
    message:
      `cannot ask ${node.name} (${node.address}) for the members of ${cluster.name}: it says cluster id ${clusterId}, ` +
      `but ${cluster.name} is ${pinned}; correct the address, or pin the new id with clusterId when the cluster was rebuilt`,
  });
}

/** A member is named after its raft node id, which is unique. Its API is on the host of its cluster address. */
function membersToNodes(members: readonly RaftServer[], query: RaftQuery): readonly DiscoveredNode[] {
  const { unmatched } = matchRaftMembers(query.configured, members);
  return unmatched
    .flatMap(({ nodeId, address }) => {
      const host = hostOf(address);
      return host === undefined ? [] : [{ name: nodeId, address: apiAddress(host, query), raftNodeId: nodeId }];
    })
    .sort(byName);
}

function hostOf(address: string): string | undefined {
  const url = URL.parse(`https://${address}`);
  return url === null ? undefined : url.hostname.replace(/^\[|\]$/gu, "");
}
