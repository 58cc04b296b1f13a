import { wait, type Timers } from "../../lib/clock.ts";
import { FailureError, toFailure } from "../../lib/failure.ts";
import { newProbeMark, type ProbeMark } from "../../vocabulary/probe-mark.ts";
import type { Secret } from "../../lib/secret.ts";
import { renderPolicyRule, type PolicyRule } from "../../vocabulary/vault-policy.ts";
import type { CallOptions, VaultTransport } from "../call.ts";
import { readSysHealth } from "../endpoints/health.ts";

type HeldCredential = {
  readonly login: Secret;
  /** Undefined if it is unknown whether one was minted. Revoking the login revokes it either way. */
  readonly minted: Secret | undefined;
  readonly namespace: string | undefined;
};

type MarkedCredential = HeldCredential & { readonly mark: ProbeMark };

type RevokeDependencies = {
  /** Chooses the active node, else any unsealed one; throws `sealed` if there is none. */
  readonly choose: (options: CallOptions) => Promise<VaultTransport>;
  readonly timers: Timers;
};

/** The node that confirmed that both tokens are dead, or why that could not be confirmed. */
export type RevocationResult = { readonly verifiedBy: string } | { readonly why: string };

/** Stays below the 5 s that a step waits for the revocation; a call that is still running then is aborted. */
const TOTAL_MS = 4800;

/** A frozen node must leave time to try another. */
const CALL_MS = 1500;

/** The pause between attempts. After a step-down or a dead leader, an election takes one to three seconds. */
const RETRY_MS = 200;

/**
 * Revokes the login (`POST auth/token/revoke-self`), and with it the minted token, then verifies that both are dead.
 * Retries for 5 s while there is no leader, but gives up at once if no node is unsealed. Never throws.
 */
export async function revokeCredential(
  held: HeldCredential,
  { choose, timers }: RevokeDependencies,
): Promise<RevocationResult> {
  const over = new AbortController();
  const limits = { timeoutMs: CALL_MS, signal: over.signal };
  const cancel = timers.after(TOTAL_MS, () => over.abort());
  const marked = { ...held, mark: newProbeMark() };
  let last: FailedAttempt = { why: "there was no time", response: "unheard", hopeless: false };
  try {
    while (!over.signal.aborted && !last.hopeless) {
      const attempt = await tryToRevoke(marked, last.response, { choose, limits });
      if ("verifiedBy" in attempt) return attempt;
      // An attempt that was aborted at the deadline says nothing about the cluster.
      if (!over.signal.aborted) last = attempt;
      if (!last.hopeless) await wait(RETRY_MS, timers, over.signal);
    }
  } finally {
    cancel();
  }
  return { why: last.why };
}

/**
 * A node's response to the revocation. `denied`: the token may not revoke itself, or is already dead. `unheard`: the
 * node lags behind and does not know the token yet.
 */
type RevokeResponse = "revoked" | "denied" | "unheard";

/** An attempt that proved nothing: the response to the revocation so far, and whether a retry is pointless. */
type FailedAttempt = { readonly why: string; readonly response: RevokeResponse; readonly hopeless: boolean };

async function tryToRevoke(
  held: MarkedCredential,
  before: RevokeResponse,
  { choose, limits }: Pick<RevokeDependencies, "choose"> & { readonly limits: CallOptions },
): Promise<{ readonly verifiedBy: string } | FailedAttempt> {
  const transport = await choose(limits).catch((error: unknown) => toFailure(error));
  if ("reason" in transport) {
    return { why: transport.message, response: before, hopeless: transport.reason === "sealed" };
  }
  let response = before;
  try {
    if (response !== "revoked") response = await revoke(transport, held, limits);
    if (response !== "unheard" && (await areDead(transport, held, limits))) return { verifiedBy: transport.nodeName };
    return { why: `${transport.nodeName} ${WHY_ALIVE[response]}`, response, hopeless: response === "denied" };
  } catch (error) {
    return { why: toFailure(error).message, response, hopeless: false };
  }
}

const REVOKE_SELF = { path: "auth/token/revoke-self", capabilities: ["update"] } as const satisfies PolicyRule;

/** Why a token is still alive, by the response to its revocation. */
const WHY_ALIVE: Readonly<Record<RevokeResponse, string>> = {
  revoked: "still knows it",
  denied: `does not let it revoke itself: add ${renderPolicyRule(REVOKE_SELF)} to the policy of the login`,
  unheard: "has not heard of it yet",
};

/** A 403 is final only on the active node: a standby that lags behind may not know the token yet. */
async function revoke(
  transport: VaultTransport,
  { login, namespace, mark }: MarkedCredential,
  limits: CallOptions,
): Promise<RevokeResponse> {
  const { path } = REVOKE_SELF;
  const where = namespace === undefined ? {} : { namespace };
  try {
    await transport.request({ ...limits, ...where, method: "POST", path, body: mark, token: login });
    return "revoked";
  } catch (error) {
    if (!(error instanceof FailureError) || error.reason !== "denied") throw error;
    return (await readSysHealth(transport, limits)).standby ? "unheard" : "denied";
  }
}

async function areDead(transport: VaultTransport, held: MarkedCredential, limits: CallOptions): Promise<boolean> {
  const tokens = [held.login, ...(held.minted === undefined ? [] : [held.minted])];
  const dead = await Promise.all(tokens.map(async (token) => await isDead(transport, { ...held, token }, limits)));
  return dead.every(Boolean);
}

/**
 * Not `lookup-self`: there a live token without the `default` policy gets a 403, just like a dead one. Any live token
 * may read `sys/internal/ui/mounts`.
 */
async function isDead(
  transport: VaultTransport,
  { token, namespace, mark }: Pick<MarkedCredential, "namespace" | "mark"> & { readonly token: Secret },
  limits: CallOptions,
): Promise<boolean> {
  const where = namespace === undefined ? {} : { namespace };
  try {
    await transport.request({ ...limits, ...where, method: "GET", path: "sys/internal/ui/mounts", query: mark, token });
    return false;
  } catch (error) {
    if (error instanceof FailureError && error.reason === "denied") return true;
    if (error instanceof FailureError && error.reason === "too-large") return false;
    throw error;
  }
}
