import type { Timers } from "./clock.ts";

/** One iteration of background work. It resolves to the pause before the next, in milliseconds, and never throws. */
type Iteration = (stopped: AbortSignal) => Promise<number>;

/** Background work that repeats at its own interval. Iterations never overlap. */
export type PeriodicTask = {
  /** A second call does nothing, and neither does one after `stop`. */
  readonly start: () => void;
  /** Skips the current pause, or the one after the current iteration. */
  readonly trigger: () => void;
  /** Aborts the current iteration and waits for it. */
  readonly stop: () => Promise<void>;
};

/** Schedules every read that repeats in the background. Without `firstAfterMs`, `start` itself begins the first iteration. */
export function createPeriodicTask(iteration: Iteration, timers: Timers, firstAfterMs?: number): PeriodicTask {
  const stopping = new AbortController();
  let isStarted = false;
  let isTriggered = false;
  let cancelPause: (() => void) | undefined;
  let running = Promise.resolve();

  const runIteration = (): void => {
    cancelPause = undefined;
    isTriggered = false;
    if (!stopping.signal.aborted) running = iteration(stopping.signal).then(pause);
  };
  const pause = (milliseconds: number): void => {
    if (!stopping.signal.aborted) cancelPause = timers.after(isTriggered ? 0 : milliseconds, runIteration);
  };
  return {
    start: () => {
      if (isStarted) return;
      isStarted = true;
      if (firstAfterMs === undefined) runIteration();
      else pause(firstAfterMs);
    },
    trigger: () => {
      isTriggered = true;
      if (cancelPause === undefined) return;
      cancelPause();
      runIteration();
    },
    stop: async () => {
      stopping.abort();
      cancelPause?.();
      await running;
    },
  };
}
