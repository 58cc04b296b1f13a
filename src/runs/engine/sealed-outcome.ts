import type { Timestamp } from "../../lib/clock.ts";
import { formatMinute } from "../../lib/iso-time.ts";
import { isGoalPath } from "../../runbook/goal.ts";
import { calledBy } from "../../runbook/scope.ts";
import { remedyAt, stepAtPath } from "../../runbook/steps.ts";
import { taskAnnotations } from "./briefing.ts";
import type { FinishedRun, OpenRun, Values } from "./run.ts";
import { viewRun, type RunView } from "./view.ts";

type AnyRun = OpenRun | FinishedRun;

/** How a run ended: a heading, and the rest. */
export type RunOutcome = { readonly heading: string; readonly text: string };

export const REOPEN_RUNBOOK = "reopen-after-seal";

const SEALING: ReadonlySet<string | undefined> = new Set(["vault.seal-cluster", "kubernetes.scale-to-zero"]);

/**
 * Set if a resolved run left its cluster sealed on purpose. A runbook declares that with a goal of `vault.open-nodes`
 * that finds none open, or by calling an action that seals the cluster. A later step that reopens it takes that back.
 */
export function sealedOutcome(run: AnyRun): RunOutcome | undefined {
  if (run.status !== "finished" || run.result !== "resolved") return undefined;
  // Results are in the order in which they came.
  const effects = Object.entries(run.results).map(([path, result]) => effectOf(run, path, result));
  if (effects.findLast((effect) => effect !== undefined) !== "sealed") return undefined;
  const at = sealedAt(run);
  const day = formatMinute(run.finishedAt).slice(0, 11);
  const how = at === undefined ? "on purpose" : `by ${run.startedBy.name} at ${formatMinute(at).replace(day, "")} UTC`;
  return { heading: `Sealed ${how}`, text: `Clients cannot use ${run.cluster} until it is reopened. ${run.text}` };
}

/** The state that people see. JSON, metrics and the exit code say `resolved` where this says `sealed`. */
export function shownState(run: AnyRun): RunView["state"] | "sealed" {
  return sealedOutcome(run) === undefined ? viewRun(run).state : "sealed";
}

export function shownStateText(run: AnyRun): string {
  const sealed = sealedOutcome(run);
  return sealed === undefined ? viewRun(run).stateText : `${sealed.heading}. ${sealed.text}`;
}

/** Undefined if the run found the cluster sealed, and so cannot say who sealed it. */
function sealedAt(run: FinishedRun): Timestamp | undefined {
  const done = run.steps.filter(({ status }) => status === "done");
  const gate = run.gates.find(
    ({ gate: { step, plan }, outcome, recordId = step }) =>
      (outcome === "agreed" || outcome === "broken") &&
      SEALING.has(plan.call.name) &&
      done.some(({ id }) => id === recordId),
  );
  return gate?.closedAt ?? done.find(({ id }) => remedyAt(run, id) === "stop")?.endedAt;
}

function effectOf(run: AnyRun, path: string, result: Values): "sealed" | "reopened" | undefined {
  const step = stepAtPath(run, path);
  const call = step && calledBy(step)?.name;
  if (SEALING.has(call) || (call === "vault.open-nodes" && isGoalPath(path) && result["open"] === false))
    return "sealed";
  const unseals = remedyAt(run, path) === "unseal" || taskAnnotations(run, path).keyHolders === true;
  return unseals || showsReopening(call, result) ? "reopened" : undefined;
}

/** An unsealed node alone does not, because Vault cannot seal its last standbys. */
function showsReopening(call: string | undefined, result: Values): boolean {
  if (call === "vault.leader" || call === "vault.stability") return result["known"] === true;
  return call === "kubernetes.scale-up" || (call === "vault.cluster-nodes" && result["majority"] === true);
}
