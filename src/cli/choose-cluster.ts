import type { ConfigSettings } from "../app/load-settings.ts";
import type { ClusterConfig } from "../config/sections/cluster.ts";
import { clusterNames, everyName, whyNotUsable } from "../lib/cluster-names.ts";

/**
 * The cluster that `--cluster` names, or the only one; a string says why there is none. A cluster that was left out for
 * its errors still counts, or a command would act on the other one by surprise.
 */
export function chooseCluster(settings: ConfigSettings, name: string | undefined): ClusterConfig | string {
  const names = allClusterNames(settings);
  if (name === undefined && names.length > 1)
    return `there are several clusters; name one with --cluster: ${names.join(", ")}`;
  const wanted = name ?? names[0] ?? "";
  return settings.config.clusters.find((each) => each.name === wanted) ?? whyNoCluster(settings, wanted);
}

/** For a name that none of the usable clusters has. */
export function whyNoCluster({ config, leftOut }: ConfigSettings, name: string): string {
  return whyNotUsable(clusterNames(config.clusters, leftOut), name);
}

/** With those that were left out for their errors. */
export function allClusterNames({ config, leftOut }: ConfigSettings): readonly string[] {
  return everyName(clusterNames(config.clusters, leftOut));
}

export function leftOutClusters({ config, leftOut }: ConfigSettings): readonly string[] {
  return clusterNames(config.clusters, leftOut).leftOut;
}
