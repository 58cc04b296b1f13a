import { stopwatch, type Timestamp } from "../../lib/clock.ts";
import { toFailure } from "../../lib/failure.ts";
import type { CallOptions } from "../../vault/call.ts";
import { cachedMountTables } from "../../vault/endpoints/mounts.ts";
import type { VaultNode } from "../../vault/node.ts";
import { callBudget } from "../observation/call-budget.ts";
import { probeMount, isCoreMount, type MountFault } from "../clients/probe-mount.ts";
import { urgencyOf, type Expiry } from "../clients/expiry.ts";
import { readPkiMount, type PkiMount } from "../clients/pki.ts";
import {
  selectDueReads,
  NEW_SCHEDULE,
  advanceSchedule,
  type ReadSchedule,
  type ScheduledRead,
} from "../clients/read-schedule.ts";
import { readTokenExpiry } from "../clients/tokens.ts";
import { defineFact, type FactReads } from "./fact.ts";
import { viewOf } from "../observation/leader-status.ts";

/**
 * The result of one read. `fault` is why a mount fails a harmless request, and `faults` counts such failures in a row.
 */
type DependencyResult = Partial<PkiMount> & { readonly fault?: MountFault | undefined; readonly faults?: number };

/** The subject of one scheduled read: the dates of a PKI mount or of a token, or whether a mount responds. */
export type Dependency = {
  readonly kind: "pki" | "token" | "mount";
  /** A mount's path, or a token's name. */
  readonly subject: string;
  /** Changes if another mount or token replaces this one. */
  readonly identity: string;
  /** When the dependency appeared, or its reads began to fail. It is then read soon, and again after growing pauses. */
  readonly changedAt?: Timestamp | undefined;
  readonly triedAt?: Timestamp | undefined;
  /** The last read that worked. */
  readonly found?: (DependencyResult & { readonly at: Timestamp }) | undefined;
  /** Why the last read failed. */
  readonly unread?: string | undefined;
};

export type Dependencies = {
  readonly all: readonly Dependency[];
  /** When the next reads of the mounts are due. */
  readonly rota: ReadSchedule;
  /** When the mounts were listed, and `signal` at that time. */
  readonly listed: { readonly at: Timestamp; readonly signal: string };
  /** The number of mounts and the leader at the last poll. A change causes the mounts to be listed again. */
  readonly signal: string;
};

type Reader = Pick<VaultNode, "read" | "stream">;

const MOUNT_COUNT = "core_mount_table_num_entries";
const DEADLINE_SHARE = 0.4;
const MINUTE_MS = 60_000;
const EVERY_MS = { urgent: MINUTE_MS / 2, warned: 5 * MINUTE_MS, token: 10 * MINUTE_MS, usual: 60 * MINUTE_MS };

/**
 * The mounts and tokens that clients depend on. Their reads are spread out (`read-schedule.ts`), so most polls make no
 * request.
 */
export const dependencies = defineFact<Dependencies>({
  policy: cachedMountTables.map(({ path }) => ({ path, capabilities: ["read"], isOptional: true })),
  native: [MOUNT_COUNT],
  read: async (reads, before) => {
    const node = await reads.active();
    const call = callBudget(reads, DEADLINE_SHARE);
    const elapsed = stopwatch(reads.clock);
    const leftMs = (): number => call.timeoutMs - elapsed();
    // This runs in parallel, so that a hanging read of the metrics does not delay the other reads. A change of the
    // signal is acted on at the next poll.
    const pendingSignal = signalOf(reads, node.name, before?.value.signal);
    const last = before?.value ?? (await listFirst(reads, node, call, pendingSignal));
    const known = { ...last, all: withTokens(reads, last.all) };
    return { ...(await runDueReads(reads, known, { node, call }, leftMs)), signal: await pendingSignal };
  },
  isOptional: () => true,
});

/** The leader is part of the signal, because a new leader loads every plugin again. */
async function signalOf({ native, observation }: FactReads, leader: string, before = ""): Promise<string> {
  const counts = await native().then(
    (samples) => samples.filter(({ name }) => name === MOUNT_COUNT).reduce((sum, { value }) => sum + value, 0),
    () => before.split(" ")[0],
  );
  return `${counts} ${viewOf(observation.nodes, leader)?.status?.leader?.activeTime ?? leader}`;
}

async function listFirst(reads: FactReads, node: Reader, call: CallOptions, pendingSignal: Promise<string>) {
  const { at } = reads.observation;
  const all = await listMounts({ node, call }, undefined, at);
  const signal = await pendingSignal;
  return { all, rota: NEW_SCHEDULE, listed: { at, signal }, signal };
}

type ReadContext = { readonly node: Reader; readonly call: CallOptions };

async function listMounts({ node, call }: ReadContext, before: readonly Dependency[] | undefined, at: Timestamp) {
  const tables = cachedMountTables.map(async (each) => await node.read(each, call));
  const known = new Map(before?.map((each) => [keyOf(each), each]));
  const mounts = (await Promise.all(tables)).flat().filter((mount) => !isCoreMount(mount));
  return mounts.flatMap(({ path: subject, accessor, type, running }): Dependency[] => {
    const identity = running === "none" ? `${accessor} unloaded` : accessor;
    // Only a mount that may not have loaded is queried at once.
    const mount: Dependency = { kind: "mount", subject, identity, triedAt: running === "none" ? undefined : at };
    const pki: Dependency = { kind: "pki", subject, identity, changedAt: before && at };
    return (type === "pki" ? [mount, pki] : [mount]).map((each) => known.get(keyOf(each)) ?? each);
  });
}

function keyOf({ kind, subject, identity }: Dependency): string {
  return `${kind} ${subject} ${identity}`;
}

/** Adds the configured tokens. Only the first characters of an accessor are stored. */
function withTokens({ cluster }: FactReads, all: readonly Dependency[]): readonly Dependency[] {
  const known = new Map(all.filter(({ kind }) => kind === "token").map((each) => [keyOf(each), each]));
  const tokens = (cluster.clients?.tokens ?? []).map(({ name, accessor }): Dependency => {
    const token = { kind: "token", subject: name, identity: accessor.slice(0, 4) } as const;
    return known.get(keyOf(token)) ?? token;
  });
  return [...tokens, ...all.filter(({ kind }) => kind !== "token")];
}

async function runDueReads(
  reads: FactReads,
  known: Dependencies,
  context: ReadContext,
  leftMs: () => number,
): Promise<Dependencies> {
  const { observation, isFresh = false } = reads;
  const hasChanged = known.signal !== known.listed.signal;
  const listing = { lastAt: known.listed.at, everyMs: hasChanged ? 1 : EVERY_MS.usual, isUrgent: hasChanged };
  const candidates = [listing, ...known.all.map((of) => ({ ...toScheduledRead(reads, of), of }))];
  let now = known;
  for (const due of selectDueReads<ScheduledRead & { readonly of?: Dependency }>(
    candidates,
    known.rota,
    observation.at,
    isFresh,
  )) {
    if (leftMs() < (context.call.timeoutMs ?? 0) / 2) break;
    const { node, requests } = metered(context.node, leftMs);
    const read = due.of && (await readOne(reads, due.of, { ...context, node }));
    if (read === undefined) now = await listAgain(reads, now, { ...context, node });
    else now = { ...now, all: now.all.map((each) => (each === due.of ? read : each)) };
    now = { ...now, rota: advanceSchedule(now.rota, due, requests(), observation.at) };
  }
  return now;
}

async function listAgain(reads: FactReads, known: Dependencies, context: ReadContext): Promise<Dependencies> {
  const { at } = reads.observation;
  const tokens = known.all.filter(({ kind }) => kind === "token");
  const all = [...tokens, ...(await listMounts(context, known.all, at))];
  return { ...known, all, listed: { at, signal: known.signal } };
}

function toScheduledRead(reads: FactReads, dependency: Dependency): ScheduledRead {
  const { kind, changedAt, triedAt: lastAt, found, unread } = dependency;
  const usualMs = kind === "token" ? EVERY_MS.token : EVERY_MS.usual;
  const settledMs = changedAt === undefined || lastAt === undefined ? usualMs : lastAt - changedAt;
  if (settledMs < usualMs) return { lastAt, everyMs: Math.max(EVERY_MS.urgent, settledMs), isUrgent: true };
  const concern = unread === undefined ? readPriorityOf(reads, found) : "none";
  if (concern === "urgent" || isSuspect(reads, dependency)) return { lastAt, everyMs: EVERY_MS.urgent, isUrgent: true };
  // A faulty mount is read every minute, because nothing else shows that its plugin was reloaded.
  if (found?.fault !== undefined) return { lastAt, everyMs: MINUTE_MS, isUrgent: true };
  if (concern === "warned") return { lastAt, everyMs: EVERY_MS.warned, isUrgent: reads.isFresh === true };
  return { lastAt, everyMs: usualMs, isUrgent: false };
}

/** An expiry date is read again before its urgency rises, because the item may have been renewed meanwhile. */
function readPriorityOf(
  { observation, thresholds }: FactReads,
  found: Dependency["found"],
): "urgent" | "warned" | "none" {
  if (found === undefined) return "none";
  const days = thresholds.clientExpiryDays;
  const urgencies = (found.expiries ?? []).map((each) => [
    urgencyOf(each, observation.at, days),
    urgencyOf(each, found.at, days),
  ]);
  if (found.faults === 1 || urgencies.some(([now, then]) => now === "imminent" || now !== then)) return "urgent";
  return urgencies.some(([now]) => now === "soon") ? "warned" : "none";
}

/** Whether clients have begun to fail since the dependency was last read. */
function isSuspect({ foundBefore = {} }: FactReads, { kind, subject, triedAt = 0 }: Dependency): boolean {
  const since =
    kind === "token"
      ? Object.entries(foundBefore).find(([key]) => key.startsWith("clients-refused "))?.[1]
      : foundBefore[`mount-failing ${subject}`];
  return since !== undefined && triedAt <= since + EVERY_MS.urgent;
}

async function readOne(reads: FactReads, dependency: Dependency, context: ReadContext): Promise<Dependency> {
  const { at } = reads.observation;
  try {
    const found = await find(reads, dependency, context);
    const changedAt = dependency.unread === undefined ? dependency.changedAt : undefined;
    return { ...dependency, changedAt, triedAt: at, found: { ...found, at }, unread: undefined };
  } catch (error) {
    const changedAt = dependency.unread === undefined ? at : dependency.changedAt;
    return { ...dependency, changedAt, triedAt: at, unread: toFailure(error).message };
  }
}

async function find(
  { cluster, observation }: FactReads,
  { kind, subject, found }: Dependency,
  context: ReadContext,
): Promise<DependencyResult> {
  if (kind === "pki") return await readPkiMount({ ...context, mount: subject });
  if (kind === "mount") {
    const fault = await probeMount(context.node, subject, context.call);
    return fault === undefined ? {} : { fault, faults: (found?.faults ?? 0) + 1 };
  }
  const token = cluster.clients?.tokens.find(({ name }) => name === subject);
  const expiries: readonly Expiry[] =
    token === undefined ? [] : await readTokenExpiry({ ...context, token, now: observation.at }, found?.expiries);
  return { expiries };
}

/** Counts the requests, and gives each only the time that is left. */
function metered({ read, stream }: Reader, leftMs: () => number): { node: Reader; requests: () => number } {
  let requests = 0;
  const count = (call: CallOptions | undefined): CallOptions => {
    requests += 1;
    return { ...call, timeoutMs: Math.max(1, leftMs()) };
  };
  const node: Reader = {
    read: async (endpoint, call) => await read(endpoint, count(call)),
    stream: async (endpoint, call) => await stream(endpoint, count(call)),
  };
  return { node, requests: () => requests };
}
