import { readAlertNames } from "../alerting/alert-names.ts";
import { createClusterSilences, type ClusterSilences } from "../alerting/cluster-silences.ts";
import { clusterNames } from "../vocabulary/cluster-names.ts";
import type { SecretEnvironment } from "../lib/files/read-secret.ts";
import type { Logger } from "../lib/logger.ts";
import type { Actor } from "../people/access/person.ts";
import type { ConfigSettings } from "./load-settings.ts";
import { openAlertmanager } from "./open-alertmanager.ts";
import { openPrometheus } from "./open-prometheus.ts";
import { systemClock } from "./system.ts";

/** For `sealwatch silence`, in a terminal with a configuration and in the server's API alike. Keeps nothing open. */
export function openClusterSilences(
  { config: { clusters, alertmanager, prometheus }, leftOut }: Pick<ConfigSettings, "config" | "leftOut">,
  { env, logger, who }: SecretEnvironment & { readonly logger: Logger; readonly who: () => Promise<Actor> },
): ClusterSilences {
  const api = alertmanager?.api;
  return createClusterSilences({
    clusters,
    names: clusterNames(clusters, leftOut),
    api: api && { open: () => openAlertmanager(api, { env }, logger), maxMs: api.maxSilence },
    alertNames: async () => await readAlertNames(prometheus && openPrometheus(prometheus, { env }, logger)),
    who,
    clock: systemClock,
    logger,
  });
}
