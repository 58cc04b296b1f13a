import { backoffMs } from "../lib/backoff.ts";
import { wait, type Clock, type Timers, type Timestamp } from "../lib/clock.ts";
import { finishesInTime } from "../lib/deadline.ts";
import { toFailure } from "../lib/failure.ts";
import { formatMinute } from "../lib/iso-time.ts";
import type { Logger } from "../lib/logger.ts";
import type { ExposedFamily } from "../lib/metrics/family.ts";

/**
 * Everything that `serve` does besides `/metrics` is a subsystem (`part` in metrics and logs): the store, the runs,
 * Slack and so on. Each starts in the background, is retried until it works, and is then checked regularly. A failing
 * subsystem never stops another.
 */
export type Subsystem = {
  readonly name: string;
  /** A subsystem that must have been ready once before this one starts. */
  readonly needs?: string;
  /** If it throws, it must first release what it acquired, because it will be called again. */
  readonly start: (signal: AbortSignal) => Promise<void> | void;
  /** Throws if the subsystem does not work at the moment. Without it, a started subsystem counts as working. */
  readonly check?: (signal: AbortSignal) => Promise<void> | void;
  readonly stop?: () => Promise<void> | void;
};

/** `waiting`: the subsystem that it needs is not ready. */
const SUBSYSTEM_STATES = ["starting", "ready", "waiting", "failed"] as const;

export type SubsystemStatus = {
  readonly name: string;
  readonly state: (typeof SUBSYSTEM_STATES)[number];
  readonly since: Timestamp;
  /** Why it is not ready. This is shown to people, so it must contain no secrets. */
  readonly why?: string;
};

export type Subsystems = {
  readonly begin: (subsystem: Subsystem) => void;
  readonly status: () => readonly SubsystemStatus[];
  /** Resolves when every subsystem has been ready once. */
  readonly ready: () => Promise<void>;
  /** Stops one subsystem, or all in reverse order. */
  readonly stop: (name?: string) => Promise<void>;
};

const CHECK_EVERY_MS = 5000;
const FIRST_PAUSE_MS = 500;
const LONGEST_PAUSE_MS = 15_000;
/** At shutdown, how long to wait for a start or check that ignores its signal. */
const STOP_MS = 1000;
/** A subsystem that takes longer to stop is named in the log, before Kubernetes kills the process after 30 s. */
const SLOW_STOP_MS = 15_000;

type SubsystemsOptions = { readonly clock: Clock; readonly timers: Timers; readonly logger: Logger };

export function createSubsystems(options: SubsystemsOptions): Subsystems {
  const all = new Map<string, SupervisedSubsystem>();
  return {
    begin: (subsystem) => {
      all.set(
        subsystem.name,
        new SupervisedSubsystem(
          subsystem,
          subsystem.needs === undefined ? undefined : all.get(subsystem.needs),
          options,
        ),
      );
    },
    status: () => [...all.values()].map((subsystem) => subsystem.status()),
    ready: async () => {
      await Promise.all([...all.values()].map(async (subsystem) => await subsystem.up));
    },
    stop: async (name) => {
      const ending = name === undefined ? [...all.values()].reverse() : [all.get(name)];
      // Halt all first, so that no subsystem checks something that another is stopping.
      const halting = Promise.all(ending.map(async (subsystem) => await subsystem?.halt()));
      await finishesInTime(halting, { timers: options.timers, timeoutMs: STOP_MS });
      for (const subsystem of ending) await subsystem?.stop();
    },
  };
}

class SupervisedSubsystem {
  readonly #part: Subsystem;
  readonly #needed: SupervisedSubsystem | undefined;
  readonly #options: SubsystemsOptions;
  readonly #stopping = new AbortController();
  readonly #up = Promise.withResolvers<void>();
  readonly #life: Promise<void>;
  #status: SubsystemStatus;
  #isStarted = false;
  #isHalted = false;

  constructor(subsystem: Subsystem, needed: SupervisedSubsystem | undefined, options: SubsystemsOptions) {
    this.#part = subsystem;
    this.#needed = needed;
    this.#options = options;
    this.#status = { name: subsystem.name, state: "starting", since: options.clock.now() };
    this.#life = this.#live();
  }

  /** Resolves when it is ready for the first time. */
  get up(): Promise<void> {
    return this.#up.promise;
  }

  status(): SubsystemStatus {
    const needed = this.#needed?.status();
    if (needed === undefined || needed.state === "ready") return this.#status;
    return { name: this.#part.name, state: "waiting", since: needed.since, why: `it needs the part "${needed.name}"` };
  }

  /** Stops retrying and checking; resolves when the current attempt has ended. */
  async halt(): Promise<void> {
    this.#stopping.abort();
    await this.#life;
    this.#isHalted = true;
  }

  async stop(): Promise<void> {
    // If a start still hangs, the subsystem is stopped once that start returns.
    if (this.#isHalted) await this.#end();
    else void this.#life.then(async () => await this.#end());
  }

  async #end(): Promise<void> {
    if (!this.#isStarted) return;
    this.#isStarted = false;
    const { timers, logger } = this.#options;
    const subsystem = this.#part.name;
    const cancel = timers.after(SLOW_STOP_MS, () => logger.warn("a part is still stopping", { part: subsystem }));
    try {
      await this.#part.stop?.();
    } catch (error) {
      logger.error("a part did not stop cleanly", { part: subsystem, why: toFailure(error).message });
    } finally {
      cancel();
    }
  }

  async #live(): Promise<void> {
    const { signal } = this.#stopping;
    if (this.#needed !== undefined) await finishesInTime(this.#needed.up, { signal });
    for (let failures = 0; !signal.aborted;) {
      const why = await this.#try(signal);
      failures = why === undefined ? 0 : failures + 1;
      if (why !== undefined) this.#become("failed", why);
      else if (!signal.aborted) this.#become("ready");
      if (why === undefined && this.#part.check === undefined) return;
      const pause = backoffMs(failures - 1, FIRST_PAUSE_MS, LONGEST_PAUSE_MS);
      await wait(failures === 0 ? CHECK_EVERY_MS : pause, this.#options.timers, signal);
    }
  }

  /** Starts the subsystem if necessary and checks it; returns why it does not work, if so. */
  async #try(signal: AbortSignal): Promise<string | undefined> {
    try {
      if (!this.#isStarted) await this.#part.start(signal);
      this.#isStarted = true;
      if (!signal.aborted) await this.#part.check?.(signal);
      return undefined;
    } catch (error) {
      return toFailure(error).message;
    }
  }

  #become(state: "ready" | "failed", why?: string): void {
    const { clock, logger } = this.#options;
    const { name } = this.#part;
    const before = this.#status;
    if (state === "ready") this.#up.resolve();
    if (before.state === state && before.why === why) return;
    // `since` is when the failure began, even if its reason changes.
    const since = before.state === state ? before.since : clock.now();
    this.#status = { name, state, since, ...(why === undefined ? {} : { why }) };
    if (state === "failed") logger.error("a part does not work; it is tried again", { part: name, why });
    else logger.info("a part is ready", { part: name });
  }
}

export const SUBSYSTEM_FAMILY = {
  name: "sealwatch_part_state",
  help: "1 for the state that a part of sealwatch is in, 0 for the others. A waiting part recovers by itself once the part that it needs is ready.",
  type: "gauge",
  labels: ["part", "state"],
} as const;

export function subsystemFamily(subsystems: readonly SubsystemStatus[]): ExposedFamily {
  const { name, help, type } = SUBSYSTEM_FAMILY;
  const samples = subsystems.flatMap((subsystem) =>
    SUBSYSTEM_STATES.map((state) => ({
      labels: { part: subsystem.name, state },
      value: Number(subsystem.state === state),
    })),
  );
  return { name, help, type, samples };
}

export function formatSubsystems(subsystems: readonly SubsystemStatus[]): readonly string[] {
  return subsystems.map(({ name, state, since, why }) => {
    const line = `${name}: ${state} since ${new Date(since).toISOString()}`;
    return why === undefined ? line : `${line}: ${why.replaceAll(/\s+/gu, " ")}`;
  });
}

/** Tells Slack users since when the store is unavailable; undefined if it works. */
export function whyNoRuns(subsystems: readonly SubsystemStatus[]): string | undefined {
  const store = subsystems.find(({ name }) => name === "store");
  if (store === undefined || store.state === "ready") return undefined;
  const since = formatMinute(store.since);
  return `Runs and alerts have been unavailable since ${since} UTC, because sealwatch cannot use its store. It tries again by itself; \`sealwatch doctor\` says why. The terminal and the web UI need the same store.`;
}

/** Since when and why the store is unavailable, as a clause for error messages. */
export function whyNoStore(subsystems: readonly SubsystemStatus[]): string {
  const store = subsystems.find(({ name }) => name === "store");
  if (store?.why === undefined) return "the store is being opened";
  return `the store has not worked since ${new Date(store.since).toISOString()} (${store.why})`;
}
