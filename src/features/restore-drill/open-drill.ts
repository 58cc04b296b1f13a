import {
  drillRestore,
  findMissingPrerequisites,
  type DrillOptions,
  type DrillSetup,
  type RestoreDrillRequest,
} from "./restore-drill.ts";
import type { DrillResult } from "./result.ts";
import { drillCredentials, RestoreDrill } from "./config.ts";
import type { ClusterConfig } from "../../config/sections/cluster.ts";
import type { SecretEnvironment } from "../../lib/files/read-secret.ts";
import { openDestinationClient } from "../../app/backups.ts";
import type { DestinationEnvironment } from "../../app/reporting-destinations.ts";
import { systemClock, systemIds, systemTimers, terminalUser } from "../../app/system.ts";

/** `drillRestore` on this machine. */
export async function runRestoreDrill(request: RestoreDrillRequest, options: DrillOptions): Promise<DrillResult> {
  const { config, environment, source } = request;
  return await drillRestore({ ...request, ...setupOf(config, { ...environment, cluster: () => source }) }, options);
}

/** `findMissingPrerequisites` on this machine. */
export async function findMissingDrillPrerequisites(
  config: ClusterConfig,
  destination: string,
  environment: SecretEnvironment,
  signal: AbortSignal = new AbortController().signal,
): Promise<readonly string[]> {
  return await findMissingPrerequisites(config, destination, { ...setupOf(config, environment), environment, signal });
}

function setupOf(config: ClusterConfig, environment: DestinationEnvironment): DrillSetup {
  return {
    settings: config.restoreDrill ?? RestoreDrill.parse({}),
    credentials: drillCredentials(config),
    openDestination: (backup) => openDestinationClient(backup, environment),
    user: terminalUser(),
    time: { clock: systemClock, timers: systemTimers },
    ids: systemIds,
  };
}
