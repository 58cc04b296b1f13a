import { mentionedOperations } from "../../runbook/host-operations.ts";
import { mayBeIrreversible } from "../../runbook/remedy.ts";
import type { ManualStep, Step } from "../../runbook/schema.ts";
import { dangerOfCalls, toHostCalls, type HostCallNames, type HostOperation } from "../../vocabulary/host-calls.ts";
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

/** `hostCalls` are those of the cluster that the reader has in mind. */
type Sources = Pick<Summaries, "actions"> & { readonly hostCalls?: HostCallNames | undefined };

export function describeChanges(steps: readonly Marked[], sources: Sources): Changes {
  const calls = callsIn(steps, sources);
  const own = calls.filter(({ isRecovery }) => !isRecovery).toSorted((left, right) => rank(left) - rank(right));
  const gates = [...Map.groupBy(own, ({ terms }) => describeApproval(terms))].map(([approval, same]) => ({
    approval,
    actions: actionsOf(same),
  }));
  return { gates, inRecovery: actionsOf(calls).filter((action) => !actionsOf(own).includes(action)) };
}

function callsIn(steps: readonly Marked[], sources: Sources): readonly Call[] {
  const { actions } = sources;
  return steps.flatMap(({ step, isRecovery }): Call | readonly Call[] => {
    if ("manual" in step) return hostCallsIn(step, sources).map((call) => ({ ...call, isRecovery }));
    const declared = "do" in step ? actions.get(step.do) : undefined;
    if (declared === undefined || declared.isNotification || !("do" in step)) return [];
    return {
      action: declared.summary.trim().replace(/[.]?$/u, "."),
      terms: gateTerms(declared.danger, step.gate),
      isRecovery,
    };
  });
}

/** Empty unless the cluster has a call for each operation of the task. */
export function hostCallsIn(
  step: ManualStep,
  { actions, hostCalls = {} }: Sources,
): readonly Omit<Call, "isRecovery">[] {
  const operations = mentionedOperations(step).filter((operation) => operation !== "verify");
  const calls = toHostCalls(
    operations.map((operation) => ({ operation, node: "", version: "" })),
    hostCalls,
  )?.filter(({ operation }) => operation !== "verify");
  const isIrreversible = step.remedy !== undefined && mayBeIrreversible(step.remedy);
  const terms = gateTerms(dangerOfCalls(calls ?? [], (name) => actions.get(name)?.danger, isIrreversible));
  return (calls ?? []).map(({ operation, call }) => ({
    action: `${HOST_ACTIONS[operation]}, with \`${call}\`.`,
    terms,
  }));
}

const HOST_ACTIONS: Readonly<Record<HostOperation, string>> = {
  stop: "Stop a node",
  start: "Start a node",
  restart: "Restart a node",
  install: "Install a version on a node",
  verify: "Check that a version can be installed",
};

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
export function approvalsFor(steps: readonly Marked[], sources: Sources): string {
  const gates = callsIn(steps, sources).map(({ terms }) => terms);
  const counts = gates.map(({ approvals }) => approvals);
  const [least, most] = [Math.min(...counts), Math.max(...counts)];
  if (counts.length === 0) return "";
  const groups = [...new Set(gates.flatMap((terms) => terms.groups))].join(" or ");
  const from = gates.every((terms) => terms.groups.length > 0) ? " from" : ", in some cases from";
  return `${least === most ? most : `${least} to ${most}`} approval${most === 1 ? "" : "s"}${groups && `${from} ${groups}`}`;
}
