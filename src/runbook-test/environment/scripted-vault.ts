import { mintingFor, requestText } from "../../actions/own/vault-request.ts";
import type { Call } from "../../config/sections/calls.ts";
import type { Json } from "../../lib/json.ts";
import type { Capability } from "../../vocabulary/vault-policy.ts";
import type { SimulatedRequest } from "../../sandbox/vault/node-server.ts";
import { RESPONSES, errors, type Route, type SimulatedResponse } from "../../sandbox/vault/route.ts";
import { createTokenAccess } from "../../sandbox/vault/token-access.ts";
import type { Reply as ScriptedReply } from "../scripted-response.ts";
import { TOKENS, type Reply } from "./in-process-transport.ts";
import { statusOf, type ScriptedCall, type Script } from "./script.ts";
import type { InProcessCluster } from "./simulated-cluster.ts";

/** A request of a custom call. `text` is what `expect.calls` names. */
type ScriptedRequest = { readonly text: string; readonly request: (cluster: InProcessCluster, node: string) => Reply };

type DeclaredRequest = NonNullable<Call["request"]>;

/** Longer than any time limit of a request. */
const NEVER_MS = 3_600_000;

/**
 * Undefined for a request that the simulated Vault handles itself. The scripted response is used only where Vault would
 * get that far: on an unsealed node, for a token whose policy allows the path.
 */
export function scriptedRequest(script: Script, request: SimulatedRequest): ScriptedRequest | undefined {
  const scripted = script.currentCall();
  const call = scripted?.declared;
  if (scripted === undefined || call === undefined || request.token === undefined) return undefined;
  const changes = request.token === TOKENS.actions;
  const part = changes || call.danger === "reading" ? "call" : "proof";
  const declared = part === "call" ? call.request : call.proof?.request;
  if (declared === undefined || !isRequestOf(declared, request)) return undefined;
  const needs = needsOf(declared);
  const path = declared.method === "LIST" ? request.path.replace(/\/?$/u, "/") : request.path;
  const atFirst = replyOr(script, scripted, part);
  return {
    text: wireText(declared, request),
    request: (cluster, node) => {
      // A request that found nobody listening cannot arrive late.
      const written = atFirst.fails === "unreachable" ? atFirst : replyOr(script, scripted, part);
      if (written.fails === "unreachable") return { kind: "refused" };
      const handle = (): SimulatedResponse => {
        if (changes && !mintedAllows(scripted, { path, needs })) return RESPONSES.denied;
        if (changes) script.arrived(scripted);
        return toResponse(written);
      };
      const method = request.method === "POST" ? "PUT" : (request.method as Route["method"]);
      return withFailure(
        cluster.request(node, request, { method, path, needs, onStandby: "forwarded", handle }),
        written,
      );
    },
  };
}

/** The script has recorded the missing response, which ends the test. */
function replyOr(script: Script, scripted: ScriptedCall, part: "call" | "proof"): ScriptedReply {
  try {
    return script.reply(scripted, part);
  } catch {
    return { fails: "unreachable" };
  }
}

function isRequestOf({ path }: DeclaredRequest, request: SimulatedRequest): boolean {
  const [wanted, got] = [path, request.path].map((each) => each.replace(/\/$/u, "").split("/"));
  // Before its call, an action checks its token's capabilities.
  if (request.path === "sys/capabilities-self" && path !== request.path) return false;
  return wanted?.length === got?.length && (wanted ?? []).every((part, at) => part.includes("{") || part === got?.[at]);
}

const NEEDS: Readonly<Record<DeclaredRequest["method"], Capability>> = {
  GET: "read",
  LIST: "list",
  POST: "update",
  PUT: "update",
  DELETE: "delete",
};

function needsOf({ method, sudo }: DeclaredRequest): readonly Capability[] {
  return sudo ? [NEEDS[method], "sudo"] : [NEEDS[method]];
}

type RequiredAccess = { readonly path: string; readonly needs: readonly Capability[] };

/** The test's one token for actions may do all that the runbook does. A minted one has the policy of this call alone. */
function mintedAllows({ declared, with: given }: ScriptedCall, { path, needs }: RequiredAccess): boolean {
  if (declared?.request === undefined) return false;
  const { policies, nameFor } = mintingFor(declared, declared.request);
  const access = createTokenAccess("nobody has it");
  access.grant("minted", policies.find(({ name }) => name === nameFor(given))?.rules ?? []);
  return access.allows("minted", path, needs);
}

function toResponse(written: ScriptedReply): SimulatedResponse {
  const statusCode = statusOf(written);
  if (written.body !== undefined) return { statusCode, body: written.body };
  return statusCode >= 400 ? errors(statusCode) : { statusCode, body: statusCode === 204 ? undefined : {} };
}

function withFailure(reply: Reply, { fails }: ScriptedReply): Reply {
  if (reply.kind !== "answer" || fails === undefined) return reply;
  return fails === "timeout" ? { ...reply, takesMs: NEVER_MS } : { ...reply, fault: "drop-after-effect" };
}

function wireText({ method, body: declared }: DeclaredRequest, { path, query, body }: SimulatedRequest): string {
  const parameters = [...query].filter(([name]) => method !== "LIST" || name !== "list");
  return requestText({
    method,
    path,
    query: Object.fromEntries(parameters),
    body: declared === undefined ? null : (body as Json),
  });
}
