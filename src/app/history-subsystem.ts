import type { Evaluation } from "../diagnosis/evaluation/evaluation.ts";
import { wait } from "../lib/clock.ts";
import { finishesInTime } from "../lib/deadline.ts";
import { toFailure } from "../lib/failure.ts";
import { createPeriodicTask } from "../lib/periodic-task.ts";
import { timeoutSignal } from "../lib/running-time.ts";
import type { MonitoringContext } from "./monitoring.ts";
import type { Subsystem } from "./subsystems.ts";
import { systemClock, systemTimers } from "./system.ts";

/**
 * The delay before recording, so that the scrape is served first and the polls of several clusters are recorded
 * together.
 */
const COLLECT_MS = 1000;
/** The pause while there is nothing to record. A new poll ends the pause early. */
const IDLE_MS = 3_600_000;
const STOP_MS = 1000;

/** Records what this process's polls find, for the incidents. It makes no poll of its own. */
export function historySubsystem({ config, store, diagnosis, logger }: MonitoringContext): Subsystem {
  const newest = new Map<string, Evaluation>();
  let wake = (): void => {};
  const unsubscribe = diagnosis.subscribe((evaluation) => {
    if (evaluation.at >= (newest.get(evaluation.cluster)?.at ?? 0)) newest.set(evaluation.cluster, evaluation);
    wake();
  });
  let stop: (() => Promise<void>) | undefined;
  // The store reports its own failures.
  const log = (error: unknown): void =>
    logger.debug("the clusters' history is not stored yet", { why: toFailure(error).message });
  return {
    name: "history",
    start: async () => {
      const { HistoryRecorder } = await import("../incidents/recording/recorder.ts");
      const pruneAfterMs = config.store.pruneAfter;
      const recorder = new HistoryRecorder({
        store: store.store,
        pruneAfterMs,
        clock: systemClock,
        timers: systemTimers,
      });
      const record = async (isFinal: boolean): Promise<void> => {
        const evaluations = [...newest.values()];
        newest.clear();
        await recorder.record(evaluations, { isFinal }).catch(log);
      };
      const task = createPeriodicTask(async (stopped) => {
        if (newest.size === 0) return IDLE_MS;
        await wait(COLLECT_MS, systemTimers, stopped);
        await record(false);
        return 0;
      }, systemTimers);
      wake = task.trigger;
      task.start();
      stop = async () => {
        const flushed = task.stop().then(async () => await record(true));
        const released = flushed.then(async () => await recorder.release().catch(log));
        await finishesInTime(released, { signal: timeoutSignal(STOP_MS) });
      };
    },
    stop: async () => {
      unsubscribe();
      await stop?.();
    },
  };
}
