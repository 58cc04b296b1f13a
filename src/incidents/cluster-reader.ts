import { wait, type Clock, type Timers, type Timestamp } from "../lib/clock.ts";
import type { AlertStore, ListedRun, RecordStore, RunStore } from "../runs/runner/ports.ts";
import { mergeAlertPeriods } from "./alert-periods.ts";
import { completeConditions, watchedUntil } from "./conditions.ts";
import { deriveIncidents } from "./derive-incidents.ts";
import type { HasPassed } from "./find-spans.ts";
import { parseHistory, readStoredHistory, type History, type RecordedAlert } from "./history.ts";
import type { ConditionPeriod, Incident } from "./incident.ts";

export type ClusterReaderOptions = {
  readonly store: {
    readonly runs: Pick<RunStore, "list" | "read">;
    readonly alerts: Pick<AlertStore, "list">;
    readonly records: Pick<RecordStore, "get" | "list">;
  };
  readonly clock: Clock;
  readonly timers: Timers;
};

/** A cluster's conditions over all time, and its incidents, oldest first. */
export type ClusterIncidents = {
  readonly conditions: readonly ConditionPeriod[];
  /** The time of the last poll, if the cluster is not watched any more. */
  readonly watchedUntil: Timestamp | undefined;
  readonly incidents: readonly Incident[];
  readonly withoutLogs: readonly Incident[];
};

type CachedHistory = Pick<History, "problems" | "alerts" | "maintenance"> & {
  readonly text: string | undefined;
  readonly watchedUntil: Timestamp | undefined;
  readonly conditions: readonly ConditionPeriod[];
};

/** `key` changes when the cluster's runs or stored alerts change. */
type CachedIncidents = ClusterIncidents & {
  readonly history: CachedHistory;
  readonly key: string;
  readonly derivedAt: Timestamp;
  readonly expiresAt: Timestamp;
};

/** The number of runs that are read for each cluster. Older runs belong to no incident. */
const MAX_RUNS = 1000;

/** Cached incidents expire after this time, because the cache key does not change when an old run is pruned. */
const MAX_AGE_MS = 10 * 60_000;

/**
 * Caches a cluster's incidents until its history, runs or alerts change, or until the passing of time changes the
 * result.
 */
export class ClusterReader {
  readonly #options: ClusterReaderOptions;
  readonly #histories = new Map<string, CachedHistory>();
  readonly #due = new Map<string, Promise<CachedHistory>>();
  readonly #incidents = new Map<string, CachedIncidents>();
  readonly #dryRuns = new Map<string, boolean>();

  constructor(options: ClusterReaderOptions) {
    this.#options = options;
  }

  async conditions(cluster: string): Promise<readonly ConditionPeriod[]> {
    return (await this.#history(cluster)).conditions;
  }

  async maintenance(cluster: string): Promise<History["maintenance"]> {
    return (await this.#history(cluster)).maintenance;
  }

  /** `alerts` are those that the store has for this cluster. */
  async incidents(cluster: string, alerts: readonly RecordedAlert[] = []): Promise<ClusterIncidents> {
    const { store, clock } = this.#options;
    const history = await this.#history(cluster);
    // A finished run does not change, so the cache key needs only the newest run and the open runs.
    const newest = await store.runs.list({ cluster, limit: 1 });
    const key = JSON.stringify([newest, await store.runs.list({ cluster, open: true, limit: MAX_RUNS }), alerts]);
    const cached = this.#incidents.get(cluster);
    const now = clock.now();
    if (cached?.history === history && cached.key === key && cached.derivedAt <= now && now < cached.expiresAt)
      return cached;
    const derived = { ...(await this.#derive(cluster, history, alerts, now)), history, key, derivedAt: now };
    this.#incidents.set(cluster, derived);
    return derived;
  }

  /** Drops all other clusters from the caches. A link can name any cluster, and a reload can remove one. */
  keepOnly(clusters: readonly string[]): void {
    for (const cache of [this.#histories, this.#incidents])
      for (const cluster of cache.keys()) if (!clusters.includes(cluster)) cache.delete(cluster);
  }

  /** The result expires at the earliest future time that the derivation passed to `hasPassed`. */
  async #derive(
    cluster: string,
    history: CachedHistory,
    stored: readonly RecordedAlert[],
    now: Timestamp,
  ): Promise<ClusterIncidents & Pick<CachedIncidents, "expiresAt">> {
    const { problems, conditions, alerts: recorded } = history;
    const record = {
      problems,
      conditions,
      alerts: mergeAlertPeriods(recorded, stored),
      runs: await this.#runs(cluster),
    };
    let expiresAt = now + MAX_AGE_MS;
    const hasPassed: HasPassed = (at) => {
      if (at > now) expiresAt = Math.min(expiresAt, at);
      return at <= now;
    };
    const incidents = deriveIncidents(cluster, record, hasPassed);
    return {
      conditions,
      watchedUntil: history.watchedUntil,
      incidents,
      withoutLogs: incidents.map(withoutCauses),
      expiresAt,
    };
  }

  /**
   * Yields to the event loop before it reads, so that scrapes are served: SQLite is synchronous, and reading many
   * clusters would otherwise block them. Callers that arrive during that pause share the read.
   */
  async #history(cluster: string): Promise<CachedHistory> {
    const due =
      this.#due.get(cluster) ??
      wait(0, this.#options.timers).then(async () => {
        this.#due.delete(cluster);
        return await this.#readHistory(cluster);
      });
    this.#due.set(cluster, due);
    return await due;
  }

  async #readHistory(cluster: string): Promise<CachedHistory> {
    const { store, clock } = this.#options;
    const stored = await readStoredHistory(store.records, cluster);
    const now = clock.now();
    const source = { text: stored.text, watchedUntil: watchedUntil(stored.seenAt, now) };
    const cached = this.#histories.get(cluster);
    if (cached !== undefined && cached.text === source.text && cached.watchedUntil === source.watchedUntil)
      return cached;
    const parsed = parseHistory(stored);
    const history = { ...parsed, ...source, conditions: completeConditions(parsed, now) };
    this.#histories.set(cluster, history);
    return history;
  }

  /** Oldest first, without drills and dry runs. */
  async #runs(cluster: string): Promise<readonly ListedRun[]> {
    const runs: ListedRun[] = [];
    const listed = await this.#options.store.runs.list({ cluster, limit: MAX_RUNS });
    for (const run of listed.toReversed()) if (await this.#isReal(run)) runs.push(run);
    return runs;
  }

  /**
   * False for drills and dry runs. A run's summary reveals a dry run only after it has ended, so the first event is
   * read.
   */
  async #isReal({ id, summary: { drill, state } }: ListedRun): Promise<boolean> {
    if (drill || state === "planned") return false;
    if (state !== "resolved" && !this.#dryRuns.has(id))
      this.#dryRuns.set(id, (await readStart(this.#options.store.runs, id).catch(() => undefined))?.dryRun === true);
    return this.#dryRuns.get(id) !== true;
  }
}

function withoutCauses(incident: Incident): Incident {
  if (incident.problems.every(({ cause }) => cause === undefined)) return incident;
  const problems = incident.problems.map((problem) => ({ ...problem, cause: undefined }));
  return { ...incident, cause: undefined, problems };
}

export async function readStart(
  runs: Pick<RunStore, "read">,
  id: string,
): Promise<{ readonly cluster: string; readonly dryRun?: boolean } | undefined> {
  const [first] = await runs.read(id);
  return first?.event.type === "RunStarted" ? first.event : undefined;
}
