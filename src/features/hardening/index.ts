import { systemClock, systemTimers } from "../../app/system.ts";
import { mergePolicy } from "../../vocabulary/vault-policy.ts";
import type { Feature, FeatureContext, OpenFeature } from "../feature.ts";
import { createHardeningCollector } from "./collector.ts";
import { addHardeningOptions } from "./commands.ts";
import { EXPORTER_KEYS, hardeningLimits } from "./config.ts";
import { HARDENING_NOTES, HARDENING_POLICY, kubernetesGrants, ROOT_TOKENS_POLICY } from "./permissions.ts";

declare module "../feature.ts" {
  interface ExporterKeys {
    readonly hardening: typeof EXPORTER_KEYS.hardening;
  }
}

/** The production checklist, as `sealwatch doctor --hardening` and as a collector. Each point is a file in `points/`. */
export const hardening: Feature = {
  keys: { exporter: EXPORTER_KEYS },
  optionalParts: [["exporter", "hardening"]],
  collectors: [createHardeningCollector()],
  addCommands: addHardeningOptions,
  policies: [
    {
      name: "hardening",
      purpose: "what `sealwatch doctor --hardening` reads; best on a short-lived token of its own (--token-file)",
      notes: HARDENING_NOTES,
      rules: () => mergePolicy([...HARDENING_POLICY, ...ROOT_TOKENS_POLICY]),
    },
  ],
  kubernetesGrants,
  open,
};

function open({ config, env, logger }: FeatureContext): OpenFeature {
  const limits = hardeningLimits(config().exporter);
  const entryOf = (cluster: string) => config().clusters.find(({ name }) => name === cluster);
  return {
    collectors: (clusters, backups) => [
      createHardeningCollector({
        clusters,
        interval: limits.interval,
        read: async (cluster, signal) => {
          const { readHardening } = await import("./read-hardening.ts");
          const entry = entryOf(cluster.name);
          return entry && (await readHardening(cluster, { config: entry, limits, env, signal }));
        },
        destinations: async (cluster) => {
          const { watchedDestinations } = await import("./read-hardening.ts");
          const entry = entryOf(cluster);
          return entry === undefined ? [] : watchedDestinations(entry, backups);
        },
        clock: systemClock,
        timers: systemTimers,
        logger,
      }),
    ],
  };
}
