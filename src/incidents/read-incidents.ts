import { wait, type Clock, type Timers } from "../lib/clock.ts";
import type { AlertStore, ListedRun, RecordStore, RunStore } from "../runs/runner/ports.ts";
import { alertPeriods, mergeAlertPeriods } from "./alert-periods.ts";
import { completeConditions, conditionsDuring } from "./conditions.ts";
import { deriveIncidents, parseIncidentId } from "./derive-incidents.ts";
import { QUIET_MS, type ClusterRecord } from "./find-spans.ts";
import { readEventLog, readHistory, type History } from "./history.ts";
import type { Audience, Incident, IncidentDetails, Incidents } from "./incident.ts";
import { runEntries } from "./run-entries.ts";
import { buildTimeline } from "./timeline.ts";

type IncidentsOptions = {
  readonly store: {
    readonly runs: Pick<RunStore, "list" | "read">;
    readonly alerts: Pick<AlertStore, "list">;
    readonly records: Pick<RecordStore, "get">;
  };
  /** The names of the clusters that `list` covers. */
  readonly clusters: () => readonly string[];
  readonly clock: Clock;
  readonly timers: Timers;
  /** No audience gets log text. */
  readonly hidesLogs?: boolean;
};

type ClusterIncidents = Pick<ClusterRecord, "conditions"> & { readonly incidents: readonly Incident[] };

/** For each cluster. An older run belongs to no incident. */
const MAX_RUNS = 1000;

export function createIncidents(options: IncidentsOptions): Incidents {
  const { store, clusters, clock, hidesLogs = false } = options;
  const read = createClusterReader(options);
  const forAudience = ({ withLogs }: Audience): Audience => ({ withLogs: withLogs && !hidesLogs });
  return {
    list: async (filter) =>
      (
        await read(
          clusters().filter((name) => name === (filter.cluster ?? name)),
          forAudience(filter),
        )
      )
        .flatMap(({ incidents }) => incidents)
        .toSorted((left, right) => right.startedAt - left.startedAt),
    get: async (id, audience) => {
      const named = parseIncidentId(id);
      const cluster = named?.cluster ?? (await readStart(store.runs, id))?.cluster;
      const [found] = await read(cluster === undefined ? [] : [cluster], forAudience(audience));
      const incident = found?.incidents.findLast(({ startedAt, endedAt = clock.now(), runs }) =>
        named === undefined
          ? runs.some((run) => run.id === id)
          : startedAt - QUIET_MS + 1000 < named.at && named.at <= endedAt,
      );
      return found && incident && (await withTimeline(store, incident, found, forAudience(audience)));
    },
    conditions: async (cluster, since) =>
      conditionsDuring(completeConditions(await nextHistory(options, cluster), clock.now()), { from: since }),
  };
}

/** Lets scrapes through first: SQLite is synchronous, so many clusters would be read without a pause. */
async function nextHistory({ store, timers }: IncidentsOptions, cluster: string): Promise<History> {
  await wait(0, timers);
  return await readHistory(store.records, cluster);
}

function createClusterReader(
  options: IncidentsOptions,
): (clusters: readonly string[], audience: Audience) => Promise<readonly ClusterIncidents[]> {
  const { store, clock } = options;
  const dryRuns = new Map<string, boolean>();
  // The summary shows a dry run only once it has reached its end.
  const isReal = async ({ id, summary: { drill, state } }: ListedRun): Promise<boolean> => {
    if (drill || state === "planned") return false;
    if (state !== "resolved" && !dryRuns.has(id))
      dryRuns.set(id, (await readStart(store.runs, id).catch(() => undefined))?.dryRun === true);
    return dryRuns.get(id) !== true;
  };
  return async (clusters, { withLogs }) => {
    const stored = alertPeriods(await store.alerts.list());
    const results: ClusterIncidents[] = [];
    // One at a time, so that fifty clusters do not take every connection from the runs.
    for (const cluster of clusters) {
      const [history, listed] = await Promise.all([
        nextHistory(options, cluster),
        store.runs.list({ cluster, limit: MAX_RUNS }),
      ]);
      const runs: ListedRun[] = [];
      for (const run of listed.toReversed()) if (await isReal(run)) runs.push(run);
      const conditions = completeConditions(history, clock.now());
      const alerts = mergeAlertPeriods(history.alerts, stored.get(cluster));
      const incidents = deriveIncidents(cluster, { problems: history.problems, conditions, alerts, runs }, clock.now());
      results.push({
        conditions,
        incidents: withLogs ? incidents : incidents.map((each) => ({ ...each, cause: undefined })),
      });
    }
    return results;
  };
}

async function readStart(
  runs: Pick<RunStore, "read">,
  id: string,
): Promise<{ readonly cluster: string; readonly dryRun?: boolean } | undefined> {
  const [first] = await runs.read(id);
  return first?.event.type === "RunStarted" ? first.event : undefined;
}

async function withTimeline(
  store: IncidentsOptions["store"],
  incident: Incident,
  { incidents, conditions }: ClusterIncidents,
  { withLogs }: Audience,
): Promise<IncidentDetails> {
  const { events } = await readEventLog(store.records, incident.cluster);
  const ofRuns = await Promise.all(
    incident.runs.map(async ({ id }) =>
      runEntries(
        id,
        (await store.runs.read(id)).map(({ event }) => event),
      ),
    ),
  );
  const timeline = buildTimeline(incident, {
    events: events.filter(({ kind }) => withLogs || (kind !== "log" && kind !== "write")),
    conditions,
    ofRuns: ofRuns.flat(),
    previousEnd: incidents.findLast(({ endedAt = Infinity }) => endedAt < incident.startedAt)?.endedAt ?? 0,
  });
  return { ...incident, timeline };
}
