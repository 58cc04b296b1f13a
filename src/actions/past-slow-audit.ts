import { mergePolicy } from "../lib/vault-policy.ts";
import type { Action, ActionContext } from "./action.ts";
import { AUDITED_CALL_MS, nodeRead } from "./node-read.ts";
import { ANSWER_TIME_POLICY, timeRead } from "./time-answers.ts";
import { unlessFailed } from "./unless-failed.ts";

/** Twelve requests of 20 s, one after the other. */
const ALL_CALLS_MS = 4 * AUDITED_CALL_MS;

/**
 * Lets an action get through while an audit device blocks, which an intruder can bring about. HashiCorp's Vault then takes 20 s for each
 * request. OpenBao answers none, so it keeps the usual limits and people hear of it at once.
 */
export function pastSlowAudit(action: Action): Action {
  return {
    ...action,
    policy: mergePolicy([...action.policy, ...ANSWER_TIME_POLICY]),
    preconditions: async (context, input) => await action.preconditions(await withAuditPace(context), input),
    perform: async (context, input) => await action.perform(await withAuditPace(context), input),
    probe: async (context, input, attempt) => await action.probe(await withAuditPace(context), input, attempt),
    readWithinMs: ALL_CALLS_MS,
    performWithinMs: ALL_CALLS_MS,
    probeTimeoutMs: ALL_CALLS_MS,
  };
}

/** The action meets every other failure again, and tells it in its own words. */
async function withAuditPace(context: ActionContext): Promise<ActionContext> {
  const { cluster, signal } = context;
  if (signal.aborted) return context;
  const isSlow = await unlessFailed(context, async () => {
    if ((await cluster.product(nodeRead(context))) !== "vault") return false;
    return (await timeRead(context, await cluster.activeNode(nodeRead(context)))).outcome === "hung";
  });
  return isSlow === true ? { ...context, isAuditSlow: true } : context;
}
