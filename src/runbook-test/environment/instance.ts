import type { Action, Check } from "../../actions/action.ts";
import type { ActionServices, PastRun } from "../../actions/services.ts";
import { createSnapshotTarget } from "../../backup/snapshot-target.ts";
import type { DiagnosisServices } from "../../app/diagnose.ts";
import type { Evaluation } from "../../diagnosis/evaluation/evaluation.ts";
import { isRecent } from "../../diagnosis/problems/stale-backup.ts";
import { wait, type Timers } from "../../lib/clock.ts";
import { silentLogger } from "../../lib/logger.ts";
import type { CatalogEntry } from "../../runbook/catalog/load.ts";
import type { RunStore } from "../../runs/runner/ports.ts";
import { createRunHistory } from "../../runs/runner/run-history.ts";
import { createRunService, type RunningService } from "../../runs/runner/run-service.ts";
import type { VaultCluster } from "../../vault/cluster.ts";
import { createVaultCluster } from "../../vault/create-cluster.ts";
import { nodeNames } from "../test-file.ts";
import type { PreparedTest } from "../test-file.ts";
import type { ClusterSetting } from "../cluster-setting.ts";
import { simulatedDiagnosis } from "./diagnosis.ts";
import { createInProcessTransport } from "./in-process-transport.ts";
import { simulatedWorkload } from "./kubernetes.ts";
import { simulatedReadAccess } from "./read-access.ts";
import { scriptedServices } from "./scripted-services.ts";
import { createScriptedPrometheus, simulatedLastGood, simulatedList } from "./services.ts";
import { TEST_START, type TestEnvironment } from "./test-environment.ts";

/** One simulated sealwatch process. After it has died, nothing that it started has any further effect. */
export type Instance = {
  readonly service: RunningService;
  readonly holder: string;
  /** Polls the cluster, as `status` does. */
  readonly diagnose: () => Promise<Evaluation>;
  /** Whether work is in progress that will finish without virtual time advancing. */
  readonly isWorking: () => boolean;
  readonly died: Promise<void>;
  /** Ends the process as a kill signal would. */
  readonly end: () => void;
};

type InstanceOptions = {
  readonly environment: TestEnvironment;
  readonly prepared: PreparedTest;
  readonly number: number;
  /** The runbooks that can be started; default: only the test's own. */
  readonly catalog?: ReadonlyMap<string, CatalogEntry>;
};

/** The instance drives runs only after `service.begin()`. */
export function createInstance({ environment, prepared, number, catalog }: InstanceOptions): Instance {
  const { entry, compile, checks, actions, setting, test, own } = prepared;
  const lifetime = createLifetime();
  const timers = killableTimers(environment, lifetime);
  const cluster = connectCluster(environment, setting, timers, lifetime);
  let ids = 0;
  const holder = `instance-${number}`;
  const services = {
    ...servicesOf(environment, setting),
    ...virtualServices(environment, { own, setting }, timers, lifetime),
  };
  const service = createRunService({
    store: killableRuns(environment, lifetime),
    locks: killable(environment.store.locks, lifetime),
    holders: killable(environment.store.holders, lifetime),
    holder,
    services: {
      ...services,
      readNodes: async (...given) => await lifetime.work(async () => await services.readNodes(...given)),
    },
    checks: new Map([...checks].map(([key, check]) => [key, countedCheck(check, lifetime)])),
    actions: new Map([...actions].map(([key, action]) => [key, countedAction(action, lifetime)])),
    clusters: new Map([[environment.name, knownAtStart(cluster, environment, setting)]]),
    clock: environment.time.clock,
    timers,
    logger: silentLogger,
    catalog: () => catalog ?? new Map([[entry.runbook.id, entry]]),
    compile,
    ids: { next: (kind) => `${kind}-${++ids}` },
    site: () => setting,
    breakGlass: () => test.breakGlass,
  });
  const isWorking = (): boolean => lifetime.isWorking() || environment.snapshots?.isVerifying() === true;
  const diagnose = async (): Promise<Evaluation> =>
    await lifetime.work(async () => await services.diagnose(cluster, { signal: new AbortController().signal }));
  return { service, holder, diagnose, isWorking, died: lifetime.died, end: lifetime.end };
}

function connectCluster(
  environment: TestEnvironment,
  setting: ClusterSetting,
  timers: Timers,
  lifetime: Lifetime,
): VaultCluster {
  const { name } = environment;
  const cluster = createVaultCluster(
    {
      name,
      product: "auto",
      get clusterId() {
        return environment.cluster.configuredId();
      },
      nodes: environment.cluster.nodes.map((node) => ({ ...node })),
      tls: {},
      kubernetes: setting.kubernetes,
      token: { env: "READING" },
      operatorToken: { env: "ACTIONS" },
    },
    {
      identityMemory: environment.store.identities,
      transportFor: (node) =>
        createInProcessTransport(node, {
          timers,
          hangs: lifetime.hangs,
          died: lifetime.died,
          isClosed: (at) => environment.cluster.request(at, HEALTH).kind === "refused",
          certificateOf: environment.cluster.certificateOf,
          since: TEST_START,
          deliver: async (at, request) => {
            if (!lifetime.lives()) return undefined;
            const reply = await environment.deliver(at, request);
            if (reply === undefined) lifetime.end();
            return lifetime.lives() ? reply : undefined;
          },
        }),
    },
  );
  if (setting.balancer === true) showAsBalancer(cluster, setting);
  return cluster;
}

function killableTimers({ time }: TestEnvironment, lifetime: Lifetime): Timers {
  return {
    after: (milliseconds, callback) =>
      time.timers.after(milliseconds, () => {
        if (lifetime.lives()) callback();
      }),
  };
}

/**
 * Makes the product known when a run starts, as on a server that saw the cluster before its faults. After the start,
 * checks query the nodes.
 */
function knownAtStart(
  cluster: VaultCluster,
  { events }: TestEnvironment,
  { product = "openbao" }: ClusterSetting,
): VaultCluster {
  return { ...cluster, product: async (options) => (events.length === 0 ? product : await cluster.product(options)) };
}

function showAsBalancer({ oneAddress, nodes: [node] }: VaultCluster, setting: ClusterSetting): void {
  const hasRaft = (setting.storage ?? "raft") === "raft";
  oneAddress?.recall(
    node && { address: node.address, hasRaft, size: nodeNames(setting).length, self: undefined, peers: [] },
  );
}

const HEALTH = {
  method: "GET",
  path: "sys/health",
  query: new URLSearchParams(),
  token: undefined,
  forwardingForbidden: false,
  body: {},
};

type Lifetime = {
  readonly lives: () => boolean;
  readonly end: () => void;
  readonly died: Promise<void>;
  /** Never settles: a dead process waits for this. */
  readonly never: () => Promise<never>;
  /** Whether a read or a call is in progress while nothing waits for virtual time. */
  readonly isWorking: () => boolean;
  readonly hangs: () => () => void;
  readonly work: <T>(task: () => Promise<T>) => Promise<T>;
};

function createLifetime(): Lifetime {
  const { promise: died, resolve } = Promise.withResolvers<void>();
  let living = true;
  let busy = 0;
  let hanging = 0;
  return {
    lives: () => living,
    end: () => {
      living = false;
      resolve();
    },
    died,
    never: async () => await new Promise<never>(() => {}),
    isWorking: () => living && busy > 0 && hanging === 0,
    hangs: () => {
      hanging++;
      return () => {
        hanging--;
      };
    },
    work: async (task) => {
      busy++;
      try {
        return await task();
      } finally {
        busy--;
      }
    },
  };
}

function killableRuns({ store: { runs }, appended }: TestEnvironment, lifetime: Lifetime): RunStore {
  return {
    ...killable(runs, lifetime),
    watch: runs.watch,
    append: async (runId, expected, events, summary) => {
      if (!lifetime.lives()) await lifetime.never();
      await runs.append(runId, expected, events, summary);
      if (await appended(events)) lifetime.end();
      if (!lifetime.lives()) await lifetime.never();
    },
  };
}

/** Wraps a port so that a dead process's calls never settle, including those already in progress. */
function killable<T extends object>(port: T, lifetime: Lifetime): T {
  const methods = Object.entries(port).map(([name, method]) => [
    name,
    async (...given: readonly unknown[]) => {
      if (!lifetime.lives()) return await lifetime.never();
      const result = await (method as (...all: readonly unknown[]) => unknown)(...given);
      return lifetime.lives() ? result : await lifetime.never();
    },
  ]);
  return Object.fromEntries(methods) as T;
}

function countedCheck(check: Check, { work }: Lifetime): Check {
  return { ...check, read: async (...given) => await work(async () => await check.read(...given)) };
}

function countedAction(action: Action, { work }: Lifetime): Action {
  const { manualCommand } = action;
  return {
    ...action,
    ...(manualCommand && { manualCommand: async (...given) => await work(async () => await manualCommand(...given)) }),
    preconditions: async (...given) => await work(async () => await action.preconditions(...given)),
    perform: async (...given) => await work(async () => await action.perform(...given)),
    probe: async (...given) => await work(async () => await action.probe(...given)),
  };
}

/** Replaces the services that would use the real machine: pauses take virtual time, connections stay in the process. */
function virtualServices(
  environment: TestEnvironment,
  { own, setting }: Pick<PreparedTest, "own" | "setting">,
  timers: Timers,
  lifetime: Lifetime,
): DiagnosisServices {
  const pause: ActionServices["pause"] = async (milliseconds, { signal }) => {
    const goesOn = lifetime.hangs();
    await Promise.race([wait(milliseconds, timers, signal), lifetime.died]);
    goesOn();
    if (!lifetime.lives()) await lifetime.never();
  };
  const die = async (): Promise<never> => {
    lifetime.end();
    return await lifetime.never();
  };
  const simulations = environment.simulations.map((simulate) => simulate(setting, { environment, die }));
  return {
    ...scriptedServices(own, { environment, pause, die }),
    ...(Object.assign({}, ...simulations.map(({ services }) => services)) as ActionServices),
    ...simulatedDiagnosis(environment, setting, TEST_START, simulations),
    workload: () =>
      environment.cluster.kubernetes &&
      simulatedWorkload(environment.cluster.kubernetes, { send: environment.send, die }),
    pause,
    readAccess: simulatedReadAccess(environment.cluster.ownToken),
    connectPort: async (address) => {
      const reached = environment.cluster.connects(address);
      return { reached, milliseconds: 1, failure: reached ? "" : "nothing listens there (connection refused)" };
    },
  };
}

function servicesOf({ name, snapshots, store, time }: TestEnvironment, setting: ClusterSetting): ActionServices {
  const { backup, prometheus, runs = [] } = setting;
  const at = backup === undefined ? undefined : TEST_START - backup;
  return {
    backups: {
      newest: async () => ({
        found: at === undefined ? undefined : { destination: "nightly", at, intervalMs: 86_400_000 },
        ...(isRecent(at, 86_400_000, time.clock.now()) && { isJobOnTime: true as const }),
        leftOut: [],
      }),
    },
    ...(snapshots === undefined ? {} : { snapshots: createSnapshotTarget(new Map([[name, snapshots]])) }),
    ...(prometheus === undefined ? {} : { prometheus: createScriptedPrometheus(prometheus, time.clock) }),
    ...(snapshots === undefined ? {} : { findLastGood: simulatedLastGood(setting, snapshots, at) }),
    investigations: {
      find: async (wanted, list) => simulatedList(setting, { cluster: wanted, name: list, testStart: TEST_START }),
    },
    runs: {
      of: async function* (wanted, options) {
        yield* createRunHistory(store.runs).of(wanted, options);
        yield* runs.filter((run) => run.runbook === wanted.runbook).map(pastRun);
      },
    },
  };
}

function pastRun(
  { age, outcome, called = [], by }: NonNullable<ClusterSetting["runs"]>[number],
  index: number,
): PastRun {
  const startedAt = TEST_START - age;
  return {
    id: `earlier-${index}`,
    startedBy: by,
    startedAt,
    endedAt: outcome === "open" ? undefined : startedAt,
    outcome: outcome === "open" ? "" : outcome,
    drill: false,
    calls: called.map((action) => ({ action, at: startedAt })),
  };
}
