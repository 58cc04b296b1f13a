import type { Clock, Timers, Timestamp } from "../../lib/clock.ts";

/** A clock that only advances manually. */
export type VirtualTime = {
  readonly clock: Clock;
  readonly timers: Timers;
  /** Moves to the next timer that is due by `until` and fires it. Returns false, without moving, if there is none. */
  readonly jump: (until?: Timestamp) => boolean;
  /** Moves the clock without firing timers. */
  readonly pass: (milliseconds: number) => void;
};

type PendingTimer = { readonly at: Timestamp; readonly order: number; readonly callback: () => void };

export function createVirtualTime(start: Timestamp): VirtualTime {
  let now = start;
  let order = 0;
  const due = new Set<PendingTimer>();
  return {
    clock: { now: () => now },
    timers: {
      after: (milliseconds, callback) => {
        const timer = { at: now + Math.max(0, milliseconds), order: order++, callback };
        due.add(timer);
        return () => void due.delete(timer);
      },
    },
    jump: (until = Number.POSITIVE_INFINITY) => {
      const next = earliest(due);
      if (next === undefined || next.at > until) return false;
      due.delete(next);
      now = Math.max(now, next.at);
      next.callback();
      return true;
    },
    pass: (milliseconds) => {
      now += milliseconds;
    },
  };
}

function earliest(due: ReadonlySet<PendingTimer>): PendingTimer | undefined {
  let first: PendingTimer | undefined;
  for (const timer of due)
    if (first === undefined || timer.at < first.at || (timer.at === first.at && timer.order < first.order))
      first = timer;
  return first;
}
