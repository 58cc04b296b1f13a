import type { CallOptions } from "../../vault/call.ts";

/** `signal` aborts at the scrape's deadline; `timeoutMs` is the time from the scrape's start to the deadline. */
export type Deadline = { readonly signal: AbortSignal; readonly timeoutMs: number };

/** Limit for one call. A healthy node responds in milliseconds. */
const MAX_CALL_MS = 3000;

/** Gives one call a share (0 to 1) of the scrape's time, at most 3 s, so that a frozen node does not eat the scrape. */
export function callBudget({ timeoutMs, signal }: Deadline, share: number): Required<CallOptions> {
  return { signal, timeoutMs: Math.max(1, Math.floor(Math.min(MAX_CALL_MS, timeoutMs * share))) };
}
