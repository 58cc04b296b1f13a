import type { ActionServices } from "../../actions/services.ts";
import { afterLimit, wait, type Clock, type Timers, type Timestamp } from "../../lib/clock.ts";
import { FailureError, toFailure } from "../../lib/failure.ts";
import type { KeyedMutex } from "../../lib/keyed-mutex.ts";
import type { Logger } from "../../lib/logger.ts";
import type { VaultCluster } from "../../vault/cluster.ts";
import type { RunCommand } from "../engine/commands.ts";
import { effects, wakeAt, type Effect } from "../engine/effects.ts";
import type { FinishedRun, OpenRun } from "../engine/run.ts";
import { createCallProgress } from "./call-progress.ts";
import { UnusableRunbookError } from "./compile-program.ts";
import { pauseAfter, timeLimit } from "./effect-timing.ts";
import { executeEffect, type EffectDeps } from "./execute-effect.ts";
import { guardCluster } from "./guarded-cluster.ts";
import { guardServices, checkBeforeCall } from "./check-before-call.ts";
import type { ClusterLocks, InstanceRegistry, ListedRun, RunStore } from "./ports.ts";
import type { Timeline } from "./timeline.ts";

/** How often this instance sends its heartbeat and checks the open runs. */
const SWEEP_EVERY_MS = 2000;
/** The pause before retrying to record a result. */
const RECORD_AGAIN_MS = 1000;
/**
 * Timers stop while the machine is suspended and miss changes of the clock, so long waits recheck the clock this often.
 */
const MAX_SLEEP_MS = 5000;

export type DriverDeps = Pick<EffectDeps, "team" | "readRights" | "holder" | "checks" | "actions"> & {
  readonly store: RunStore;
  readonly timeline: Timeline;
  readonly mutex: KeyedMutex;
  readonly holders: InstanceRegistry;
  readonly locks: ClusterLocks;
  readonly services: ActionServices;
  readonly clusters: ReadonlyMap<string, VaultCluster>;
  readonly clock: Clock;
  readonly timers: Timers;
  readonly logger: Logger;
  readonly changed: (runId: string) => void;
};

/**
 * Keeps open runs moving: executes their effects, wakes them at deadlines, and takes over the runs of dead instances.
 */
export type Driver = {
  /** Call this after a run has changed. */
  readonly wake: (runId: string) => void;
  /** Checks every open run, now and periodically. No run is driven before this. */
  readonly start: () => Promise<void>;
  /** Starts nothing new, cancels reads, waits for calls in progress, and deregisters this instance. */
  readonly stop: () => Promise<void>;
};

/** A run, with its cluster as it was configured when the effect began. */
type RunOnCluster = { readonly run: OpenRun; readonly cluster: VaultCluster };

type RunningEffect = {
  readonly abort: AbortController;
  readonly isCall: boolean;
  /** Ends a call early if its action allows that. Unlike after `abort`, its result is still recorded. */
  readonly interrupt: () => void;
  readonly done: Promise<void>;
};

/**
 * `abort` means that the result is no longer wanted. `cutShort` stops the work early, but its result is still recorded.
 */
type EffectControllers = { readonly abort: AbortController; readonly cutShort: AbortController };

export function createDriver(deps: DriverDeps): Driver {
  const state = new DriverState(deps);
  return {
    wake: (runId) => state.wake(runId),
    start: async () => {
      await state.sweep();
    },
    stop: async () => await state.stop(),
  };
}

class DriverState {
  readonly #deps: DriverDeps;
  /** The effects in progress, by run and effect key. */
  readonly #running = new Map<string, Map<string, RunningEffect>>();
  readonly #wakers = new Map<string, () => void>();
  readonly #seen = new Map<string, number>();
  /** The last error logged for each run, so that it is not repeated every two seconds. */
  readonly #lastErrors = new Map<string, string>();
  #sweeping: Promise<void> = Promise.resolve();
  #cancelSweep: (() => void) | undefined;
  #stopWatching: (() => void) | undefined;
  /** A process that only sends a request to a run (`sealwatch approve`) never starts its driver. */
  #begun = false;
  #stopping = false;

  constructor(deps: DriverDeps) {
    this.#deps = deps;
  }

  wake(runId: string): void {
    if (!this.#begun || this.#stopping) return;
    void this.#deps.mutex
      .run(runId, async () => await this.#drive(runId))
      .catch((error: unknown) => this.#failed(runId, error));
  }

  async sweep(): Promise<void> {
    this.#sweeping = this.#sweep();
    await this.#sweeping;
  }

  async #sweep(): Promise<void> {
    const { holders, holder, clock, store, timers, logger } = this.#deps;
    this.#begun = true;
    this.#stopWatching ??= store.watch((runId) => this.wake(runId));
    try {
      await holders.beat(holder, clock.now());
      await this.#wakeChanged(await store.list({ open: true, limit: 10_000 }));
    } catch (error) {
      logger.error("cannot check the open runs", { why: toFailure(error).message });
    }
    if (!this.#stopping) this.#cancelSweep = timers.after(SWEEP_EVERY_MS, () => void this.sweep());
  }

  /** Wakes the runs that have changed, have no living driver, or are no longer open. */
  async #wakeChanged(open: readonly ListedRun[]): Promise<void> {
    const { holders, holder, clock } = this.#deps;
    const alive = new Map<string, boolean>();
    const lives = async (driver: string): Promise<boolean> => {
      const known = alive.get(driver) ?? (driver === holder || (await holders.isAlive(driver, clock.now())));
      alive.set(driver, known);
      return known;
    };
    for (const { id, version, summary } of open)
      if (this.#seen.get(id) !== version || !(await lives(summary.driver))) this.wake(id);
    const ids = new Set(open.map(({ id }) => id));
    for (const id of this.#seen.keys()) if (!ids.has(id)) this.wake(id);
  }

  async stop(): Promise<void> {
    this.#stopping = true;
    this.#stopWatching?.();
    this.#cancelSweep?.();
    for (const cancel of this.#wakers.values()) cancel();
    const all = [...this.#running.values()].flatMap((running) => [...running.values()]);
    for (const each of all) {
      if (each.isCall) each.interrupt();
      else each.abort.abort();
    }
    await Promise.all(all.map((each) => each.done));
    await this.#deps.mutex.idle();
    // A heartbeat after `leave` would make this instance look alive for another 30 s.
    await this.#sweeping;
    await this.#deps.holders.leave(this.#deps.holder);
  }

  async #drive(runId: string): Promise<void> {
    const loaded = await this.#deps.timeline.load(runId);
    if (loaded === undefined) return;
    if (this.#seen.get(runId) !== loaded.version) this.#deps.changed(runId);
    this.#seen.set(runId, loaded.version);
    this.#interruptUnwanted(loaded.run);
    if (loaded.run.status === "finished") return this.#forget(runId);
    if (!(await this.#isMine(loaded.run))) return;
    this.#setWaker(loaded.run);
    this.#begin(loaded.run);
    this.#lastErrors.delete(runId);
  }

  #interruptUnwanted(run: OpenRun | FinishedRun): void {
    if (run.status === "open" && run.cancelling === undefined && run.driver === this.#deps.holder) return;
    for (const each of this.#running.get(run.id)?.values() ?? []) each.interrupt();
  }

  /** Whether this instance drives the run. If the driver is dead, takes the run over and wakes it again. */
  async #isMine(run: OpenRun): Promise<boolean> {
    const { holders, holder, clock, timeline, logger } = this.#deps;
    const strayCall = run.phase.name === "attempted" && run.phase.attempt.holder !== holder;
    if (run.driver === holder && !strayCall) return true;
    if (run.driver !== holder && (await holders.isAlive(run.driver, clock.now()))) return false;
    // Heartbeat first: otherwise two instances that were both suspended would keep taking the run from each other.
    await holders.beat(holder, clock.now());
    try {
      await timeline.dispatch(run.id, { type: "take-over", driver: holder, from: run.driver, at: clock.now() });
    } catch (error) {
      if (error instanceof UnusableRunbookError)
        await timeline.dispatch(run.id, { type: "note-unusable", text: error.withAdvice, at: clock.now() });
      throw error;
    }
    logger.info("took over a run", { run: run.id });
    this.wake(run.id);
    return false;
  }

  /** A run whose cluster is no longer configured is retried, and continues when the cluster is back. */
  #clusterOf({ cluster }: OpenRun): VaultCluster {
    const found = this.#deps.clusters.get(cluster);
    if (found !== undefined) return found;
    const message = `its cluster ${cluster} is not configured any more; put it back, or abort the run`;
    throw new FailureError({ reason: "not-found", retryable: true, message });
  }

  #begin(run: OpenRun): void {
    const running = this.#running.getOrInsert(run.id, new Map());
    const wanted = effects(run);
    for (const [key, each] of running) {
      if (!each.isCall && !wanted.some((effect) => effect.key === key)) {
        each.abort.abort();
        running.delete(key);
      }
    }
    for (const effect of wanted) {
      if (this.#stopping || running.has(effect.key)) continue;
      const cluster = this.#clusterOf(run);
      const controllers = { abort: new AbortController(), cutShort: new AbortController() };
      const done = this.#execute({ run, cluster }, effect, controllers).catch((error: unknown) =>
        this.#failed(run.id, error),
      );
      const isCall = effect.type === "perform";
      const interrupt = (): void => {
        if (isCall && this.#deps.actions.get(effect.plan.call.name)?.isInterruptible === true)
          controllers.cutShort.abort();
      };
      running.set(effect.key, { abort: controllers.abort, isCall, interrupt, done });
    }
  }

  /** Executes an effect and records its result. A read that is still wanted is repeated after a pause. */
  async #execute({ run, cluster }: RunOnCluster, effect: Effect, controllers: EffectControllers): Promise<void> {
    const command = await this.#answer({ run, cluster }, effect, controllers);
    if (command === undefined) return;
    // A call's result is recorded without delay. Before any other result, record the log lines: that result may end the
    // run, and a finished run accepts no more lines.
    if (effect.type !== "perform") await this.#quoteLogs(run);
    await this.#record(run.id, command);
    this.wake(run.id);
    if (effect.type === "perform") return await this.#endCall(run.id, effect);
    try {
      if (await this.#isStillWanted(run.id, effect)) {
        await wait(pauseAfter(effect, this.#deps.actions), this.#deps.timers, controllers.abort.signal);
      }
    } finally {
      // Remove the effect even if the store could not be read, because an effect that stays in the list never starts
      // again.
      this.#running.get(run.id)?.delete(effect.key);
      this.wake(run.id);
    }
  }

  /**
   * SAFETY: a call must NEVER start twice. If the run still wants the call after its result was recorded, the call
   * stays in the list of running effects permanently.
   */
  async #endCall(runId: string, effect: Effect): Promise<void> {
    if (await this.#isStillWanted(runId, effect)) return;
    this.#running.get(runId)?.delete(effect.key);
    this.wake(runId);
  }

  async #isStillWanted(runId: string, effect: Effect): Promise<boolean> {
    const loaded = await this.#deps.timeline.load(runId);
    return loaded?.run.status === "open" && effects(loaded.run).some(({ key }) => key === effect.key);
  }

  async #answer(
    { run, cluster }: RunOnCluster,
    effect: Effect,
    { abort, cutShort }: EffectControllers,
  ): Promise<RunCommand | undefined> {
    const { checks, actions, clock, timers, services } = this.#deps;
    // A timeout is a result and is recorded.
    const limitMs = timeLimit(effect, checks, actions);
    const cut = (): void => cutShort.abort();
    // Only a check's time limit is extended by a stall of this process. A change MUST end on time, because another
    // replica may take the run over after that.
    const isCheck = effect.type === "read" || effect.type === "poll";
    const cancel = isCheck ? afterLimit(timers, limitMs, cut) : timers.after(limitMs, cut);
    const signal = AbortSignal.any([abort.signal, cutShort.signal]);
    const progress = createCallProgress(timers, (text) => void this.#recordProgress(run.id, effect, text));
    const authorizeCall = async (): Promise<void> => await checkBeforeCall(effect, run.id, this.#deps);
    const context = {
      cluster: guardCluster(cluster, authorizeCall),
      clock,
      signal,
      services: guardServices(services, authorizeCall),
      progress: progress.report,
      isScheduled: run.origin.surface === "schedule",
    };
    const command = await executeEffect(effect, { ...this.#deps, run, authorizeCall, context });
    cancel();
    progress.end();
    const overtaken = abort.signal.aborted && this.#running.get(run.id)?.get(effect.key) === undefined;
    return overtaken || (this.#stopping && effect.type !== "perform") ? undefined : command;
  }

  /** Progress that cannot be stored is dropped. The call continues, and only its result matters. */
  async #recordProgress(runId: string, effect: Effect, text: string): Promise<void> {
    if (effect.type !== "perform") return;
    const { timeline, clock } = this.#deps;
    const command = { type: "record-progress", attempt: effect.attempt.id, text, at: clock.now() } as const;
    await timeline.dispatch(runId, command).catch(() => undefined);
    this.wake(runId);
  }

  /** Log lines that cannot be stored are tried again after the next reading. */
  async #quoteLogs({ id, cluster, results }: OpenRun): Promise<void> {
    const { services, timeline, clock } = this.#deps;
    const lines = services.logQuotes?.(cluster, results) ?? [];
    if (lines.length > 0)
      await timeline.dispatch(id, { type: "quote-logs", lines, at: clock.now() }).catch(() => undefined);
  }

  /** SAFETY: a call's result must not be lost, so this retries until the store takes it or the instance stops. */
  async #record(runId: string, command: RunCommand): Promise<void> {
    for (;;) {
      try {
        await this.#deps.timeline.dispatch(runId, command);
        return;
      } catch (error) {
        this.#deps.logger.error("cannot record an answer, trying again", { run: runId, why: toFailure(error).message });
        if (this.#stopping) return;
        await wait(RECORD_AGAIN_MS, this.#deps.timers);
      }
    }
  }

  #setWaker(run: OpenRun): void {
    this.#wakers.get(run.id)?.();
    this.#wakers.delete(run.id);
    const at = wakeAt(run);
    if (at === undefined || this.#stopping) return;
    this.#sleepUntil(run.id, at);
  }

  #sleepUntil(runId: string, at: Timestamp): void {
    const { clock, timers, timeline } = this.#deps;
    const left = Math.min(Math.max(0, at - clock.now()), MAX_SLEEP_MS);
    const cancel = timers.after(left, () => {
      if (clock.now() < at) return this.#sleepUntil(runId, at);
      void timeline
        .dispatch(runId, { type: "tick", at: clock.now() })
        .then(() => this.wake(runId))
        .catch((error: unknown) => this.#failed(runId, error));
    });
    this.#wakers.set(runId, cancel);
  }

  #forget(runId: string): void {
    const running = this.#running.get(runId);
    for (const [key, each] of running ?? []) {
      // The call of an aborted run continues, and `stop` waits for it.
      if (each.isCall) continue;
      each.abort.abort();
      running?.delete(key);
    }
    if (running?.size === 0) this.#running.delete(runId);
    this.#wakers.get(runId)?.();
    this.#wakers.delete(runId);
    this.#seen.delete(runId);
    this.#lastErrors.delete(runId);
  }

  #failed(runId: string, error: unknown): void {
    // Makes the next sweep retry the run.
    this.#seen.delete(runId);
    const why = toFailure(error).message;
    if (this.#lastErrors.get(runId) === why) return;
    this.#lastErrors.set(runId, why);
    this.#deps.logger.error("cannot continue a run, retrying", { run: runId, why });
  }
}
