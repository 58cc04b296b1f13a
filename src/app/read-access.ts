import { examineReadAccess } from "../actions/adapters/read-access.ts";
import type { ExamineReadAccess } from "../actions/services.ts";
import type { Config } from "../config/schema.ts";
import { usedCollectors } from "../exporter/modules.ts";
import { createCollectors } from "../exporter/registry.ts";
import type { SecretEnvironment } from "../lib/files/read-secret.ts";
import { isRequired, mergePolicy, type PolicyRule } from "../lib/vault-policy.ts";
import { policyOfPlaces } from "./reporting-places.ts";

/** `current` is called each time, because a reload may change a cluster's token. */
export function createReadAccess(
  current: () => Pick<Config, "clusters" | "exporter">,
  environment: SecretEnvironment,
): ExamineReadAccess {
  return async (cluster, options) => {
    const config = current();
    const entry = config.clusters.find(({ name }) => name === cluster.name) ?? {};
    const needed = mergePolicy(exporterRules(config).filter(isRequired));
    return await examineReadAccess(cluster, { entry, needed, environment }, options);
  };
}

/** What `sealwatch policy exporter` prints. */
export function exporterPolicy(config: Pick<Config, "clusters" | "exporter">): readonly PolicyRule[] {
  return mergePolicy(exporterRules(config));
}

function exporterRules(config: Pick<Config, "clusters" | "exporter">): readonly PolicyRule[] {
  const used = usedCollectors(config);
  const collectors = createCollectors({ backups: [], enabled: [...used] });
  const ofPlaces = used.has("backup") ? policyOfPlaces(config.clusters) : [];
  return [...collectors.flatMap(({ policy }) => policy), ...ofPlaces];
}
