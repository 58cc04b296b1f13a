import type { Timestamp } from "../lib/clock.ts";

const BACKDATED_MS = 5 * 60_000;

/** Alertmanager moves a past start to its own present, so the silence holds at once even if our clock is ahead. */
export function silenceStart(now: Timestamp): Timestamp {
  return now - BACKDATED_MS;
}
