import { sameServer } from "../lib/address.ts";
import type { ConfigProblem } from "./check-config.ts";
import type { ClusterConfig } from "./sections/cluster.ts";

export type WithKubernetes = Pick<ClusterConfig, "name" | "kubernetes"> &
  Partial<Pick<ClusterConfig, "nodes" | "discovery">>;

export function checkStatefulSets(clusters: readonly WithKubernetes[]): readonly ConfigProblem[] {
  return clusters.flatMap((cluster, index): ConfigProblem[] => {
    const message = explainClusterMismatch(cluster, clusters);
    const path = ["clusters", index, "kubernetes", "namespace"];
    return message === undefined ? [] : [{ path, rule: "foreign-stateful-set", severity: "warning", message }];
  });
}

/**
 * Why `kubernetes` seems to be copied from another cluster's entry. A guard would then query one cluster's raft, and
 * its call would delete the other's volume.
 */
export function explainClusterMismatch(cluster: WithKubernetes, all: readonly WithKubernetes[]): string | undefined {
  const { kubernetes } = cluster;
  if (kubernetes === undefined) return undefined;
  const because = (why: string): string =>
    `the StatefulSet ${kubernetes.namespace}/${kubernetes.statefulSet} may be another cluster's, so sealwatch does not change it: ${why}; correct clusters[].kubernetes`;
  if (isInOtherNamespace(cluster))
    return because(`the nodes of ${cluster.name} are in namespace ${namespacesOf(cluster)[0]}`);
  const rival = all.find(
    (other) =>
      statefulSetKey(other) === statefulSetKey(cluster) && !isInOtherNamespace(other) && !haveSameNodes(cluster, other),
  );
  return rival && because(`cluster ${rival.name} names it too`);
}

function statefulSetKey({ kubernetes }: WithKubernetes): string {
  return [kubernetes?.kubeconfigFile, kubernetes?.namespace, kubernetes?.statefulSet].join();
}

function isInOtherNamespace(cluster: WithKubernetes): boolean {
  const namespaces = namespacesOf(cluster);
  return namespaces.length > 0 && !namespaces.includes(cluster.kubernetes?.namespace ?? "");
}

/** The namespaces named by discovery, or by addresses like `POD.SERVICE.NAMESPACE.svc`. */
function namespacesOf({ nodes = [], discovery }: WithKubernetes): readonly string[] {
  const listed = nodes.flatMap(({ address }) => /\/\/[\w-]+-\d+[.][\w-]+[.]([\w-]+)[.]svc\b/u.exec(address)?.[1] ?? []);
  return discovery?.type === "kubernetes" ? [discovery.namespace, ...listed] : listed;
}

/** Two entries may watch two of Vault's namespaces in one cluster. */
function haveSameNodes(one: WithKubernetes, other: WithKubernetes): boolean {
  const [own = [], theirs = []] = [one.nodes, other.nodes];
  if (own.length === 0) return JSON.stringify(one.discovery) === JSON.stringify(other.discovery);
  return own.some(({ address }) => theirs.some((node) => sameServer(node.address, address)));
}
