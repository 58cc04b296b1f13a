import type { Ids } from "../../lib/clock.ts";
import { toFailure } from "../../lib/failure.ts";
import { createKeyedMutex } from "../../lib/keyed-mutex.ts";
import type { Logger } from "../../lib/logger.ts";
import { suggestion } from "../../lib/nearest.ts";
import { siteOf, type Site } from "../../vocabulary/site.ts";
import type { LockHold, TimedLock } from "../../lib/timed-lock.ts";
import { NOBODY, type Role } from "../../people/access/person.ts";
import { whyMissing, type RunbookFiles } from "../../runbook/broken-runbook.ts";
import { mayReadProduct } from "../../runbook/expression/built-ins.ts";
import type { Runbook } from "../../runbook/schema.ts";
import type { RunCommand } from "../engine/commands.ts";
import { replay } from "../engine/evolve.ts";
import { createAlertRuns } from "./alert-runs.ts";
import { UnusableRunbookError } from "./compile-program.ts";
import { createDriver, type Driver, type DriverDeps } from "./driver.ts";
import { createFinalNodesReader } from "./final-nodes.ts";
import { passNoteToIncident, type AddIncidentNote } from "./incident-note.ts";
import type { LoadedRun, RunResponse, RunRequest, RunService, StartRequest } from "./ports.ts";
import { refuseSecrets, textsOf } from "./refuse-secrets.ts";
import { resolveInputs } from "./resolve-inputs.ts";
import { createStartGuard, type StartGuard } from "./start-guard.ts";
import { toRunResponse, createTimeline, type AppendedEvents, type CompileRun, type Timeline } from "./timeline.ts";

/** `digest` covers the text and all included runbooks. */
type StartableRunbook = {
  readonly runbook: Runbook;
  readonly text: string;
  readonly digest: string;
  readonly included: { readonly [id: string]: Runbook };
};

/** For metrics. */
export type RunObserver = {
  readonly appended: (appended: AppendedEvents) => void;
  readonly refused: (request: "start" | RunRequest["type"], code: Extract<RunResponse, { ok: false }>["code"]) => void;
};

type RunServiceDeps = Omit<DriverDeps, "timeline" | "mutex" | "changed"> & {
  readonly catalog: () => ReadonlyMap<string, StartableRunbook>;
  /** Explains why a runbook is missing from the catalog. */
  readonly files?: RunbookFiles;
  readonly compile: CompileRun;
  readonly ids: Ids;
  /** Needed where several processes share the store. */
  readonly timedLock?: TimedLock;
  /** The role that may currently use break-glass. By default, and if it returns undefined, break-glass is off. */
  readonly breakGlass?: () => Role | undefined;
  readonly observer?: RunObserver;
  /** Calls for help go through Slack. */
  readonly slack?: { readonly escalateTo?: string | undefined } | undefined;
  /** Without it, only an open run takes notes. */
  readonly addIncidentNote?: AddIncidentNote;
  /** A cluster's settings for manual work. A run stores them when it starts. */
  readonly site?: (cluster: string) => Site | undefined;
};

/** `begin` resumes the open runs; `stop` leaves them for the next instance. */
export type RunningService = RunService & Pick<Driver, "stop"> & { readonly begin: () => Promise<void> };

function refuseIfUnusable(error: unknown) {
  if (!(error instanceof UnusableRunbookError)) throw error;
  return { ok: false, code: "not-now", why: error.withAdvice } as const;
}

export function createRunService(deps: RunServiceDeps): RunningService {
  const listeners = new Set<(runId: string) => void>();
  const { observer } = deps;
  const timeline = createTimeline({
    store: deps.store,
    compile: deps.compile,
    readFinalNodes: createFinalNodesReader(deps),
    ...(observer === undefined ? {} : { appended: observer.appended }),
  });
  const changed = (runId: string): void => {
    for (const listener of listeners) listener(runId);
  };
  const driver = createDriver({ ...deps, timeline, mutex: createKeyedMutex(), changed });
  const dispatch = async (runId: string, command: RunCommand, hold?: LockHold): Promise<RunResponse> => {
    const dispatched = await timeline.dispatch(runId, command, hold).catch(refuseIfUnusable);
    if (dispatched.ok && dispatched.appended > 0) driver.wake(runId);
    return toRunResponse(runId, dispatched);
  };
  const alertRuns = createAlertRuns({
    store: deps.store,
    load: async (ids) => await loadAll(timeline, deps.logger, ids),
  });
  const list: RunService["list"] = async (filter) => {
    const ids = (await deps.store.list(filter)).map(({ id }) => id);
    return await loadAll(timeline, deps.logger, ids);
  };
  const guard = createStartGuard({ ...deps, list });
  return {
    start: async (request) => {
      const response = refuseSecrets(Object.values(request.inputs)) ?? (await start(request, deps, dispatch, guard));
      if (!response.ok) observer?.refused("start", response.code);
      return response;
    },
    request: async (request) => {
      const response = refuseSecrets(textsOf(request)) ?? (await handleRequest(request, deps, dispatch));
      if (!response.ok) observer?.refused(request.type, response.code);
      return response;
    },
    get: timeline.load,
    list,
    summaries: deps.store.list,
    noteAlert: async (group, status) => {
      const concerned = await alertRuns.of(group);
      await Promise.all(
        concerned.map(async (id) => await dispatch(id, { type: "note-alert", status, at: deps.clock.now() })),
      );
    },
    subscribe: (listener) => {
      listeners.add(listener);
      return () => listeners.delete(listener);
    },
    begin: driver.start,
    stop: driver.stop,
  };
}

type Dispatch = (runId: string, command: RunCommand, hold?: LockHold) => Promise<RunResponse>;

async function start(
  request: StartRequest,
  deps: RunServiceDeps,
  dispatch: Dispatch,
  guard: StartGuard,
): Promise<RunResponse> {
  const found = deps.catalog().get(request.runbook);
  if (found === undefined) return { ok: false, why: whyNone(request.runbook, deps), code: "no-such-runbook" };
  const resolved = resolveInputs(found.runbook, request.inputs, deps.clusters);
  if (!resolved.ok) return { ...resolved, code: "inputs" };
  const hasCommands = mayReadProduct([found.runbook, found.included]);
  const product = hasCommands && (await productOf(resolved.cluster, deps));
  const site = hasCommands ? siteWithNodes(resolved.cluster, deps) : siteOf(deps.site?.(resolved.cluster));
  const runId = request.runId ?? deps.ids.next("run");
  const command = (): RunCommand => ({
    type: "start",
    runId,
    runbook: found.runbook,
    runbookText: found.text,
    runbookDigest: found.digest,
    included: found.included,
    dryRun: request.dryRun ?? false,
    drill: request.drill ?? false,
    cluster: resolved.cluster,
    ...(typeof product === "string" && { product }),
    ...(site && { site }),
    inputs: resolved.inputs,
    by: request.by,
    origin: request.origin,
    driver: deps.holder,
    team: deps.team?.(),
    at: deps.clock.now(),
  });
  return await guard({ ...request, cluster: resolved.cluster }, async (hold) => await dispatch(runId, command(), hold));
}

/** Slack waits 3 s for the response to a form that starts a run. A cluster that has responded once is not queried again. */
const PRODUCT_WITHIN_MS = 1500;

async function productOf(name: string, { clusters, services }: RunServiceDeps): Promise<string | undefined> {
  const reported = await clusters.get(name)?.product({ timeoutMs: PRODUCT_WITHIN_MS });
  return reported === undefined || reported === "unknown" ? await services.lastProduct?.(name) : reported;
}

function siteWithNodes(name: string, { site, clusters, services }: RunServiceDeps): Site | undefined {
  const { nodes = [], oneAddress } = clusters.get(name) ?? {};
  return siteOf(site?.(name), { nodes, entry: oneAddress?.entry(), kubernetes: services.workload?.(name)?.settings });
}

function whyNone(id: string, { catalog, files }: RunServiceDeps): string {
  return whyMissing(id, files) ?? `there is no runbook "${id}"${suggestion(id, [...catalog().keys()])}`;
}

async function handleRequest(request: RunRequest, deps: RunServiceDeps, dispatch: Dispatch): Promise<RunResponse> {
  const why = request.type === "call-help" ? whyUnreachable(request, deps) : undefined;
  if (why !== undefined) return { ok: false, why, code: "inputs" };
  // `breakGlassRole` comes last, so that a request cannot set it.
  const response = await dispatch(request.runId, {
    ...request,
    at: deps.clock.now(),
    breakGlassRole: deps.breakGlass?.(),
    team: deps.team?.(),
  });
  // Also after "not-now": an earlier request may have recorded the loss and died before releasing the lock.
  if (request.type === "break-lock" && (response.ok || response.code === "not-now"))
    await releaseLock(request.runId, deps);
  return request.type === "note" ? await passNoteToIncident(request, response, deps) : response;
}

/** Says why a call for help cannot be delivered, so that nobody waits for help that was never called. */
function whyUnreachable(
  { to, escalates }: RunRequest & { type: "call-help" },
  { slack }: RunServiceDeps,
): string | undefined {
  if (slack === undefined) return "cannot call for help: Slack is not configured; call them another way";
  if (escalates && slack.escalateTo === undefined)
    return "cannot escalate: slack.escalateTo is not set; choose a person";
  const isSlack = (account: string): boolean => account.startsWith("slack:") && account !== `slack:${NOBODY}`;
  const absent = to.find(({ accounts }) => accounts?.some(isSlack) === false);
  return absent && `cannot call ${absent.name}: access.people has no Slack id for them; call them another way`;
}

/** Releases a lock that its run no longer claims. Does nothing if the run has requested it again in the meantime. */
async function releaseLock(runId: string, { locks, store }: RunServiceDeps): Promise<void> {
  const held = (await locks.list()).filter((lock) => lock.runId === runId);
  const run = replay((await store.read(runId)).map(({ event }) => event));
  if (run.status !== "open" || run.locked || run.phase.name === "locking") return;
  for (const { cluster } of held) await locks.release(cluster, runId);
}

/** A run that cannot be read (damaged, or from a newer version) is logged and left out. */
async function loadAll(timeline: Timeline, logger: Logger, ids: readonly string[]): Promise<readonly LoadedRun[]> {
  const loaded = await Promise.all(
    ids.map(async (id) => {
      try {
        return await timeline.load(id);
      } catch (error) {
        logger.error("a run cannot be read and is left out", { run: id, why: toFailure(error).message });
        return undefined;
      }
    }),
  );
  return loaded.filter((run) => run !== undefined);
}
