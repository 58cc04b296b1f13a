import { lru } from "tiny-lru";
import { createKeyedMutex } from "../../lib/keyed-mutex.ts";
import type { LockHold } from "../../lib/timed-lock.ts";
import type { Runbook } from "../../runbook/schema.ts";
import type { RefusalCode, RunCommand } from "../engine/commands.ts";
import { ConcurrencyError } from "../engine/concurrency-error.ts";
import { decide } from "../engine/decide.ts";
import type { RunEvent } from "../engine/events.ts";
import { initialRun, replay } from "../engine/evolve.ts";
import type { Program } from "../engine/program.ts";
import type { FinishedRun, OpenRun, Run } from "../engine/run.ts";
import { viewRun } from "../engine/view.ts";
import { withFinalNodes, type ReadFinalNodes } from "./final-nodes.ts";
import type { LoadedRun, RunResponse, RunStore, RunSummary, StoredEvent } from "./ports.ts";

/** How often a command is decided again because another instance appended first. */
const MAX_TRIES = 20;

type DispatchResult = { readonly warning?: string } & (
  | { readonly ok: true; readonly appended: number }
  | { readonly ok: false; readonly why: string; readonly code: RefusalCode }
);

/** For metrics: the new events, and the run before and after them. */
export type AppendedEvents = {
  readonly before: Run;
  readonly events: readonly RunEvent[];
  readonly after: OpenRun | FinishedRun;
};

/** Throws `FailureError` if this version cannot run the runbook. */
export type CompileRun = (runbook: Runbook, included: IncludedRunbooks) => Program;
type IncludedRunbooks = OpenRun["included"];

/** `dispatch` loads the run, decides and appends, and retries if another instance appended first. */
export type Timeline = {
  readonly load: (runId: string) => Promise<LoadedRun | undefined>;
  readonly dispatch: (runId: string, command: RunCommand, hold?: LockHold) => Promise<DispatchResult>;
};

type TimelineDeps = {
  readonly store: RunStore;
  readonly compile: CompileRun;
  readonly appended?: (appended: AppendedEvents) => void;
  readonly readFinalNodes?: ReadFinalNodes | undefined;
};

/** The size of the cache of compiled runbooks, which also holds older texts that open runs still use. */
const MAX_PROGRAMS = 200;

export function createTimeline({ store, compile, appended = () => {}, readFinalNodes }: TimelineDeps): Timeline {
  const programs = lru<Program>(MAX_PROGRAMS);
  // One command at a time for each run: otherwise a hundred people writing at once would use up their retries.
  const mutex = createKeyedMutex();
  const programOf: ProgramOf = ({ runbook, included, runbookDigest }) => {
    const known = programs.get(runbookDigest) ?? compile(runbook, included);
    programs.set(runbookDigest, known);
    return known;
  };
  const load = createLoader(store);
  const deps = { store, load, programOf, appended, readFinalNodes };
  return {
    load,
    dispatch: async (runId, command, hold) =>
      await mutex.run(runId, async () => await dispatch(deps, runId, command, hold)),
  };
}

type ProgramOf = (run: {
  readonly runbook: Runbook;
  readonly included: IncludedRunbooks;
  readonly runbookDigest: string;
}) => Program;

type Deps = {
  readonly store: RunStore;
  readonly load: Timeline["load"];
  readonly programOf: ProgramOf;
  readonly appended: (appended: AppendedEvents) => void;
  readonly readFinalNodes: ReadFinalNodes | undefined;
};

async function dispatch(deps: Deps, runId: string, command: RunCommand, hold?: LockHold): Promise<DispatchResult> {
  const { store, load, programOf, appended } = deps;
  for (let tries = 1; ; tries++) {
    const loaded = await load(runId);
    const before = loaded?.run ?? initialRun;
    const program = programFor(command, loaded, programOf);
    if (program === undefined) return { ok: false, why: "there is no such run", code: "no-such-run" };
    const decision = decide(command, before, program);
    if ("refused" in decision) return { ok: false, why: decision.refused, code: decision.code, ...warningOf(decision) };
    const events = await withFinalNodes(decision.events, before, deps.readFinalNodes);
    const after = replay(events, before);
    if (events.length === 0 || after.status === "none") return { ok: true, appended: 0 };
    try {
      await store.append(runId, loaded?.version ?? hold ?? 0, events, summarize(after));
      appended({ before, events, after });
      return { ok: true, appended: events.length, ...warningOf(decision) };
    } catch (error) {
      if (!(error instanceof ConcurrencyError) || tries >= MAX_TRIES) throw error;
    }
  }
}

/** Aborting a run must work even if this version can no longer compile its runbook. */
const NO_PROGRAM: Program = { steps: new Map(), actions: new Map() };

function programFor(command: RunCommand, loaded: LoadedRun | undefined, programOf: ProgramOf): Program | undefined {
  if (loaded === undefined) return command.type === "start" ? programOf(command) : undefined;
  try {
    return programOf(loaded.run);
  } catch (error) {
    if (command.type === "abort" || command.type === "note-unusable" || isEnding(loaded)) return NO_PROGRAM;
    throw error;
  }
}

function isEnding({ run }: LoadedRun): boolean {
  return run.status === "finished" || run.cancelling !== undefined || run.ending !== undefined;
}

/** The size of the cache of open runs; each holds its steps and their results. */
const MAX_CACHED_RUNS = 500;

/**
 * Caches the state of open runs and reads only newer events. A run is loaded several times for each step, so replaying
 * all of it would take quadratic time.
 */
function createLoader(store: RunStore): Timeline["load"] {
  const remembered = lru<LoadedRun>(MAX_CACHED_RUNS);
  const remember = (runId: string, loaded: LoadedRun): void => {
    // Of two concurrent loads, the one with the older state may finish last.
    const known = remembered.get(runId);
    const latest = known !== undefined && known.version > loaded.version ? known : loaded;
    if (latest.run.status === "open") remembered.set(runId, latest);
    else remembered.delete(runId);
  };
  return async (runId) => {
    const known = remembered.get(runId);
    // Reads the last known event again: its hash proves that the new events continue the cached state.
    const stored = await store.read(runId, known?.version);
    const loaded =
      (known && catchUp(known, stored)) ?? replayAll(known === undefined ? stored : await store.read(runId));
    if (loaded === undefined) remembered.delete(runId);
    else remember(runId, loaded);
    return loaded;
  };
}

/** Returns undefined if the stored chain does not continue the cached state. */
function catchUp(known: LoadedRun, [last, ...since]: readonly StoredEvent[]): LoadedRun | undefined {
  if (last?.sequence !== known.version || last.hash !== known.head) return undefined;
  const newest = since.at(-1);
  if (newest === undefined) return known;
  const run = replay(eventsOf(since), known.run);
  return run.status === "none" ? undefined : { run, version: newest.sequence, head: newest.hash };
}

function replayAll(stored: readonly StoredEvent[]): LoadedRun | undefined {
  const run = replay(eventsOf(stored));
  return run.status === "none" ? undefined : { run, version: stored.length, head: stored.at(-1)?.hash ?? "" };
}

function eventsOf(stored: readonly StoredEvent[]): readonly RunEvent[] {
  return stored.map(({ event }) => event);
}

export function summarize(run: OpenRun | FinishedRun): RunSummary {
  return {
    runbook: run.runbook.id,
    cluster: run.cluster,
    state: viewRun(run).state,
    phase: run.status === "open" ? run.phase.name : "finished",
    startedAt: run.startedAt,
    startedBy: run.startedBy.name,
    finishedAt: run.status === "finished" ? run.finishedAt : undefined,
    drill: run.drill,
    driver: run.driver,
  };
}

export function toRunResponse(runId: string, dispatched: DispatchResult): RunResponse {
  return dispatched.ok ? { ok: true, runId, ...warningOf(dispatched) } : dispatched;
}

function warningOf({ warning }: { readonly warning?: string }): { readonly warning?: string } {
  return warning === undefined ? {} : { warning };
}
