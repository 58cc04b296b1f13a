import { actionPolicies, readingPolicyFor } from "../../actions/policy.ts";
import { createDiagnosisMemory, type DiagnosisMemory } from "../../diagnosis/diagnosis.ts";
import type { Simulate } from "../../features/feature.ts";
import { FEATURES } from "../../features/index.ts";
import type { Timestamp } from "../../lib/clock.ts";
import { toFailure } from "../../lib/failure.ts";
import { mergePolicy } from "../../vocabulary/vault-policy.ts";
import type { RunEvent } from "../../runs/engine/events.ts";
import { isHiddenEvent } from "../../runs/engine/rounds.ts";
import { createMemoryStore } from "../../runs/store/sqlite/open.ts";
import type { LocalStore } from "../../runs/store/store.ts";
import type { SimulatedRequest } from "../../sandbox/vault/node-server.ts";
import { loadNodeVault } from "../../vault/node-vault.ts";
import type { Change } from "../change.ts";
import { roundAt } from "../rounds.ts";
import type { ChangeAt, PreparedTest } from "../test-file.ts";
import { TOKENS, type Reply } from "./in-process-transport.ts";
import { createScript, type Script } from "./script.ts";
import { scriptedRequest } from "./scripted-vault.ts";
import { createMemorySnapshots, type MemorySnapshots } from "./services.ts";
import { createInProcessCluster, type InProcessCluster } from "./simulated-cluster.ts";
import { createVirtualTime, type VirtualTime } from "./virtual-time.ts";

/** When every test begins: 2026-01-01 00:00 UTC. */
export const TEST_START: Timestamp = Date.UTC(2026, 0, 1);

/** Faults are this old when the run begins, so that every node has noticed them. */
const FAULT_AGE_MS = 60_000;

/** A call that arrived at a node, a service or a program, and so may have changed something. */
export type RecordedCall = {
  /**
   * Such as `vault.step-down on vault-0`. If no step requested the call, the request's path replaces the action. A
   * custom call is shown with its values filled in.
   */
  readonly text: string;
  /** Step, action and path of a call that must not happen twice; undefined if the action may be repeated. */
  readonly once: string | undefined;
  readonly at: Timestamp;
};

/**
 * Delivers a call to its target. `arrived` is undefined if the call did not arrive. `target` distinguishes the requests
 * of one step.
 */
type DeliverCall<T> = (attempt: AttemptEvent | undefined) => {
  readonly reply: T;
  readonly arrived: { readonly text: string; readonly target: string } | undefined;
};

/** Everything in a test except the sealwatch process, and so everything that survives a crash. */
export type TestEnvironment = {
  readonly time: VirtualTime;
  readonly store: LocalStore;
  /** Survives a crash, as the stored memory of a server does. */
  readonly memory: DiagnosisMemory;
  readonly cluster: InProcessCluster;
  readonly script: Script;
  readonly simulations: readonly Simulate[];
  readonly name: string;
  /** Undefined if the test configures no destination for snapshots. */
  readonly snapshots: MemorySnapshots | undefined;
  readonly events: readonly RunEvent[];
  readonly calls: RecordedCall[];
  /** The test's changes that the cluster's state did not allow, as sentences. */
  readonly failedChanges: readonly string[];
  readonly crashed: () => boolean;
  /** The type of the last event that was stored before the crash. */
  readonly lastEvent: () => string | undefined;
  /**
   * The step whose call may have been in progress at the crash, if the effect of that call may be impossible to verify.
   */
  readonly diedInCallOf: () => string | undefined;
  readonly appends: () => readonly (readonly RunEvent[])[];
  /** The step of each call that was sent, whether it arrived or not. */
  readonly callSteps: () => readonly string[];
  /** How many of a dead process's calls have not reached the cluster yet. */
  readonly underWay: () => number;
  /** How many changes to the cluster are scheduled for later. */
  readonly pendingChanges: () => number;
  /** Called after each append. Returns true if the process dies at this point. */
  readonly appended: (events: readonly RunEvent[]) => Promise<boolean>;
  /** Delivers a request to a node. Returns undefined if the process dies at this point. */
  readonly deliver: (node: string, request: SimulatedRequest) => Promise<Reply | undefined>;
  /** Sends a call that changes something. Returns undefined if the process dies at this point. */
  readonly send: <T>(arrive: DeliverCall<T>) => Promise<T | undefined>;
  readonly change: (all: readonly Change[]) => Promise<void>;
  /** A counter that rises with everything that happens, so that the executor can detect when the test is idle. */
  readonly activity: () => number;
};

/**
 * Where the process is killed: right after an append, or after a call has been sent. That call then never arrives
 * (`lost`), takes effect but loses its response (`answered`), or arrives long after the crash (`late`).
 */
export type CrashPoint =
  | { readonly kind: "append"; readonly number: number }
  | { readonly kind: "call"; readonly number: number; readonly fate: CrashCallOutcome };

const CRASH_CALL_OUTCOMES = ["lost", "answered", "late"] as const;

type CrashCallOutcome = (typeof CRASH_CALL_OUTCOMES)[number];

/** How many appends and calls an execution had: each is a point at which it can crash. */
export type Boundaries = { readonly appends: number; readonly calls: number };

export function crashPoints({ appends, calls }: Boundaries): readonly CrashPoint[] {
  const after = (count: number): readonly number[] => Array.from({ length: count }, (_, index) => index + 1);
  return [
    ...after(appends).map((number): CrashPoint => ({ kind: "append", number })),
    ...after(calls).flatMap((number) =>
      CRASH_CALL_OUTCOMES.map((fate): CrashPoint => ({ kind: "call", number, fate })),
    ),
  ];
}

export async function createTestEnvironment(
  prepared: PreparedTest,
  crash: CrashPoint | undefined,
): Promise<TestEnvironment> {
  // Load the module now. Otherwise the first request would load it, and the order of events would depend on the disk.
  await loadNodeVault();
  const simulations = await Promise.all(FEATURES.flatMap(({ loadSimulation }) => loadSimulation?.() ?? []));
  const { setting, entry, checks, actions } = prepared;
  const time = createVirtualTime(TEST_START - FAULT_AGE_MS);
  const cluster = createInProcessCluster(setting, time.clock);
  const sources = { runbooks: [entry.runbook, ...Object.values(entry.included)], checks, actions };
  cluster.permit(TOKENS.reading, readingPolicyFor(sources));
  cluster.permit(TOKENS.actions, mergePolicy(actionPolicies(sources).flatMap(({ rules }) => rules)));
  const environment = new InMemoryEnvironment({
    prepared,
    crash,
    time,
    cluster,
    simulations,
    store: createMemoryStore(),
  });
  await cluster.kubernetes?.change(setting.kubernetes ?? {});
  await environment.change(setting.faults ?? []);
  cluster.now();
  time.pass(FAULT_AGE_MS);
  return environment;
}

type EnvironmentOptions = Pick<TestEnvironment, "time" | "cluster" | "simulations" | "store"> & {
  readonly prepared: PreparedTest;
  readonly crash: CrashPoint | undefined;
};
type ChangeTrigger = { readonly step: string; readonly is: ChangeAt["is"] };
type AttemptEvent = Extract<RunEvent, { type: "StepAttempted" }>;

class InMemoryEnvironment implements TestEnvironment {
  readonly time: VirtualTime;
  readonly store: LocalStore;
  readonly memory: DiagnosisMemory = createDiagnosisMemory();
  readonly cluster: InProcessCluster;
  readonly script: Script;
  readonly simulations: readonly Simulate[];
  readonly name: string;
  readonly snapshots: MemorySnapshots | undefined;
  readonly events: RunEvent[] = [];
  readonly calls: RecordedCall[] = [];
  readonly failedChanges: string[] = [];
  readonly #actions: PreparedTest["actions"];
  readonly #prepared: PreparedTest;
  readonly #crash: CrashPoint | undefined;
  #waiting: readonly ChangeAt[];
  #pending = 0;
  #underWay = 0;
  readonly #appends: (readonly RunEvent[])[] = [];
  readonly #callSteps: string[] = [];
  #activity = 0;
  #crashed = false;
  #lastEvent: string | undefined;
  #diedInCallOf: string | undefined;
  #attempt: AttemptEvent | undefined;

  constructor({ prepared, crash, time, store, cluster, simulations }: EnvironmentOptions) {
    this.#prepared = prepared;
    this.time = time;
    this.store = store;
    this.cluster = cluster;
    this.simulations = simulations;
    this.script = createScript(prepared.own);
    this.script.add(prepared.answers);
    const { name = "prod", snapshots } = prepared.setting;
    this.name = name;
    this.snapshots = snapshots === undefined ? undefined : createMemorySnapshots(snapshots);
    this.#actions = prepared.actions;
    this.#waiting = prepared.test.changes;
    this.#crash = crash;
  }

  crashed = (): boolean => this.#crashed;
  diedInCallOf = (): string | undefined => this.#diedInCallOf;
  lastEvent = (): string | undefined => this.#lastEvent;
  appends = (): readonly (readonly RunEvent[])[] => this.#appends;
  callSteps = (): readonly string[] => this.#callSteps;
  underWay = (): number => this.#underWay;
  pendingChanges = (): number => this.#pending;
  activity = (): number => this.#activity;

  appended = async (events: readonly RunEvent[]): Promise<boolean> => {
    this.#activity++;
    this.#appends.push(events);
    this.events.push(...events);
    for (const event of events) {
      if (event.type === "StepAttempted") this.#attempt = event;
      this.script.follow(event);
      // A step that one round leaves out may still come in the next.
      if (event.type === "StepSkipped" && isHiddenEvent(this.#prepared.entry, event)) continue;
      await this.#react(triggersOf(event, this.events));
    }
    return this.#diesAt("append", this.#appends.length) !== undefined;
  };

  deliver = async (node: string, request: SimulatedRequest): Promise<Reply | undefined> => {
    this.#activity++;
    const scripted = scriptedRequest(this.script, request);
    const sendRequest = (): Reply => scripted?.request(this.cluster, node) ?? this.cluster.request(node, request);
    if (!isMutating(request)) return sendRequest();
    return await this.send((attempt) => {
      const reply = sendRequest();
      if (reply.kind !== "answer" || reply.fault === "drop-before") return { reply, arrived: undefined };
      const { method, path } = request;
      const text = scripted?.text ?? `${attempt?.plan.call.name ?? `${method} ${path}`} on ${node}`;
      return { reply, arrived: { text, target: path } };
    });
  };

  send = async <T>(arrive: DeliverCall<T>): Promise<T | undefined> => {
    this.#activity++;
    const attempt = this.#attempt;
    const number = this.#callSteps.push(attempt?.step ?? "");
    await this.#reactToCall("called");
    const dies = this.#diesAt("call", number);
    if (dies?.kind === "call" && dies.fate === "lost") return undefined;
    if (dies?.kind === "call" && dies.fate === "late") {
      const left = (attempt?.attempt.deadline ?? 0) - this.time.clock.now();
      this.#underWay++;
      this.time.timers.after(Math.max(0, left - 1000), () => {
        this.#underWay--;
        void this.#reach(arrive, attempt);
      });
      return undefined;
    }
    const reply = await this.#reach(arrive, attempt);
    return dies === undefined ? reply : undefined;
  };

  /** A late call belongs to the attempt that sent it; the run may be at another step by then. */
  async #reach<T>(arrive: DeliverCall<T>, attempt: AttemptEvent | undefined): Promise<T> {
    const { reply, arrived } = arrive(attempt);
    if (arrived === undefined) return reply;
    const once = this.#isOnce(attempt) ? `${attempt?.step} ${attempt?.plan.call.name} ${arrived.target}` : undefined;
    this.calls.push({ text: arrived.text, once, at: this.time.clock.now() });
    await this.#reactToCall("answered");
    return reply;
  }

  async #reactToCall(is: "called" | "answered"): Promise<void> {
    if (this.#attempt !== undefined) await this.#react([{ step: this.#attempt.step, is }]);
  }

  #isOnce(attempt: AttemptEvent | undefined): boolean {
    const name = attempt?.plan.call.name;
    return name !== undefined && this.#actions.get(name)?.effect === "once";
  }

  #diesAt(kind: CrashPoint["kind"], number: number): CrashPoint | undefined {
    if (this.#crashed || this.#crash?.kind !== kind || this.#crash.number !== number) return undefined;
    this.#crashed = true;
    this.#lastEvent = this.events.at(-1)?.type;
    const inCall = kind === "call" || this.#lastEvent === "StepAttempted";
    if (inCall && (this.#isOnce(this.#attempt) || this.script.currentCall() !== undefined))
      this.#diedInCallOf = this.#attempt?.step;
    return this.#crash;
  }

  async #react(moments: readonly ChangeTrigger[]): Promise<void> {
    const due = this.#waiting.filter(
      (change) =>
        moments.some(({ step, is }) => is === change.is && step === change.when) && isItsTurn(change, this.events),
    );
    this.#waiting = this.#waiting.filter((change) => !due.includes(change));
    for (const { after, do: all } of due) {
      if (after === undefined) await this.change(all);
      else this.#later(after, all);
    }
  }

  #later(after: number, all: readonly Change[]): void {
    this.#pending++;
    this.time.timers.after(after, () => {
      this.#pending--;
      void this.change(all);
    });
  }

  async change(all: readonly Change[]): Promise<void> {
    this.#activity++;
    for (const change of all) {
      await this.cluster.change(change).catch((error: unknown) => {
        this.failedChanges.push(`cannot make the change ${JSON.stringify(change)}: ${toFailure(error).message}`);
      });
      if (change.answers !== undefined) this.script.add(change.answers);
      if (change.lock === "taken") await this.store.locks.acquire(this.name, OTHER_RUN, this.time.clock.now());
      if (change.lock === "free") await this.store.locks.release(this.name, OTHER_RUN);
    }
  }
}

/** Holds the cluster's lock after `lock: taken`. */
const OTHER_RUN = "another-run";

function isItsTurn({ when, nth, round }: ChangeAt, events: readonly RunEvent[]): boolean {
  const starts = events.filter((event) => event.type === "StepStarted" && event.step === when);
  return (nth === undefined || nth === starts.length) && (round === undefined || round === roundAt(when, events));
}

function isGuarded(event: RunEvent | undefined): boolean {
  return event?.type === "CheckRequested" && event.guard !== undefined;
}

function triggersOf(event: RunEvent, all: readonly RunEvent[]): readonly ChangeTrigger[] {
  switch (event.type) {
    case "RunStarted":
      return [{ step: "start", is: "begun" }];
    case "StepStarted":
      // Nobody can act on an instruction before the diagnosis has evaluated it.
      return isGuarded(all[all.lastIndexOf(event) + 1]) ? [] : [{ step: event.step, is: "begun" }];
    case "ManualBegun":
      return [{ step: event.step, is: "begun" }];
    case "GateOpened":
      return [{ step: event.gate.step, is: "gate" }];
    case "GateAgreed": {
      const opened = all.findLast((each) => each.type === "GateOpened" && each.gate.id === event.gate);
      return opened?.type === "GateOpened" ? [{ step: opened.gate.step, is: "agreed" }] : [];
    }
    case "StepSucceeded":
    case "StepFailed":
    case "StepStuck":
    case "StepSkipped":
      return [{ step: event.step, is: "ended" }];
    default:
      return [];
  }
}

/**
 * The token for actions is used for calls that change something, and for two that do not: the capability check, and the
 * renewal that is part of a revocation.
 */
function isMutating({ token, path }: SimulatedRequest): boolean {
  return token === TOKENS.actions && path !== "sys/capabilities-self" && path !== "auth/token/renew-accessor";
}
