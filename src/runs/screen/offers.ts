import { offersOf, SELF, type Annotations } from "../../runbook/annotations.ts";
import { stepAtPath } from "../../runbook/steps.ts";
import type { StepRecord } from "../engine/run.ts";
import { REOPEN_RUNBOOK, sealedOutcome } from "../engine/sealed-outcome.ts";
import { annotationsOf } from "../engine/stored-annotations.ts";
import type { AnyRun } from "./remarks.ts";

/** A runbook that is suggested to people. */
export type RunbookOffer = { readonly id: string; readonly title: string };

/** Undefined for a runbook that cannot be started. */
export type TitleOf = (runbook: string) => string | undefined;

const MAX_OFFERS = 3;

/** Those of the steps that are shown, and of the run's current message. */
export function offersIn(run: AnyRun, shown: readonly StepRecord[], titleOf?: TitleOf): readonly RunbookOffer[] {
  const annotations = [currentAnnotations(run), ...shown.map((step) => annotationsOf(run, step, step.id))];
  // A second run of the same runbook is of no use while this one is open.
  const same = run.status === "finished" ? run.runbook.id : [];
  const ids = [
    ...(sealedOutcome(run) === undefined ? [] : [REOPEN_RUNBOOK]),
    ...shown.flatMap(({ id }) => offersOf(stepAtPath(run, id))),
    ...annotations.flatMap(({ offers = [] }) => offers),
  ].flatMap((id) => (id === SELF ? same : id));
  const known = [...new Set(ids)].flatMap((id) => {
    const title = titleOf?.(id);
    return title === undefined ? [] : [{ id, title }];
  });
  return known.slice(0, MAX_OFFERS);
}

function currentAnnotations(run: AnyRun): Annotations {
  if (run.status === "finished") return annotationsOf(run, run, ...Object.keys(run.results));
  const { phase } = run;
  if (phase.name === "stuck") return annotationsOf(run, { ...phase, text: phase.failure.message }, phase.step);
  return "text" in phase ? annotationsOf(run, phase, phase.step) : {};
}

export function offerLabel({ id, title }: RunbookOffer): string {
  return id === REOPEN_RUNBOOK ? "Reopen…" : `Start: ${title}`;
}
