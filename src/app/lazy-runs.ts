import { cacheFirstSuccess } from "../lib/cache.ts";
import { toFailure } from "../lib/failure.ts";
import type { Logger } from "../lib/logger.ts";
import type { AlertStore, RunService } from "../runs/runner/ports.ts";
import type { RunningService } from "../runs/runner/run-service.ts";
import type { MonitoringContext } from "./monitoring.ts";

/** The run engine with all actions. It takes about 15 MB, so it is loaded only when it is needed. */
export type LazyRunService = {
  /** Loads the engine, for reading runs. */
  readonly load: () => Promise<RunningService>;
  /** Loads the engine and executes open runs from then on. */
  readonly begin: () => Promise<RunningService>;
  /** Calls `begin` if the store has an open run, from whichever process. */
  readonly beginIfOpen: () => Promise<void>;
  /** Passes an alert group's new status to its open runs. */
  readonly noteAlert: RunningService["noteAlert"];
  readonly stop: () => Promise<void>;
};

/** `holder` is the name of this process in the store. */
export function createLazyRunService(context: MonitoringContext, holder: string): LazyRunService {
  const { store, logger } = context;
  let isLoaded = false;
  let isBegun = false;
  const load = cacheFirstSuccess(async () => {
    const runs = await loadRuns(context, holder);
    isLoaded = true;
    return runs;
  });
  const begin = cacheFirstSuccess(async () => {
    const runs = await load();
    isBegun = true;
    await runs.begin();
    await syncAlertStatus({ runs, alerts: store.store.alerts, logger });
    return runs;
  });
  const isAnyOpen = async (): Promise<boolean> => (await store.store.runs.list({ open: true, limit: 1 })).length > 0;
  return {
    load,
    begin,
    beginIfOpen: async () => {
      // The store subsystem reports a failing store, and this is called again.
      if (!isBegun && (await isAnyOpen().catch(() => false))) await begin();
    },
    noteAlert: async (group, status) => {
      if (isBegun || (await isAnyOpen())) await (await load()).noteAlert(group, status);
    },
    stop: async () => {
      if (isLoaded) await (await load()).stop();
      else await withdrawHeartbeat(context, holder);
    },
  };
}

/** Withdraws the heartbeat that the store subsystem writes. A loaded engine does that itself when it stops. */
async function withdrawHeartbeat({ store, logger }: MonitoringContext, holder: string): Promise<void> {
  try {
    await store.store.holders.leave(holder);
  } catch (error) {
    logger.warn("cannot tell the store that this instance is stopping", { why: toFailure(error).message });
  }
}

async function loadRuns({ config, env, logger, reloadable, ...context }: MonitoringContext, holder: string) {
  const { openRuns } = await import("./core.ts");
  return openRuns(
    {
      config,
      env,
      catalog: reloadable.runbooks.current,
      files: reloadable.runbooks,
      current: reloadable.config.current,
      logger,
      observeRuns: (await context.runMetrics()).observer,
      watches: context.watches.all,
      holder,
    },
    { store: context.store.store, clusters: context.clusters.byName, diagnosis: context.diagnosis },
  );
}

type AlertSyncDependencies = {
  readonly runs: Pick<RunService, "list" | "noteAlert">;
  readonly alerts: Pick<AlertStore, "get">;
  readonly logger: Logger;
};

const MAX_OPEN_RUNS = 10_000;

/**
 * Passes each open run the current status of its alert. A process may have died after it stored Alertmanager's
 * notification and before it notified the run.
 */
export async function syncAlertStatus({ runs, alerts, logger }: AlertSyncDependencies): Promise<void> {
  try {
    for (const { run } of await runs.list({ open: true, limit: MAX_OPEN_RUNS })) {
      const { alertGroup } = run.origin;
      const group = alertGroup === undefined ? undefined : await alerts.get(alertGroup);
      if (group !== undefined && group.status !== run.alert) await runs.noteAlert(group.key, group.status);
    }
  } catch (error) {
    logger.error("cannot tell open runs what became of their alerts", { why: toFailure(error).message });
  }
}
