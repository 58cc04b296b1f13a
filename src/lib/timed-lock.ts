import type { Clock, Timers, Timestamp } from "./clock.ts";

/**
 * When a lock is taken and for how long. `at` is the caller's time; a store with its own clock (PostgreSQL) ignores it.
 */
export type LockTime = { readonly at: Timestamp; readonly ttlMs: number };

/** A lock that was taken. Each new holder gets a higher epoch, so the store can refuse an earlier holder. */
export type LockHold = { readonly name: string; readonly epoch: number };

/** The store has refused a write, because another replica has taken the lock that the write was made under. */
export class LockLostError extends Error {
  constructor({ name }: LockHold) {
    super(`cannot write under the lock ${name}: another replica has taken it; take the lock again`);
    this.name = "LockLostError";
  }
}

/**
 * Lets one replica at a time do a job. Each store implements it. The methods throw `FailureError` when the store does
 * not respond; it is then unknown who holds the lock.
 */
export type TimedLock = {
  /** Takes the lock if it is free or has expired; undefined while another replica holds it. */
  readonly acquire: (name: string, time: LockTime) => Promise<LockHold | undefined>;
  /** Extends the lock; false if another replica has taken it. */
  readonly renew: (hold: LockHold, time: LockTime) => Promise<boolean>;
  /** Frees the lock at once; does nothing if another replica holds it. */
  readonly release: (hold: LockHold) => Promise<void>;
};

/** How long a lock lasts without a renewal, by default. */
export const LOCK_TTL_MS = 60_000;

export type HoldOptions = {
  readonly lock: TimedLock;
  readonly name: string;
  readonly clock: Clock;
  readonly timers: Timers;
  /** Default: `LOCK_TTL_MS`. */
  readonly ttlMs?: number;
};

/** A lock that renews itself. `lost` aborts when another replica has the lock, or may have it by now. */
export type RenewingLock = { readonly lost: AbortSignal; readonly release: () => Promise<void> };

/**
 * Takes a lock and keeps renewing it; undefined while another replica holds it. A process that was suspended for longer
 * than the lock lasts renews as soon as it resumes, and so learns of the loss. At worst, the work that was under way is
 * done twice.
 */
export async function holdLock({
  lock,
  name,
  clock,
  timers,
  ttlMs = LOCK_TTL_MS,
}: HoldOptions): Promise<RenewingLock | undefined> {
  const now = () => ({ at: clock.now(), ttlMs });
  const hold = await lock.acquire(name, now());
  if (hold === undefined) return undefined;
  const lost = new AbortController();
  let renewedAt = clock.now();
  let cancel = (): void => {};

  const renew = async (): Promise<void> => {
    const time = now();
    // While the store does not respond, the lock stays ours until it expires.
    const held = await lock.renew(hold, time).catch(() => time.at - renewedAt < ttlMs && "unknown");
    if (held === true) renewedAt = time.at;
    if (held === false) lost.abort();
    else renewLater();
  };
  const renewLater = (): void => {
    if (!lost.signal.aborted) cancel = timers.after(ttlMs / 3, () => void renew());
  };
  renewLater();
  return { lost: lost.signal, release: async () => await release(hold) };

  async function release(held: LockHold): Promise<void> {
    cancel();
    lost.abort();
    await lock.release(held);
  }
}
