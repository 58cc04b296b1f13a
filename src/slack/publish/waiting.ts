import { lru } from "tiny-lru";
import { backoffMs } from "../../lib/backoff.ts";
import type { Clock, Timers, Timestamp } from "../../lib/clock.ts";
import type { Logger } from "../../lib/logger.ts";
import type { Delay } from "../timing.ts";
import { classifySlackError } from "../web-client.ts";

/** Lets the dispatcher's loop sleep until something happens. */
type Sleeper = {
  readonly wake: () => void;
  /**
   * Sleeps until `wake` is called, until work is due (`dueMs`, if any is), or until the next poll (`pollMs`). If `wake`
   * was called since the last sleep, it returns at once.
   */
  readonly sleep: (pollMs: number, dueMs: number | undefined) => Promise<void>;
};

export function createSleeper(delay: Delay, timers: Timers): Sleeper {
  let woken = false;
  let endSleep = (): void => {};
  return {
    wake: () => {
      woken = true;
      endSleep();
    },
    sleep: async (pollMs, dueMs) => {
      if (!woken) {
        const { promise, resolve } = Promise.withResolvers<void>();
        const over = new AbortController();
        endSleep = resolve;
        const cancel = timers.after(pollMs, resolve);
        if (dueMs !== undefined) void delay(dueMs, over.signal).then(resolve);
        await promise;
        over.abort();
        cancel();
      }
      woken = false;
    },
  };
}

/** Exponential backoff, by name. */
export type Backoff = {
  readonly until: (name: string) => Timestamp;
  /** Returns the number of failures in a row. The pause doubles with each, up to `longestMs` (default: 30 s). */
  readonly failed: (name: string, longestMs?: number) => number;
  readonly wait: (name: string, milliseconds: number) => void;
  readonly reset: (name: string) => void;
};

const FIRST_PAUSE_MS = 1000;
const LONGEST_PAUSE_MS = 30_000;
/** The oldest entry is evicted beyond this; it is then merely retried sooner. */
const MAX_BACKOFFS = 5000;

export function createBackoff(clock: Clock): Backoff {
  const waiting = lru<{ readonly failures: number; readonly until: Timestamp }>(MAX_BACKOFFS);
  return {
    until: (name) => waiting.get(name)?.until ?? 0,
    failed: (name, longestMs = LONGEST_PAUSE_MS) => {
      const failures = (waiting.get(name)?.failures ?? 0) + 1;
      const pause = backoffMs(failures - 1, FIRST_PAUSE_MS, longestMs);
      waiting.set(name, { failures, until: clock.now() + pause });
      return failures;
    },
    wait: (name, milliseconds) =>
      void waiting.set(name, { failures: waiting.get(name)?.failures ?? 0, until: clock.now() + milliseconds }),
    reset: (name) => void waiting.delete(name),
  };
}

/** A circuit breaker: after a call without a clear response, only probes are sent until Slack responds again. */
export type Availability = {
  /** Since when Slack has given no clear response; undefined while it responds. */
  readonly unavailableSince: () => Timestamp | undefined;
  /** Reports a call without a clear response, and starts probing. */
  readonly doubt: () => void;
};

/** `probe` must be cheap and change nothing. */
type AvailabilityOptions = {
  readonly probe: () => Promise<unknown>;
  /** Called when Slack responds again. */
  readonly onBack: () => void;
  readonly clock: Clock;
  readonly delay: Delay;
  readonly signal: AbortSignal;
  readonly logger: Logger;
};

/** The time from the start of one probe to the next; the last value repeats. */
const PAUSES_MS = [1000, 2000, 5000] as const;

export function createAvailability(options: AvailabilityOptions): Availability {
  const { onBack, clock, signal, logger } = options;
  let since: Timestamp | undefined;
  const watch = async (): Promise<void> => {
    await probeUntilAvailable(options);
    if (signal.aborted) return;
    const seconds = Math.round((clock.now() - (since ?? clock.now())) / 1000);
    if (seconds > 0) logger.info("slack answers again", { seconds });
    since = undefined;
    onBack();
  };
  return {
    unavailableSince: () => since,
    doubt: () => {
      if (since !== undefined) return;
      since = clock.now();
      void watch();
    },
  };
}

async function probeUntilAvailable({ probe, clock, delay, signal, logger }: AvailabilityOptions): Promise<void> {
  for (let failures = 0; !signal.aborted; failures++) {
    const from = clock.now();
    const failure = await probe().then(
      () => undefined,
      (error: unknown) => classifySlackError(error),
    );
    // A refusal also shows that Slack is up.
    if (failure?.kind !== "uncertain") return;
    if (failures === 1) logger.warn("slack does not answer; retrying until it does", { error: failure.error });
    const pause = PAUSES_MS[Math.min(failures, PAUSES_MS.length - 1)] ?? 0;
    await delay(Math.max(0, pause - (clock.now() - from)), signal);
  }
}
