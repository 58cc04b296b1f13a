import { cacheAge, type Clock, type Timestamp } from "./clock.ts";

type CacheOptions = {
  readonly clock: Clock;
  /** Counted from the beginning of the read. */
  readonly forMs: number;
  /** Caches a failure for as long as a result, so that a struggling server is not queried again at once. */
  readonly keepsFailure?: boolean;
};

/** Caches a result. Concurrent callers share one read; after a failure the next caller reads again. */
export function cachedRead<T>(
  read: () => Promise<T>,
  { clock, forMs, keepsFailure }: CacheOptions,
): (options?: { readonly isFresh: true }) => Promise<T> {
  let held: { readonly at: Timestamp; readonly response: Promise<T> } | undefined;
  return async (options) => {
    const now = clock.now();
    if (held === undefined || options?.isFresh || cacheAge(held.at, now) >= forMs) held = { at: now, response: read() };
    const mine = held;
    return await mine.response.catch((error: unknown) => {
      if (held === mine && keepsFailure !== true) held = undefined;
      throw error;
    });
  };
}

/**
 * Concurrent callers share one read, however long it takes. The result is then cached for long enough that reading
 * takes at most `share` of the total time. A failure is not cached.
 */
export function limitDutyCycle<T>(read: () => Promise<T>, share: number, clock: Clock): () => Promise<T> {
  let held: { readonly at: Timestamp; readonly response: Promise<T> } | undefined;
  let forMs = 0;
  const readTimed = async (at: Timestamp): Promise<T> => {
    forMs = Infinity;
    let tookMs = 0;
    try {
      const result = await read();
      tookMs = Math.max(0, clock.now() - at);
      return result;
    } finally {
      forMs = tookMs / share;
    }
  };
  return async () => {
    const now = clock.now();
    if (held === undefined || Math.abs(now - held.at) >= forMs) held = { at: now, response: readTimed(now) };
    return await held.response;
  };
}

/** Caches the first successful result forever. */
export function cacheFirstSuccess<T>(read: () => Promise<T>): () => Promise<T> {
  return cachedRead(read, { clock: { now: () => 0 }, forMs: Infinity });
}
