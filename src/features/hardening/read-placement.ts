import type { ClusterConfig } from "../../config/sections/cluster.ts";
import type { PodPlacement } from "./kubernetes/pod-placement.ts";
import { toFailure } from "../../lib/failure.ts";
import { hostAndPort, matchRaftMembers } from "../../vocabulary/raft.ts";
import type { CallOptions } from "../../vault/call.ts";
import type { VaultCluster } from "../../vault/cluster.ts";
import { sysHaStatus, type HaNode } from "../../vault/endpoints/health.ts";
import type { RaftServer } from "../../vault/endpoints/raft.ts";
import type { VaultNode } from "../../vault/node.ts";
import { attempt } from "./attempt.ts";

type Location = { readonly host?: string | undefined; readonly zone?: string | undefined };

export type PlacedVoter = Location & { readonly name: string };

export type Placement = {
  /** Also those that are down or not configured. Empty without raft. */
  readonly voters: readonly PlacedVoter[];
  readonly isOnKubernetes: boolean;
  /** Why a source of hosts or zones could not be read. */
  readonly failures: readonly string[];
};

export type PlacementSources = {
  readonly config: Pick<ClusterConfig, "nodes">;
  readonly cluster: Pick<VaultCluster, "nodes">;
  /** Undefined unless the nodes are pods. */
  readonly pods: ((names: readonly string[]) => Promise<PodPlacement>) | undefined;
};

/** Kubernetes knows best where a voter runs, then the configuration, then Vault. Throws if raft cannot be read. */
export async function readPlacement(
  active: VaultNode,
  sources: PlacementSources,
  call: CallOptions,
): Promise<Placement> {
  const { config, cluster, pods } = sources;
  const isOnKubernetes = pods !== undefined;
  const members = await readMembers(active, call);
  const { pairs } = matchRaftMembers(cluster.nodes, members);
  const named = members
    .filter(({ voter }) => voter)
    .map((member) => {
      const { name = member.nodeId, pod = name } = pairs.find((pair) => pair.member === member)?.node ?? {};
      return { name, pod, address: member.address };
    });
  const [reported, scheduled] = await Promise.all([
    attempt(active.read(sysHaStatus, call)),
    pods?.(named.map(({ pod }) => pod)),
  ]);
  const voters = named.map(({ name, pod, address }) => {
    const known: readonly (Location | undefined)[] = [
      scheduled?.byPod.get(pod),
      config.nodes.find((node) => node.name === name),
      "value" in reported ? reportedLocation(reported.value, address, isOnKubernetes) : undefined,
    ];
    const [host, zone] = (["host", "zone"] as const).map((key) => known.map((each) => each?.[key]).find(Boolean));
    return { name, host, zone };
  });
  return { voters, isOnKubernetes, failures: scheduled?.failures ?? ("why" in reported ? [reported.why] : []) };
}

async function readMembers(active: VaultNode, call: CallOptions): Promise<readonly RaftServer[]> {
  try {
    return (await active.raftConfiguration(call)).servers;
  } catch (error) {
    if (toFailure(error).reason === "not-found") return [];
    throw error;
  }
}

/** A pod's host name is its own, and says nothing about the machine. */
function reportedLocation(nodes: readonly HaNode[], address: string, isPod: boolean): Location {
  const node = nodes.find(({ clusterAddress }) => hostAndPort(clusterAddress) === hostAndPort(address));
  return { host: isPod ? undefined : node?.hostname?.toLowerCase(), zone: node?.redundancyZone };
}
