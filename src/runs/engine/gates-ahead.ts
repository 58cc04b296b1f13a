import type { Danger } from "../../vocabulary/danger.ts";
import type { Site } from "../../vocabulary/site.ts";
import type { Approvals, Team } from "../../people/access/team.ts";
import { marksOf, RECOVERY } from "../../runbook/assembly/marks.ts";
import { chargeDeclarationOf } from "../../runbook/in-charge.ts";
import { mayBeIrreversible } from "../../runbook/remedy.ts";
import {
  allSteps,
  definitionPath,
  isRepeated,
  parentOf,
  stepAtPath,
  type RunbookWithIncludes,
} from "../../runbook/steps.ts";
import { gateTerms, TASK_GATE_TERMS } from "./gate-terms.ts";
import { isCurrentRound } from "./rounds.ts";
import type { OpenRun, Phase } from "./run.ts";

export type Dangers = ReadonlyMap<string, { readonly danger: Danger; readonly isNotification?: true }>;

/** The gate of an irreversible task has no `action`. */
export type DeclaredGate = Approvals & { readonly path: string; readonly action?: string };

/** The gates of a runbook and of those that it includes, the most demanding first. */
export function declaredGates(book: RunbookWithIncludes, actions: Dangers, team: Team): readonly DeclaredGate[] {
  return allSteps(book)
    .flatMap(({ path, step }): readonly DeclaredGate[] => {
      if ("do" in step && !actions.get(step.do)?.isNotification)
        return [{ ...gateTerms(actions.get(step.do)?.danger ?? "observe", step.gate, team), path, action: step.do }];
      return "manual" in step && step.remedy && mayBeIrreversible(step.remedy) ? [{ ...TASK_GATE_TERMS, path }] : [];
    })
    .toSorted((left, right) => right.approvals - left.approvals);
}

/**
 * Whether people should be warned about a gate before it opens. That is so if the run always reaches the gate, or if
 * the gate belongs to a procedure that must not get stuck halfway. A recovery's gates are rarely reached, and gates for
 * Kubernetes are never reached on a cluster that runs on hosts.
 */
export function isExpected(
  book: RunbookWithIncludes & { readonly site?: Site | undefined },
  gate: DeclaredGate,
): boolean {
  const placement = book.site?.placement;
  if (gate.action?.startsWith("kubernetes.") && placement !== undefined && placement.kubernetes === undefined)
    return false;
  if (marksOf(stepAtPath(book, gate.path)).part === RECOVERY.part) return false;
  return chargeDeclarationOf(book.runbook) !== undefined || isUnconditional(book, gate.path);
}

function isUnconditional(book: RunbookWithIncludes, path: string | undefined): boolean {
  return (
    path === undefined || (stepAtPath(book, path)?.when === undefined && isUnconditional(book, parentOf(path)?.path))
  );
}

/** In these phases, the current step's gate has opened already. */
const GATE_OPENED: ReadonlySet<Phase["name"]> = new Set(["gate", "rechecking", "attempted", "probing"]);

/** The gates that may still open. A condition is not evaluated before its step, so it counts as true. */
export function gatesAhead(run: OpenRun, actions: Dangers, team: Team): readonly DeclaredGate[] {
  if (run.dryRun || run.readOnly !== undefined || run.cancelling !== undefined) return [];
  const { phase } = run;
  const steps = run.steps.filter(isCurrentRound);
  const pending = steps.filter(({ status }) => status === "pending");
  // The next round of a `repeat` has the steps of this one.
  const isRepeating = steps.some(({ id, status }) => status === "running" && isRepeated(run, id));
  const blocks = [...pending, ...steps.filter(({ id }) => isRepeating && isRepeated(run, id))];
  const paths = [...new Set(blocks.map(({ id }) => definitionPath(id)))];
  const hasOpened = GATE_OPENED.has(phase.name) || (phase.name === "manual" && phase.guard?.wasShown !== false);
  const current = "step" in phase && !hasOpened ? definitionPath(phase.step) : undefined;
  return declaredGates(run, actions, team).filter(
    ({ path }) => path === current || paths.some((each) => path === each || path.startsWith(`${each}.`)),
  );
}
