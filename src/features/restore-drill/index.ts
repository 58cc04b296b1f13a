import { createDrillRecords } from "../../runs/store/drill-records.ts";
import type { Feature } from "../feature.ts";
import { backupRestoreDrill } from "./action.ts";
import { backupLastDrill } from "./check.ts";
import { addDrillCommands, DRILL_HELP } from "./commands.ts";
import { CLUSTER_KEYS } from "./config.ts";
import { restoreDrillPolicy } from "./endpoints.ts";
import { createRestoreDrills } from "./open-service.ts";
import { scratchPodGrants } from "./pod/grants.ts";
import type { RestoreDrills } from "./service.ts";
import { TEST_CHANGE_KEYS, TEST_CLUSTER_KEYS } from "./test-keys.ts";

declare module "../feature.ts" {
  interface ClusterKeys {
    readonly restoreDrill: typeof CLUSTER_KEYS.restoreDrill;
  }
  interface TestClusterKeys {
    readonly restoreDrill: typeof TEST_CLUSTER_KEYS.restoreDrill;
  }
  interface TestChangeKeys {
    readonly drillLacks: typeof TEST_CHANGE_KEYS.drillLacks;
  }
  interface FeatureServices {
    readonly restoreDrills?: RestoreDrills | undefined;
  }
}

/**
 * Restores a backup into an isolated scratch server, on this machine or in a Pod. The stored result is the core's,
 * because the status of backups and the search for the last good snapshot read it.
 */
export const restoreDrill: Feature = {
  keys: { cluster: CLUSTER_KEYS, testCluster: TEST_CLUSTER_KEYS, testChange: TEST_CHANGE_KEYS },
  checkConfig: async (config, dependencies) =>
    await (await import("./check-config.ts")).checkConfig(config, dependencies),
  checks: [backupLastDrill],
  actions: [backupRestoreDrill],
  guardServices: ({ restoreDrills }, guarded) =>
    restoreDrills && { restoreDrills: { ...restoreDrills, run: guarded(restoreDrills.run) } },
  addCommands: addDrillCommands,
  help: DRILL_HELP,
  policies: [
    {
      name: "drill",
      purpose:
        "what a restore drill reads of the copy and of the cluster; a snapshot has it only if it was taken afterwards",
      rules: ({ clusters }) => restoreDrillPolicy(clusters.flatMap((each) => each.restoreDrill?.canary ?? [])),
    },
  ],
  kubernetesGrants: scratchPodGrants,
  open: ({ config, env, logger }) => ({
    services: (records) => ({
      restoreDrills: createRestoreDrills({
        clusters: () => config().clusters,
        environment: { env },
        records: createDrillRecords(records),
        logger,
      }),
    }),
  }),
  loadSimulation: async () => (await import("./simulation.ts")).simulate,
};
