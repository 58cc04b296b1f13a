import type { Timestamp } from "../../lib/clock.ts";
import { toFailure } from "../../lib/failure.ts";
import { sysAuthMethods, sysMounts } from "../../vault/endpoints/mounts.ts";
import { sysInFlightReq } from "../../vault/endpoints/server.ts";
import { callBudget } from "../observation/call-budget.ts";
import { defineFact, type FactReads } from "./fact.ts";
import { viewOf } from "../observation/leader-status.ts";
import { keyOf, OUTCOME_METRICS, readGrowth, type Totals } from "../outcomes/counters.ts";
import { updateClientOutcomes, type ClientOutcomes } from "../outcomes/client-outcomes.ts";
import type { Period } from "../outcomes/period.ts";
import {
  countOld,
  explainedInFlight,
  MIN_WAITING,
  findHanging,
  updateMountTimes,
  type HangingRequests,
  type MountTime,
} from "../outcomes/waits.ts";
import type { NativeSample } from "../observation/reads.ts";

/** The successes and failures of client requests on the leader. Mounts are named by `keyOf`. */
export type Outcomes = ClientOutcomes & {
  /** The leader, and since when it leads. */
  readonly tenure: string;
  readonly totals: Totals;
  readonly readAt: Timestamp;
  /** Since when the counters have been read without a long gap. */
  readonly watchedSince: Timestamp;
  readonly times: Readonly<Record<string, MountTime>>;
  readonly waits: Waits;
  /** The mount's path for each key from which the path cannot be derived. */
  readonly paths: Readonly<Record<string, string>>;
};

type Waits = {
  readonly hanging: Readonly<Record<string, HangingRequests>>;
  /** This many requests in flight were found to be harmless, such as subscriptions to events. */
  readonly harmless: number;
  /** The last read that found no hanging request, and how many requests were in flight then. */
  readonly asked?: { readonly at: Timestamp; readonly inFlight: number };
  /** The last reading had more requests in flight than the requests' durations explain. */
  readonly isCrowded?: boolean;
};

const IN_FLIGHT = "core_in_flight_requests";
const DEADLINE_SHARE = 0.25;

/**
 * Readings closer together are skipped. A runbook polls every few seconds, and a failure rate over so few requests is
 * noise.
 */
const MIN_STEP_MS = 9000;

/** Counter growth over a longer gap cannot be dated. */
const MAX_STEP_MS = 300_000;

/**
 * Limits the audited reads on a cluster whose requests in flight often look suspicious. The limit does not apply if
 * their number has doubled.
 */
const REREAD_AFTER_MS = 300_000;

/**
 * A mount's path is looked up in advance only from this many requests a second. The absence of fewer requests is not
 * noticed soon enough to name the mount.
 */
const NAMED_RATE = 0.1;

const NO_WAITS: Waits = { hanging: {}, harmless: 0 };

/** Reads the leader's metrics. Anything else is read only on suspicion, or once for a mount whose name is needed. */
export const outcomes = defineFact<Outcomes>({
  policy: [
    { path: "sys/metrics", capabilities: ["read"] },
    ...["sys/auth", "sys/in-flight-req", "sys/mounts"].map(
      (path) => ({ path, capabilities: ["read"], isOptional: true }) as const,
    ),
  ],
  native: [...OUTCOME_METRICS, IN_FLIGHT],
  read: async (reads, before) => {
    const last = before?.value;
    const [{ name }, samples, reusedFrom] = await Promise.all([
      reads.active(),
      reads.native(),
      reads.nativeReusedFrom(),
    ]);
    const tenure = `${name} ${viewOf(reads.observation.nodes, name)?.status?.leader?.activeTime ?? ""}`;
    const readAt = reusedFrom ?? reads.observation.at;
    if (last?.tenure === tenure && isTooSoon(last, readAt)) return last;
    const now = await updateOutcomes(reads, last, { tenure, samples, readAt });
    return { ...now, paths: await lookUpPaths(reads, now) };
  },
  isFirst: ({ watchedSince, readAt, mounts, refusals }) =>
    watchedSince === readAt &&
    [refusals, ...Object.values(mounts).map(({ outage }) => outage)].some(({ usual }) => usual.failed >= 10),
});

type MetricsSnapshot = Pick<Outcomes, "tenure" | "readAt"> & { readonly samples: readonly NativeSample[] };

async function updateOutcomes(
  reads: FactReads,
  last: Outcomes | undefined,
  reading: MetricsSnapshot,
): Promise<Outcomes> {
  const { tenure, samples, readAt } = reading;
  const recent = ifRecent(last, readAt);
  const base = recent?.tenure === tenure ? recent : undefined;
  const { totals, growth } = readGrowth(samples, base?.totals);
  const span = base === undefined ? { from: ledSince(reads), isPast: true } : { from: base.readAt, isPast: false };
  const { times, paths, readAt: lastAt } = last ?? { times: {}, paths: {}, readAt };
  const period = { ...span, to: readAt, gapMs: readAt - lastAt, growth, refusingNodes: countRefusingNodes(reads) };
  return {
    ...updateClientOutcomes(last, period),
    tenure,
    totals,
    readAt,
    watchedSince: recent?.watchedSince ?? readAt,
    times: updateMountTimes(times, period),
    waits: await updateWaits(reads, base?.waits ?? NO_WAITS, { period, samples }),
    paths,
  };
}

function ifRecent(last: Outcomes | undefined, at: Timestamp): Outcomes | undefined {
  return last !== undefined && Math.abs(at - last.readAt) < MAX_STEP_MS ? last : undefined;
}

function countRefusingNodes({ observation: { nodes } }: FactReads): number {
  return (
    1 + nodes.filter(({ status }) => status?.state === "standby" && status.health?.hasVaultOnlyKeys === false).length
  );
}

/**
 * Polls share the metrics, so a reading may even be older than the last one. The second reading needs only a second's
 * distance, so that a terminal's second poll counts.
 */
function isTooSoon({ readAt, watchedSince }: Outcomes, at: Timestamp): boolean {
  return at - readAt > -MAX_STEP_MS && at - readAt < (watchedSince === readAt ? 1000 : MIN_STEP_MS);
}

/** Without high availability no node reports since when it leads, so an hour is assumed. */
function ledSince({ observation: { leaderStatus, at } }: FactReads): Timestamp {
  return (leaderStatus.by === "itself" ? leaderStatus.since : undefined) ?? at - 3_600_000;
}

/** A request is counted and timed only when it ends, so those that hang show only among the requests in flight. */
async function updateWaits(
  reads: FactReads,
  before: Waits,
  { period, samples }: { readonly period: Period } & Pick<MetricsSnapshot, "samples">,
): Promise<Waits> {
  const inFlight = samples.find(({ name }) => name === IN_FLIGHT)?.value ?? 0;
  const harmless = Math.min(before.harmless, inFlight);
  const isCrowded = inFlight >= harmless + MIN_WAITING + 2 * explainedInFlight(period);
  const asked = { at: period.to, inFlight };
  const isDue = isCrowded && before.isCrowded === true && mayReadAgain(before, asked);
  if (!isDue && Object.keys(before.hanging).length === 0) return { ...before, harmless, isCrowded };
  try {
    const requests = await (await reads.active()).read(sysInFlightReq, callBudget(reads, DEADLINE_SHARE));
    const hanging = findHanging(requests, new Set(period.growth.mounts.keys()));
    if (Object.keys(hanging).length > 0) return { hanging, harmless };
    // Requests that remain from one hang do not count towards the next hang.
    return isDue ? { hanging, harmless: countOld(requests), isCrowded, asked } : NO_WAITS;
  } catch (error) {
    // An older policy lacks the path. The mount is then found slow when its requests end.
    return toFailure(error).reason === "denied" ? { ...NO_WAITS, harmless, asked } : before;
  }
}

function mayReadAgain({ asked }: Waits, now: NonNullable<Waits["asked"]>): boolean {
  return asked === undefined || now.at - asked.at >= REREAD_AFTER_MS || now.inFlight >= 2 * asked.inFlight;
}

/**
 * A metric's name has `_` for each of `-`, `/` and `.`, so only the mount table has the real path. The path of a busy
 * mount is looked up in advance, because that is no longer possible once the mount is disabled.
 */
async function lookUpPaths(reads: FactReads, now: Outcomes): Promise<Outcomes["paths"]> {
  const { mounts, times, waits, flows, paths } = now;
  const busy = Object.entries(flows).flatMap(([key, { rate }]) =>
    rate >= NAMED_RATE && key !== "auth_token" ? [key] : [],
  );
  const slow = Object.entries(times).flatMap(([key, time]) => (time.slow === undefined ? [] : [key]));
  const needed = new Set([...Object.keys(mounts), ...slow, ...busy, ...Object.keys(waits.hanging)]);
  const unnamed = [...needed].filter((key) => key.includes("_") && (mounts[key]?.path ?? paths[key]) === undefined);
  if (unnamed.length === 0) return paths;
  const tables = [sysMounts, ...(unnamed.some((key) => key.startsWith("auth_")) ? [sysAuthMethods] : [])];
  try {
    const active = await reads.active();
    const listed = await Promise.all(
      tables.map(async (table) => await active.read(table, callBudget(reads, DEADLINE_SHARE))),
    );
    const found = new Map(listed.flat().map(({ path }) => [keyOf(path), path]));
    const guessed = unnamed.map((key) => [key, guessPath(key)] as const);
    return { ...paths, ...Object.fromEntries([...guessed, ...[...found].filter(([key]) => key.includes("_"))]) };
  } catch (error) {
    if (toFailure(error).reason !== "denied") return paths;
    return { ...paths, ...Object.fromEntries(unnamed.map((key) => [key, guessPath(key)])) };
  }
}

function guessPath(key: string): string {
  return `${key.replace(/^auth_/u, "auth/")}/`;
}

export function pathOf({ mounts, paths }: Pick<Outcomes, "mounts" | "paths">, key: string): string {
  return mounts[key]?.path ?? (Object.hasOwn(paths, key) ? paths[key] : undefined) ?? guessPath(key);
}
