import type { ClusterConfig } from "../../config/sections/cluster.ts";
import { exhaustive } from "../../lib/exhaustive.ts";
import type { VaultCluster } from "../cluster.ts";
import { createDnsDiscovery } from "./dns.ts";
import { createKubernetesDiscovery } from "./kubernetes.ts";
import { openKubernetesApi } from "./kubernetes-api.ts";
import type { DiscoveryEnvironment, NodeDiscovery } from "./node-discovery.ts";
import { createRaftDiscovery } from "./raft.ts";

type DiscoveryConfig = Pick<ClusterConfig, "nodes" | "tls" | "discovery" | "kubernetes" | "expectedNodes">;

type DiscoveryDependencies = DiscoveryEnvironment & {
  readonly env: Readonly<Record<string, string | undefined>>;
  /** Raft discovery queries this cluster's active node for the members. */
  readonly cluster: () => VaultCluster;
};

/** Undefined if the configuration lists every node. The discovery is not started yet. */
export function createDiscovery(
  config: DiscoveryConfig,
  dependencies: DiscoveryDependencies,
): NodeDiscovery | undefined {
  const { discovery, tls } = config;
  if (discovery === undefined) return undefined;
  switch (discovery.type) {
    case "dns":
      return createDnsDiscovery(
        {
          ...discovery,
          serverName: discovery.serverName ?? tls.serverName,
          hasOwnAuthority: tls.caFile !== undefined,
        },
        dependencies,
      );
    case "raft": {
      const configured = config.nodes.map(({ name, address, raftNodeId = name }) => ({ name, address, raftNodeId }));
      return createRaftDiscovery({ ...discovery, configured, cluster: dependencies.cluster }, dependencies);
    }
    case "kubernetes": {
      const openApi = async () => await openKubernetesApi({ ...discovery, env: dependencies.env });
      const expectation = {
        statefulSet: discoveredStatefulSet(config),
        expectedNodes: config.expectedNodes,
        listed: config.nodes.map(({ name }) => name),
      };
      return createKubernetesDiscovery(
        { ...expectation, addressing: discovery, labelSelector: discovery.labelSelector, openApi },
        dependencies,
      );
    }
    default:
      return exhaustive(discovery);
  }
}

/** The StatefulSet to which discovery keeps, so that another release in the namespace supplies no nodes. */
export function discoveredStatefulSet({ discovery, kubernetes }: DiscoveryConfig): string | undefined {
  const isThere = discovery?.type === "kubernetes" && discovery.namespace === kubernetes?.namespace;
  return isThere ? kubernetes.statefulSet : undefined;
}
