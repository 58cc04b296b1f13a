import { afterLimit, type Timers } from "./clock.ts";
import { FailureError } from "./failure.ts";

/** A time, a signal, or both: whichever comes first ends the wait. */
type Deadline = { readonly signal?: AbortSignal | undefined } & (
  | { readonly timers: Timers; readonly timeoutMs: number | undefined }
  | { readonly timers?: undefined; readonly timeoutMs?: undefined }
);

/**
 * Awaits the work until the deadline. After that, it calls `otherwise` and returns or throws its result. THE WORK IS
 * NOT STOPPED, and its later result is ignored. If the work has already ended and the signal has already aborted, the
 * work wins.
 */
export async function withDeadline<T, Late>(
  work: Promise<T>,
  { signal, timers, timeoutMs }: Deadline,
  otherwise: (cause: "timeout" | "aborted") => Late,
): Promise<T | Late> {
  const { promise: late, resolve, reject } = Promise.withResolvers<Late>();
  const end = (cause: "timeout" | "aborted"): void => {
    try {
      resolve(otherwise(cause));
    } catch (error) {
      reject(error);
    }
  };
  const onAbort = (): void => end("aborted");
  const cancel = timeoutMs === undefined ? undefined : afterLimit(timers, timeoutMs, () => end("timeout"));
  if (signal?.aborted === true) onAbort();
  signal?.addEventListener("abort", onAbort, { once: true });
  try {
    return await Promise.race([work, late]);
  } finally {
    cancel?.();
    signal?.removeEventListener("abort", onAbort);
  }
}

/** Whether the work finished before the deadline. Throws if it failed by then. */
export async function finishesInTime(work: Promise<unknown>, deadline: Deadline): Promise<boolean> {
  return await withDeadline(
    work.then(() => true),
    deadline,
    () => false,
  );
}

/** When the signal aborts, throws `reason()`, by default the signal's. */
export function abortable<T>(work: Promise<T>, signal: AbortSignal, reason = (): unknown => signal.reason): Promise<T> {
  return withDeadline(work, { signal }, () => {
    throw reason();
  });
}

/** When the signal aborts, throws the reason `timeout`. `what` begins the message: "cannot list backups". */
export function untilAborted<T>(work: Promise<T>, signal: AbortSignal, what: string): Promise<T> {
  const timeout = (): FailureError =>
    new FailureError({ reason: "timeout", retryable: true, message: `${what}: there was no time left` });
  return abortable(work, signal, timeout);
}
