import type { DrillRecords } from "../../backup/drill-record.ts";
import type { ClusterConfig } from "../../config/sections/cluster.ts";
import { FailureError } from "../../lib/failure.ts";
import type { SecretEnvironment } from "../../lib/files/read-secret.ts";
import type { Logger } from "../../lib/logger.ts";
import type { RestoreDrills } from "./service.ts";

type Deps = {
  /** Read on every use, because a reload may change them. */
  readonly clusters: () => readonly ClusterConfig[];
  readonly environment: SecretEnvironment;
  readonly records: DrillRecords;
  readonly logger: Logger;
};

/** The restore drills of runbooks. The drill's code is loaded when a run first needs it. */
export function createRestoreDrills({ clusters, environment, records, logger }: Deps): RestoreDrills {
  const configOf = (name: string): ClusterConfig => {
    const found = clusters().find((cluster) => cluster.name === name);
    if (found !== undefined) return found;
    const message = `cannot run a restore drill of ${name}: it is not configured any more; put it back, or abort the run`;
    throw new FailureError({ reason: "not-found", retryable: true, message });
  };
  return {
    last: records.get,
    locationOf: (cluster) => {
      const pod = configOf(cluster).restoreDrill?.pod;
      return pod === undefined ? "on the machine of sealwatch" : `in a Pod of namespace ${pod.namespace}`;
    },
    lacks: async (cluster, destination, { signal }) => {
      const { findMissingDrillPrerequisites } = await import("./open-drill.ts");
      return await findMissingDrillPrerequisites(configOf(cluster), destination, environment, signal);
    },
    run: async (source, destination, options) => {
      const { runRestoreDrill } = await import("./open-drill.ts");
      const config = configOf(source.name);
      return await runRestoreDrill({ config, source, destination, environment, records, logger }, options);
    },
  };
}
