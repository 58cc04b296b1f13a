import type { Clock, Timestamp } from "../lib/clock.ts";
import type { ObserveCall } from "./observe-transport.ts";

/**
 * Counts a replica's audited requests to one cluster, so that work which can wait uses only the requests that other
 * work leaves over.
 */
export type RequestBudget = {
  readonly observe: ObserveCall;
  /** How many requests such work may make now. */
  readonly spare: () => number;
};

/** Five requests in 15 s. */
const MS_PER_REQUEST = 3000;

/**
 * A little more than the ten minutes in which every slow read recurs, so that the window always holds a whole round.
 */
const WINDOW_MS = 630_000;

/** These requests are held back for reads that the schedule does not foresee. */
const RESERVE = 3;

/** Spreads the spare requests over several polls. */
const MAX_SPARE = 5;

/** Vault audits every other path, even without a token. */
const UNAUDITED_WITHOUT_TOKEN: ReadonlySet<string> = new Set([
  "sys/health",
  "sys/seal-status",
  "sys/seal-backend-status",
  "sys/leader",
  "sys/rekey/init",
  "sys/metrics",
]);

export function createRequestBudget(clock: Clock): RequestBudget {
  const times: Timestamp[] = [];
  return {
    observe: ({ path, hasToken }) => {
      if (hasToken || !UNAUDITED_WITHOUT_TOKEN.has(path)) times.push(clock.now());
      if (times.length > WINDOW_MS / MS_PER_REQUEST) times.shift();
      return () => {};
    },
    spare: () => {
      const now = clock.now();
      const recent = times.filter((at) => now - at < WINDOW_MS);
      // Idle time before the first recent request earns no budget. Otherwise the first polls after a start or a long
      // pause would make too many requests.
      const allowed = Math.floor((now - (recent[0] ?? now)) / MS_PER_REQUEST);
      return Math.max(0, Math.min(MAX_SPARE, allowed - recent.length - RESERVE));
    },
  };
}
