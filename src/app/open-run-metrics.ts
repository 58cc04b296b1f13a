import type { Logger } from "../lib/logger.ts";
import { REFUSALS } from "../runs/engine/commands.ts";
import { createRunMetrics, type RunMetrics } from "../runs/metrics/run-metrics.ts";
import type { Reloadable } from "./reload.ts";
import { systemClock, systemTimers } from "./system.ts";

export function openRunMetrics({ config, runbooks }: Reloadable, logger: Logger): RunMetrics {
  return createRunMetrics({
    clusters: () => config.current().clusters.map(({ name }) => name),
    drills: () =>
      [...runbooks.current().values()].map(({ runbook: { id, drillEvery } }) => ({
        runbook: id,
        drillEveryMs: drillEvery,
      })),
    reasons: [...REFUSALS, "secret"],
    clock: systemClock,
    timers: systemTimers,
    logger,
  });
}
