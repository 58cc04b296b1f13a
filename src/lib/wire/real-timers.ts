import type { Timers } from "../clock.ts";

/** Node fires a longer timer (over 24.8 days) at once. It is capped, so callers wake early and must wait again. */
const MAX_DELAY_MS = 2 ** 31 - 1;

/** These keep the process alive: the caller must cancel its timers when it stops. */
export const realTimers: Timers = {
  after: (milliseconds, callback) => {
    const timer = setTimeout(callback, Math.min(milliseconds, MAX_DELAY_MS));
    return () => clearTimeout(timer);
  },
};
