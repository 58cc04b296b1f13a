import { hostActions } from "../actions/own/host-call.ts";
import { registryFor } from "../actions/registry.ts";
import type { ActionServices, PollCluster } from "../actions/services.ts";
import type { BackupWatch } from "../backup/watch.ts";
import type { Config } from "../config/schema.ts";
import type { Diagnosis } from "../diagnosis/diagnosis.ts";
import { createNoteWriter } from "../incidents/read-incidents.ts";
import type { Logger } from "../lib/logger.ts";
import type { Role } from "../people/access/person.ts";
import { SESSION_KEYS } from "../people/identity/session-records.ts";
import type { RunbookFiles } from "../runbook/broken-runbook.ts";
import type { CatalogEntry } from "../runbook/catalog/load.ts";
import type { Declarations } from "../runbook/scope.ts";
import { compileProgram } from "../runs/runner/compile-program.ts";
import type { ReadRights } from "../runs/runner/execute-effect.ts";
import { createRunService, type RunningService, type RunObserver } from "../runs/runner/run-service.ts";
import { createDrillRecords } from "../runs/store/drill-records.ts";
import type { Store } from "../runs/store/store.ts";
import type { VaultCluster } from "../vault/cluster.ts";
import { siteOf } from "../vocabulary/site.ts";
import { openActionServices } from "./action-services.ts";
import { loginDependencies, openClusters } from "./clusters.ts";
import { createPollCluster, diagnosisServices, pollTwiceIf } from "./diagnose.ts";
import { waitBriefly, openDiagnosis, type Diagnoses } from "./open-diagnosis.ts";
import { identifyAgain } from "./open-people.ts";
import { openStore } from "./open-store.ts";
import { createReadAccess } from "./read-access.ts";
import { withLogQuoting } from "./quote-logs.ts";
import { holderName, systemClock, systemIds, systemTimers } from "./system.ts";

/** The built-in checks and actions. `registryFor` adds those of a configuration. */
export const declarations: Declarations = registryFor([]);

/** The services that the server and the terminal share: the store, the clusters and the runs. */
export type Core = {
  readonly store: Omit<Store, "close">;
  readonly clusters: ReadonlyMap<string, VaultCluster>;
  /** Starts node discovery and waits for it briefly. */
  readonly discover: () => Promise<void>;
  /** Diagnoses a cluster for display, so responses may be cached. */
  readonly poll: PollCluster;
  readonly runs: RunningService;
  readonly close: () => Promise<void>;
};

/** `env` resolves secrets that are configured as `{ env }`. */
export type CoreOptions = {
  readonly config: Config;
  readonly env: Readonly<Record<string, string | undefined>>;
  readonly catalog: () => ReadonlyMap<string, CatalogEntry>;
  /** Explains why a runbook is missing from the catalog. */
  readonly files?: RunbookFiles;
  readonly logger: Logger;
  /** The configuration after the latest reload; default: `config`. */
  readonly current?: () => Pick<Config, "access" | "clusters">;
  /** For a terminal, which gets no reload: reads the file again before a call. */
  readonly rereadConfig?: () => Promise<Config>;
  /** The name of this process in the store; default: a new one. */
  readonly holder?: string;
  /** The backup watches, if this process has them. */
  readonly watches?: readonly BackupWatch[];
  readonly observeRuns?: RunObserver;
};

/** Opens the store and wires the parts. Discovery starts with `discover()`, and runs execute after `runs.begin()`. */
export async function openCore(options: CoreOptions): Promise<Core> {
  const { config, env, logger } = options;
  const store = await openStore(config.store, { env, logger });
  const clusters = openClusters(config.clusters, {
    identityMemory: store.identities,
    env,
    login: loginDependencies(env, logger),
    logger,
  });
  const diagnosis = openDiagnosis({
    config: () => ({ ...config, ...options.current?.() }),
    env,
    logger,
    memories: store.diagnoses,
    view: async (read) => await read(store),
  });
  const { forStatus, memory } = diagnosis;
  const runs = openRuns(options, { store, clusters: clusters.byName, diagnosis });
  return {
    store,
    clusters: clusters.byName,
    discover: async () => {
      await Promise.all([clusters.discover(), waitBriefly(memory.recall())]);
      // A cluster with one configured address does not list the address of a node that is down, so recall the stored
      // list.
      for (const { name, oneAddress } of clusters.all)
        oneAddress?.recall((await memory.load(name))?.last.layout?.value.survey);
    },
    poll: createPollCluster(forStatus, systemClock),
    runs,
    close: async () => {
      await runs.stop();
      await memory.flush();
      await clusters.close();
      await store.close();
    },
  };
}

type RunParts = Pick<Core, "store" | "clusters"> & { readonly diagnosis: Pick<Diagnoses, "forRuns" | "features"> };

/** Builds the run service. No run executes before `begin()`; `stop` also closes the actions' services. */
export function openRuns(
  { config, env, catalog, files, logger, current = () => config, ...options }: CoreOptions,
  { store, clusters, diagnosis }: RunParts,
): RunningService {
  const { records } = store;
  const settings = {
    ...config,
    watches: options.watches,
    get clusters() {
      return current().clusters;
    },
  };
  const { services, close } = openActionServices(settings, { env, clusters, records }, store.runs, logger);
  const readAccess = createReadAccess(() => ({ ...config, ...current() }), { env });
  const { rereadConfig } = options;
  const readRights: ReadRights = async (persons) => {
    const { access } = (await rereadConfig?.()) ?? current();
    const sources = {
      config: () => ({ ...config, access }),
      env,
      logger,
      keepsUnreadGroups: rereadConfig !== undefined,
      whyRevoked: async (session: string) => await records.get(SESSION_KEYS.revoked(session)),
    };
    return { people: await identifyAgain(sources, persons), breakGlassRole: breakGlassRoleIn(access), team: access };
  };
  const registry = registryFor(config.calls);
  const site = (cluster: string) => current().clusters.find(({ name }) => name === cluster);
  const actions = new Map([...registry.actions, ...hostActions(config.calls, (name) => siteOf(site(name))?.calls)]);
  const runs = createRunService({
    store: store.runs,
    locks: store.locks,
    timedLock: store.timedLock,
    holders: store.holders,
    holder: options.holder ?? holderName(),
    checks: registry.checks,
    actions,
    clusters,
    services: mergeServices(services, {
      ...createDiagnosisServices(diagnosis.forRuns, config),
      ...recordServices(diagnosis, records),
      readAccess,
    }),
    catalog,
    ...(files === undefined ? {} : { files }),
    compile: (runbook, included) => compileProgram(runbook, included, registry, actions),
    clock: systemClock,
    ids: systemIds,
    timers: systemTimers,
    logger,
    readRights,
    addIncidentNote: createNoteWriter({ store, clock: systemClock, timers: systemTimers, ids: systemIds }),
    slack: config.slack,
    team: () => current().access,
    site,
    breakGlass: () => breakGlassRoleIn(current().access),
    ...(options.observeRuns === undefined ? {} : { observer: options.observeRuns }),
  });
  return { ...runs, stop: async () => await runs.stop().then(close) };
}

/** The services that keep records in the store. */
function recordServices({ features }: RunParts["diagnosis"], records: Store["records"]): ActionServices {
  const ofFeatures = features.map(({ services }) => services?.(records));
  return Object.assign({ lastDrill: createDrillRecords(records).get }, ...ofFeatures) as ActionServices;
}

function breakGlassRoleIn({ breakGlass: { enabled, role } }: Config["access"]): Role | undefined {
  return enabled ? role : undefined;
}

/** Polls twice if the diagnosis has no earlier reading, because a counter needs two readings. */
function createDiagnosisServices(diagnosis: Diagnosis, config: Pick<Config, "signIn" | "slack">): ActionServices {
  const services = diagnosisServices(diagnosis, systemClock);
  const diagnose = pollTwiceIf(
    ({ unknown }) => unknown.some(({ reason }) => reason === "needs-second-poll"),
    services.diagnose,
  );
  return { ...services, ...withLogQuoting(diagnose, config), hidesLogs: config.slack?.quoteLogs === false };
}

/** Copies property descriptors instead of spreading, so that the getters of `services` stay getters. */
function mergeServices(services: ActionServices, more: ActionServices): ActionServices {
  return Object.defineProperties({ ...more }, Object.getOwnPropertyDescriptors(services));
}
