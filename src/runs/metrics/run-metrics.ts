import type { Counter, Histogram, Registry } from "prom-client";
import type { Clock, Timers } from "../../lib/clock.ts";
import { withDeadline } from "../../lib/deadline.ts";
import { FailureError, toFailure } from "../../lib/failure.ts";
import type { Logger } from "../../lib/logger.ts";
import { withSamples, type ExposedFamily, type OwnFamily, type Sample } from "../../lib/metrics/family.ts";
import { openRegistry, readRegistry } from "../../lib/metrics/registry.ts";
import type { StepKind } from "../../runbook/schema.ts";
import type { RunEvent } from "../engine/events.ts";
import type { RunResult } from "../engine/run.ts";
import type { ClusterLocks, ListedRun, RunStore } from "../runner/ports.ts";
import type { RunObserver } from "../runner/run-service.ts";
import type { AppendedEvents } from "../runner/timeline.ts";

/** Gauges are read from the store and survive a restart; counters and histograms count what this process did. */
export const RUN_FAMILIES = {
  open: {
    name: "sealwatch_runs_open",
    help: "Open runs by what they do or wait for (checking, waiting, manual, asking, locking, planning, gate, rechecking, attempted, probing, unknown, stuck). No sample for a phase in which no run is.",
    type: "gauge",
    labels: ["vault_cluster", "runbook", "phase"],
  },
  unknown: {
    name: "sealwatch_runs_unknown",
    help: "Open runs with a call whose outcome is unknown, so that an approver must decide. Always a sample for every configured cluster.",
    type: "gauge",
    labels: ["vault_cluster"],
  },
  lockSince: {
    name: "sealwatch_cluster_lock_held_since_timestamp_seconds",
    help: "When the cluster's lock was taken, as a Unix time. No sample while no run holds it.",
    type: "gauge",
    labels: ["vault_cluster"],
  },
  lastDrill: {
    name: "sealwatch_runbook_last_drill_timestamp_seconds",
    help: "When a drill of the runbook last ended resolved, as a Unix time; looked up every five minutes. 0 when none did, for a runbook that says how often it is to be practised (drillEvery); no sample for others without a drill.",
    type: "gauge",
    labels: ["runbook"],
  },
  drillInterval: {
    name: "sealwatch_runbook_drill_interval_seconds",
    help: "How often the runbook is to be carried out as a drill (drillEvery). No sample for a runbook that does not say.",
    type: "gauge",
    labels: ["runbook"],
  },
  readable: {
    name: "sealwatch_runs_readable",
    help: "1 if open runs, locks and drills could be read from the store for this scrape, 0 if not: their samples are then absent.",
    type: "gauge",
    labels: [],
  },
  finished: {
    name: "sealwatch_runs_finished_total",
    help: "Runs that ended in this process since its start, by how: resolved, stopped, failed, aborted, planned (a dry run). Always all samples for every runbook.",
    type: "counter",
    labels: ["runbook", "result"],
  },
  stepDuration: {
    name: "sealwatch_run_step_duration_seconds",
    help: "How long steps took from their first beginning to their end, done or failed, by runbook and kind of step (check, wait, do, ask, manual); those that were skipped do not count.",
    type: "histogram",
    labels: ["runbook", "kind"],
    buckets: [1, 10, 60, 600],
  },
  gateWait: {
    name: "sealwatch_run_gate_wait_seconds",
    help: "How long gates were open until they closed, by danger of the call and outcome: agreed, broken (break-glass), rejected, expired, voided.",
    type: "histogram",
    labels: ["danger", "outcome"],
    buckets: [60, 300, 900, 1800],
  },
  refused: {
    name: "sealwatch_approvals_refused_total",
    help: "Approvals that were refused in this process since its start, by why. Always all samples.",
    type: "counter",
    labels: ["reason"],
  },
  breakGlass: {
    name: "sealwatch_break_glass_total",
    help: "Gates that one person bypassed alone (break-glass) in this process since its start.",
    type: "counter",
    labels: [],
  },
} as const satisfies Readonly<Record<string, OwnFamily>>;

export type RunMetricsOptions = RunGaugeOptions & {
  /** Every reason for which an approval can be refused. */
  readonly reasons: readonly string[];
  readonly timers: Timers;
  readonly logger: Logger;
};

export type RunMetrics = {
  readonly observer: RunObserver;
  /** Never rejects, and waits at most two seconds for the store. */
  readonly families: (source: RunSource) => Promise<readonly ExposedFamily[]>;
};

/** A scrape must be served even if the store hangs. */
const STORE_WITHIN_MS = 2000;

const RESULTS: readonly RunResult[] = ["resolved", "stopped", "failed", "aborted", "planned"];

/** Loads and reads nothing before the first event or scrape. */
export function createRunMetrics(options: RunMetricsOptions): RunMetrics {
  const { logger, timers, drills, reasons } = options;
  const gauges = createRunGauges(options);
  let opening: Promise<RunInstruments> | undefined;
  const open = async (): Promise<RunInstruments> => await (opening ??= openRunInstruments(reasons));
  const record = (write: (instruments: RunInstruments) => void): void => {
    open()
      .then(write)
      .catch((error: unknown) => logger.error("cannot count a run", { why: toFailure(error).message }));
  };
  return {
    observer: {
      appended: (appended) => record((instruments) => count(appended, instruments)),
      refused: (request, code) => {
        if (request === "approve") record(({ refused }) => refused.inc({ reason: code }));
      },
    },
    families: async (source) => {
      const { registry, finished } = await open();
      for (const { runbook } of drills()) for (const result of RESULTS) finished.inc({ runbook, result }, 0);
      const stored = await readStored(async () => await gauges(source), { timers, logger });
      return [...stored, drillIntervals(drills()), ...(await readRegistry(registry))];
    },
  };
}

/** If the store fails, only the samples that come from it are missing. */
async function readStored(
  read: () => Promise<readonly ExposedFamily[]>,
  { timers, logger }: Pick<RunMetricsOptions, "timers" | "logger">,
): Promise<readonly ExposedFamily[]> {
  const readable = (value: number): ExposedFamily => withSamples(RUN_FAMILIES.readable, [{ value }]);
  try {
    const stored = await withDeadline(read(), { timers, timeoutMs: STORE_WITHIN_MS }, () => {
      throw new FailureError(LATE);
    });
    return [readable(1), ...stored];
  } catch (error) {
    logger.error("runs could not be read for their metrics", { why: toFailure(error).message });
    return [readable(0)];
  }
}

const LATE = {
  reason: "timeout",
  retryable: true,
  message: "cannot read runs for their metrics: the store did not answer in 2s; look at it",
} as const;

function count(appended: AppendedEvents, instruments: RunInstruments): void {
  const { events, after } = appended;
  const runbook = after.runbook.id;
  for (const event of events) {
    if (event.type === "StepSucceeded" || event.type === "StepFailed") countStep(event, after, instruments);
    if (event.type === "RunFinished") {
      // A dry run that would stop does not count as a failed run.
      const result = after.dryRun && event.result === "failed" ? "planned" : event.result;
      instruments.finished.inc({ runbook, result });
    }
    if (event.type === "GateBroken") instruments.breakGlass.inc();
    if ("gate" in event && typeof event.gate === "string") countGate(event.gate, event, { appended, instruments });
  }
}

/** The other kinds only say something or contain other steps, so their duration means nothing. */
const TIMED: ReadonlySet<StepKind> = new Set(["check", "wait", "do", "ask", "manual"]);

function countStep(
  { step, at }: Extract<RunEvent, { type: "StepSucceeded" | "StepFailed" }>,
  { steps, runbook }: AppendedEvents["after"],
  { stepDuration }: RunInstruments,
): void {
  // The step may have ended its round, and its record is then named like `way~2`.
  const record = steps.findLast(
    ({ id, endedAt, attempts }) => endedAt === at && attempts > 0 && id.replaceAll(/~\d+/gu, "") === step,
  );
  if (record?.startedAt === undefined || !TIMED.has(record.kind)) return;
  stepDuration.observe({ runbook: runbook.id, kind: record.kind }, (at - record.startedAt) / 1000);
}

const OUTCOMES: Readonly<Partial<Record<RunEvent["type"], string>>> = {
  GateAgreed: "agreed",
  GateBroken: "broken",
  GateRejected: "rejected",
  GateExpired: "expired",
  GateVoided: "voided",
};

type CountContext = { readonly appended: AppendedEvents; readonly instruments: RunInstruments };

/** A gate counts once, when it first closes, even if it is voided after it was agreed. */
function countGate(id: string, { type, at }: RunEvent, { appended, instruments }: CountContext): void {
  const { before } = appended;
  const record = before.status === "none" ? undefined : before.gates.find(({ gate }) => gate.id === id);
  const outcome = OUTCOMES[type];
  if (outcome === undefined || record?.outcome !== "open") return;
  const { plan, openedAt } = record.gate;
  instruments.gateWait.observe({ danger: plan.danger, outcome }, (at - openedAt) / 1000);
}

type RunInstruments = {
  readonly registry: Registry;
  readonly finished: Counter;
  readonly stepDuration: Histogram;
  readonly gateWait: Histogram;
  readonly refused: Counter;
  readonly breakGlass: Counter;
};

async function openRunInstruments(reasons: readonly string[]): Promise<RunInstruments> {
  const { registry, counter, histogram } = await openRegistry();
  const { finished, stepDuration, gateWait, refused, breakGlass } = RUN_FAMILIES;
  const instruments: RunInstruments = {
    registry,
    finished: counter(finished),
    stepDuration: histogram(stepDuration),
    gateWait: histogram(gateWait),
    refused: counter(refused),
    breakGlass: counter(breakGlass),
  };
  for (const reason of reasons) instruments.refused.inc({ reason }, 0);
  return instruments;
}

export type RunSource = { readonly runs: Pick<RunStore, "list">; readonly locks: Pick<ClusterLocks, "list"> };

type DrillRule = { readonly runbook: string; readonly drillEveryMs: number | undefined };

type RunGaugeOptions = {
  readonly clusters: () => readonly string[];
  readonly drills: () => readonly DrillRule[];
  readonly clock: Clock;
};

/** Upper limit for listing open runs. */
const MAX_OPEN_RUNS = 10_000;
/** How many past runs of a runbook are searched for a drill. */
const MAX_PAST_RUNS = 1000;
const DRILLS_EVERY_MS = 5 * 60_000;

/** Throws if the store does. */
type ReadRunGauges = (source: RunSource) => Promise<readonly ExposedFamily[]>;

/** The last drills are cached for five minutes, or until the runbooks change, as when they are first read. */
function createRunGauges({ clusters, drills, clock }: RunGaugeOptions): ReadRunGauges {
  let known: { readonly at: number; readonly of: string; readonly samples: readonly Sample[] } | undefined;
  const drillSamples = async (source: RunSource): Promise<readonly Sample[]> => {
    const at = clock.now();
    const of = JSON.stringify(drills());
    if (known?.of !== of || at - known.at >= DRILLS_EVERY_MS || known.at > at)
      known = { at, of, samples: await readDrills(source, drills()) };
    return known.samples;
  };
  return async (source) => {
    const [open, locks, last] = await Promise.all([
      source.runs.list({ open: true, limit: MAX_OPEN_RUNS }),
      source.locks.list(),
      drillSamples(source),
    ]);
    return [
      withSamples(RUN_FAMILIES.open, countOpen(open)),
      withSamples(RUN_FAMILIES.unknown, countUnknown(open, clusters())),
      withSamples(
        RUN_FAMILIES.lockSince,
        locks.map(({ cluster, since }) => ({ labels: { vault_cluster: cluster }, value: since / 1000 })),
      ),
      withSamples(RUN_FAMILIES.lastDrill, last),
    ];
  };
}

function drillIntervals(drills: readonly DrillRule[]): ExposedFamily {
  const samples = drills.flatMap(({ runbook, drillEveryMs }) =>
    drillEveryMs === undefined ? [] : [{ labels: { runbook }, value: drillEveryMs / 1000 }],
  );
  return withSamples(RUN_FAMILIES.drillInterval, samples);
}

function countOpen(open: readonly ListedRun[]): readonly Sample[] {
  const counts = new Map<string, { readonly labels: Readonly<Record<string, string>>; value: number }>();
  for (const { summary } of open) {
    const labels = { vault_cluster: summary.cluster, runbook: summary.runbook, phase: summary.phase };
    const key = JSON.stringify(labels);
    counts.getOrInsert(key, { labels, value: 0 }).value += 1;
  }
  return [...counts.values()];
}

/** Includes clusters that are no longer configured: a call there may still have taken effect. */
function countUnknown(open: readonly ListedRun[], clusters: readonly string[]): readonly Sample[] {
  const unknown = open.filter(({ summary }) => summary.phase === "unknown").map(({ summary }) => summary.cluster);
  return [...new Set([...clusters, ...unknown])].map((cluster) => ({
    labels: { vault_cluster: cluster },
    value: unknown.filter((name) => name === cluster).length,
  }));
}

async function readDrills({ runs }: RunSource, drills: readonly DrillRule[]): Promise<readonly Sample[]> {
  const samples = await Promise.all(
    drills.map(async ({ runbook, drillEveryMs }): Promise<readonly Sample[]> => {
      const past = await runs.list({ open: false, runbook, limit: MAX_PAST_RUNS });
      const finishTimes = past.flatMap(({ summary: { drill, state, finishedAt } }) =>
        drill && state === "resolved" && finishedAt !== undefined ? [finishedAt] : [],
      );
      if (finishTimes.length === 0 && drillEveryMs === undefined) return [];
      return [{ labels: { runbook }, value: Math.max(0, ...finishTimes) / 1000 }];
    }),
  );
  return samples.flat();
}
