import type { RunEvent } from "../runs/engine/events.ts";
import { initialRun, replay } from "../runs/engine/evolve.ts";
import type { FinishedRun, OpenRun, Run } from "../runs/engine/run.ts";
import { getUser } from "./users.ts";
import { createScriptedUsers, describeRunState, type UserDriver } from "./scripted-users.ts";
import { createInstance, type Instance } from "./environment/instance.ts";
import { settle, whileTimePasses } from "./environment/settle.ts";
import type { FinalClusterState } from "./environment/simulated-cluster.ts";
import {
  createTestEnvironment,
  type Boundaries,
  type CrashPoint,
  type TestEnvironment,
  type RecordedCall,
} from "./environment/test-environment.ts";
import { withoutLimits } from "./environment/without-limits.ts";
import { ALERT, type PreparedTest } from "./test-file.ts";

/** The result of running a test once. */
export type TestExecution = {
  readonly events: readonly RunEvent[];
  readonly run: OpenRun | FinishedRun | undefined;
  readonly calls: readonly RecordedCall[];
  readonly cluster: FinalClusterState;
  /** Errors during the execution, as sentences. */
  readonly problems: readonly string[];
  /** The events, in the batches in which they were stored. */
  readonly appends: readonly (readonly RunEvent[])[];
  readonly boundaries: Boundaries;
  /** The step of each call that was sent, whether it arrived or not. */
  readonly callSteps: readonly string[];
  readonly crashed: boolean;
  /** The type of the last event that was stored before the crash. */
  readonly lastEvent: string | undefined;
  /** The process died during a call, and the run then reported that its effect is unknown or only partial. */
  readonly leftToPeople: boolean;
  readonly holdsLock: boolean;
  /** The sequence of the first event that breaks the hash chain. */
  readonly brokenAt: number | undefined;
};

/** A run without an event for this long is taken to be stuck for good. */
const MAX_IDLE_MS = 2 * 3_600_000;
/** A test takes a few hundred iterations; this many mean an endless loop. */
const MAX_ITERATIONS = 50_000;

/** Runs a test once. With `crash`, the process is killed at that point and a second instance takes over. */
export async function executeTest(
  prepared: PreparedTest,
  crash?: CrashPoint,
  peopleOf: typeof createScriptedUsers = createScriptedUsers,
): Promise<TestExecution> {
  return await withoutLimits(async () => {
    const environment = await createTestEnvironment(prepared, crash);
    const show = new TestExecutor(prepared, environment, peopleOf(prepared, environment));
    try {
      await show.start();
      await show.run();
      return await show.end();
    } finally {
      environment.store.close();
    }
  });
}

class TestExecutor {
  readonly #prepared: PreparedTest;
  readonly #environment: TestEnvironment;
  readonly #people: UserDriver;
  readonly #problems: string[] = [];
  #instance: Instance;
  #instances = 1;
  #left = false;
  #known: { readonly count: number; readonly run: Run } = { count: 0, run: initialRun };

  constructor(prepared: PreparedTest, environment: TestEnvironment, people: UserDriver) {
    this.#prepared = prepared;
    this.#environment = environment;
    this.#people = people;
    this.#instance = this.#open();
  }

  #open(): Instance {
    return createInstance({ environment: this.#environment, prepared: this.#prepared, number: this.#instances });
  }

  async start(): Promise<void> {
    const { test, inputs, users, entry } = this.#prepared;
    void this.#instance.service.begin();
    const started = this.#instance.service.start({
      runbook: entry.runbook.id,
      inputs,
      by: getUser(users, test.by),
      origin: { surface: test.attended === false ? "schedule" : "cli", ...(test.alert ? { alertGroup: ALERT } : {}) },
      dryRun: test.dryRun,
    });
    const result = await Promise.race([started, this.#instance.died]);
    if (result?.ok === false) this.#problems.push(`the run was not started: ${result.why}`);
  }

  async run(): Promise<void> {
    for (let turn = 0; this.#problems.length === 0; turn++) {
      await this.#settle();
      if (this.#environment.crashed() && this.#instances === 1) await this.#restart();
      this.#problems.push(...this.#environment.failedChanges, ...this.#environment.script.problems());
      if (this.#problems.length > 0) return;
      const run = this.#now();
      if (run?.status !== "open") return;
      if (turn > MAX_ITERATIONS) return void this.#problems.push(`${describeRunState(run)}; it is in an endless loop`);
      const acted = await whileTimePasses(this.#people.act(run, this.#instance), this.#environment, this.#instance);
      if (acted.did === "problem") return void this.#problems.push(acted.why);
      if (acted.did === "ended") this.#left = true;
      if (acted.did !== "nothing") continue;
      if (
        this.#environment.time.clock.now() - lastOf(this.#environment) > MAX_IDLE_MS ||
        !this.#environment.time.jump()
      )
        return void this.#problems.push(`${describeRunState(run)}; nothing happened for two hours`);
    }
  }

  async end(): Promise<TestExecution> {
    const run = this.#now();
    await this.#letGo();
    this.#instance.end();
    const { events, calls, cluster, store } = this.#environment;
    return {
      events,
      run,
      calls,
      cluster: cluster.now(),
      problems: this.#problems.length > 0 ? this.#problems : this.#people.leftOver(run),
      appends: this.#environment.appends(),
      boundaries: { appends: this.#environment.appends().length, calls: this.#environment.callSteps().length },
      callSteps: this.#environment.callSteps(),
      crashed: this.#environment.crashed(),
      lastEvent: this.#environment.lastEvent(),
      leftToPeople: this.#left,
      holdsLock: (await store.locks.list()).some(({ runId }) => runId === run?.id),
      brokenAt: run === undefined ? undefined : await store.runs.verify(run.id),
    };
  }

  /** Lets a dead process's late calls reach the cluster before the test is evaluated. */
  async #letGo(): Promise<void> {
    while (this.#environment.underWay() > 0 && this.#environment.time.jump()) await this.#settle();
  }

  /** A restart takes no virtual time, so that the run finds the same cluster as without the crash. */
  async #restart(): Promise<void> {
    await this.#environment.store.holders.leave(this.#instance.holder);
    this.#instances++;
    this.#instance = this.#open();
    void this.#instance.service.begin();
    await this.#settle();
  }

  #now(): OpenRun | FinishedRun | undefined {
    const { events } = this.#environment;
    if (this.#known.count < events.length)
      this.#known = { count: events.length, run: replay(events.slice(this.#known.count), this.#known.run) };
    const { run } = this.#known;
    return run.status === "none" ? undefined : run;
  }

  async #settle(): Promise<void> {
    await settle(this.#environment, this.#instance);
  }
}

function lastOf({ events }: TestEnvironment): number {
  return events.at(-1)?.at ?? 0;
}
