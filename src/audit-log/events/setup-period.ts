import { z } from "zod";
import type { Clock, Timestamp } from "../../lib/clock.ts";

export const StoredSetup = z.object({ startedAt: z.number(), extendedTo: z.number(), isOver: z.boolean() });
type StoredSetup = z.infer<typeof StoredSetup>;

/** The setup of a store that an earlier release wrote. */
export const LONG_AGO: StoredSetup = { startedAt: 0, extendedTo: 0, isOver: true };

/** The outcomes of this process's own logins to the cluster. */
export type LoginCounts = { readonly logins: number; readonly loginFailures: number };

/** A login that never works must not keep the alerts off for longer than this. */
const MAX_WAIT_FOR_LOGIN_MS = 3_600_000;

/** A device's log begins with the request that enabled it, or with the requests that ran at the same moment. */
const LOG_START_MS = 1000;

/**
 * The time in which an administrator sets sealwatch up for a cluster, often with a root token. Its events raise no
 * alert. It ends at the first start with this store, unless the setup script or the audit device comes later. Once it
 * has ended, nothing opens it again.
 */
export class SetupPeriod {
  readonly #clock: Clock;
  #state: StoredSetup;
  #hasLoggedIn = false;
  #logStartsAt = Infinity;
  #deviceEnabledAt = Infinity;

  constructor(clock: Clock) {
    this.#clock = clock;
    this.#state = { startedAt: clock.now(), extendedTo: 0, isOver: false };
  }

  addRecord(at: Timestamp): void {
    if (at < this.#logStartsAt) this.#logStartsAt = at;
  }

  addNewDevice(at: Timestamp): void {
    if (at < this.#deviceEnabledAt) this.#deviceEnabledAt = at;
  }

  /** Returns the time from which events raise alerts. `counts` is undefined if sealwatch does not log in. */
  update(counts: LoginCounts | undefined): Timestamp {
    const { startedAt, extendedTo, isOver } = this.#state;
    if (!isOver) {
      // The setup script creates the read login last, so the script has ended once that login works.
      const waitsForLogin = !this.#hasLoggedIn && (counts?.loginFailures ?? 0) > 0;
      const ends = [
        extendedTo,
        waitsForLogin ? Math.min(this.#clock.now() + 1, startedAt + MAX_WAIT_FOR_LOGIN_MS) : 0,
        this.#deviceEnabledAt - this.#logStartsAt < LOG_START_MS ? this.#deviceEnabledAt + 1 : 0,
      ];
      this.#hasLoggedIn = counts?.logins !== 0;
      const isComplete = this.#hasLoggedIn && this.#logStartsAt < Infinity;
      this.#state = { startedAt, extendedTo: Math.max(...ends), isOver: isComplete };
    }
    return Math.max(startedAt, this.#state.extendedTo);
  }

  /** Merges what another process has stored, and returns what to store. */
  merge(stored = this.#state): StoredSetup {
    const { startedAt, extendedTo, isOver } = this.#state;
    this.#state = stored.isOver
      ? stored
      : {
          startedAt: Math.min(startedAt, stored.startedAt),
          extendedTo: Math.max(extendedTo, stored.extendedTo),
          isOver,
        };
    return this.#state;
  }
}
