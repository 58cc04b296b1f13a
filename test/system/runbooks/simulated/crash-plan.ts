/* Chooses where to crash a runbook's tests, so that no kind of crash point is played twice. */
import { crashPoints, type CrashPoint } from "../../../../src/runbook-test/environment/test-environment.ts";
import type { TestExecution } from "../../../../src/runbook-test/execute.ts";
import type { PreparedTest } from "../../../../src/runbook-test/test-file.ts";
import { marksOf } from "../../../../src/runbook/assembly/marks.ts";
import { allSteps, definitionPath, type RunbookWithIncludes } from "../../../../src/runbook/steps.ts";
import type { RunEvent } from "../../../../src/runs/engine/events.ts";

/** A test with its execution without a crash. */
export type Scenario = { readonly prepared: PreparedTest; readonly whole: TestExecution };

/** Returns names for what a crash at this point would test. The crash is tested only if one of the names is new. */
export type CrashKinds = (point: CrashPoint, scenario: Scenario) => readonly string[];

export type PlannedCrashes = Scenario & { readonly points: readonly CrashPoint[] };

/** Each kind of point is played in the shortest scenario that has it. */
export function planCrashes(scenarios: readonly Scenario[], kindsOf: CrashKinds): readonly PlannedCrashes[] {
  const seen = new Set<string>();
  return scenarios
    .toSorted((left, right) => lengthOf(left.whole) - lengthOf(right.whole))
    .map((scenario) => ({
      ...scenario,
      points: crashPoints(scenario.whole.boundaries).filter((point) => {
        const before = seen.size;
        for (const kind of kindsOf(point, scenario)) seen.add(kind);
        return seen.size > before;
      }),
    }));
}

/** Five seconds of polling cost about as much as one event. */
function lengthOf({ events }: TestExecution): number {
  return events.length + ((events.at(-1)?.at ?? 0) - (events[0]?.at ?? 0)) / 5000;
}

/** Crashes once for each event type and each outcome of a call, at each step in the runbook's own file. */
export function oncePerOwnStep(book: RunbookWithIncludes): CrashKinds {
  const own = new Set(ownSteps(book));
  const shared = new Set(allSteps(book).flatMap(({ path }) => (own.has(path) ? [] : path)));
  return (point, { whole }) =>
    momentsAt(point, whole).flatMap(({ step, what }) =>
      shared.has(definitionPath(step)) ? [] : `${what} ${definitionPath(step)}`,
    );
}

/**
 * Crashes at each distinct write, including those of included steps and of each round of a loop. Also crashes at each
 * call of each scenario, because recovering from a call depends on the cluster's state.
 */
export const everyDistinctPoint: CrashKinds = (point, { prepared, whole }) => [
  JSON.stringify(point.kind === "call" ? [prepared.test.name, point] : momentsAt(point, whole)),
];

/** Leaves out the steps of included runbooks and of parts, which have tests of their own. */
export function ownSteps({ runbook }: RunbookWithIncludes): readonly string[] {
  return allSteps({ runbook, included: {} }).flatMap(({ path, step }) =>
    marksOf(step).part === undefined ? path : [],
  );
}

export function crashedSteps(plan: readonly PlannedCrashes[]): ReadonlySet<string> {
  return new Set(
    plan.flatMap(({ points, whole }) =>
      points.flatMap((point) => momentsAt(point, whole).map(({ step }) => definitionPath(step))),
    ),
  );
}

/** `step` is empty for an event of the whole run. */
type Moment = { readonly step: string; readonly what: string };

function momentsAt(point: CrashPoint, { appends, callSteps, run }: TestExecution): readonly Moment[] {
  if (point.kind === "append")
    return (appends[point.number - 1] ?? []).map((event) => ({ step: stepOf(event, run), what: event.type }));
  const step = callSteps[point.number - 1] ?? "";
  const nth = callSteps.slice(0, point.number).filter((each) => each === step).length;
  return [{ step, what: `call ${nth} ${point.fate}` }];
}

function stepOf(event: RunEvent, run: TestExecution["run"]): string {
  if ("step" in event) return event.step;
  if (event.type === "GateOpened") return event.gate.step;
  return "gate" in event ? (run?.gates.find(({ gate }) => gate.id === event.gate)?.gate.step ?? "") : "";
}
