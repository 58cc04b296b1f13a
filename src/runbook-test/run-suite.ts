import { formatDuration } from "../lib/duration.ts";
import type { RunEvent } from "../runs/engine/events.ts";
import { coverageOf, type Coverage } from "./coverage.ts";
import { describeCrash, evaluateCrash, oneLine, textsOf, type Difference, evaluateExecution } from "./evaluate.ts";
import type { TestSuite } from "./load-tests.ts";
import { executeTest, type TestExecution } from "./execute.ts";
import { crashPoints, type CrashPoint } from "./environment/test-environment.ts";
import type { PreparedTest } from "./test-file.ts";

/** A failed execution, with everything needed to see why it failed. */
export type TestFailure = {
  /** Where the process was killed; undefined for the execution without a crash. */
  readonly crash: string | undefined;
  readonly point: CrashPoint | undefined;
  readonly differences: readonly Difference[];
  readonly timeline: readonly string[];
};

type TestResult = {
  readonly name: string;
  /** The test's failures; empty if it passed. */
  readonly flops: readonly TestFailure[];
  /** How often the process was killed. */
  readonly crashes: number;
  /** How many of those executions ended with a call whose effect people had to check. */
  readonly leftToPeople: number;
};

export type SuiteResult = {
  readonly file: string;
  readonly runbook: string;
  readonly tests: readonly TestResult[];
  readonly coverage: Coverage;
};

type SuiteOptions = {
  /** Runs each test again for every point at which the process can be killed. */
  readonly crashEverywhere: boolean;
  readonly wanted: (name: string) => boolean;
  readonly played?: (result: TestResult) => void;
};

export async function runSuite(suite: TestSuite, options: SuiteOptions): Promise<SuiteResult> {
  const tests: TestResult[] = [];
  const whole: TestExecution[] = [];
  for (const prepared of suite.tests.filter(({ test }) => options.wanted(test.name))) {
    const execution = await executeTest(prepared);
    const result = await resultOf(prepared, execution, options);
    whole.push(execution);
    tests.push(result);
    options.played?.(result);
  }
  const { file, entry } = suite;
  const coverage = coverageOf(
    entry,
    whole.map(({ events }) => events),
  );
  return { file, runbook: entry.runbook.id, tests, coverage };
}

async function resultOf(
  prepared: PreparedTest,
  execution: TestExecution,
  { crashEverywhere }: SuiteOptions,
): Promise<TestResult> {
  const { name } = prepared.test;
  const differences = evaluateExecution(execution, prepared.test.expect);
  if (differences.length > 0) {
    const failure = { crash: undefined, point: undefined, differences, timeline: formatTimeline(execution.events) };
    return { name, flops: [failure], crashes: 0, leftToPeople: 0 };
  }
  if (!crashEverywhere) return { name, flops: [], crashes: 0, leftToPeople: 0 };
  return { name, ...(await crashAt(crashPoints(execution.boundaries), prepared, execution)) };
}

/** Runs a test again for each of these points. `whole` is its execution without a crash. */
export async function crashAt(
  points: readonly CrashPoint[],
  prepared: PreparedTest,
  whole: TestExecution,
): Promise<Omit<TestResult, "name">> {
  const failures: TestFailure[] = [];
  let leftToPeople = 0;
  for (const point of points) {
    const execution = await executeTest(prepared, point);
    const differences = evaluateCrash(execution, whole);
    if (execution.leftToPeople) leftToPeople++;
    if (differences.length === 0) continue;
    failures.push({
      crash: describeCrash(point, execution),
      point,
      differences,
      timeline: formatTimeline(execution.events),
    });
  }
  return { flops: failures, crashes: points.length, leftToPeople };
}

export function formatTestResult({ name, flops: failures, crashes, leftToPeople }: TestResult): readonly string[] {
  const killed =
    crashes === 0 ? "" : ` (killed ${crashes} times${leftToPeople === 0 ? "" : `, ${leftToPeople} left to people`})`;
  return [`${failures.length === 0 ? "ok    " : "FAILED"} ${name}${killed}`, ...failures.flatMap(formatFailure)];
}

export function formatCoverage({ runbook, coverage }: SuiteResult): readonly string[] {
  const { taken, missed } = coverage;
  const all = taken.length + missed.length;
  const head = `${runbook}: ${taken.length} of ${all} branches taken (${percent(coverage)} %)`;
  return [head, ...missed.map((branch) => `  no test takes ${branch}`)];
}

/** Rounded down, so that 100 means that no branch was missed. */
function percent({ taken, missed }: Coverage): number {
  return Math.floor((100 * taken.length) / Math.max(1, taken.length + missed.length));
}

function formatFailure({ crash, differences, timeline }: TestFailure): readonly string[] {
  return [
    ...(crash === undefined ? [] : [`  when sealwatch is killed ${crash}:`]),
    ...differences.flatMap(formatDifference),
    "  timeline:",
    ...timeline.map((line) => `    ${line}`),
  ];
}

function formatDifference({ what, lines }: Difference): readonly string[] {
  return [`  ${what}:`, ...lines.map((line) => `    ${line}`)];
}

const MAX_LENGTH = 160;

/** One line for each event, with the time since the run began. */
export function formatTimeline(events: readonly RunEvent[]): readonly string[] {
  const start = events[0]?.at ?? 0;
  return events.map((event) => {
    const parts = [kindOf(event), stepOf(event), personOf(event), oneLine(textsOf(event).join(" · "))];
    const text = parts.filter((part) => part !== "").join("  ");
    return `+${formatDuration(event.at - start).padEnd(7)} ${text.length > MAX_LENGTH ? `${text.slice(0, MAX_LENGTH - 1)}…` : text}`;
  });
}

function kindOf(event: RunEvent): string {
  return event.type === "StepSucceeded" && event.unexpected === true ? "NotAsExpected" : event.type;
}

function stepOf(event: RunEvent): string {
  if ("step" in event) return event.step;
  return event.type === "GateOpened" ? event.gate.id : "gate" in event ? event.gate : "";
}

function personOf(event: RunEvent): string {
  return "by" in event && event.by !== undefined ? `by ${event.by.name}` : "";
}
