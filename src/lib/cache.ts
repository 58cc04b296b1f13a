import { cacheAge, type Clock, type Timestamp } from "./clock.ts";

type CacheOptions = {
  readonly clock: Clock;
  /** Counted from the beginning of the read. */
  readonly forMs: number;
  /** Spares a struggling server: a failure is cached as long as a result would be. */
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

/** Caches the first successful result forever. */
export function cacheFirstSuccess<T>(read: () => Promise<T>): () => Promise<T> {
  return cachedRead(read, { clock: { now: () => 0 }, forMs: Infinity });
}

/** Makes this the newest entry of the map, and evicts the oldest if there are more than `most`. */
export function setNewest<Key, Value>(map: Map<Key, Value>, key: Key, value: Value, most: number): void {
  map.delete(key);
  map.set(key, value);
  const [oldest] = map.keys();
  if (map.size > most && oldest !== undefined) map.delete(oldest);
}
