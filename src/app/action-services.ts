import { resolve } from "node:path";
import { createBackupAge, type ClosableBackupAge } from "../actions/adapters/backup-age.ts";
import { createHttpCalls } from "../actions/adapters/http-calls.ts";
import { createExecCommands } from "../actions/programs.ts";
import type { ActionServices, ExecCommand, Investigations } from "../actions/services.ts";
import { createDirectoryLists } from "../audit-log/directory-lists.ts";
import { createSnapshotTarget, type SnapshotTarget } from "../backup/snapshot-target.ts";
import { createStoredSnapshots } from "../backup/stored-snapshots.ts";
import type { BackupWatch } from "../backup/watch.ts";
import { diskReaders } from "../config/readers.ts";
import type { Config } from "../config/schema.ts";
import type { ClusterConfig } from "../config/sections/cluster.ts";
import type { Exec, Investigations as InvestigationsConfig } from "../config/sections/runbook-services.ts";
import { type SecretEnvironment } from "../lib/files/read-secret.ts";
import { silentLogger, type Logger } from "../lib/logger.ts";
import type { RunStore } from "../runs/runner/ports.ts";
import { createOpenRuns, createRunHistory } from "../runs/runner/run-history.ts";
import { createConnectPort, createHttpProbes } from "../web/server/probes.ts";
import { openVerifier } from "./backup-proofs.ts";
import { openDestinationClient } from "./backups.ts";
import { openLastGood } from "./last-good.ts";
import { openPrometheus } from "./open-prometheus.ts";
import { environmentOf, type DestinationsEnvironment } from "./reporting-destinations.ts";
import { systemClock, systemTimers } from "./system.ts";
import { createWorkloads } from "./workloads.ts";

type OpenActionServices = { readonly services: ActionServices; readonly close: () => Promise<void> };

type WithBackups = Pick<ClusterConfig, "name" | "backups">;

type ActionServicesConfig = {
  /** Read on every use, because a reload may change the backup destinations. */
  readonly clusters: readonly (WithBackups & Pick<ClusterConfig, "kubernetes">)[];
  /** The server's, so that a backup is verified once and `backup.age` agrees with the metrics. */
  readonly watches?: readonly BackupWatch[] | undefined;
} & Pick<Config, "exec" | "investigations" | "prometheus" | "probes"> &
  Partial<Pick<Config, "calls">>;

/**
 * Builds the services that checks and actions use besides the cluster. A service that is not configured is absent.
 * Opens no connection.
 */
export function openActionServices(
  config: ActionServicesConfig,
  environment: DestinationsEnvironment,
  runs: Pick<RunStore, "list" | "read">,
  logger: Logger = silentLogger,
): OpenActionServices {
  const prometheus =
    config.prometheus === undefined ? undefined : openPrometheus(config.prometheus, environment, logger);
  const destinations = createDestinations(config, environment, logger);
  const workload = createWorkloads(config, environment.env);
  const { calls = [] } = config;
  return {
    services: {
      get backups() {
        return destinations.current().age;
      },
      get snapshots() {
        return destinations.current().snapshots;
      },
      get findLastGood() {
        return destinations.current().age === undefined ? undefined : openLastGood(config, environment);
      },
      get workload() {
        return config.clusters.some(({ kubernetes }) => kubernetes !== undefined) ? workload : undefined;
      },
      connectPort: createConnectPort(systemClock),
      ...(prometheus === undefined ? {} : { prometheus }),
      ...(config.probes.length === 0 ? {} : { httpProbes: createHttpProbes(config.probes, systemClock, environment) }),
      ...(calls.length === 0 ? {} : { http: createHttpCalls(environment) }),
      ...(config.exec.length + calls.length === 0
        ? {}
        : {
            exec: createExecCommands(config.exec.map(toCommand), {
              timers: systemTimers,
              isProgram: diskReaders.isProgram,
            }),
          }),
      ...(config.investigations === undefined ? {} : { investigations: openInvestigations(config.investigations) }),
      runs: createRunHistory(runs),
      openRuns: createOpenRuns(runs),
    },
    close: async () => {
      destinations.close();
      prometheus?.close();
    },
  };
}

export function toCommand({ timeout, verify, ...command }: Exec): ExecCommand {
  const verification = verify && { argv: verify.argv, notDone: verify.notDone, timeoutMs: verify.timeout };
  return { ...command, clusters: command.clusters, timeoutMs: timeout, verify: verification };
}

function openInvestigations({ directory }: InvestigationsConfig): Investigations {
  const lists = createDirectoryLists(directory);
  return {
    find: async (cluster, name, options) => {
      const found = await lists.find(cluster, name, options);
      if (found === undefined) return undefined;
      const file = resolve(directory, cluster, `${name}.json`);
      return { ...found, file, madeAt: Date.parse(found.madeAt), unresolved: found.unresolved.length };
    },
  };
}

type DestinationServices = {
  readonly age: ClosableBackupAge | undefined;
  readonly snapshots: SnapshotTarget | undefined;
};

/** The backup destinations. When their configuration changes, they are rebuilt and the cached listings are dropped. */
function createDestinations(config: ActionServicesConfig, environment: DestinationsEnvironment, logger: Logger) {
  let last: (DestinationServices & { readonly key: string }) | undefined;
  const current = (): DestinationServices => {
    const configured = config.clusters.map(({ name, backups }) => ({ name, backups }));
    const key = JSON.stringify(configured);
    if (last?.key === key) return last;
    last?.age?.close();
    last = {
      key,
      age: openBackupAge(configured, environment, config.watches),
      snapshots: openSnapshots(configured, environment, logger),
    };
    return last;
  };
  return { current, close: () => last?.age?.close() };
}

/** A snapshot is saved to the cluster's first destination that has storage, unless the step names another. */
function openSnapshots(
  clusters: readonly WithBackups[],
  environment: SecretEnvironment,
  logger: Logger,
): SnapshotTarget | undefined {
  const destinations = clusters.flatMap(({ name: cluster, backups }) =>
    backups.flatMap((backup) => {
      const { name, storage } = openDestinationClient(backup, environment, logger);
      return storage === undefined ? [] : [{ cluster, name, snapshots: createStoredSnapshots(storage, logger) }];
    }),
  );
  if (destinations.length === 0) return undefined;
  return createSnapshotTarget(
    new Map(destinations.toReversed().map(({ cluster, snapshots }) => [cluster, snapshots])),
    (cluster, destination) =>
      destinations.find((each) => each.cluster === cluster && each.name === destination)?.snapshots,
  );
}

function openBackupAge(
  clusters: readonly WithBackups[],
  environment: DestinationsEnvironment,
  watches: readonly BackupWatch[] | undefined,
): ClosableBackupAge | undefined {
  const destinations = clusters.flatMap(({ name: cluster, backups }) =>
    backups.map((backup) => {
      const destination = openDestinationClient(backup, environmentOf(cluster, environment));
      const own = watches === undefined ? openVerifier(cluster, backup, destination, environment) : undefined;
      const shared = () => watches?.find((each) => each.cluster === cluster && each.destination === backup.name);
      return {
        cluster,
        destination,
        intervalMs: backup.interval,
        refreshMs: backup.refresh,
        own,
        verifier: () => own ?? shared()?.verifier,
      };
    }),
  );
  if (destinations.length === 0) return undefined;
  const age = createBackupAge(destinations, systemClock);
  return {
    ...age,
    close: () => {
      age.close();
      for (const { own } of destinations) own?.stop();
    },
  };
}
