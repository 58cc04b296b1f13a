/* What the request itself shows: the rule that denies it, or a path that is not the one that was meant. */
import { quote } from "../policies/quote-policy.ts";
import type { Remedy } from "./answer.ts";
import type { WhyContext } from "./context.ts";
import { DENIAL_ADVICE, explainDenial, type Denial, type DenialAccount } from "./explain-denial.ts";
import type { ExplainedFlow } from "./find-cause.ts";
import { describeMounts, findKvMismatch, findSimilarPath, type PathHint } from "./path-hints.ts";
import { placeStanza } from "./place-stanza.ts";

/** A finding's remedy replaces the remedy of the failure's cause. */
export type Finding = { readonly facts: readonly string[]; readonly remedy?: Remedy | undefined };

/**
 * The CLI asks this path which engine a mount has. Vault allows that to a token with any permission below the mount.
 */
const PREFLIGHT = "sys/internal/ui/mounts/";

const WRONG_PATH: Remedy = { advice: "Correct the path in the client's configuration.", fixes: [] };

export function examineRequest(failing: ExplainedFlow, context: WhyContext): Finding {
  const { first } = failing;
  if (first.stage !== "policy") return examinePath(failing, context);
  const request = requestOf(failing);
  if (/[?…*]/u.test(request.path))
    return { facts: ["The rule that decides is unknown, because the path is not kept in full."] };
  if (!request.path.startsWith(PREFLIGHT))
    return first.isAllowed
      ? { facts: ["Its policies allow the request, and the endpoint itself denies it."] }
      : examineDenial(failing, request, context);
  const secret = secretBehind(request, context);
  const { facts, remedy } = examineDenial(failing, secret, context);
  return {
    facts: [`The CLI sends this request before it reads or writes ${quote(secret.namespace + secret.path)}.`, ...facts],
    remedy,
  };
}

type Request = Pick<Denial, "namespace" | "path" | "operation">;

function requestOf({ flow, first }: ExplainedFlow): Request {
  return { namespace: flow.namespace, path: first.path ?? flow.path, operation: first.operation ?? flow.operation };
}

/** Examines a request whose path has no mount or no secret. */
function examinePath(failing: ExplainedFlow, context: WhyContext): Finding {
  const { first, flow, cause } = failing;
  const request = requestOf(failing);
  if (!first.isNotFound && first.stage !== "router") return { facts: [] };
  const mismatch = flow.mountType === "kv" ? findKvMismatch(request, context.lookup) : undefined;
  if (mismatch !== undefined) return { facts: [mismatch.says], remedy: WRONG_PATH };
  if (cause !== "unknown") return { facts: [] };
  const similar = findSimilarPath(request, context);
  if (first.stage !== "router") return { facts: similar ? [similar.says] : [] };
  const mounts = similar?.says ?? describeMounts(request, context.lookup);
  return { facts: [`No mount has the path ${quote(request.namespace + request.path)}.`, ...(mounts ? [mounts] : [])] };
}

function examineDenial(failing: ExplainedFlow, request: Request, context: WhyContext): Finding {
  const { first, flow, cause } = failing;
  const { parameters, policies, tokenNamespace, entity, difference } = first;
  const denial = { ...request, parameters, policies, tokenNamespace, entity };
  const explain = (other: Partial<Denial>): DenialAccount => {
    const asked = { ...denial, ...other };
    return explainDenial({ ...asked, mount: mountOf(flow, asked) }, { ...context, changes: context.activity.changes });
  };
  const account = explain({});
  const { verdict, facts } = account;
  const meant = findMeantPath(failing, verdict, context);
  const elsewhere = { namespace: "", path: meant?.path ?? "", tokenNamespace: tokenNamespace ?? "" };
  if (meant !== undefined && (meant.isCertain || explain(elsewhere).verdict === "allowed"))
    return { facts: [meant.says, ...facts], remedy: WRONG_PATH };
  const lost = difference?.lostPolicies ?? [];
  if (lost.length > 0 && verdict !== "allowed" && explain({ policies: lost }).verdict === "allowed")
    return describeLostPolicy(failing, verdict === "unread" ? facts : []);
  return outweighsCause(verdict, cause) ? withRemedy(account, failing, context) : { facts };
}

function withRemedy(
  { verdict, facts: denial, grant }: DenialAccount,
  { first: { entity, policies }, flow, cause }: ExplainedFlow,
  context: WhyContext,
): Finding {
  // A template is meant to keep callers apart, so no command overrides it.
  if (grant === undefined || verdict === "template")
    return { facts: denial, remedy: { advice: DENIAL_ADVICE[verdict], stanza: grant?.proposal.text, fixes: [] } };
  const { changes, holders } = context.activity;
  const caller = { name: flow.caller, entity, policies };
  const { facts, advice, ...remedy } = placeStanza(grant, caller, { ...context, changes, holders });
  const restore =
    cause === "policy-changed" ? "If the change to its policy was a mistake, have its author undo it. " : "";
  return { facts: [...denial, ...facts], remedy: { ...remedy, advice: restore + advice } };
}

/** The mount that the audit log names for the flow, if that mount serves the request. */
function mountOf({ mount, mountType }: ExplainedFlow["flow"], { namespace, path }: Request): Denial["mount"] {
  const isServing = mountType !== "" && mount.length > namespace.length && (namespace + path).startsWith(mount);
  return isServing ? { path: mount.slice(namespace.length), type: mountType } : undefined;
}

function describeLostPolicy({ first: { difference, entity } }: ExplainedFlow, more: readonly string[]): Finding {
  const former = difference?.formerEntity;
  const restore = "Give the caller its policy back, unless it was meant to lose access.";
  const fact = `That policy would allow the request, and came from its ${former === undefined ? "role or token" : "entity or a group"}.`;
  if (former === undefined || former === entity) {
    const advice = former === undefined ? `${restore} A policy of its role applies from its next login.` : restore;
    return { facts: [fact, ...more], remedy: { advice, fixes: [] } };
  }
  return {
    facts: [fact, "It now has another entity, as after a login at another auth mount or under another name.", ...more],
    remedy: {
      advice: `${restore} Add its new entity to the group. An external group's alias counts for only one auth mount.`,
      fixes: [],
    },
  };
}

function findMeantPath(
  failing: ExplainedFlow,
  verdict: DenialAccount["verdict"],
  context: WhyContext,
): PathHint | undefined {
  const request = requestOf(failing);
  const mismatch = failing.flow.mountType === "kv" ? findKvMismatch(request, context.lookup) : undefined;
  return mismatch ?? (verdict === "no-rule" ? findSimilarPath(request, context) : undefined);
}

/**
 * Whether the policy verdict replaces a known cause. Policies that were not read never do. Policies that allow the
 * request refute only the cause `policy-changed`.
 */
function outweighsCause(verdict: DenialAccount["verdict"], cause: ExplainedFlow["cause"]): boolean {
  if (cause === "unknown") return true;
  return verdict === "allowed" ? cause === "policy-changed" : verdict !== "unread";
}

function secretBehind(request: Request, { lookup }: WhyContext): Request {
  const secret = { ...request, path: request.path.slice(PREFLIGHT.length) };
  const mismatch = findKvMismatch(secret, lookup);
  return mismatch?.isCertain ? { ...secret, path: mismatch.path.slice(secret.namespace.length) } : secret;
}
