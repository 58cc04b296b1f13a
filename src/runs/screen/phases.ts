import { marksOf } from "../../runbook/assembly/marks.ts";
import { allSteps, CANCEL, definitionPath, isEndPath, ownSteps, stepAtPath } from "../../runbook/steps.ts";
import { shownText } from "../engine/failure-summary.ts";
import { isHidden } from "../engine/rounds.ts";
import type { StepRecord } from "../engine/run.ts";
import { sealedOutcome } from "../engine/sealed-outcome.ts";
import type { AnyRun, Tone } from "./remarks.ts";

/** `actions` are its tasks, calls and questions that have ended. */
export type ShownPhase = { readonly name: string; readonly tone: Tone; readonly actions: readonly StepRecord[] };

/** The named phases in order, without those that were not needed or never reached. */
export function phasesOf(run: AnyRun): readonly ShownPhase[] {
  const names = phaseNames(run);
  // The first marker of a `repeat` stands for its steps until it begins.
  const steps = run.steps
    .filter((step) => !isHidden(run, step) || marksOf(stepAtPath(run, step.id)).remembers)
    .filter(({ id }) => !Object.hasOwn(run.blocks, id) && names.has(definitionPath(id)));
  const last = steps.findLast(({ attempts }) => attempts > 0);
  return [...Map.groupBy(steps, ({ id }) => names.get(definitionPath(id)) ?? "")].flatMap(([name, inside]) => {
    const tone = phaseTone(run, inside, last !== undefined && inside.includes(last));
    return tone === undefined ? [] : [{ name, tone, actions: inside.filter(isEndedAction) }];
  });
}

export function isEndedAction({ kind, attempts, endedAt, withdrawn }: StepRecord): boolean {
  return ["manual", "do", "ask"].includes(kind) && attempts > 0 && endedAt !== undefined && withdrawn !== true;
}

/** Who answered what. A task that ended with an answer was not carried out, or was itself a question. */
export function answerOf(step: StepRecord): string | undefined {
  const isAnswered = step.kind === "ask" || (step.kind === "manual" && step.annotations?.summary !== undefined);
  return step.status === "done" && isAnswered ? shownText(step) : undefined;
}

function phaseTone(run: AnyRun, steps: readonly StepRecord[], isLatest: boolean): Tone | undefined {
  const begun = steps.filter(({ attempts }) => attempts > 0);
  if (run.status === "open" && isLatest) return "current";
  if (run.status === "open" && steps.some(({ status }) => status === "pending")) return "pending";
  if (begun.length === 0) return undefined;
  if (run.dryRun) return "planned";
  if (begun.some(({ status, withdrawn }) => status === "failed" || (status === "skipped" && !withdrawn)))
    return "warning";
  if (run.status === "open") return "neutral";
  // A finished phase is shown as good only once the run is resolved, because it says nothing about the cluster before.
  if (run.result === "resolved") return sealedOutcome(run) === undefined ? "good" : "neutral";
  return isLatest ? "warning" : "neutral";
}

/** By definition path. The phases of included runbooks count only if the run's own runbook names none. */
function phaseNames(run: AnyRun): ReadonlyMap<string, string> {
  const steps = allSteps(run).filter(({ path }) => !path.startsWith(CANCEL) && !isEndPath(path));
  const own = ownSteps(run.runbook).filter(({ step }) => step.phase !== undefined);
  const named = own.length > 0 ? own : steps.filter(({ step }) => step.phase !== undefined);
  const work = steps.map(({ step }) => "manual" in step || "do" in step || "ask" in step);
  const starts = new Map<string | undefined, string | undefined>(named.map(({ path, step }) => [path, step.phase]));
  if (named.length === 0 && work.includes(true))
    starts.set(steps[work.indexOf(true)]?.path, "Act").set(steps[work.lastIndexOf(true) + 1]?.path, "Verify");
  let name = "Check";
  return new Map(steps.map(({ path }) => [path, (name = starts.get(path) ?? name)]));
}
