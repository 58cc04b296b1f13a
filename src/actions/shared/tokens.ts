import { z } from "zod";
import { countRevocations, revocations } from "../../diagnosis/facts/requests.ts";
import { FailureError } from "../../lib/failure.ts";
import { REVOCATION_LIST_NAME } from "../../vocabulary/revocation-list.ts";
import type { PolicyRule } from "../../vocabulary/vault-policy.ts";
import { tokenExpiry, tokenRevocation, type FoundToken } from "../../vault/endpoints/tokens.ts";
import type { VaultNode } from "../../vault/node.ts";
import type { ActionContext, Probe, ProbedAttempt } from "../action.ts";
import { requiredService, type RevocationList } from "../services.ts";
import { changeCall, nodeRead, pause, unlessFailed } from "./calls.ts";
import { readCounters } from "./metrics.ts";

/** The one grant that a revocation cannot do without; `renew-accessor` only speeds it up. */
export const REVOKE = { path: "auth/token/revoke-accessor", capabilities: ["update"] } as const satisfies PolicyRule;

export const TOKEN_REVOCATION = {
  policy: [
    { path: "auth/token/lookup-accessor", capabilities: ["update"] },
    { path: "auth/token/lookup-self", capabilities: ["read"] },
    ...revocations.policy,
  ],
  grants: [REVOKE, { path: "auth/token/renew-accessor", capabilities: ["update"] }],
  probeEveryMs: 3000,
} as const;

/**
 * Revokes a token with its children. Vault revokes the children first, a few dozen per second, and THE TOKEN KEEPS
 * WORKING until the last is gone. So its TTL is cut first. `revoke-orphan` would be as fast, but needs the token itself
 * and leaves the children alive.
 */
export async function revokeToken(context: ActionContext, active: VaultNode, accessor: string): Promise<void> {
  const expires = await unlessFailed(
    context,
    async () => await active.change(tokenExpiry(accessor), nodeRead(context)),
  );
  const revoke = async (): Promise<void> => await active.change(tokenRevocation(accessor), changeCall(context));
  // Vault revokes an expired token by itself, so a failure here is not final: the probe decides.
  await (expires === true ? unlessFailed(context, revoke) : revoke());
}

/** The time between two readings of the leader's counters. */
const SAMPLE_INTERVAL_MS = 2000;

/**
 * How long to watch a revocation before asking an approver, while the token still works or is already refused. The
 * counters cover the whole cluster, so the children being revoked may be another token's.
 */
const WATCH_MS = { working: 15 * 60_000, refused: 60 * 60_000 };

const STILL_WORKS =
  "IT STILL WORKS until its last child is revoked; with the token itself, `vault token revoke -mode=orphan` (or `bao …`) revokes it at once, but its children may then stay valid: list and revoke them again";

/** Tokens that Vault still knows after the attempt, and a sentence that names them. */
type TokensLeft = ProbedAttempt & { readonly tokens: readonly FoundToken[]; readonly evidence: string };

/** Distinguishes a revocation that Vault is still working on from one that never started. */
export async function watchRevocation(context: ActionContext, active: VaultNode, left: TokensLeft): Promise<Probe> {
  const { tokens, evidence, at } = left;
  const work = await unlessFailed(context, async () => await readRevocationProgress(context, active));
  const ageMs = context.clock.now() - at;
  const atWork = `Vault is still revoking${work?.leases === undefined ? "" : `, the cluster has ${work.leases} leases left`}, nothing to repeat`;
  if (tokens.every(({ expires, ttlSeconds }) => expires !== "" && ttlSeconds <= 0)) {
    const children = work?.isRevokingChildren === true ? atWork : "its children may still work";
    return {
      verdict: ageMs > WATCH_MS.refused ? "unknown" : "under-way",
      evidence: `${evidence}, but already refuses it; ${children}`,
    };
  }
  if (work === undefined)
    return {
      verdict: "unknown",
      evidence: `${evidence}, and its metrics do not show whether it is revoking the children`,
    };
  if (!work.isRevokingChildren) return { verdict: "not-done", evidence };
  if (ageMs > WATCH_MS.working)
    return {
      verdict: "unknown",
      evidence: `${evidence}, and is revoking children of this or another token. ${STILL_WORKS}`,
    };
  return { verdict: "under-way", evidence: `${evidence}; ${atWork}. ${STILL_WORKS}` };
}

async function readRevocationProgress(context: ActionContext, active: VaultNode) {
  const first = countRevocations(await readCounters(active, nodeRead(context)));
  await pause(context, SAMPLE_INTERVAL_MS);
  const { children, leases } = countRevocations(await readCounters(active, nodeRead(context)));
  const isRevokingChildren = children > first.children;
  // Without the gauge, a telemetry filter hides the counters of revocations too.
  return isRevokingChildren || leases !== undefined ? { isRevokingChildren, leases } : undefined;
}

export const ListInput = z.strictObject({
  list: z
    .string()
    .regex(REVOCATION_LIST_NAME, "the name of a list: lower-case letters, digits, - and _")
    .describe("The name of a list of tokens that a search of the audit log saved in `investigations.directory`."),
});

/** Throws `refused` if no directory for lists is configured, and `invalid-answer` for a list of another cluster. */
export async function findRevocationList(context: ActionContext, name: string): Promise<RevocationList | undefined> {
  const { cluster, services, signal } = context;
  const investigations = requiredService(services.investigations, {
    task: `read the list ${name} of ${cluster.name}`,
    lack: "this sealwatch process keeps no lists",
    advice: "set investigations.directory",
  });
  const list = await investigations.find(cluster.name, name, { signal });
  if (list === undefined || list.cluster === cluster.name) return list;
  throw new FailureError({
    reason: "invalid-answer",
    retryable: false,
    message: `cannot use the list ${name} on ${cluster.name}: it belongs to ${list.cluster}; make one for ${cluster.name}`,
  });
}
