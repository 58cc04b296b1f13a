import type { FindLastGood } from "../actions/services.ts";
import { findLastGood } from "../backup/last-good.ts";
import type { DestinationClient } from "../backup/destination-client.ts";
import type { ClusterConfig } from "../config/sections/cluster.ts";
import { untilAborted } from "../lib/deadline.ts";
import { FailureError } from "../lib/failure.ts";
import type { SecretEnvironment } from "../lib/files/read-secret.ts";
import { timeoutSignal } from "../lib/running-time.ts";
import { openDestinationClient } from "./backups.ts";

/** Read on every use, because a reload may change the backup destinations. */
type WithClusters = { readonly clusters: readonly Pick<ClusterConfig, "name" | "backups">[] };

/** A destination that was lost with the cluster, such as a hung network disk, must not hide the others. */
const LISTING_TIMEOUT_MS = 120_000;

/** Lists anew for every search: a cached listing may be from before the disaster. */
export function openLastGood(config: WithClusters, environment: SecretEnvironment): FindLastGood {
  return async (cluster, search) => {
    const backups = config.clusters.find(({ name }) => name === cluster)?.backups ?? [];
    if (backups.length === 0) {
      const message = `cannot look for a snapshot of ${cluster}: it has no backup destination; add one to clusters[].backups`;
      throw new FailureError({ reason: "refused", retryable: false, message });
    }
    const owned = { ...environment, ...(search.owner && { owner: search.owner }) };
    const destinations = backups.map((backup) => withListingLimit(openDestinationClient(backup, owned)));
    return await findLastGood(destinations, search);
  };
}

function withListingLimit(destination: DestinationClient): DestinationClient {
  return {
    ...destination,
    list: async (signal) => {
      const limited = AbortSignal.any([signal, timeoutSignal(LISTING_TIMEOUT_MS)]);
      return await untilAborted(destination.list(limited), limited, "cannot list it");
    },
  };
}
