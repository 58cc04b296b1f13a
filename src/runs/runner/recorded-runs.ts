import type { RecordedRun } from "../../diagnosis/advice/recorded-run.ts";
import type { Timestamp } from "../../lib/clock.ts";
import type { CachedRun, Runs } from "./read-recorded-run.ts";

/** The limit applies separately to a cluster's open runs and to its finished runs. */
const MAX_RUNS = 200;

/**
 * Returns a reader for a cluster's runs that are open, or ended after `since`. It reads only new events from the store.
 */
export function createRecordedRuns(): (
  store: Runs,
  cluster: string,
  since: Timestamp,
) => Promise<readonly RecordedRun[]> {
  const byCluster = new Map<string, ReadonlyMap<string, CachedRun>>();
  return async (store, cluster, since) => {
    // List the open runs first, so that a run that ends between the two queries is in both lists instead of neither.
    const open = await store.list({ cluster, open: true, limit: MAX_RUNS });
    const finished = since === Infinity ? [] : await store.list({ cluster, open: false, limit: MAX_RUNS });
    const known = new Map<string, CachedRun>();
    for (const listed of [...open, ...finished]) {
      const { id, version, summary } = listed;
      if ((summary.finishedAt ?? Infinity) < since) continue;
      // Replaying needs the engine, which a process without runs does not load.
      const { readRun } = await import("./read-recorded-run.ts");
      const before = byCluster.get(cluster)?.get(id);
      known.set(id, before?.version === version ? before : await readRun(store, listed, before?.history));
    }
    byCluster.set(cluster, known);
    return [...known.values()].flatMap(({ run }) => run ?? []);
  };
}
