import { createHash, randomBytes } from "node:crypto";
import { hostname, userInfo } from "node:os";
import type { Clock, Ids } from "../lib/clock.ts";
import { runningTime } from "../lib/running-time.ts";

export { realTimers as systemTimers } from "../lib/wire/real-timers.ts";

/** Letters and digits that cannot be mistaken for one another when read aloud. */
const ALPHABET = "23456789abcdefghjkmnpqrstuvwxyz";

export const systemClock: Clock = { now: () => Date.now(), runningTime };

/** Only for measuring durations: its values are not dates, and setting the system clock does not affect it. */
export const monotonicClock: Clock = { now: () => Math.round(performance.now()), runningTime };

/** A random number from 0 to 1, for jitter. */
export const systemRandom = (): number => Math.random();

/** Random ids like `run-7k3m2p9x`. On a collision, the store refuses to start the second run. */
export const systemIds: Ids = {
  next: (kind) => idOf(kind, randomBytes(8)),
};

/** An id that every replica derives alike from the text. It is longer than the random ones, so it never equals one. */
export function derivedId(kind: string, text: string): string {
  return idOf(kind, createHash("sha256").update(text).digest().subarray(0, 10));
}

function idOf(kind: string, bytes: Uint8Array): string {
  return `${kind}-${[...bytes].map((byte) => ALPHABET[byte % ALPHABET.length]).join("")}`;
}

/** A unique name for this process, `host:pid:random`, by which others check in the store whether it is alive. */
export function holderName(): string {
  return `${hostname()}:${process.pid}:${randomBytes(4).toString("hex")}`;
}

/** The operating system's user of this process; `uid:N` if the user has no name. */
export function terminalUser(): string {
  try {
    return userInfo().username;
  } catch {
    return `uid:${process.getuid?.() ?? "unknown"}`;
  }
}
