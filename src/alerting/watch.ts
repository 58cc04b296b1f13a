import type { Evaluation } from "../diagnosis/evaluation/evaluate.ts";
import {
  updateOnsets,
  needsFreshPoll,
  urgentProblems,
  WATCH_EVERY_MS,
  type Onsets,
} from "../diagnosis/evaluation/urgency.ts";
import { cacheAge, type Clock, type Timers, type Timestamp } from "../lib/clock.ts";
import { toFailure } from "../lib/failure.ts";
import type { Logger } from "../lib/logger.ts";
import { createPeriodicTask, type PeriodicTask } from "../lib/periodic-task.ts";
import { holdLock, type RenewingLock, type TimedLock } from "../lib/timed-lock.ts";
import type { AlertFact, AlertGroup, AlertStore } from "../runs/runner/ports.ts";
import type { AlertmanagerClient } from "./alertmanager.ts";
import { isOwnGroup, raiseAlerts } from "./own-alerts.ts";
import { coversOwnAlert } from "./silence.ts";

/** The poll interval when no card depends on the result. */
const QUIET_EVERY_MS = 15_000;
/** A cluster counts as not scraped after this time, which is longer than Prometheus' default scrape interval. */
const UNSCRAPED_MS = 70_000;
/**
 * The lifetime of the writer's lock. It is shorter than the time to confirm a problem, so that a replica that dies
 * together with a Vault node does not delay the card.
 */
const LOCK_MS = 15_000;

export type WatchedCluster = {
  readonly name: string;
  /** `isFresh`: bypass the response cache that polls share. */
  readonly poll: (options: { readonly signal: AbortSignal; readonly isFresh: boolean }) => Promise<Evaluation>;
  /** When any caller last diagnosed the cluster. */
  readonly polledAt: () => Promise<Timestamp | undefined>;
};

export type WatchOptions = {
  readonly clusters: () => readonly WatchedCluster[];
  /** Whether to raise new alerts. If false, the alerts that were raised earlier are still resolved. */
  readonly posts: boolean;
  readonly store: { readonly alerts: AlertStore; readonly timedLock: TimedLock };
  readonly silences?: Pick<AlertmanagerClient, "list" | "accepts"> | undefined;
  readonly onGroup: (group: AlertGroup) => Promise<void>;
  readonly clock: Clock;
  readonly timers: Timers;
  readonly logger: Logger;
};

/**
 * Diagnoses the clusters that nothing scrapes, and raises alerts for critical problems. Every replica polls, so that it
 * can take over at once. Only one replica writes, because two replicas with different views would resolve each other's
 * alerts.
 */
export class Watch {
  readonly #options: WatchOptions;
  readonly #startedAt: Timestamp;
  readonly #last = new Map<string, { readonly at: Timestamp; readonly onsets: Onsets }>();
  readonly #failures = new Map<string, string>();
  readonly #tasks = new Map<string, PeriodicTask>();
  readonly #following: PeriodicTask;
  #lock: RenewingLock | undefined;
  #locking: Promise<RenewingLock | undefined> | undefined;

  constructor(options: WatchOptions) {
    this.#options = options;
    this.#startedAt = options.clock.now();
    this.#following = createPeriodicTask(async () => await this.#followClusters(), options.timers, WATCH_EVERY_MS);
  }

  /** Each cluster has its own timer, so one that hangs does not delay the cards of the others. */
  start(): void {
    this.#following.start();
  }

  /** Lets another replica take over at once. */
  async stop(): Promise<void> {
    await this.#following.stop();
    await Promise.all([...this.#tasks.values()].map(async (task) => await task.stop()));
    await this.#lock?.release();
  }

  /** Polls one cluster and returns the delay before the next iteration. Never throws. */
  async turn(name: string, signal: AbortSignal): Promise<number> {
    const { clusters, posts, clock } = this.#options;
    const beganAt = clock.now();
    const cluster = clusters().find((each) => each.name === name);
    if (cluster !== undefined) await this.#logFailure(name, this.#watch(cluster, signal));
    return Math.max(0, (posts ? WATCH_EVERY_MS : QUIET_EVERY_MS) - cacheAge(beganAt, clock.now()));
  }

  /** A reload adds and removes clusters. */
  async #followClusters(): Promise<number> {
    const { clusters, timers } = this.#options;
    const names = new Set(clusters().map(({ name }) => name));
    for (const name of names) {
      const task = this.#tasks.getOrInsertComputed(name, () =>
        createPeriodicTask(async (signal) => await this.turn(name, signal), timers),
      );
      task.start();
    }
    for (const [name, task] of this.#tasks) {
      if (names.has(name)) continue;
      await task.stop();
      for (const known of [this.#tasks, this.#last, this.#failures]) known.delete(name);
    }
    return WATCH_EVERY_MS;
  }

  async #watch(cluster: WatchedCluster, signal: AbortSignal): Promise<void> {
    const { posts, store } = this.#options;
    // The store reports its own failures, and the diagnosis goes on without it.
    const firing = posts ? [] : await store.alerts.firing().catch(() => []);
    const hasCards = posts || firing.some((group) => isOwnGroup(group, cluster.name));
    if (!hasCards && (await this.#isScraped(cluster))) return;
    const seen = await this.#look(cluster, signal);
    if (hasCards && !signal.aborted && (await this.#isWriter())) await this.#raise(...seen);
  }

  async #isScraped({ name, polledAt }: WatchedCluster): Promise<boolean> {
    const at = Math.max((await polledAt()) ?? 0, this.#startedAt);
    return at !== this.#last.get(name)?.at && cacheAge(at, this.#options.clock.now()) < UNSCRAPED_MS;
  }

  async #look({ name, poll }: WatchedCluster, signal: AbortSignal): Promise<readonly [Evaluation, Onsets]> {
    const { posts, clock } = this.#options;
    const before = this.#last.get(name)?.onsets;
    const isFresh = posts && before !== undefined && needsFreshPoll(before, clock.now());
    const evaluation = await poll({ signal, isFresh });
    const onsets = updateOnsets(evaluation, before);
    this.#last.set(name, { at: evaluation.at, onsets });
    return [evaluation, onsets];
  }

  async #isWriter(): Promise<boolean> {
    const { store, clock, timers } = this.#options;
    if (this.#lock?.lost.aborted === false) return true;
    // All clusters share one attempt to take the lock. A second attempt would find the lock held by this same replica.
    this.#locking ??= holdLock({ lock: store.timedLock, name: "own-alerts", ttlMs: LOCK_MS, clock, timers });
    try {
      this.#lock = await this.#locking;
    } finally {
      this.#locking = undefined;
    }
    return this.#lock !== undefined;
  }

  async #raise(evaluation: Evaluation, onsets: Onsets): Promise<void> {
    const { posts, store, onGroup } = this.#options;
    const changed = await raiseAlerts({
      store: store.alerts,
      evaluation,
      urgent: posts ? urgentProblems(evaluation, onsets) : [],
      unsilenced: async (alerts) => await this.#unsilenced(alerts),
    });
    for (const group of changed) await onGroup(group);
  }

  /**
   * Filters out the silenced alerts. If Alertmanager is down, all alerts are kept: it pages no one then, so the card
   * matters most.
   */
  async #unsilenced(alerts: readonly AlertFact[]): Promise<readonly AlertFact[]> {
    const { silences, logger } = this.#options;
    if (silences === undefined) return alerts;
    try {
      const listed = await silences.list();
      return alerts.filter(
        ({ labels }) => !listed.some((silence) => coversOwnAlert(silence, labels, silences.accepts)),
      );
    } catch (error) {
      logger.warn("posting a problem that may be silenced", { why: toFailure(error).message });
      return alerts;
    }
  }

  async #logFailure(cluster: string, work: Promise<void>): Promise<void> {
    try {
      await work;
      this.#failures.delete(cluster);
    } catch (error) {
      const why = toFailure(error).message;
      if (this.#failures.get(cluster) !== why)
        this.#options.logger.warn("cannot post problems; it is tried again", { vault_cluster: cluster, why });
      this.#failures.set(cluster, why);
    }
  }
}
