import { wait } from "../lib/clock.ts";
import { finishesInTime } from "../lib/deadline.ts";
import { realTimers } from "../lib/wire/real-timers.ts";

/** Resolves early, without an error, if the signal aborts. Tests pass one that does not wait. */
export type Delay = (milliseconds: number, signal: AbortSignal) => Promise<void>;

export const realDelay: Delay = async (milliseconds, signal) => await wait(milliseconds, realTimers, signal);

/**
 * Like `finishesInTime`, but in real time. Slack's three seconds pass whatever clock the bot has, and also during a
 * stall.
 */
export function within(timeoutMs: number, work: Promise<unknown>): Promise<boolean> {
  return finishesInTime(work, { timers: { after: realTimers.after }, timeoutMs });
}
