import type { ActionServices, LookAtCluster } from "../actions/services.ts";
import type { Config } from "../config/schema.ts";
import { DIAGNOSIS_NATIVE, type Diagnosis } from "../diagnosis/diagnosis.ts";
import type { Judgement } from "../diagnosis/judge.ts";
import { lookUntilDecided, SECOND_LOOK_AFTER_MS } from "../diagnosis/look-again.ts";
import type { DiagnosisStore } from "../diagnosis/stored-memory.ts";
import { createReads } from "../exporter/cluster-reads.ts";
import { wait, type Clock } from "../lib/clock.ts";
import { silentLogger } from "../lib/logger.ts";
import type { ClusterIdentity, IdentityMemory } from "../vault/cluster.ts";
import type { Reader } from "../vault/kept-answers.ts";
import { briefly, openDiagnosis, type DiagnosisOptions } from "./open-diagnosis.ts";
import { systemClock, systemTimers } from "./system.ts";
import { peekStore, viewUnopened } from "./view-store.ts";

/** Gives each call 2 s. It must be short, because people ask exactly when a node hangs. */
const LOOK_MS = 3600;

/** Diagnoses a cluster outside a scrape: for runbooks, the terminal, Slack and the web pages. */
export function createLookAtCluster(
  diagnosis: Diagnosis,
  clock: Clock,
  timeoutMs = LOOK_MS,
  reader: Reader = "view",
): LookAtCluster {
  return async (cluster, { signal }) =>
    await diagnosis.look(createReads(cluster, { clock, signal, timeoutMs, reader, native: DIAGNOSIS_NATIVE }));
}

/** What checks and actions use of a diagnosis. Gates, probes, goals and guards NEVER get a kept answer. */
export function diagnosisServices(
  diagnosis: Diagnosis,
  clock: Clock,
): ActionServices & { readonly diagnose: LookAtCluster } {
  const { lastProgress, lastLayout, lastProduct, lastServed } = diagnosis;
  return {
    diagnose: createLookAtCluster(diagnosis, clock, LOOK_MS, "fresh"),
    lastProgress,
    lastLayout,
    lastProduct,
    lastServed,
  };
}

type TerminalDiagnosis = {
  /** The cluster ids known to the store. New ones are kept in memory only. */
  readonly identityMemory: IdentityMemory;
  /** Looks again if one look cannot decide and the store holds no earlier one. */
  readonly look: LookAtCluster;
  /** Starts from no memory, and looks until every PKI mount and token has been read. */
  readonly readAnew: LookAtCluster;
};

/** Gives each call 3 s, so that a node behind a slow link does not count as silent. */
const TERMINAL_LOOK_MS = 5500;

/**
 * The diagnosis of `status` and `doctor`. It continues from what the server has stored, never writes to the store, and
 * works without one.
 */
export function createTerminalDiagnosis(
  config: Config,
  env: DiagnosisOptions["env"],
  askKeys?: DiagnosisOptions["askKeys"],
): TerminalDiagnosis {
  const { identityMemory, list } = peekClusters(config, env);
  const options = { env, logger: silentLogger };
  const view = viewUnopened(config.store, options);
  const open = (memories: Pick<DiagnosisStore, "list">) =>
    openDiagnosis({ ...options, config: () => config, memories, view, askKeys });
  const lookOnce = createLookAtCluster(open({ list }).forStatus, systemClock, TERMINAL_LOOK_MS);
  return {
    identityMemory,
    look: async (cluster, call) =>
      await lookUntilDecided(async () => await lookOnce(cluster, call), {
        ...call,
        clock: systemClock,
        timers: systemTimers,
      }),
    readAnew: async (cluster, call) => {
      const look = createLookAtCluster(open({ list: async () => [] }).forRuns, systemClock, TERMINAL_LOOK_MS);
      for (let before = Infinity; ;) {
        const judgement = await look(cluster, call);
        const left = judgement.clients?.dependencies?.filter(({ triedAt }) => triedAt === undefined).length ?? 0;
        if (left === 0 || left >= before) return judgement;
        before = left;
      }
    },
  };
}

type PeekedClusters = Pick<TerminalDiagnosis, "identityMemory"> &
  Pick<DiagnosisStore, "list"> & {
    /** Resolves when `identityMemory` has what the store knows, or the store has not answered in time. */
    readonly recalled: Promise<void>;
  };

/** Begins to read the store at once, so that it is done when the nodes have answered. */
export function peekClusters(
  { store, clusters }: Pick<Config, "store" | "clusters">,
  env: DiagnosisOptions["env"],
): PeekedClusters {
  const identities = new Map<string, ClusterIdentity>();
  const peek: DiagnosisStore["list"] = async () => {
    const seen = await peekStore(
      store,
      clusters.map(({ name }) => name),
      { env, logger: silentLogger },
    );
    for (const [name, identity] of seen.identities) if (identity !== undefined) identities.set(name, identity);
    return seen.memories;
  };
  const unused = [peek()];
  return {
    identityMemory: {
      load: (name) => identities.get(name),
      save: (name, identity) => void identities.set(name, identity),
    },
    recalled: briefly(Promise.all(unused)),
    list: async () => await (unused.pop() ?? peek()),
  };
}

export function twiceIf(isUndecided: (first: Judgement) => boolean, look: LookAtCluster): LookAtCluster {
  return async (cluster, options) => {
    const first = await look(cluster, options);
    if (!isUndecided(first)) return first;
    await wait(SECOND_LOOK_AFTER_MS, systemTimers, options.signal);
    return await look(cluster, options);
  };
}
