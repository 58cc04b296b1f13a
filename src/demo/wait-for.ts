import { setTimeout as delay } from "node:timers/promises";
import { FailureError } from "../lib/failure.ts";

type WaitOptions = {
  /** Default 60 000: on a busy machine a server may need half of that to start. */
  readonly timeoutMs?: number;
  /** Pause between two probes. By default it is a tenth of the time waited so far, from 25 to 250 ms. */
  readonly everyMs?: number;
  /** Ends the wait at once with the signal's reason, for instance because the process died. */
  readonly signal?: AbortSignal;
};

/**
 * Calls `probe` until it returns something other than undefined. An error counts as "not yet". Throws `timeout`, with
 * the last error in its message.
 */
export async function waitFor<T>(
  what: string,
  probe: () => Promise<T | undefined>,
  options: WaitOptions = {},
): Promise<T> {
  const { timeoutMs = 60_000, everyMs, signal } = options;
  const began = performance.now();
  const deadline = began + timeoutMs;
  let lastError: unknown;
  do {
    signal?.throwIfAborted();
    try {
      const found = await probe();
      if (found !== undefined) return found;
      lastError = undefined;
    } catch (error) {
      lastError = error;
    }
    const pauseMs = everyMs ?? Math.min(Math.max((performance.now() - began) / 10, 25), 250);
    // An abort is handled at the top of the loop, which throws its reason instead of a plain AbortError.
    await delay(pauseMs, undefined, signal === undefined ? {} : { signal }).catch(() => undefined);
  } while (performance.now() < deadline);
  signal?.throwIfAborted();
  throw gaveUp(what, timeoutMs, lastError);
}

function gaveUp(what: string, timeoutMs: number, lastError: unknown): FailureError {
  const seen = lastError === undefined ? "the condition never held" : `last error: ${describe(lastError)}`;
  return new FailureError(
    { reason: "timeout", retryable: true, message: `cannot see ${what}: not within ${timeoutMs} ms (${seen})` },
    { cause: lastError },
  );
}

function describe(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}
