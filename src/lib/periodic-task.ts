import type { Timers } from "./clock.ts";

/** One turn of background work. It resolves to the pause before the next turn, in milliseconds, and never throws. */
type Turn = (stopped: AbortSignal) => Promise<number>;

/** Background work that repeats at its own interval. Iterations never overlap. */
export type PeriodicTask = {
  /** A second call does nothing, and neither does one after `stop`. */
  readonly start: () => void;
  /** Skips the current pause, or the one after the current turn. */
  readonly trigger: () => void;
  /** Aborts the current turn and waits for it. */
  readonly stop: () => Promise<void>;
};

/** Schedules every read that repeats in the background. Without `firstAfterMs`, `start` itself begins the first turn. */
export function createPeriodicTask(turn: Turn, timers: Timers, firstAfterMs?: number): PeriodicTask {
  const stopping = new AbortController();
  let isStarted = false;
  let isTriggered = false;
  let cancelPause: (() => void) | undefined;
  let underWay = Promise.resolve();

  const begin = (): void => {
    cancelPause = undefined;
    isTriggered = false;
    if (!stopping.signal.aborted) underWay = turn(stopping.signal).then(pause);
  };
  const pause = (milliseconds: number): void => {
    if (!stopping.signal.aborted) cancelPause = timers.after(isTriggered ? 0 : milliseconds, begin);
  };
  return {
    start: () => {
      if (isStarted) return;
      isStarted = true;
      if (firstAfterMs === undefined) begin();
      else pause(firstAfterMs);
    },
    trigger: () => {
      isTriggered = true;
      if (cancelPause === undefined) return;
      cancelPause();
      begin();
    },
    stop: async () => {
      stopping.abort();
      cancelPause?.();
      await underWay;
    },
  };
}
