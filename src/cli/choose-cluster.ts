import type { ConfigSettings } from "../app/load-settings.ts";
import type { ClusterConfig } from "../config/sections/cluster.ts";
import { clusterNames, everyName, whyNotUsable } from "../vocabulary/cluster-names.ts";

/**
 * Returns the cluster that `--cluster` names, or the only cluster, or else an error message. A cluster with an invalid
 * configuration still counts. Otherwise a command meant for that cluster would silently act on the remaining one.
 */
export function chooseCluster(settings: ConfigSettings, name: string | undefined): ClusterConfig | string {
  const names = allClusterNames(settings);
  if (name === undefined && names.length > 1)
    return `there are several clusters; name one with --cluster: ${names.join(", ")}`;
  const wanted = name ?? names[0] ?? "";
  return settings.config.clusters.find((each) => each.name === wanted) ?? whyNoCluster(settings, wanted);
}

/** The error message for a name that no usable cluster has. */
export function whyNoCluster({ config, leftOut }: ConfigSettings, name: string): string {
  return whyNotUsable(clusterNames(config.clusters, leftOut), name);
}

/** Includes the clusters that were left out because their configuration is invalid. */
export function allClusterNames({ config, leftOut }: ConfigSettings): readonly string[] {
  return everyName(clusterNames(config.clusters, leftOut));
}

export function leftOutClusters({ config, leftOut }: ConfigSettings): readonly string[] {
  return clusterNames(config.clusters, leftOut).leftOut;
}
