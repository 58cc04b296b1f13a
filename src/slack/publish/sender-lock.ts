import { wait, type Clock, type Timers, type Timestamp } from "../../lib/clock.ts";
import { toFailure } from "../../lib/failure.ts";
import type { Logger } from "../../lib/logger.ts";
import { holdLock, type RenewingLock, type TimedLock } from "../../lib/timed-lock.ts";

const NAME = "slack-sender";
/** If the sender does not renew the lock for this long, another replica takes over. */
const TTL_MS = 5000;
/** How often the other replicas try to get the lock. */
const RETRY_MS = 1000;

/**
 * A period in which this replica holds the lock. `signal` ends it. `isOurs` is also false while a renewal is overdue,
 * as another replica may then have the lock.
 */
export type Term = { readonly signal: AbortSignal; readonly isOurs: () => boolean };

type SenderLockOptions = {
  readonly lock: TimedLock;
  /** Must end soon after the term's signal aborts. */
  readonly serve: (term: Term) => Promise<void>;
  /** Called after each failed attempt to get the lock. */
  readonly onOther: () => void;
  readonly clock: Clock;
  readonly timers: Timers;
  readonly signal: AbortSignal;
  readonly logger: Logger;
};

/** Competes for the lock and calls `serve` whenever it has it, until the signal aborts; then releases it at once. */
export async function serveTerms(options: SenderLockOptions): Promise<void> {
  const { signal, timers, serve, onOther } = options;
  const acquire = createAcquirer(options);
  while (!signal.aborted) {
    const watched = trackExpiry(options.lock);
    const heldLock = await acquire(watched.lock);
    if (heldLock === undefined) {
      onOther();
      await wait(RETRY_MS, timers, signal);
      continue;
    }
    const isOurs = (): boolean => !heldLock.lost.aborted && options.clock.now() < watched.until();
    const term: Term = { signal: AbortSignal.any([heldLock.lost, signal]), isOurs };
    const isClean = await finishesCleanly(options, serve(term));
    await release(options, heldLock);
    // Pause, so that a term that fails immediately does not cause a busy loop.
    if (!isClean) await wait(RETRY_MS, timers, signal);
  }
}

async function finishesCleanly({ logger }: SenderLockOptions, term: Promise<void>): Promise<boolean> {
  try {
    await term;
    return true;
  } catch (error) {
    logger.error("sending to slack failed; restarting", { error: toFailure(error).message });
    return false;
  }
}

/** While the store is down this fails every second, so each error is logged only once. */
function createAcquirer({
  clock,
  timers,
  logger,
}: SenderLockOptions): (lock: TimedLock) => Promise<RenewingLock | undefined> {
  let lastError: string | undefined;
  return async (lock) => {
    try {
      const heldLock = await holdLock({ lock, name: NAME, clock, timers, ttlMs: TTL_MS });
      lastError = undefined;
      return heldLock;
    } catch (error) {
      const { message } = toFailure(error);
      if (message !== lastError)
        logger.warn("cannot acquire the lock for sending to slack; trying again", { error: message });
      lastError = message;
      return undefined;
    }
  };
}

async function release({ logger }: SenderLockOptions, heldLock: RenewingLock): Promise<void> {
  try {
    await heldLock.release();
  } catch (error) {
    logger.warn("cannot release the lock for sending to slack; other replicas must wait until it expires", {
      error: toFailure(error).message,
    });
  }
}

/**
 * Tracks until when the lock is certainly ours. A process that was suspended can then tell from its clock that the lock
 * has expired, before any response from the store arrives.
 */
function trackExpiry(lock: TimedLock): { readonly lock: TimedLock; readonly until: () => Timestamp } {
  let until: Timestamp = 0;
  return {
    until: () => until,
    lock: {
      release: lock.release,
      acquire: async (name, time) => {
        const hold = await lock.acquire(name, time);
        if (hold !== undefined) until = time.at + time.ttlMs;
        return hold;
      },
      renew: async (hold, time) => {
        const held = await lock.renew(hold, time);
        if (held) until = time.at + time.ttlMs;
        return held;
      },
    },
  };
}
