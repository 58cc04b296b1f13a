import type { CallOptions } from "../vault/transport.ts";
import type { ActionContext } from "./action.ts";

/**
 * How long one read of one node may take, in milliseconds. A node that accepts and never answers is the very one that people ask about:
 * the reads that wait for it must end well within the time of a step (10 s), two rounds of them included.
 */
export const NODE_READ_MS = 2000;

/** Gives the options for one read of one node. */
export function nodeRead({ signal, isAuditSlow }: Pick<ActionContext, "signal" | "isAuditSlow">): CallOptions {
  return { signal, timeoutMs: isAuditSlow === true ? AUDITED_CALL_MS : NODE_READ_MS };
}

/** Gives the options for a read that no audit device holds up: health, seal status, who leads. */
export function unauditedRead({ signal }: Pick<ActionContext, "signal">): CallOptions {
  return nodeRead({ signal });
}

/** Gives the options for a call that changes something. */
export function changeCall(context: ActionContext): CallOptions {
  return context.isAuditSlow === true ? nodeRead(context) : { signal: context.signal };
}

/** Beside an audit device that blocks, HashiCorp's Vault answers after 20 s, and drops a change whose caller gave up early. */
export const AUDITED_CALL_MS = 60_000;

/** Gives the options for a call that must get through while an audit device blocks. OpenBao answers nothing then, and gets the usual ones. */
export async function auditedCall(context: ActionContext, usual = nodeRead(context)): Promise<CallOptions> {
  const { cluster, signal } = context;
  return (await cluster.product(nodeRead(context))) === "vault" ? { signal, timeoutMs: AUDITED_CALL_MS } : usual;
}
