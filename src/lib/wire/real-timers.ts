import type { Timers } from "../clock.ts";
import { MAX_DELAY_MS, setLimit } from "../running-time.ts";

/** These keep the process alive: the caller must cancel its timers when it stops. */
export const realTimers: Timers = {
  after: (milliseconds, callback) => {
    // A longer delay is capped, so its caller wakes early and must wait again.
    const timer = setTimeout(callback, Math.min(milliseconds, MAX_DELAY_MS));
    return () => clearTimeout(timer);
  },
  limit: setLimit,
};
