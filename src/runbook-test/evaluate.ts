import { diff, isDeepStrictEqual } from "node:util";
import { definitionPath } from "../runbook/steps.ts";
import { briefingOf } from "../runs/engine/briefing.ts";
import type { RunEvent } from "../runs/engine/events.ts";
import type { TestExecution } from "./execute.ts";
import type { CrashPoint } from "./environment/test-environment.ts";
import type { Expectation } from "./test-file.ts";

export function evaluateExecution(execution: TestExecution, expected: Expectation): readonly Difference[] {
  const problems = problemsIn(execution);
  // An execution that stopped early differs in everything that follows, and those differences would hide the cause.
  if (problems.length > 0) return problems;
  const facts = actualResultsOf(execution);
  return [
    ...compareReached(expected, facts.path),
    ...compare(expected, { ...facts, path: pathToCompare(execution, expected) }),
  ];
}

function compareReached(
  { reaches = [], neverReaches = [] }: Expectation,
  path: readonly string[],
): readonly Difference[] {
  const missed = reaches.filter((name) => !path.some((step) => namesStep(name, step)));
  const forbidden = path.filter((step) => neverReaches.some((name) => namesStep(name, step)));
  return [...compareLists("reaches", missed, []), ...compareLists("neverReaches", [], forbidden)];
}

/** A loop that `name` gives without a round matches every round. */
function namesStep(name: string, step: string): boolean {
  const [wanted, parts] = [name.split("."), step.split(".")];
  return (
    wanted.length === parts.length && parts.every((part, at) => [part, definitionPath(part)].includes(wanted[at] ?? ""))
  );
}

/**
 * An included runbook has its own tests, so its steps are compared only if the expected path names one of them. A step
 * that a dry run cannot decide on is compared only if the path names it.
 */
function pathToCompare({ events }: TestExecution, { path = [] }: Expectation): readonly string[] {
  const leftOut = events
    .flatMap((event) => (event.type === "IncludeBegun" ? [`${event.step}.`] : []))
    .filter((inside) => !path.some((step) => step.startsWith(inside)));
  const undecided = events
    .flatMap((event) => (event.type === "StepPlanned" && event.mayBeSkipped === true ? [event.step] : []))
    .filter((step) => !path.includes(step));
  return pathOf(events).filter(
    (step) => !undecided.includes(step) && !leftOut.some((inside) => step.startsWith(inside)),
  );
}

function pathOf(events: readonly RunEvent[]): readonly string[] {
  return [...new Set(events.flatMap((event) => (event.type === "StepStarted" ? [event.step] : [])))];
}

/**
 * Compares an execution with a crash to the same test without one. The run must end the same way or report an unknown
 * outcome, repeat no call that may be made only once, keep its hash chain intact, and not be left open.
 */
export function evaluateCrash(execution: TestExecution, baseline: TestExecution): readonly Difference[] {
  const [before, after] = [actualResultsOf(baseline), actualResultsOf(execution)];
  const differences = [
    ...problemsIn(execution),
    ...(execution.crashed ? [] : [{ what: "crash", lines: ["sealwatch was not killed: the run took another path"] }]),
    ...repeatedCalls(execution, baseline),
  ];
  if (execution.leftToPeople) return differences;
  const { path, outcome, cluster } = before;
  // An aborted run has a time limit for its `onCancel` steps, so a crash may cut them short.
  const wanted = ranOutOfTime(execution) ? path.slice(0, after.path.length) : path;
  return [
    ...differences,
    ...compareLists("path", wanted, after.path),
    ...compareLists("outcome", [outcome], [after.outcome]),
    ...compareLists("cluster.members", cluster.members, after.cluster.members),
    ...compareLists("cluster.sealed", cluster.sealed, after.cluster.sealed),
  ];
}

export function describeCrash(point: CrashPoint, { lastEvent }: TestExecution): string {
  if (point.kind === "call") return `at call ${point.number}, ${CALL_OUTCOME_LABELS[point.fate]}`;
  return `after append ${point.number}${lastEvent === undefined ? "" : ` (${lastEvent})`}`;
}

function ranOutOfTime({ run }: TestExecution): boolean {
  if (run?.status !== "finished" || run.cancelling === undefined) return false;
  return run.finishedAt >= run.cancelling.deadline;
}

const CALL_OUTCOME_LABELS = {
  lost: "before it reached the cluster",
  answered: "after it took effect and before its answer came",
  late: "while it was under way, to reach the cluster later",
} as const;

function repeatedCalls(execution: TestExecution, baseline: TestExecution): readonly Difference[] {
  const allowed = countOnce(baseline);
  const lines = [...countOnce(execution)].flatMap(([call, times]) =>
    times > (allowed.get(call) ?? 0)
      ? [`${call}: ${times} times, and ${allowed.get(call) ?? 0} without the crash`]
      : [],
  );
  return lines.length === 0 ? [] : [{ what: "repeated calls", lines }];
}

function countOnce({ calls }: TestExecution): ReadonlyMap<string, number> {
  const counts = new Map<string, number>();
  for (const { once } of calls) if (once !== undefined) counts.set(once, (counts.get(once) ?? 0) + 1);
  return counts;
}

function problemsIn({ problems, brokenAt, holdsLock, run }: TestExecution): readonly Difference[] {
  return [
    ...(problems.length === 0 ? [] : [{ what: "play", lines: problems }]),
    ...(brokenAt === undefined ? [] : [{ what: "chain", lines: [`event ${brokenAt} does not fit the chain`] }]),
    ...(holdsLock && run?.status === "finished"
      ? [{ what: "lock", lines: ["the run ended and kept the cluster's lock"] }]
      : []),
    ...(run?.status === "open" && problems.length === 0 ? [{ what: "play", lines: ["the run was left open"] }] : []),
  ];
}

/** The result of an execution, in the terms of a test's `expect`. */
export type ActualResults = {
  readonly path: readonly string[];
  readonly outcome: string;
  readonly calls: readonly string[];
  readonly gates: readonly {
    readonly step: string;
    readonly danger: string;
    readonly approvals: number;
    readonly outcome: string;
  }[];
  readonly failures: readonly { readonly step: string; readonly reason: string }[];
  readonly commands: readonly string[];
  /** Every text that people saw, in order, with white space collapsed. */
  readonly said: readonly string[];
  readonly cluster: TestExecution["cluster"];
};

function actualResultsOf({ events, run, calls, cluster }: TestExecution): ActualResults {
  return {
    path: pathOf(events),
    outcome: run === undefined ? "not started" : run.status === "finished" ? run.result : "open",
    calls: calls.map(({ text }) => text),
    gates: (run?.gates ?? [])
      .filter(({ gate }) => gate.requestedBy === undefined)
      .map(({ gate, outcome }) => ({
        step: gate.step,
        danger: gate.plan.danger,
        approvals: gate.approvals,
        outcome,
      })),
    failures: events.flatMap((event) =>
      event.type === "StepFailed" || event.type === "StepStuck"
        ? [{ step: event.step, reason: event.failure.reason }]
        : [],
    ),
    commands: events.flatMap((event) => (event.type === "ManualBegun" ? event.commands : [])),
    said: events.flatMap((event) => [...textsOf(event), ...checklistOf(event, run)]).map(oneLine),
    cluster,
  };
}

function checklistOf(event: RunEvent, run: TestExecution["run"]): readonly string[] {
  const text =
    event.type === "GateOpened" && run !== undefined ? briefingOf(run, event.gate.step).meanwhile : undefined;
  return text === undefined ? [] : [text];
}

export function oneLine(text: string): string {
  return text.replaceAll(/\s+/gu, " ").trim();
}

/** The texts of an event that people see. */
// oxlint-disable-next-line complexity -- one case an event
export function textsOf(event: RunEvent): readonly string[] {
  switch (event.type) {
    case "ManualBegun":
    case "AskBegun":
    case "Said":
    case "StepSucceeded":
    case "StepSkipped":
    case "StepPlanned":
    case "RunFinished":
      return [event.text];
    case "StepFailed":
    case "StepStuck":
      return [event.failure.message];
    case "ProbeBegun":
      return event.printed === undefined ? [] : [event.printed.text];
    case "Polled":
      return [event.progress];
    case "GateOpened": {
      const { explain, preconditions } = event.gate.plan;
      return [
        explain.call,
        explain.cost,
        explain.proof,
        ...preconditions.map(({ text }) => text),
        ...event.gate.differences,
      ];
    }
    case "GateVoided":
      return event.differences;
    case "GateRejected":
    case "GateBroken":
    case "LockLost":
    case "CancelBegun":
      return [event.reason];
    case "OutcomeUnknown":
      return [event.evidence];
    default:
      return [];
  }
}

export type Difference = { readonly what: string; readonly lines: readonly string[] };

export function compare(expected: Expectation, facts: ActualResults): readonly Difference[] {
  const { gates, failures } = expected;
  return [
    ...(expected.path === undefined ? [] : compareLists("path", expected.path, facts.path)),
    ...compareLists("outcome", [expected.outcome], [facts.outcome]),
    ...compareLists("calls", expected.calls, facts.calls),
    ...compareLists(
      "gates",
      gates.map(formatFields),
      facts.gates.map((gate, index) => formatFields(pickExpected(gate, gates[index]))),
    ),
    ...compareLists("failures", failures.map(formatFields), facts.failures.map(formatFields)),
    ...compareTexts(expected, facts),
    ...(expected.commands === undefined
      ? []
      : compareLists("commands", expected.commands, facts.commands.slice(0, Math.max(1, expected.commands.length)))),
    ...clusterEnd(expected, facts),
  ];
}

/** `-` marks an expected line that is missing, and `+` an unexpected one. */
const DIFF_MARKS = { 1: "-", 0: " ", "-1": "+" } as const;

function compareLists(what: string, expected: readonly string[], got: readonly string[]): readonly Difference[] {
  if (isDeepStrictEqual(expected, got)) return [];
  return [{ what, lines: diff(expected, got).map(([change, line]) => `${DIFF_MARKS[change]} ${line}`) }];
}

function compareTexts({ says, saysNot }: Expectation, { said: texts }: ActualResults): readonly Difference[] {
  const wasSaid = (quote: string): boolean => texts.some((text) => text.includes(oneLine(quote)));
  const missing = says.filter((quote) => !wasSaid(quote));
  const unwanted = saysNot.filter(wasSaid);
  const lines = missing.flatMap((wanted) => [`- ${wanted}`, ...mostSimilar(wanted, texts).map((text) => `+ ${text}`)]);
  return [
    ...(lines.length === 0 ? [] : [{ what: "says", lines }]),
    ...(unwanted.length === 0 ? [] : [{ what: "saysNot", lines: unwanted.map((line) => `+ ${line}`) }]),
  ];
}

/** The text that shares the most words with the wanted one; empty if no text shares any. */
function mostSimilar(wanted: string, texts: readonly string[]): readonly string[] {
  const words = new Set(oneLine(wanted).split(" "));
  const shared = texts.map((text) => text.split(" ").filter((word) => words.has(word)).length);
  const most = Math.max(0, ...shared);
  return most === 0 ? [] : texts.filter((_text, index) => shared[index] === most).slice(0, 1);
}

function clusterEnd({ cluster }: Expectation, facts: ActualResults): readonly Difference[] {
  if (cluster === undefined) return [];
  const { leader, members, sealed } = cluster;
  return [
    ...(leader === undefined ? [] : compareLists("cluster.leader", [leader], [facts.cluster.leader])),
    ...(members === undefined ? [] : compareLists("cluster.members", [...members].sort(), facts.cluster.members)),
    ...(sealed === undefined ? [] : compareLists("cluster.sealed", [...sealed].sort(), facts.cluster.sealed)),
  ];
}

/** Drops the fields that the test does not mention. */
function pickExpected(gate: ActualResults["gates"][number], expected: object | undefined): object {
  const keys = Object.keys(expected ?? gate);
  return Object.fromEntries(Object.entries(gate).filter(([key]) => keys.includes(key)));
}

const ORDER = ["step", "danger", "approvals", "outcome", "reason"];

function formatFields(given: object): string {
  const parts = Object.entries(given).sort(([left], [right]) => ORDER.indexOf(left) - ORDER.indexOf(right));
  return parts
    .filter(([, value]) => value !== undefined)
    .map(([key, value]) => `${key}: ${String(value)}`)
    .join(", ");
}
