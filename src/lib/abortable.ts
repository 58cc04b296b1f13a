/**
 * Awaits work that takes no signal. When the signal aborts, throws `reason()`, by default the signal's, and ignores
 * what the work does later.
 */
export async function abortable<T>(
  work: Promise<T>,
  signal: AbortSignal,
  reason = (): unknown => signal.reason,
): Promise<T> {
  const { promise: ended, reject } = Promise.withResolvers<never>();
  const end = (): void => reject(reason());
  if (signal.aborted) end();
  signal.addEventListener("abort", end, { once: true });
  try {
    return await Promise.race([work, ended]);
  } finally {
    signal.removeEventListener("abort", end);
  }
}
