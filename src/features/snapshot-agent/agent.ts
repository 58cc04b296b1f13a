import { backoffMs } from "../../lib/backoff.ts";
import { wait, type Timers, type Timestamp } from "../../lib/clock.ts";
import { formatDuration } from "../../lib/duration.ts";
import { FailureError, toFailure, type FailureReason } from "../../lib/failure.ts";
import type { KeyedMutex } from "../../lib/keyed-mutex.ts";
import { holdLock, type RenewingLock, type TimedLock } from "../../lib/timed-lock.ts";
import { factsOf, periodOf, type SnapshotJob } from "./job.ts";
import { createStallGuard, STALL_MS, type StallGuard } from "../../backup/take/stall-guard.ts";
import type { TakenSnapshot } from "../../backup/take/take-snapshot.ts";
import { runIteration } from "./iteration.ts";

/** This process's activity for one destination. */
export type AgentState = {
  readonly cluster: string;
  readonly destination: string;
  /** Undefined until this process has taken a snapshot, or failed to. */
  readonly lastAttempt:
    { readonly endedAt: Timestamp; readonly durationMs: number; readonly hasSucceeded: boolean } | undefined;
  readonly taken: number;
  readonly failures: Readonly<Partial<Record<FailureReason, number>>>;
  readonly removed: number;
  readonly retentionFailures: number;
};

export type AgentOptions = SnapshotJob & {
  readonly lock: TimedLock;
  /** Shared by the agents of a process, so that those of one cluster queue and need not poll for the lock. */
  readonly queue: KeyedMutex;
  readonly timers: Timers;
  /** From 0 to 1. */
  readonly chance: () => number;
  /** Called after each iteration, in which this replica or another may have changed the destination. */
  readonly afterIteration: () => void;
};

/** After a failure the pause doubles up to the longest, because each attempt has the node read all its data twice. */
const FIRST_PAUSE_MS = 15_000;
const LONGEST_PAUSE_MS = 1_800_000;

/** How often the lock is requested while another replica has it, or the store is unavailable. */
const LOCK_POLL_MS = 5000;

/** How often the clock is read between two periods, to notice a jump. */
const CLOCK_POLL_MS = 60_000;

/** A due snapshot waits for the store for a quarter of its period, within these bounds. */
const STORE_WAIT_MS = { least: 30_000, most: 300_000 };

/** A short period shortens the limit of a stall, but not below this. */
const MIN_STALL_MS = 15_000;

/** Takes the snapshots of one destination, from its creation until `stop`. */
export class SnapshotAgent {
  readonly #options: AgentOptions;
  readonly #guard: StallGuard;
  readonly #stopping = new AbortController();
  readonly #life: Promise<void>;
  #state: AgentState;
  /** When the iteration goes ahead without the lock; undefined while the store is available. */
  #storeDeadline: Timestamp | undefined;

  constructor(options: AgentOptions) {
    const { source, destination, storage, everyMs, timers } = options;
    const limitMs = Math.min(STALL_MS, Math.max(MIN_STALL_MS, everyMs));
    const counts = { taken: 0, failures: {}, removed: 0, retentionFailures: 0 };
    this.#options = options;
    this.#guard = createStallGuard({
      task: `save a snapshot of ${source.cluster} in ${storage.where}`,
      limitMs,
      timers,
    });
    this.#state = { cluster: source.cluster, destination, lastAttempt: undefined, ...counts };
    this.#life = this.#live();
  }

  get state(): AgentState {
    return this.#state;
  }

  /** Aborts an upload, and resolves when its traces are removed and the lock is free. */
  async stop(): Promise<void> {
    this.#stopping.abort();
    await this.#life;
  }

  async #live(): Promise<void> {
    const { source, everyMs, queue, clock, timers } = this.#options;
    const { signal } = this.#stopping;
    let settled: number | undefined;
    for (let failures = 0; !signal.aborted;) {
      const now = clock.now();
      const period = periodOf(now, everyMs);
      if (period === settled) {
        await wait(Math.min(CLOCK_POLL_MS, (period + 1) * everyMs - now), timers, signal);
        continue;
      }
      const outcome = await queue.run(source.cluster, async () => await this.#underLock());
      if (outcome === "done") [settled, failures] = [period, 0];
      else if (outcome === "waiting") await wait(Math.min(LOCK_POLL_MS, everyMs / 4), timers, signal);
      else await wait(backoffMs(failures++, FIRST_PAUSE_MS, Math.min(LONGEST_PAUSE_MS, everyMs)), timers, signal);
    }
  }

  /** The lock is the cluster's, so that two destinations never call the node at the same time. */
  async #underLock(): Promise<"done" | "failed" | "waiting"> {
    if (this.#stopping.signal.aborted) return "waiting";
    let lock: RenewingLock | undefined;
    try {
      lock = await holdLock({ ...this.#options, name: `snapshot/${this.#state.cluster}` });
    } catch (error) {
      return this.#hasWaitedForStore(error) ? await this.#attempt(undefined) : "waiting";
    }
    this.#storeDeadline = undefined;
    if (lock === undefined) return "waiting";
    try {
      return await this.#attempt(lock.lost);
    } finally {
      // A lock that cannot be released expires.
      await lock.release().catch(() => undefined);
    }
  }

  /** A second snapshot is cheaper than none. Each replica waits for a different time, so that one finds the other's. */
  #hasWaitedForStore(error: unknown): boolean {
    const { everyMs, clock, chance, logger } = this.#options;
    const leastMs = Math.min(STORE_WAIT_MS.most, Math.max(STORE_WAIT_MS.least, everyMs / 4));
    const waitMs = leastMs * (1 + chance());
    // The minimum holds the deadline near if the clock jumps back.
    this.#storeDeadline = Math.min(this.#storeDeadline ?? clock.now() + waitMs, clock.now() + 2 * leastMs);
    if (clock.now() < this.#storeDeadline) return false;
    this.#storeDeadline = undefined;
    const facts = { ...factsOf(this.#options), why: toFailure(error).message };
    logger.warn("the store is unavailable; a due snapshot is taken without the lock, and none is removed", facts);
    return true;
  }

  async #attempt(lost: AbortSignal | undefined): Promise<"done" | "failed"> {
    const { clock, logger } = this.#options;
    const before = this.#state;
    const startedAt = clock.now();
    const end = (hasSucceeded: boolean): void =>
      this.#note({ lastAttempt: { endedAt: clock.now(), durationMs: clock.now() - startedAt, hasSucceeded } });
    const signal = AbortSignal.any([this.#stopping.signal, ...(lost === undefined ? [] : [lost])]);
    try {
      await this.#guard(signal, async (watchdog) => {
        await runIteration(this.#options, {
          ...watchdog,
          mayRemove: lost !== undefined,
          onTaken: (taken) => this.#noteTaken(taken, clock.now() - startedAt),
          onRemoved: () => this.#note({ removed: this.#state.removed + 1 }),
          onRetentionFailed: () => this.#note({ retentionFailures: this.#state.retentionFailures + 1 }),
        });
      });
      // Finding the period's snapshot is no attempt, but it clears a failure: another replica has made up for it.
      if (this.#state.taken > before.taken || before.lastAttempt?.hasSucceeded === false) end(true);
      return "done";
    } catch (error) {
      if (this.#stopping.signal.aborted) return "failed";
      const { reason, message } = lost?.aborted === true ? this.#lostLock() : toFailure(error);
      this.#note({ failures: { ...before.failures, [reason]: (before.failures[reason] ?? 0) + 1 } });
      end(false);
      logger.error("a scheduled snapshot failed; it is tried again", {
        ...factsOf(this.#options),
        reason,
        why: message,
      });
      return "failed";
    } finally {
      this.#options.afterIteration();
    }
  }

  #note(change: Partial<AgentState>): void {
    this.#state = { ...this.#state, ...change };
  }

  #noteTaken({ key, metadata: { node, bytes, index } }: TakenSnapshot, durationMs: number): void {
    this.#note({ taken: this.#state.taken + 1 });
    const facts = { snapshot: key, node, bytes, index, duration: formatDuration(durationMs) };
    this.#options.logger.info("took a snapshot", { ...factsOf(this.#options), ...facts });
  }

  #lostLock(): FailureError {
    const { source, storage } = this.#options;
    const message = `cannot save a snapshot of ${source.cluster} in ${storage.where}: this replica lost the lock on the way; check the store`;
    return new FailureError({ reason: "aborted", retryable: true, message });
  }
}
