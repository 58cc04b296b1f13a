import type { ConfigSettings } from "../app/load-settings.ts";
import type { ClusterConfig } from "../config/sections/cluster.ts";
import { suggestion } from "../lib/nearest.ts";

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
export function whyNoCluster(settings: ConfigSettings, name: string): string {
  return leftOutClusters(settings).includes(name)
    ? `cluster ${name} has errors in the configuration; correct the lines listed above`
    : `there is no cluster "${name}"${suggestion(name, allClusterNames(settings))}`;
}

/** With those that were left out for their errors. */
export function allClusterNames(settings: ConfigSettings): readonly string[] {
  return [...new Set([...settings.config.clusters.map(({ name }) => name), ...leftOutClusters(settings)])];
}

export function leftOutClusters({ leftOut = [] }: ConfigSettings): readonly string[] {
  return leftOut.flatMap(({ cluster }) => cluster ?? []);
}
