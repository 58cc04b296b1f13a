/*
 * FROZEN: the `report` of the format sealwatch-run-export/1. No hash covers it, so verification derives it from the
 * entries again and compares every word. Its fields and sentences are therefore part of the format, and this folder
 * uses none of the product's. What people read is in ../report.ts, and may be reworded freely.
 */
import type { Json } from "../../../lib/json.ts";
import { redact } from "../../../lib/secret.ts";
import type { RunEvent } from "../../engine/events.ts";
import type { Evidence, FinishedRun, GateRecord, OpenRun, StepRecord } from "../../engine/run.ts";
import { allVotes } from "../../engine/vote-expiry.ts";
import { closingOf, stateOf, stepsOf } from "./state.ts";
import { timelineEntry } from "./timeline.ts";

/** Times are in milliseconds since 1970. */
export type ReportedStep = Pick<
  StepRecord,
  "id" | "kind" | "title" | "status" | "text" | "startedAt" | "endedAt" | "attempts" | "printed"
> & {
  readonly by: string | undefined;
  readonly tookMs: number | undefined;
};

export type ReportedGate = {
  readonly id: string;
  readonly step: string;
  readonly outcome: GateRecord["outcome"];
  readonly text: string | undefined;
  readonly call: string;
  readonly action: string;
  readonly cost: string;
  readonly proof: string;
  readonly danger: string;
  readonly cluster: string;
  readonly clusterId: string | undefined;
  readonly planHash: string;
  readonly facts: readonly { readonly ok: boolean; readonly text: string }[];
  readonly differences: readonly string[];
  readonly approvals: number;
  readonly groups: readonly string[];
  readonly votes: readonly { readonly by: string; readonly at: number; readonly expired?: true }[];
  readonly brokenBy: string | undefined;
  readonly openedAt: number;
  readonly closedAt: number | undefined;
  readonly waitedMs: number | undefined;
};

/** A run, described for a reader who was not there. It is derived from the run's events alone. */
export type Report = {
  readonly id: string;
  readonly runbook: {
    readonly id: string;
    readonly title: string;
    readonly digest: string;
    readonly meaning: string;
    readonly impact: string;
  };
  readonly cluster: string;
  readonly inputs: { readonly [name: string]: Json };
  readonly state: string;
  readonly text: string;
  readonly startedAt: number;
  readonly startedBy: string;
  readonly surface: string;
  readonly alert: string;
  readonly finishedAt: number | undefined;
  readonly tookMs: number | undefined;
  readonly assignee: string;
  readonly dryRun: boolean;
  readonly drill: boolean;
  readonly steps: readonly ReportedStep[];
  readonly gates: readonly ReportedGate[];
  readonly evidence: readonly (Omit<Evidence, "by"> & { readonly by: string })[];
  readonly timeline: readonly { readonly at: number; readonly who: string | undefined; readonly text: string }[];
};

/** Redacts whatever looks like a secret. */
export function recordRun(run: OpenRun | FinishedRun, events: readonly RunEvent[]): Report {
  const { id, runbook, cluster, inputs, startedAt, alert, dryRun, drill } = run;
  const finishedAt = run.status === "finished" ? run.finishedAt : undefined;
  const report: Report = {
    id,
    runbook: {
      id: runbook.id,
      title: runbook.title,
      digest: digest(run.runbookDigest),
      meaning: runbook.meaning,
      impact: runbook.impact,
    },
    cluster,
    inputs,
    ...stateOf(run),
    startedAt,
    startedBy: run.startedBy.name,
    surface: run.origin.surface,
    alert,
    finishedAt,
    tookMs: between(startedAt, finishedAt),
    assignee: run.assignee.name,
    dryRun,
    drill,
    steps: stepsOf(run, events).map(reportStep),
    gates: run.gates.map((gate) => reportGate(gate, closingOf(gate, events))),
    evidence: run.evidence.map((each) => ({ ...each, by: each.by.name, sha256: digest(each.sha256) })),
    timeline: events.map(timelineEntry),
  };
  return redactTexts(report);
}

/** The prefix keeps a SHA-256 from being mistaken for a key share, which looks the same. */
export function digest(hex: string): string {
  return `sha256:${hex}`;
}

export function reportStep(step: StepRecord): ReportedStep {
  const { id, kind, title, status, text, startedAt, endedAt, by, attempts, printed } = step;
  const tookMs = between(startedAt, endedAt);
  return {
    id,
    kind,
    title,
    status,
    text,
    startedAt,
    endedAt,
    by: by?.name,
    attempts,
    ...(printed && { printed }),
    tookMs,
  };
}

export function reportGate(record: GateRecord, text: string | undefined): ReportedGate {
  const { gate, outcome, brokenBy, closedAt } = record;
  const { plan } = gate;
  return {
    id: gate.id,
    step: gate.step,
    outcome,
    text,
    call: plan.explain.call,
    action: plan.call.name,
    cost: plan.explain.cost,
    proof: plan.explain.proof,
    danger: plan.danger,
    cluster: plan.cluster,
    clusterId: plan.clusterId,
    planHash: digest(gate.planHash),
    facts: plan.preconditions.map(({ ok, text: says }) => ({ ok, text: says })),
    differences: gate.differences,
    approvals: gate.approvals,
    groups: gate.groups,
    votes: allVotes(record).map(({ by, at, expired }) => ({ by: by.name, at, ...(expired && { expired }) })),
    brokenBy: brokenBy?.name,
    openedAt: gate.openedAt,
    closedAt,
    waitedMs: between(gate.openedAt, closedAt),
  };
}

function between(from: number | undefined, to: number | undefined): number | undefined {
  return from === undefined || to === undefined ? undefined : to - from;
}

export function redactTexts<T>(value: T): T {
  if (typeof value === "string") return redact(value) as T;
  if (Array.isArray(value)) return value.map((item: unknown) => redactTexts(item)) as T;
  if (typeof value !== "object" || value === null) return value;
  return Object.fromEntries(Object.entries(value).map(([key, item]) => [key, redactTexts(item as unknown)])) as T;
}
