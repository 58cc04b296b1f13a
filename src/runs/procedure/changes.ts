import type { Step } from "../../runbook/schema.ts";
import type { Summaries } from "../engine/flow-text.ts";
import { gateTerms, type GateTerms } from "../engine/gate-terms.ts";

/** What sealwatch may change in a run. It is derived from the steps, so it is true whatever their summaries say. */
export type Changes = {
  /** The mildest gate comes first. */
  readonly gates: readonly { readonly approval: string; readonly actions: readonly string[] }[];
  /** The additional actions of a recovery. The recovery's own page lists their gates. */
  readonly inRecovery: readonly string[];
};

type Marked = { readonly step: Step; readonly isRecovery: boolean };

type Call = { readonly action: string; readonly terms: GateTerms; readonly isRecovery: boolean };

export function describeChanges(steps: readonly Marked[], summaries: Summaries): Changes {
  const calls = callsIn(steps, summaries);
  const own = calls.filter(({ isRecovery }) => !isRecovery).toSorted((left, right) => rank(left) - rank(right));
  const gates = [...Map.groupBy(own, ({ terms }) => describeApproval(terms))].map(([approval, same]) => ({
    approval,
    actions: actionsOf(same),
  }));
  return { gates, inRecovery: actionsOf(calls).filter((action) => !actionsOf(own).includes(action)) };
}

function callsIn(steps: readonly Marked[], { actions }: Summaries): readonly Call[] {
  return steps.flatMap(({ step, isRecovery }) => {
    const declared = "do" in step ? actions.get(step.do) : undefined;
    if (declared === undefined || declared.isNotification || !("do" in step)) return [];
    return {
      action: declared.summary.trim().replace(/[.]?$/u, "."),
      terms: gateTerms(declared.danger, step.gate),
      isRecovery,
    };
  });
}

function actionsOf(calls: readonly Call[]): readonly string[] {
  return [...new Set(calls.map(({ action }) => action))];
}

function rank({ terms: { approvals, notTheStarter, typedPhrase } }: Call): number {
  return approvals * 4 + Number(typedPhrase) * 2 + Number(notTheStarter);
}

function describeApproval({ approvals, role, groups, notTheStarter, typedPhrase }: GateTerms): string {
  const people = approvals === 1 ? `one ${role}` : `${approvals} ${role}s`;
  const of = groups.length === 0 ? "" : ` of ${groups.map((group) => `\`${group}\``).join(" or ")}`;
  const starter = notTheStarter ? " other than the starter" : ", who may be the starter,";
  const verb = `${approvals === 1 ? "has" : "have"} ${typedPhrase ? "typed the cluster's name" : "approved"}`;
  return `After ${people}${of}${starter} ${verb}`;
}

/** "1 approval", "1 to 2 approvals" or "2 approvals from security"; empty if none of the steps is a call. */
export function approvalsFor(steps: readonly Marked[], summaries: Summaries): string {
  const gates = callsIn(steps, summaries).map(({ terms }) => terms);
  const counts = gates.map(({ approvals }) => approvals);
  const [least, most] = [Math.min(...counts), Math.max(...counts)];
  if (counts.length === 0) return "";
  const groups = [...new Set(gates.flatMap((terms) => terms.groups))].join(" or ");
  const from = gates.every((terms) => terms.groups.length > 0) ? " from" : ", in some cases from";
  return `${least === most ? most : `${least} to ${most}`} approval${most === 1 ? "" : "s"}${groups && `${from} ${groups}`}`;
}
