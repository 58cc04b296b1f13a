import type { LoadedRun, RunStore } from "./ports.ts";

/** Finds the open runs that were started from an alert group. */
type AlertRuns = { readonly of: (group: string) => Promise<readonly string[]> };

/** `load` leaves out runs that cannot be read. */
type AlertRunsDeps = {
  readonly store: Pick<RunStore, "list">;
  readonly load: (ids: readonly string[]) => Promise<readonly LoadedRun[]>;
};

/** Upper limit for listing open runs. */
const MAX_OPEN_RUNS = 10_000;

/** Caches each run's group, which never changes, because hundreds of alerts may arrive in a minute. */
export function createAlertRuns({ store, load }: AlertRunsDeps): AlertRuns {
  let known = new Map<string, string | undefined>();
  return {
    of: async (group) => {
      const open = (await store.list({ open: true, limit: MAX_OPEN_RUNS })).map(({ id }) => id);
      const loaded = await load(open.filter((id) => !known.has(id)));
      const all = new Map([...known, ...loaded.map(({ run }) => [run.id, run.origin.alertGroup] as const)]);
      // Finished runs are dropped; unreadable ones are retried next time.
      known = new Map(open.flatMap((id) => (all.has(id) ? [[id, all.get(id)] as const] : [])));
      return open.filter((id) => known.get(id) === group);
    },
  };
}
