import type { Timestamp } from "../../lib/clock.ts";
import { defineFact } from "./fact.ts";
import type { Cause } from "../latency/causes.ts";
import {
  averageMs,
  metricsBetween,
  spentOn,
  type LeaderMetrics,
  type MetricsWindow,
  type TimeSpent,
} from "../latency/measurements.ts";
import { KNOWN_INTERVALS, updateTiming, type Interval, type Timing } from "../latency/slowdown.ts";
import { estimateWindow, LATENCY_METRICS, totalsOf } from "../latency/totals.ts";
import { likeliestCause } from "../latency/verdict.ts";
import type { AlertThresholds } from "../../vocabulary/alert-thresholds.ts";
import type { NativeSample } from "../observation/reads.ts";

/** What requests to all mounts wait for: the storage, and the audit devices. */
export type Wait = "write" | "read" | "audit";

/** How long the leader takes now, compared with its own past. */
export type Latency = {
  readonly leader: string;
  readonly readAt: Timestamp;
  readonly totals: Readonly<Record<string, number>>;
  readonly waits: Readonly<Record<Wait, Timing>>;
  /** By verb and mount, as in the name of their metric: `read_secret`. Each has its own usual time. */
  readonly routes: Readonly<Record<string, Timing>>;
  /** The durations of sealwatch's last requests to `sys/health`. They show whether requests wait for the CPU. */
  readonly healthMs: readonly number[];
  /** The likeliest cause while a wait is slow. It changes only when two readings in a row disagree with it. */
  readonly cause?: Cause | undefined;
  readonly isCauseDoubted?: boolean;
};

/** Each request writes two audit entries. */
function noticeableMs(wait: Wait, { raftCommitSeconds, auditWriteSeconds }: AlertThresholds): number {
  return 1000 * (wait === "audit" ? 2 * auditWriteSeconds : raftCommitSeconds);
}

/** The upper limit for a wait's first baseline. The leader's mean since its start may mostly reflect the fault. */
const HEALTHY_MS: Readonly<Record<Wait, number>> = { write: 25, read: 25, audit: 10 };

/** A route with fewer requests since the leader's start has no usual time yet. */
const KNOWN_REQUESTS = 20;

/**
 * Readings closer together are skipped. A runbook polls every few seconds, and the mean of so few requests is noise.
 */
const MIN_INTERVAL_MS = 9000;

/** Counter growth over a longer gap cannot be dated. */
const MAX_INTERVAL_MS = 300_000;

const HEALTH_SAMPLES = 5;

/** Leaves out `sys/`, where snapshots, logs and profiles are slow by nature. */
const ROUTE = /^vault_route_((?!.*_sys__count$).+)__count$/u;

export const latency = defineFact<Latency>({
  policy: [{ path: "sys/metrics", capabilities: ["read"] }],
  native: LATENCY_METRICS,
  read: async (reads, before) => {
    const [{ name: leader }, samples, probes, reusedFrom] = await Promise.all([
      reads.active(),
      reads.native(),
      reads.everyProbe(),
      reads.nativeReusedFrom(),
    ]);
    const healthMs = probes.find(({ node }) => node.name === leader)?.healthMs;
    const readAt = reusedFrom ?? reads.observation.at;
    return updateLatency(before?.value, { leader, samples, healthMs, readAt, thresholds: reads.thresholds });
  },
});

type LatencyReading = Pick<Latency, "leader" | "readAt"> & {
  readonly samples: readonly NativeSample[];
  readonly healthMs: number | undefined;
  readonly thresholds: AlertThresholds;
};

export function updateLatency(last: Latency | undefined, reading: LatencyReading): Latency {
  const { leader, samples, readAt } = reading;
  const recent = last !== undefined && Math.abs(readAt - last.readAt) < MAX_INTERVAL_MS ? last : undefined;
  const ofLeader = recent?.leader === leader ? recent : undefined;
  if (ofLeader !== undefined && readAt - ofLeader.readAt < MIN_INTERVAL_MS) return ofLeader;
  const after = totalsOf(samples);
  // A new leader has other counters, and its first seconds say nothing about its speed.
  const before = ofLeader === undefined ? after : { get: (name: string) => ofLeader.totals[name] };
  const { readAt: from, healthMs } = recent ?? { readAt, healthMs: [] };
  const windows = {
    past: { before: new Map(), after, seconds: 0 },
    window: recent === undefined ? estimateWindow(samples, after) : { before, after, seconds: (readAt - from) / 1000 },
    span: { from, to: readAt, isEstimate: recent === undefined },
    thresholds: reading.thresholds,
  };
  const now = {
    leader,
    readAt,
    totals: Object.fromEntries(after),
    waits: updateWaits(last?.waits, windows),
    routes: updateRoutes(last?.routes, windows),
    healthMs: [healthMs, reading.healthMs ?? []].flat().slice(-HEALTH_SAMPLES),
  };
  return { ...now, ...updateCause(ofLeader ?? {}, now, windows.window) };
}

/** `past` covers everything that the leader has counted, and `window` covers the growth since the last reading. */
type Windows = Readonly<Record<"past" | "window", MetricsWindow>> & {
  readonly span: Pick<Interval, "from" | "to" | "isEstimate">;
  readonly thresholds: AlertThresholds;
};

function updateWaits(
  last: Latency["waits"] | undefined,
  { past, window, span, thresholds }: Windows,
): Latency["waits"] {
  const [all, worked] = [metricsBetween(past), metricsBetween(window)];
  const update = (wait: Wait): Timing => {
    const first = { usualMs: Math.min(HEALTHY_MS[wait], averageMs(spentIn(all, wait))), intervals: KNOWN_INTERVALS };
    const interval = { ...span, spent: spentIn(worked, wait), noticeableMs: noticeableMs(wait, thresholds) };
    return updateTiming(withoutGap(last?.[wait], span) ?? first, interval);
  };
  return { write: update("write"), read: update("read"), audit: update("audit") };
}

function spentIn({ writes, reads, audit, requests }: LeaderMetrics, wait: Wait): TimeSpent {
  return { write: writes, read: reads, audit: { count: requests.count, ms: audit.ms } }[wait];
}

/** After a gap in the readings, only the usual time is still valid. */
function withoutGap(timing: Timing | undefined, { isEstimate }: Windows["span"]): Timing | undefined {
  return isEstimate && timing !== undefined ? { usualMs: timing.usualMs, intervals: timing.intervals } : timing;
}

function updateRoutes(
  last: Latency["routes"] | undefined,
  { past, window, span, thresholds }: Windows,
): Latency["routes"] {
  const noticeableMs = 1000 * thresholds.requestLatencySeconds;
  const routes: Record<string, Timing> = {};
  for (const name of past.after.keys()) {
    const route = ROUTE.exec(name)?.[1];
    if (route === undefined) continue;
    const timer = [`vault_route_${route}_`];
    const known = withoutGap(last?.[route], span);
    routes[route] =
      known === undefined
        ? firstTiming(spentOn(past, timer))
        : updateTiming(known, { ...span, spent: spentOn(window, timer), noticeableMs });
  }
  return routes;
}

function firstTiming(all: TimeSpent): Timing {
  return { usualMs: averageMs(all), intervals: all.count >= KNOWN_REQUESTS ? KNOWN_INTERVALS : 1 };
}

type HeldCause = Pick<Latency, "cause" | "isCauseDoubted">;

function updateCause(last: HeldCause, { waits, healthMs, readAt }: Latency, window: MetricsWindow): HeldCause {
  const slow = Object.values(waits).filter(({ slowdown }) => slowdown !== undefined);
  if (slow.length === 0) return {};
  if (slow.every(({ recent }) => recent?.at !== readAt)) return { cause: last.cause };
  const cause = likeliestCause({
    seconds: window.seconds,
    worked: metricsBetween(window),
    own: { health: { ms: healthMs, unanswered: 0 }, read: { ms: [], unanswered: 0 } },
    followers: [],
    crowd: undefined,
    host: undefined,
  });
  const isSame = cause?.cause === last.cause?.cause && cause?.disk === last.cause?.disk;
  return isSame || last.cause === undefined || last.isCauseDoubted === true
    ? { cause }
    : { cause: last.cause, isCauseDoubted: true };
}
