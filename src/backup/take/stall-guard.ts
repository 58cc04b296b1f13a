import type { Timers } from "../../lib/clock.ts";
import { formatDuration } from "../../lib/duration.ts";
import { FailureError } from "../../lib/failure.ts";

/** Passed to guarded work: the abort signal, and a way to report progress. */
export type Watchdog = {
  readonly signal: AbortSignal;
  /** Restarts the timeout. `party` is named in the error: a node or a destination. A long call may request more time. */
  readonly waitFor: (party: string, atLeastMs?: number) => void;
};

/** Throws `timeout` if the work stalls, and `aborted`, or the signal's own `FailureError`, if the signal aborts. */
export type StallGuard = <T>(signal: AbortSignal, work: (watchdog: Watchdog) => Promise<T>) => Promise<T>;

type GuardOptions = { readonly task: string; readonly limitMs: number; readonly timers: Timers };

/** Before its first byte, a server reads all its data once. */
export const STALL_MS = 300_000;

/** How long aborted work may take to remove what it has written. */
const CLEANUP_MS = 10_000;

/**
 * Aborts work that makes no progress. A system call on a hung disk cannot be aborted, so that work is left behind.
 * Until it returns the guard starts no other, which would hang too and take one more of libuv's four threads.
 */
export function createStallGuard({ task, limitMs, timers }: GuardOptions): StallGuard {
  let hanging: string | undefined;
  const failure = (reason: "timeout" | "aborted", why: string): FailureError =>
    new FailureError({ reason, retryable: true, message: `cannot ${task}: ${why}` });

  return async (outer, work) => {
    if (hanging !== undefined) throw failure("timeout", `an earlier attempt still waits for ${hanging}; check it`);
    const controller = new AbortController();
    const signal = AbortSignal.any([outer, controller.signal]);
    const { promise: abandoned, reject: abandon } = Promise.withResolvers<never>();
    let cancel = (): void => {};
    const allowCleanup = (): void => {
      cancel();
      cancel = timers.after(CLEANUP_MS, () => abandon(signal.reason));
    };
    const waitFor: Watchdog["waitFor"] = (party, atLeastMs = 0) => {
      if (signal.aborted) return;
      const ms = Math.max(limitMs, atLeastMs);
      const why = `${party} made no progress for ${formatDuration(ms)}; check it and the network`;
      hanging = party;
      cancel();
      cancel = timers.after(ms, () => controller.abort(failure("timeout", why)));
    };
    signal.addEventListener("abort", allowCleanup, { once: true });
    try {
      signal.throwIfAborted();
      return await Promise.race([work({ signal, waitFor }).finally(() => (hanging = undefined)), abandoned]);
    } catch (error) {
      if (!signal.aborted) throw error;
      throw signal.reason instanceof FailureError ? signal.reason : failure("aborted", "it was stopped");
    } finally {
      // This also closes a stream that the work has opened and not read.
      controller.abort();
      cancel();
    }
  };
}
