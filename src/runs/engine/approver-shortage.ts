import type { Timestamp } from "../../lib/clock.ts";
import type { Danger } from "../../lib/danger.ts";
import type { Person } from "../../people/access/person.ts";
import { findShortage, type Team } from "../../people/access/team.ts";
import { allSteps, type RunbookWithIncludes } from "../../runbook/steps.ts";
import type { RunEvent } from "./events.ts";
import { gateTerms } from "./gate-terms.ts";
import type { Gate, OpenRun } from "./run.ts";
import { noteKind } from "./stored-annotations.ts";

type Dangers = ReadonlyMap<string, { readonly danger: Danger }>;
type ShortageContext = { readonly team?: Team | undefined; readonly at: Timestamp };

/** The calls of a runbook that the team cannot approve if this person starts it, the most demanding first. */
export function shortagesIn(
  book: RunbookWithIncludes,
  actions: Dangers,
  team: Team,
  starter: Person,
): readonly { readonly action: string; readonly why: string }[] {
  return allSteps(book)
    .flatMap(({ step }) => {
      if (!("do" in step)) return [];
      const terms = gateTerms(actions.get(step.do)?.danger ?? "observe", step.gate, team);
      const why = findShortage(team, terms, [starter]);
      return why === undefined ? [] : [{ action: step.do, why, approvals: terms.approvals }];
    })
    .toSorted((left, right) => right.approvals - left.approvals);
}

export function warnAtStart(
  start: RunbookWithIncludes & ShortageContext & { readonly by: Person },
  actions: Dangers,
): readonly RunEvent[] {
  const [first] = start.team === undefined ? [] : shortagesIn(start, actions, start.team, start.by);
  return first === undefined ? [] : [warningEvent(`A gate of this runbook ${first.why}`, start.at)];
}

export function warnAtGate(
  gate: Gate,
  run: Pick<OpenRun, "startedBy" | "assignee">,
  { team, at }: ShortageContext,
): readonly RunEvent[] {
  const why = team && findShortage(team, { ...gateTerms(gate.plan.danger), ...gate }, [run.startedBy, run.assignee]);
  return why === undefined ? [] : [warningEvent(`This gate ${why}`, at)];
}

/** The latest warning, until a gate closes. */
export function currentShortage(run: Pick<OpenRun, "notes" | "gates" | "annotated">): readonly string[] {
  const { notes, gates } = run;
  const note = notes.findLast((each) => noteKind(run, each) === "few-approvers");
  return note === undefined || gates.some(({ closedAt = 0 }) => closedAt > note.at) ? [] : [note.text];
}

function warningEvent(text: string, at: Timestamp): RunEvent {
  return { type: "Said", kind: "few-approvers", at, text: `Too few approvers. ${text}`, by: undefined };
}
