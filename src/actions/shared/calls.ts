import { FailureError, type FailureReason } from "../../lib/failure.ts";
import { timeoutSignal } from "../../lib/running-time.ts";
import type { CallOptions } from "../../vault/call.ts";
import type { ActionContext, Probe } from "../action.ts";

/**
 * Time limit for one read of one node. Runbooks are often about the very node that accepts connections and never
 * responds, so two rounds of reads must fit well within a step's 10 s.
 */
const NODE_READ_MS = 2000;

export function nodeRead({ signal, isAuditSlow }: Pick<ActionContext, "signal" | "isAuditSlow">): CallOptions {
  return { signal, timeoutMs: isAuditSlow === true ? AUDITED_CALL_MS : NODE_READ_MS };
}

/** For reads that a blocked audit device cannot delay: health, seal status, leader. */
export function unauditedRead({ signal }: Pick<ActionContext, "signal">): CallOptions {
  return nodeRead({ signal });
}

export function changeCall(context: ActionContext): CallOptions {
  return context.isAuditSlow === true ? nodeRead(context) : { signal: context.signal };
}

/**
 * While an audit device blocks, HashiCorp Vault responds after 20 s, and drops a change if its caller gives up earlier.
 */
export const AUDITED_CALL_MS = 60_000;

/**
 * For a call that must get through while an audit device blocks. OpenBao does not respond then, so it gets the usual
 * limit.
 */
export async function auditedCall(context: ActionContext, usual = nodeRead(context)): Promise<CallOptions> {
  const { cluster, signal } = context;
  return (await cluster.product(nodeRead(context))) === "vault" ? { signal, timeoutMs: AUDITED_CALL_MS } : usual;
}

/**
 * The error for a call that is not made, because the approved facts do not hold any more. Write `message` as `cannot
 * <do>: <why>; <advice>`.
 */
export function refusedCall(message: string): FailureError {
  return new FailureError({ reason: "refused", retryable: false, message });
}

/** Returns undefined instead of throwing a failure; with `reasons`, only for these. Still throws on abort. */
export async function unlessFailed<T>(
  { signal }: Pick<ActionContext, "signal">,
  read: () => Promise<T>,
  reasons?: readonly FailureReason[],
): Promise<T | undefined> {
  try {
    return await read();
  } catch (error) {
    if (signal.aborted || !(error instanceof FailureError)) throw error;
    if (reasons !== undefined && !reasons.includes(error.reason)) throw error;
    return undefined;
  }
}

/** Returns undefined if Vault responds with `not-found`. */
export async function ifFound<T>(read: Promise<T>): Promise<T | undefined> {
  try {
    return await read;
  } catch (error) {
    if (error instanceof FailureError && error.reason === "not-found") return undefined;
    throw error;
  }
}

/** Turns a failure during a probe into the verdict `unknown`, with the message as evidence. Still throws on abort. */
export async function orUnknown(context: Pick<ActionContext, "signal">, probe: () => Promise<Probe>): Promise<Probe> {
  try {
    return await probe();
  } catch (error) {
    if (context.signal.aborted || !(error instanceof FailureError)) throw error;
    return { verdict: "unknown", evidence: error.message };
  }
}

/** Waits until the time is over or the signal aborts. In a runbook test it uses the test's clock. */
export async function pause(
  { services, signal }: Pick<ActionContext, "services" | "signal">,
  milliseconds: number,
): Promise<void> {
  if (milliseconds <= 0 || signal.aborted) return;
  if (services.pause !== undefined) return await services.pause(milliseconds, { signal });
  // Lint forbids `setTimeout` in this folder, so the wait is a signal with a timeout.
  const { promise, resolve } = Promise.withResolvers<void>();
  AbortSignal.any([signal, timeoutSignal(milliseconds)]).addEventListener("abort", () => resolve(), {
    once: true,
  });
  await promise;
}
