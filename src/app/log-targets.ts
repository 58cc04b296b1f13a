import type { Config } from "../config/schema.ts";
import type { ClusterConfig } from "../config/sections/cluster.ts";

/** Where a cluster's pods are, if their logs are read. */
export function podLogLocation(
  { kubernetes, discovery }: ClusterConfig,
  { serverLogs }: Pick<Config, "serverLogs">,
): (Partial<Record<"container" | "kubeconfigFile", string | undefined>> & { readonly namespace: string }) | undefined {
  if (serverLogs?.pods === false) return undefined;
  return kubernetes ?? (discovery?.type === "kubernetes" ? discovery : undefined);
}

export function hasLogSource(cluster: ClusterConfig, config: Pick<Config, "serverLogs">): boolean {
  const isPulled =
    podLogLocation(cluster, config) !== undefined ||
    cluster.nodes.some(({ log, auditLog }) => (log ?? auditLog) !== undefined);
  return isPulled || config.serverLogs?.push !== undefined;
}

/** The configuration cannot tell whether a pod or a log shipper delivers an audit log. Only their records show that. */
export function mayHaveAuditLog(cluster: ClusterConfig, config: Pick<Config, "serverLogs">): boolean {
  return hasLogSource({ ...cluster, nodes: cluster.nodes.filter(({ auditLog }) => auditLog !== undefined) }, config);
}
