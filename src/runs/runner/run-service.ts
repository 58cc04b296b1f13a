import type { Ids } from "../../lib/clock.ts";
import { toFailure } from "../../lib/failure.ts";
import { createKeyedMutex } from "../../lib/keyed-mutex.ts";
import type { Logger } from "../../lib/logger.ts";
import { suggestion } from "../../lib/nearest.ts";
import { findSecret } from "../../lib/secret.ts";
import { siteOf, type Site } from "../../lib/site.ts";
import type { LockHold, TimedLock } from "../../lib/timed-lock.ts";
import { NOBODY, type Role } from "../../people/access/person.ts";
import { whyMissing, type RunbookFiles } from "../../runbook/broken-runbook.ts";
import { mayReadProduct } from "../../runbook/expression/built-ins.ts";
import { inputDefault, readInputText, type ValueReading } from "../../runbook/input-value.ts";
import type { Runbook } from "../../runbook/schema.ts";
import type { Input } from "../../runbook/input-schema.ts";
import type { RunCommand } from "../engine/commands.ts";
import { replay } from "../engine/evolve.ts";
import type { Values } from "../engine/run.ts";
import { UnusableRunbookError } from "./compile-program.ts";
import { createDriver, type Driver, type DriverDeps } from "./driver.ts";
import type { LoadedRun, RunResponse, RunRequest, RunService, RunStore, StartRequest } from "./ports.ts";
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
  /** A run keeps what this says of its cluster at the start. */
  readonly site?: (cluster: string) => Site | undefined;
};

/** `begin` resumes the open runs; `stop` leaves them for the next instance. */
export type RunningService = RunService & Pick<Driver, "stop"> & { readonly begin: () => Promise<void> };

/** An open run keeps its runbook's text, but not the calls that the text uses. */
function refuseIfUnusable(error: unknown) {
  if (!(error instanceof UnusableRunbookError)) throw error;
  const advice = "restore the `calls` or the version of sealwatch that the run began with, or abort the run";
  return { ok: false, code: "not-now", why: `${error.message}; ${advice}` } as const;
}

export function createRunService(deps: RunServiceDeps): RunningService {
  const listeners = new Set<(runId: string) => void>();
  const { observer } = deps;
  const timeline = createTimeline({
    store: deps.store,
    compile: deps.compile,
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

/** What people type is stored forever, so a pasted secret is refused here, for every interface, and never echoed. */
function refuseSecrets(texts: readonly string[]): RunResponse | undefined {
  const kind = texts.map(findSecret).find((found) => found !== undefined);
  if (kind === undefined) return undefined;
  const why = `this looks like a ${kind}: it was not stored; treat it as leaked and rotate it now`;
  return { ok: false, why, code: "secret" };
}

function textsOf(request: RunRequest): readonly string[] {
  switch (request.type) {
    case "approve":
      return [request.phrase ?? "", request.breakGlass?.reason ?? ""];
    case "answer":
      return [request.value];
    case "note":
      return [request.text];
    case "attach":
      return [request.name, request.text ?? ""];
    default:
      return "reason" in request && request.reason !== undefined ? [request.reason] : [];
  }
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
  return response;
}

/** Nobody may wait for help that was never called. */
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

type KnownCluster = {
  readonly nodes: readonly { readonly name: string }[];
  readonly oneAddress?: { readonly survey: () => { readonly size: number } | undefined } | undefined;
};
type KnownClusters = ReadonlyMap<string, KnownCluster>;

type ResolvedInputs =
  | { readonly ok: true; readonly cluster: string; readonly inputs: Values }
  | { readonly ok: false; readonly why: string };

/** Checks that the inputs are complete, known and well-typed, and that clusters and nodes are configured. */
export function resolveInputs(
  runbook: Runbook,
  given: Readonly<Record<string, string>>,
  clusters: KnownClusters,
): ResolvedInputs {
  const declared = Object.keys(runbook.inputs);
  const problems = Object.keys(given)
    .filter((name) => !declared.includes(name))
    .map((name) => `unknown input "${name}"${suggestion(name, declared)}`);
  const inputs: [string, ValueOf][] = [];
  for (const [name, input] of Object.entries(runbook.inputs)) {
    const reading = readGiven(input, Object.hasOwn(given, name) ? given[name] : undefined);
    if (reading.ok) inputs.push([name, reading.value]);
    else problems.push(`input "${name}" ${reading.why}`);
  }
  const values: Values = Object.fromEntries(inputs);
  const cluster = clusterOf(runbook, values);
  problems.push(...targetProblems(runbook, values, { clusters, cluster }));
  if (problems.length > 0 || cluster === undefined)
    return { ok: false, why: problems.join("; ") || "the runbook has no input of type cluster" };
  return { ok: true, cluster, inputs: values };
}

type ValueOf = Values[string];

function readGiven(input: Input, text: string | undefined): ValueReading {
  if (text !== undefined) return readInputText(input, text);
  const value = inputDefault(input);
  if (value !== undefined) return { ok: true, value };
  return { ok: false, why: `is missing${input.description === undefined ? "" : ` (${input.description})`}` };
}

function clusterOf(runbook: Runbook, inputs: Values): string | undefined {
  const name = Object.entries(runbook.inputs).find(([, input]) => input.type === "cluster")?.[0];
  const value = name !== undefined && Object.hasOwn(inputs, name) ? inputs[name] : undefined;
  return typeof value === "string" ? value : undefined;
}

function targetProblems(
  runbook: Runbook,
  inputs: Values,
  { clusters, cluster }: { readonly clusters: KnownClusters; readonly cluster: string | undefined },
): string[] {
  return Object.entries(inputs).flatMap(([name, value]) => {
    const type = runbook.inputs[name]?.type;
    if (typeof value !== "string") return [];
    if (type === "cluster" && !clusters.has(value))
      return [`there is no cluster "${value}"${suggestion(value, [...clusters.keys()])}`];
    const known = type === "node" ? clusters.get(cluster ?? "") : undefined;
    if (known === undefined || known.nodes.length === 0 || known.nodes.some((node) => node.name === value)) return [];
    return [`cluster "${cluster}" has no node "${value}"${unknownNodeHint(value, known)}`];
  });
}

/** While a member's address is unknown, the nearest name would be that of a healthy node. */
function unknownNodeHint(typed: string, { nodes, oneAddress }: KnownCluster): string {
  const names = nodes.map(({ name }) => name);
  return (oneAddress?.survey()?.size ?? 0) > names.length
    ? " with a known address; list the nodes under clusters[].nodes, or start lost-member if it is gone for good"
    : suggestion(typed, names);
}

/** Finds the open runs that were started from an alert group. */
type AlertRuns = { readonly of: (group: string) => Promise<readonly string[]> };

/** `load` leaves out runs that cannot be read. */
type AlertRunsDeps = {
  readonly store: Pick<RunStore, "list">;
  readonly load: (ids: readonly string[]) => Promise<readonly LoadedRun[]>;
};

/** Upper limit for listing open runs. */
const MAX_OPEN_RUNS = 10_000;

/** Caches each run's group, which never changes, because hundreds of alerts may arrive in a minute. */
export function createAlertRuns({ store, load }: AlertRunsDeps): AlertRuns {
  let known = new Map<string, string | undefined>();
  return {
    of: async (group) => {
      const open = (await store.list({ open: true, limit: MAX_OPEN_RUNS })).map(({ id }) => id);
      const loaded = await load(open.filter((id) => !known.has(id)));
      const all = new Map([...known, ...loaded.map(({ run }) => [run.id, run.origin.alertGroup] as const)]);
      // Finished runs are dropped; unreadable ones are retried next time.
      known = new Map(open.flatMap((id) => (all.has(id) ? [[id, all.get(id)] as const] : [])));
      return open.filter((id) => known.get(id) === group);
    },
  };
}
