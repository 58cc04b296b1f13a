import type { ActionServices, PollCluster } from "../actions/services.ts";
import type { BackupWatch } from "../backup/watch.ts";
import { storedName } from "../config/environment.ts";
import type { Config } from "../config/schema.ts";
import { DIAGNOSIS_NATIVE, type Diagnosis } from "../diagnosis/diagnosis.ts";
import type { Evaluation } from "../diagnosis/evaluation/evaluate.ts";
import { pollUntilDecided, SECOND_POLL_AFTER_MS } from "../diagnosis/poll-until-decided.ts";
import type { DiagnosisStore } from "../diagnosis/stored-memory.ts";
import { buildFinalNodes } from "../diagnosis/views/final-nodes.ts";
import { createReads } from "../exporter/cluster-reads.ts";
import { wait, type Clock } from "../lib/clock.ts";
import { silentLogger } from "../lib/logger.ts";
import type { ClusterIdentity, IdentityMemory, VaultCluster } from "../vault/cluster.ts";
import type { ReaderKind } from "../vault/response-cache.ts";
import { waitBriefly, openDiagnosis, type Diagnoses, type DiagnosisOptions } from "./open-diagnosis.ts";
import { systemClock, systemTimers } from "./system.ts";
import { usesStore } from "./uses-store.ts";
import { peekStore, viewUnopened } from "./view-store.ts";

/** Gives each call 2 s. It must be short, because people ask exactly when a node hangs. */
const POLL_TIMEOUT_MS = 3600;

/** Diagnoses a cluster outside a scrape: for runbooks, the terminal, Slack and the web pages. */
export function createPollCluster(
  diagnosis: Diagnosis,
  clock: Clock,
  timeoutMs = POLL_TIMEOUT_MS,
  reader: ReaderKind = "view",
): PollCluster {
  return async (cluster, { signal }) =>
    await diagnosis.poll(createReads(cluster, { clock, signal, timeoutMs, reader, native: DIAGNOSIS_NATIVE }));
}

export type DiagnosisServices = ActionServices & Required<Pick<ActionServices, "diagnose" | "readNodes">>;

/** The diagnosis as a service for checks and actions. Gates, probes, goals and guards NEVER get a cached response. */
export function diagnosisServices(diagnosis: Diagnosis, clock: Clock): DiagnosisServices {
  const { thresholds, lastProgress, lastLayout, lastProduct, lastServed } = diagnosis;
  const diagnose = createPollCluster(diagnosis, clock, POLL_TIMEOUT_MS, "fresh");
  return {
    diagnose,
    readNodes: async (cluster, options) => buildFinalNodes(await diagnose(cluster, options)),
    thresholds,
    lastProgress,
    lastLayout,
    lastProduct,
    lastServed,
  };
}

type TerminalDiagnosis = Pick<Diagnoses, "features"> & {
  /** The cluster ids known to the store. New ones are kept in memory only. */
  readonly identityMemory: IdentityMemory;
  /** Polls again if one observation is inconclusive and the store has no earlier one. */
  readonly poll: PollCluster;
  readonly readAnew: PollCluster;
};

/** Gives each call 3 s, so that a node behind a slow link does not count as unreachable. */
const TERMINAL_POLL_TIMEOUT_MS = 5500;

/**
 * The diagnosis of `status` and `doctor`. It continues from what the server has stored, never writes to the store, and
 * works without one.
 */
export function createTerminalDiagnosis(config: Config, env: DiagnosisOptions["env"]): TerminalDiagnosis {
  const { identityMemory, list } = peekClusters(config, env);
  const options = { env, logger: silentLogger };
  const view = viewUnopened(config.store, options);
  const { listings, listIfDue } = createOwnListings(config, env);
  const { forStatus, features } = openDiagnosis({
    ...options,
    config: () => config,
    memories: { list },
    view,
    listings,
  });
  const pollOnce = createPollCluster(forStatus, systemClock, TERMINAL_POLL_TIMEOUT_MS);
  return {
    identityMemory,
    features,
    poll: async (cluster, call) => {
      await listIfDue(cluster);
      return await pollUntilDecided(async () => await pollOnce(cluster, call), {
        ...call,
        clock: systemClock,
        timers: systemTimers,
      });
    },
    readAnew: createReadAnew({ ...options, config: () => config, view }),
  };
}

/** `status --watch` lists again after this time, as the server does by default. */
const LIST_EVERY_MS = 300_000;

/** The server hands its listings of the backups over through the store. Without one, a terminal lists them itself. */
function createOwnListings(config: Config, env: DiagnosisOptions["env"]) {
  const listings = new Map<string, readonly BackupWatch[]>();
  const listedAt = new Map<string, number>();
  const listIfDue = async (cluster: VaultCluster): Promise<void> => {
    const backups = config.clusters.find(({ name }) => name === cluster.name)?.backups ?? [];
    const isDue = systemClock.now() - (listedAt.get(cluster.name) ?? 0) >= LIST_EVERY_MS;
    if (backups.length === 0 || !isDue || usesStore({ config })) return;
    listedAt.set(cluster.name, systemClock.now());
    const { listOnce } = await import("./list-backups.ts");
    listings.set(cluster.name, await Promise.all(backups.map(async (backup) => await listOnce(cluster, backup, env))));
  };
  return { listings, listIfDue };
}

/** Ignores stored state and cached responses, and polls until every PKI mount and token has been read. */
export function createReadAnew(options: Omit<DiagnosisOptions, "memories">): PollCluster {
  return async (cluster, call) => {
    const { forRuns } = openDiagnosis({ ...options, memories: { list: async () => [] } });
    const poll = createPollCluster(forRuns, systemClock, TERMINAL_POLL_TIMEOUT_MS);
    // A list must not make the canaries log in, nor read a secret's metadata twice.
    const clients = cluster.clients && { ...cluster.clients, canaries: [], settings: undefined };
    for (let before = Infinity; ;) {
      const evaluation = await poll({ ...cluster, clients, responseCache: undefined }, call);
      const left = evaluation.clients?.dependencies?.filter(({ triedAt }) => triedAt === undefined).length ?? 0;
      if (left === 0 || left >= before) return evaluation;
      before = left;
    }
  };
}

type PeekedClusters = Pick<TerminalDiagnosis, "identityMemory"> &
  Pick<DiagnosisStore, "list"> & {
    /** Resolves when `identityMemory` has loaded the stored cluster ids, or when reading the store has timed out. */
    readonly recalled: Promise<void>;
  };

/** Starts reading the store at once, so that the read has finished by the time the nodes have responded. */
export function peekClusters(
  config: Pick<Config, "store" | "clusters" | "isImplicit">,
  env: DiagnosisOptions["env"],
): PeekedClusters {
  const names = new Map(config.clusters.map(({ name }) => [storedName(config, name), name]));
  const nameOf = (stored: string): string => names.get(stored) ?? stored;
  const identities = new Map<string, ClusterIdentity>();
  const peek: DiagnosisStore["list"] = async () => {
    const seen = await peekStore(config.store, [...names.keys()], { env, logger: silentLogger });
    for (const [name, identity] of seen.identities) if (identity !== undefined) identities.set(nameOf(name), identity);
    return seen.memories.map(({ cluster, memory }) => ({ cluster: nameOf(cluster), memory }));
  };
  const unused = [peek()];
  return {
    identityMemory: {
      load: (name) => identities.get(name),
      save: (name, identity) => void identities.set(name, identity),
    },
    recalled: waitBriefly(Promise.all(unused)),
    list: async () => await (unused.pop() ?? peek()),
  };
}

export function pollTwiceIf(isUndecided: (first: Evaluation) => boolean, poll: PollCluster): PollCluster {
  return async (cluster, options) => {
    const first = await poll(cluster, options);
    if (!isUndecided(first)) return first;
    await wait(SECOND_POLL_AFTER_MS, systemTimers, options.signal);
    return await poll(cluster, options);
  };
}
