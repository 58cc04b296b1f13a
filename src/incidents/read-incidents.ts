import { alertPeriods } from "./alert-periods.ts";
import { ClusterReader, readStart, type ClusterIncidents, type ClusterReaderOptions } from "./cluster-reader.ts";
import { conditionsDuring } from "./conditions.ts";
import { parseIncidentId } from "./derive-incidents.ts";
import { QUIET_MS } from "./find-spans.ts";
import { readEventLog } from "./history.ts";
import type { Audience, Incident, IncidentDetails, Incidents } from "./incident.ts";
import { runEntries } from "./run-entries.ts";
import { buildTimeline } from "./timeline.ts";

type IncidentsOptions = ClusterReaderOptions & {
  /** The names of the clusters that `list` covers. */
  readonly clusters: () => readonly string[];
  /** No audience gets log text. */
  readonly hidesLogs?: boolean;
};

type Found = Pick<ClusterIncidents, "conditions" | "incidents">;

export function createIncidents(options: IncidentsOptions): Incidents {
  const { store, clusters, clock, hidesLogs = false } = options;
  const reader = new ClusterReader(options);
  const forAudience = ({ withLogs }: Audience): Audience => ({ withLogs: withLogs && !hidesLogs });
  const read = async (names: readonly string[], { withLogs }: Audience): Promise<readonly Found[]> => {
    reader.keepOnly(clusters());
    const alerts = alertPeriods(await store.alerts.list());
    // One at a time, so that fifty clusters do not take every connection from the runs.
    return await Array.fromAsync(names, async (name) => {
      const { conditions, incidents, withoutLogs } = await reader.incidents(name, alerts.get(name));
      return { conditions, incidents: withLogs ? incidents : withoutLogs };
    });
  };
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
    conditions: async (cluster, since) => conditionsDuring(await reader.conditions(cluster), { from: since }),
  };
}

async function withTimeline(
  store: IncidentsOptions["store"],
  incident: Incident,
  { incidents, conditions }: Found,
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
