import { z } from "zod";
import type { Call } from "../../config/sections/calls.ts";
import { FailureError } from "../../lib/failure.ts";
import type { Json } from "../../lib/json.ts";
import { parseUntrusted } from "../../lib/parse-untrusted.ts";
import { redactServerMessage } from "../../redaction/redact-server-text.ts";
import { asText, choicesIn, enumsIn, fillJson, policyPath } from "../../vocabulary/placeholders.ts";
import type { Capability, PolicyRule } from "../../vocabulary/vault-policy.ts";
import type { ActionContext, MintedPolicies, Values } from "../action.ts";
import { readActive } from "../shared/preconditions.ts";
import { shownValue, type CallResponse } from "./outputs.ts";
import { fillPath, fillPlain, type FilledCall } from "./values.ts";

type RequestDeclaration = NonNullable<Call["request"]>;

/** A request to Vault with its values filled in. */
export type VaultCall = {
  readonly method: RequestDeclaration["method"];
  readonly path: string;
  readonly query: Readonly<Record<string, string>>;
  readonly body: Json;
};

export function fillRequest(filled: FilledCall, { method, path, query = {}, body }: RequestDeclaration): VaultCall {
  return {
    method,
    path: fillPath(filled, path),
    query: Object.fromEntries(Object.entries(query).map(([name, value]) => [name, fillPlain(filled, value)])),
    body: body === undefined ? null : fillJson(body, (name) => filled.values[name] ?? null),
  };
}

export function requestText({ method, path, query, body }: VaultCall): string {
  const parameters = new URLSearchParams(query).toString();
  return `${method} ${path}${parameters === "" ? "" : `?${parameters}`}${body === null ? "" : ` ${JSON.stringify(body)}`}`;
}

/** Vault's 404 for something that is not there has an empty list of errors. One for a wrong path has a message. */
const NotFoundBody = z.object({ errors: z.array(z.unknown()).length(0) });
/** KV returns 404 for a deleted version, and still sends its metadata. */
const DeletedVersionBody = z.object({ data: z.object({ data: z.null(), metadata: z.object({}) }) });
/** KV returns 404 with a warning for a path that lacks its `data/`. */
const WarningBody = z.object({ data: z.null(), warnings: z.array(z.string().transform(redactServerMessage)) });

/** Reads with the token for reading. Undefined if Vault has nothing at the path. */
export async function readVault(
  context: ActionContext,
  request: VaultCall,
  timeoutMs: number,
): Promise<CallResponse | undefined> {
  const active = await readActive(context);
  const endpoint = { ...addressOf(request), token: "read", accept: [404], response: z.looseObject({}) } as const;
  const json = await active.read(endpoint, { signal: context.signal, timeoutMs });
  if (NotFoundBody.safeParse(json).success || DeletedVersionBody.safeParse(json).success) return undefined;
  const warning = parseUntrusted(WarningBody, json).data?.warnings[0];
  if (warning === undefined) return { text: "", json };
  throw new FailureError({
    reason: "not-found",
    retryable: false,
    message: `cannot read ${request.path} on ${active.name}: it answered only "${shownValue(warning)}"; check the path`,
  });
}

/** Sends the request with the token for actions. */
export async function changeVault(context: ActionContext, call: Call, request: VaultCall): Promise<CallResponse> {
  const { method, body } = request;
  const wrapMs = call.deliver?.wrap;
  const change = {
    ...addressOf(request),
    method: method === "LIST" ? "GET" : method,
    ...(body !== null && { body }),
    ...(wrapMs !== undefined && { wrapMs }),
    response: z.unknown(),
  } as const;
  const active = await readActive(context);
  return { text: "", json: await active.change(change, { signal: context.signal, timeoutMs: call.timeout }) };
}

function addressOf({ method, path, query }: VaultCall) {
  return { path, query: method === "LIST" ? { ...query, list: "true" } : query };
}

/** Vault requires `create` or `update`, depending on whether the path exists. */
const CAPABILITIES: Readonly<Record<RequestDeclaration["method"], readonly Capability[]>> = {
  GET: ["read"],
  LIST: ["list"],
  POST: ["create", "update"],
  PUT: ["create", "update"],
  DELETE: ["delete"],
};

export function ruleFor({ method, sudo }: RequestDeclaration, path: string): PolicyRule {
  return {
    path: method === "LIST" && !path.endsWith("/") ? `${path}/` : path,
    capabilities: sudo ? [...CAPABILITIES[method], "sudo"] : CAPABILITIES[method],
  };
}

/** The rules for every value that the request can be filled with. */
export function rulesFor({ inputs }: Call, request: RequestDeclaration | undefined): readonly PolicyRule[] {
  if (request === undefined) return [];
  return choicesIn(request.path, inputs).map((values) => ruleFor(request, policyPath(request.path, inputs, values)));
}

/**
 * Vault mints only with policies that exist, and sealwatch must never be allowed to write one. So each value of an enum
 * has a policy of its own, and the token works for one request. A GET gets no such limit, because Vault withholds a
 * leased response from a token's last use.
 */
export function mintingFor({ name, inputs }: Call, request: RequestDeclaration): MintedPolicies {
  const { path, method } = request;
  const nameFor = (values: Values): string =>
    [`call.${name}`, ...enumsIn(path, inputs).map((input) => inPolicyName(asText(values[input] ?? "")))].join("_");
  return {
    policies: choicesIn(path, inputs).map((values) => ({
      name: nameFor(values),
      rules: [ruleFor(request, policyPath(path, inputs, values))],
    })),
    nameFor: (input) => nameFor({ ...defaultsOf(inputs), ...input }),
    isSingleUse: method !== "GET",
  };
}

function defaultsOf(inputs: Call["inputs"]): Values {
  return Object.fromEntries(Object.entries(inputs).map(([name, spec]) => [name, spec.default ?? null]));
}

/** Vault ignores case in a policy's name, so other characters are written as their code, and no two values collide. */
function inPolicyName(value: string): string {
  return value.replaceAll(/[^a-z0-9-]/gu, (character) => `__${(character.codePointAt(0) ?? 0).toString(16)}`);
}
