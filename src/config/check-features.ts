import type { Feature } from "../features/feature.ts";
import { FEATURES } from "../features/index.ts";
import type { ConfigProblem } from "./check-config.ts";
import type { FileCheckDependencies } from "./check-files.ts";
import type { Config } from "./schema.ts";

export async function checkFeatures(
  config: Config,
  dependencies: FileCheckDependencies,
): Promise<readonly ConfigProblem[]> {
  const used = FEATURES.filter((feature) => hasKeyOf(feature, config));
  const found = await Promise.all(
    used.map(async ({ checkConfig }) => (await checkConfig?.(config, dependencies)) ?? []),
  );
  return found.flat();
}

function hasKeyOf({ keys = {} }: Feature, { clusters, exporter }: Config): boolean {
  const has = (section: object = {}, own: object = {}): boolean => Object.keys(own).some((key) => key in section);
  return (
    has(exporter, keys.exporter) ||
    clusters.some((cluster) => has(cluster, keys.cluster) || has(cluster.clients, keys.clients))
  );
}
