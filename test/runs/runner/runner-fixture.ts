import { z } from "zod";
import {
  defineAction,
  defineCheck,
  type Action,
  type Check,
  type Precondition,
  type Probe,
} from "../../../src/actions/action.ts";
import type { ActionServices } from "../../../src/actions/services.ts";
import type { Logger } from "../../../src/lib/logger.ts";
import type { Actor } from "../../../src/people/access/person.ts";
import { Runbook } from "../../../src/runbook/schema.ts";
import type { Declarations } from "../../../src/runbook/scope.ts";
import type { RunEvent } from "../../../src/runs/engine/events.ts";
import type { OpenRun } from "../../../src/runs/engine/run.ts";
import { compileProgram } from "../../../src/runs/runner/compile-program.ts";
import type { RunRequest, RunStore } from "../../../src/runs/runner/ports.ts";
import { createRunService, type RunningService } from "../../../src/runs/runner/run-service.ts";
import { createMemoryStore } from "../../../src/runs/store/sqlite/open.ts";
import type { Store } from "../../../src/runs/store/store.ts";
import type { VaultCluster } from "../../../src/vault/cluster.ts";
import { createManualTime, settled, type ManualTime } from "./manual-time.ts";

/*
 * A fixture for the runner: the real language, engine and service; a check and an action of its own, whose results a
 * test supplies; time that stands still. Holders are `host:pid:x`; which of them live is in `fixture.alive`.
 */
export const alice: Actor = { id: "alice", name: "alice", role: "responder", groups: [] };
export const bob: Actor = { id: "bob", name: "bob", role: "approver", groups: [] };
export const carol: Actor = { id: "carol", name: "carol", role: "approver", groups: [] };

/** The external system's responses; every function may be replaced during a test. */
export type ExternalSystem = {
  read: (signal: AbortSignal) => Promise<{ readonly known: boolean }>;
  preconditions: () => Promise<readonly Precondition[]>;
  perform: (
    signal: AbortSignal,
    progress?: (text: string) => void,
    isScheduled?: boolean,
  ) => Promise<Record<string, never>>;
  isInterruptible?: boolean;
  probe: () => Promise<Probe>;
};

export const voters = (count: number): Precondition => ({
  name: "voters",
  ok: true,
  value: count,
  text: `${count} voters`,
});

/** A system in which everything succeeds: the peer is known until it was removed. */
export function healthySystem(): ExternalSystem {
  let removed = false;
  return {
    read: async () => ({ known: !removed }),
    preconditions: async () => [voters(3)],
    perform: async () => {
      removed = true;
      return {};
    },
    probe: async () =>
      removed ? { verdict: "done", evidence: "it is gone" } : { verdict: "not-done", evidence: "it is still there" },
  };
}

export type Registries = { readonly checks: ReadonlyMap<string, Check>; readonly actions: ReadonlyMap<string, Action> };

/** The check `test.peers` and the action `test.remove-peer`; `note` is called for every external request. */
export function registriesOf(outside: ExternalSystem, note: (what: string) => void = () => {}): Registries {
  const peers = defineCheck({
    name: "test.peers",
    summary: "s",
    input: z.object({}),
    output: z.object({ known: z.boolean() }),
    policy: [],
    read: async ({ signal }) => {
      note("read");
      return await outside.read(signal);
    },
  });
  const remove = defineAction({
    name: "test.remove-peer",
    summary: "s",
    danger: "destructive",
    effect: "once",
    input: z.object({}),
    output: z.object({}),
    policy: [],
    grants: [],
    verifyWithinMs: 5000,
    explain: () => ({ call: "POST remove-peer", cost: "one voter less", proof: "it is gone" }),
    preconditions: async () => {
      note("preconditions");
      return await outside.preconditions();
    },
    perform: async ({ signal, progress, isScheduled }) => {
      note("perform");
      return await outside.perform(signal, progress, isScheduled);
    },
    probe: async () => {
      note("probe");
      return await outside.probe();
    },
  });
  Object.defineProperty(remove, "isInterruptible", { get: () => outside.isInterruptible });
  return { checks: new Map([[peers.name, peers]]), actions: new Map([[remove.name, remove]]) };
}

/** A runbook with the given steps. */
export function runbookOf(...steps: readonly unknown[]): Runbook {
  return Runbook.parse({
    id: "lost-peer",
    title: "A peer is lost",
    meaning: "m",
    impact: "i",
    verify: "v",
    escalate: "e",
    inputs: { cluster: { type: "cluster" } },
    steps,
  });
}

export const REMOVE = { id: "remove", do: "test.remove-peer" };
export const ABSENT = { id: "absent", wait: "test.peers", until: "!result.known", every: "5s", timeout: "1m" };

/** A cluster that says who it is and nothing else; its calls need no credential of their own. */
export const cluster = {
  name: "prod",
  nodes: [],
  identity: async () => ({ clusterId: "c-1", clusterName: "prod" }),
  operator: {
    kind: "static",
    describe: () => "the configured token",
    open: async () => ({ cluster, end: async () => ({ revoked: "not-needed", text: "" }) }),
  },
} as unknown as VaultCluster;

/** One sealwatch instance in the fixture. */
export type Instance = { readonly service: RunningService; readonly holder: string };

/** What a test works with. */
export type RunnerFixture = {
  readonly time: ManualTime;
  readonly store: Store;
  readonly outside: ExternalSystem;
  /** Every question to the outside, in order. */
  readonly asked: string[];
  /** Every message that was logged, with its facts. */
  readonly logged: string[];
  /** The configured clusters, which a test may change. */
  readonly clusters: Map<string, VaultCluster>;
  /** Process ids that exist on the host. */
  readonly alive: Set<number>;
  /** Creates an instance; it carries runs once `begin` was called. */
  readonly instance: (pid?: number, runs?: RunStore) => Instance;
  readonly begun: (pid?: number, runs?: RunStore) => Promise<Instance>;
};

/** Creates a fixture with one runbook. */
export function createRunnerFixture(
  runbook: Runbook = runbookOf(REMOVE, ABSENT),
  services: ActionServices = {},
): RunnerFixture {
  const time = createManualTime();
  const alive = new Set([1, 2]);
  const store = createMemoryStore({ machine: { host: "host", processExists: (pid) => alive.has(pid) } });
  const outside = healthySystem();
  const requests: string[] = [];
  const logged: string[] = [];
  const registries = registriesOf(outside, (what) => requests.push(what));
  const logger = recordingLogger(logged);
  const clusters = new Map([["prod", cluster]]);
  const instance = (pid = 1, runs = store.runs): Instance => {
    const holder = `host:${pid}:x`;
    let count = 0;
    const service = createRunService({
      ...registries,
      store: runs,
      locks: store.locks,
      services,
      holders: store.holders,
      holder,
      clusters,
      catalog: () => new Map([["lost-peer", { runbook, text: "text", digest: "digest", included: {} }]]),
      compile: (text, included) =>
        compileProgram(text, included, registries satisfies Declarations, registries.actions),
      clock: time.clock,
      timers: time.timers,
      ids: { next: (kind) => `${kind}-${pid}-${++count}` },
      logger,
    });
    return { service, holder };
  };
  const begun = async (pid = 1, runs = store.runs): Promise<Instance> => {
    const made = instance(pid, runs);
    await made.service.begin();
    await settled();
    return made;
  };
  return { time, store, outside, asked: requests, logged, alive, clusters, instance, begun };
}

function recordingLogger(logged: string[]): Logger {
  const log = (message: string, facts?: object): void => void logged.push(`${message} ${JSON.stringify(facts ?? {})}`);
  return { debug: log, info: log, warn: log, error: log };
}

/** Starts the runbook as alice; gives the run's id once everything that needs no time has happened. */
export async function started({ service }: Instance, surface: "cli" | "schedule" = "cli"): Promise<string> {
  const response = await service.start({
    runbook: "lost-peer",
    inputs: { cluster: "prod" },
    by: alice,
    origin: { surface },
  });
  if (!response.ok) throw new Error(response.why);
  await settled();
  return response.runId;
}

/** Sends a request that must be accepted. */
export async function expectAccepted({ service }: Instance, request: RunRequest): Promise<void> {
  const response = await service.request(request);
  if (!response.ok) throw new Error(response.why);
  await settled();
}

/** bob and carol approve the first gate of the removal. */
export async function approved(instance: Instance, runId: string): Promise<void> {
  for (const by of [bob, carol])
    await expectAccepted(instance, { type: "approve", runId, gateId: "remove.1", by, phrase: "prod" });
}

/** The run's phase, or how it ended. */
export async function phaseOrResult({ service }: Instance, runId: string): Promise<string> {
  const loaded = await service.get(runId);
  if (loaded === undefined) throw new Error("there is no such run");
  return loaded.run.status === "open" ? loaded.run.phase.name : loaded.run.result;
}

/** The open run. */
export async function openRun({ service }: Instance, runId: string): Promise<OpenRun> {
  const loaded = await service.get(runId);
  if (loaded?.run.status !== "open") throw new Error("the run is not open");
  return loaded.run;
}

/** Types of the stored events, in order. */
export async function eventTypes({ store }: RunnerFixture, runId: string): Promise<readonly RunEvent["type"][]> {
  return (await store.runs.read(runId)).map(({ event }) => event.type);
}
