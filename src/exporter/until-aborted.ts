import { abortable } from "../lib/abortable.ts";
import { FailureError } from "../lib/failure.ts";

/** Awaits a promise until the signal aborts; then throws reason `timeout` and ignores what the promise does later. */
export async function untilAborted<T>(promise: Promise<T>, signal: AbortSignal, what: string): Promise<T> {
  const timeout = (): FailureError =>
    new FailureError({ reason: "timeout", retryable: true, message: `${what}: there was no time left` });
  return await abortable(promise, signal, timeout);
}
