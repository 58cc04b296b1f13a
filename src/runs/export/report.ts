import { formatDuration } from "../../lib/duration.ts";
import type { Json } from "../../lib/json.ts";
import { redact } from "../../lib/secret.ts";
import type { Person } from "../../people/access/person.ts";
import type { RunEvent } from "../engine/events.ts";
import { showValue } from "../engine/program.ts";
import type { Evidence, FinishedRun, GateRecord, LockHolder, OpenRun, StepRecord } from "../engine/run.ts";
import { viewRun } from "../engine/view.ts";
import { allVotes } from "../engine/vote-expiry.ts";

/** Times are in milliseconds since 1970. */
export type ReportedStep = Omit<StepRecord, "by"> & {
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

/**
 * A run, described for a reader who was not there. It is derived from the run's events alone. CAUTION: `verifyExport`
 * derives it again, so changing any of its texts (`tellEvent`, `RunView.stateText`) makes older exports fail to verify.
 */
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
export function reportRun(run: OpenRun | FinishedRun, events: readonly RunEvent[]): Report {
  const view = viewRun(run);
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
    state: view.state,
    text: view.stateText,
    startedAt,
    startedBy: run.startedBy.name,
    surface: run.origin.surface,
    alert,
    finishedAt,
    tookMs: between(startedAt, finishedAt),
    assignee: view.assignee,
    dryRun,
    drill,
    steps: run.steps.map(reportStep),
    gates: run.gates.map(reportGate),
    evidence: run.evidence.map((each) => ({ ...each, by: each.by.name, sha256: digest(each.sha256) })),
    timeline: events.map((event) => ({ at: event.at, ...tellEvent(event) })),
  };
  return redactTexts(report);
}

/** The prefix keeps a SHA-256 from being mistaken for a key share, which looks the same. */
export function digest(hex: string): string {
  return `sha256:${hex}`;
}

function reportStep(step: StepRecord): ReportedStep {
  return { ...step, by: step.by?.name, tookMs: between(step.startedAt, step.endedAt) };
}

function reportGate(record: GateRecord): ReportedGate {
  const { gate, outcome, text, brokenBy, closedAt } = record;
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

/** `who` is undefined for the program itself. */
type Told = { readonly who: string | undefined; readonly text: string };

type Tell<T extends RunEvent["type"]> = (event: Extract<RunEvent, { type: T }>) => Told;

/** Describes an event in a sentence. An event from a newer version is only named. */
export function tellEvent(event: RunEvent): Told {
  if (!Object.hasOwn(TELL, event.type)) return program(`${event.type} (of another version of sealwatch)`);
  // TypeScript cannot see that the entry and the event have the same type.
  const tell = TELL[event.type] as Tell<RunEvent["type"]>;
  return tell(event);
}

const TELL: { readonly [T in RunEvent["type"]]: Tell<T> } = {
  RunStarted: ({ by, dryRun, drill, cluster }) =>
    person(
      by,
      `started ${dryRun === true ? "a dry run" : drill === true ? "a drill" : "the run"} on cluster ${cluster}`,
    ),
  StepStarted: ({ step, title }) => program(`step ${step} began: ${title}`),
  CheckRequested: ({ step, call }) => program(`${step}: reads ${callText(call)}`),
  WaitBegun: ({ step, call, everyMs, deadline, at }) =>
    program(
      `${step}: reads ${callText(call)} every ${formatDuration(everyMs)} for ${formatDuration(deadline - at)} at most`,
    ),
  ManualBegun: ({ step, text, commands }) =>
    program(`${step}: asks a person: ${[text.trim(), ...commands].join("\n$ ")}`),
  AskBegun: ({ step, text }) => program(`${step}: asks: ${text.trim()}`),
  LoopBegun: ({ step, items }) =>
    program(`${step}: begins ${items.length} rounds: ${items.map((item) => showValue(item)).join(", ")}`),
  IncludeBegun: ({ step }) => program(`${step}: begins the included runbook`),
  Polled: ({ step, progress }) => program(`${step}: ${progress}`),
  StepSucceeded: ({ step, text, by, unexpected }) =>
    maybe(by, `${step}: ${unexpected === true ? "not as expected" : "done"}: ${text}`),
  StepFailed: ({ step, failure }) => program(`${step}: failed: ${failure.message}`),
  StepSkipped: ({ step, text, by }) => maybe(by, `${step}: skipped: ${text}`),
  StepStuck: ({ step, failure }) => program(`${step}: stuck, people decide: ${failure.message}`),
  StepPlanned: ({ step, text }) => program(`${step}: planned: ${text}`),
  LockRequested: ({ step }) => program(`${step}: asks for the cluster's lock`),
  LockAwaited: ({ step, heldBy }) => program(`${step}: waits for the cluster: ${holderText(heldBy)}`),
  LockTaken: ({ since }) => program(`has the cluster to itself since ${new Date(since).toISOString()}`),
  LockLost: ({ by, reason }) => person(by, `took the cluster's lock away: ${reason}`),
  PlanRequested: ({ step, call }) => program(`${step}: reads what must hold for ${callText(call)}`),
  GateOpened: ({ gate }) => program(`gate ${gate.id} opened: ${gate.plan.explain.call}`),
  GateVoted: ({ gate, by }) => person(by, `approved gate ${gate}`),
  GateRejected: ({ gate, by, reason }) => person(by, `rejected gate ${gate}: ${reason}`),
  GateExpired: ({ gate }) => program(`gate ${gate} expired: too few people approved in time`),
  GateAgreed: ({ gate }) => program(`gate ${gate}: enough people approved`),
  GateBroken: ({ gate, by, reason }) => person(by, `BREAK-GLASS: went past gate ${gate} alone: ${reason}`),
  GateVoided: ({ gate, differences }) => program(`gate ${gate} is void: ${differences.join("; ")}`),
  RecheckBegun: ({ step }) => program(`${step}: the call took no effect; what must hold is read again`),
  StepAttempted: ({ step, plan, attempt }) =>
    program(`${step}: calls ${plan.explain.call}, approved by ${names(attempt.approvedBy)} (attempt ${attempt.id})`),
  ProbeBegun: ({ step, cause, why, answered, withoutProof }) => {
    const next =
      withoutProof === true ? "nothing verifies its effect" : `looks whether it took effect (${CAUSES[cause]})`;
    return program(
      `${step}: ${answered === undefined ? "" : `${answered}; `}${next}${why === undefined ? "" : `: ${why}`}`,
    );
  },
  DriverChanged: ({ driver }) => program(`carried on by ${driver}`),
  OutcomeUnknown: ({ step, evidence }) => program(`${step}: nobody can tell whether it took effect: ${evidence}`),
  Said: ({ text, by }) => maybe(by, text),
  EvidenceAttached: ({ evidence: { by, name, bytes, sha256 } }) =>
    person(by, `attached ${name}: ${bytes} bytes, sha256:${sha256}`),
  Assigned: ({ to, by }) => person(by, to.id === by.id ? "took charge of the run" : `handed the run to ${to.name}`),
  CancelBegun: ({ by, reason, caution }) =>
    person(by, `aborted the run: ${reason}${caution === undefined ? "" : ` ${caution}`}`),
  AlertNoted: ({ status }) => program(`the alert is ${status}`),
  StepHeld: ({ step, call }) =>
    program(`${step}: held back: the alert is resolved, ${callText(call)} is not asked for`),
  RunReopened: ({ by }) => person(by, "re-opened the run although its alert is resolved"),
  RunFinished: ({ result, text, by }) => maybe(by, `the run ended, ${result}: ${text}`),
};

const CAUSES = {
  verify: "no answer is believed without a look",
  interrupted: "the program was interrupted",
  "no-answer": "there was no clear answer",
} as const;

function program(text: string): Told {
  return { who: undefined, text };
}

function person(by: Person, text: string): Told {
  return { who: by.name, text };
}

function maybe(by: Person | undefined, text: string): Told {
  return { who: by?.name, text };
}

function names(people: readonly Person[]): string {
  return people.map(({ name }) => name).join(" and ");
}

function holderText({ runId, since }: LockHolder): string {
  return `run ${runId} has it since ${new Date(since).toISOString()}`;
}

function callText({ name, with: input }: { name: string; with: Readonly<Record<string, unknown>> }): string {
  const given = Object.entries(input).map(([key, value]) => `${key}=${showValue(value as never)}`);
  return [name, ...given].join(" ");
}
