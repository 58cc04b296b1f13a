/** Milliseconds since the Unix epoch. Every stored or compared time has this type. */
export type Timestamp = number;

/** The program's only source of time; `app/system.ts` has the real one. */
export type Clock = {
  readonly now: () => Timestamp;
  /** See `running-time.ts`. A simulated clock never stalls, so it can omit this. */
  readonly runningTime?: () => number;
};

/** Starts to time a call. The result gives the milliseconds since then, without the stalls of this process. */
export function stopwatch(clock: Clock): () => number {
  const read = (): number => clock.runningTime?.() ?? clock.now();
  const startedAt = read();
  return () => Math.round(read() - startedAt);
}

/** A stall that is shorter than this causes no timeout, and does not distort a clock reading. */
const HARMLESS_STALL_MS = 200;

const MAX_ATTEMPTS = 3;

/**
 * Repeats the work, at most twice, if this process stalled during it and `mayBeSpoiled` returns true for the result.
 * ONLY FOR WORK THAT CHANGES NOTHING.
 */
export async function repeatIfStalled<T>(
  clock: Clock,
  work: () => Promise<T>,
  mayBeSpoiled: (result: PromiseSettledResult<T>, tookMs: number) => boolean,
): Promise<T> {
  for (let attempt = 1; ; attempt++) {
    const [startedAt, elapsed] = [clock.now(), stopwatch(clock)];
    const pending = work();
    const [result] = await Promise.allSettled([pending]);
    const tookMs = elapsed();
    const hasStalled = clock.now() - startedAt - tookMs > HARMLESS_STALL_MS;
    if (!hasStalled || attempt === MAX_ATTEMPTS || !mayBeSpoiled(result, tookMs)) return await pending;
  }
}

/**
 * The age of a cached value. A timestamp in the future means that the clock was set back, so the age is unknown. Such a
 * value counts as too old, because it would otherwise be kept until the clock has caught up.
 */
export function cacheAge(at: Timestamp, now: Timestamp): number {
  return at > now ? Number.POSITIVE_INFINITY : now - at;
}

/** The program's only source of randomness: `next("run")` gives a new short id. */
export type Ids = { readonly next: (kind: string) => string };

/** `after` calls back once and returns the function that cancels it; `app/system.ts` has the real timers. */
export type Timers = {
  readonly after: (milliseconds: number, callback: () => void) => () => void;
  /** Like `after`, but in running time (see `running-time.ts`). Simulated timers never stall, so they can omit this. */
  readonly limit?: Timers["after"];
};

/** Like `timers.after`, for a timeout on another system: time in which this process is stalled does not count. */
export function afterLimit(timers: Timers, milliseconds: number, callback: () => void): () => void {
  return timers.limit?.(milliseconds, callback) ?? timers.after(milliseconds, callback);
}

/** Resolves after the given time, or earlier when the signal aborts. Never rejects. */
export async function wait(milliseconds: number, timers: Timers, signal?: AbortSignal): Promise<void> {
  if (signal?.aborted === true) return;
  const { promise, resolve } = Promise.withResolvers<void>();
  const cancel = timers.after(milliseconds, resolve);
  const onAbort = (): void => resolve();
  signal?.addEventListener("abort", onAbort, { once: true });
  await promise;
  cancel();
  signal?.removeEventListener("abort", onAbort);
}
