import { z } from "zod";
import type { Timestamp } from "../../lib/clock.ts";
import { isRecord } from "../../lib/json.ts";
import type { AuditEntry } from "../audit-entry.ts";
import type { AuditedRequest, Outcome } from "./audited-request.ts";
import { isKvSetting, pathInMount } from "./change.ts";
import {
  CredentialHistory,
  Expiry,
  expiryOf,
  historyOf,
  type Credential,
  type Credentials,
  type Grants,
} from "./credentials.ts";
import { digestFields, digestNestedFields, digestOf, NO_FIELDS, type FieldDigests } from "./digest.ts";
import { userOf, type LoginNames } from "./login-names.ts";
import { callerOf, HIDDEN, roleOf, toAddress, toName, type Location } from "./names.ts";
import { secretShapeOf, versionOf, type SecretShape } from "./secret-shape.ts";
import { errorOf, holdsSecrets, outcomeOf } from "./outcome.ts";

/** What one failed request shows of its cause. */
export const FailedRequest = z.object({
  /** What refused the request: the token check, a policy, the router for lack of a mount, a lockout, or the mount. */
  stage: z.enum(["token", "policy", "router", "lockout", "mount"]),
  isNotFound: z.boolean(),
  error: z.string(),
  hashedError: z.string(),
  role: z.string(),
  entity: z.string(),
  policies: z.array(z.string()).readonly(),
  /** The path that issued the request's lease or token; empty if unknown. */
  origin: z.string(),
  expiry: Expiry.optional(),
  /** The token, secret ID or lease that was refused. */
  credential: CredentialHistory.optional(),
  /** The request's own path and operation, of which a flow has only the pattern. */
  path: z.string().optional(),
  operation: z.string().optional(),
  /**
   * Only for a denial by a policy: the names of the request's parameters, unless they are a secret's keys, and the
   * token's namespace.
   */
  parameters: z.array(z.string()).readonly().optional(),
  tokenNamespace: z.string().optional(),
  /** The token's policies allowed the request, and the endpoint itself denied it. */
  isAllowed: z.literal(true).optional(),
  lacksToken: z.literal(true).optional(),
});
export type FailedRequest = z.infer<typeof FailedRequest>;

export type ParsedRequest = { -readonly [K in keyof AuditedRequest]: AuditedRequest[K] } & {
  readonly isLogin: boolean;
  /** The user or role that an anonymous login names. */
  claimedName: string;
  readonly port: number;
  readonly fields: FieldDigests;
  readonly nestedFields: FieldDigests;
  /** The keys of the secret that the request has read. */
  readonly shape: SecretShape | undefined;
  /** The version of a KV secret that the request has written. */
  readonly version: number | undefined;
  policies: readonly string[];
  grants: Grants | undefined;
  failure: FailedRequest | undefined;
};

const NO_POLICIES: readonly string[] = [];
const MAX_RAW_PATH = 1024;
const LOCKS_OUT: ReadonlySet<string> = new Set(["approle", "userpass", "ldap"]);

/**
 * Reduces a record to what may be kept, and updates `credentials` from it. Undefined if the record is not a request.
 */
export function parseRequest(
  entry: AuditEntry,
  node: string,
  at: Timestamp,
  { credentials, users }: { readonly credentials: Credentials; readonly users: LoginNames },
): ParsedRequest | undefined {
  if (Number.isNaN(at) || typeof entry.request?.path !== "string") return undefined;
  const request = readFields(entry, entry.request, { node, at, users });
  const { isLogin, outcome, fields } = request;
  const token = isLogin ? undefined : withName(credentials.tokenOf(entry, at), entry);
  identify(entry, request, credentials, token);
  if (!(isLogin ? isValidLogin(entry, request, credentials) : hasToken(entry, token)))
    [request.isAnonymous, request.claimedName, request.caller] = [true, request.caller, ""];
  if (outcome === "success") {
    if (isLogin && !request.isAnonymous) credentials.addLogin(request, fields);
    credentials.addSuccess(entry, request, fields, token);
  } else if (outcome !== "forwarded" && outcome !== "unanswered")
    request.failure = describeFailure(entry, request, credentials, token);
  return request;
}

/** Version 1.2.0 stored the tokens of people with a long OIDC subject without their names. */
function withName(token: Credential | undefined, { auth }: AuditEntry): Credential | undefined {
  if (token?.caller === HIDDEN) token.caller = callerOf(auth) || HIDDEN;
  return token;
}

function readFields(
  entry: AuditEntry,
  logged: NonNullable<AuditEntry["request"]>,
  { node, at, users }: { readonly node: string; readonly at: Timestamp; readonly users: LoginNames },
): ParsedRequest {
  const { auth, response } = entry;
  const outcome = outcomeOf(entry);
  users.learn(entry, outcome === "success", at);
  const location = users.locate(entry);
  const { namespace, path, mount } = location;
  const mountType = toName(logged.mount_type);
  const { fields, nestedFields, shape, version } = holdsSecrets(mountType)
    ? secretDataOf(entry, location, outcome)
    : dataOf(logged.data);
  return {
    at,
    node,
    caller: "",
    isAnonymous: false,
    claimedName: "",
    address: toAddress(logged.remote_address),
    port: typeof logged.remote_port === "number" ? logged.remote_port : 0,
    isRoot: Array.isArray(auth?.policies) && auth.policies.includes("root"),
    operation: toName(logged.operation),
    namespace,
    path,
    rawPath: logged.path === path ? undefined : Buffer.from(String(logged.path).slice(0, MAX_RAW_PATH)).toString(),
    mount,
    mountType,
    outcome,
    isLeased: createsLease(path, response),
    isLogin: path.startsWith("auth/") && (/\/(?:login|oidc\/callback)$/u.test(path) || userOf(location) !== undefined),
    fields,
    nestedFields,
    shape,
    version,
    policies: NO_POLICIES,
    grants: undefined,
    failure: undefined,
  };
}

type RequestData = Pick<ParsedRequest, "fields" | "nestedFields" | "shape" | "version">;

function dataOf(data: unknown): RequestData {
  return { fields: digestFields(data), nestedFields: digestNestedFields(data), shape: undefined, version: undefined };
}

function secretDataOf({ request, response }: AuditEntry, location: Location, outcome: Outcome): RequestData {
  const isRead = request?.operation === "read";
  return {
    fields: digestFields(parametersOf(request ?? {}, pathInMount(location))),
    nestedFields: NO_FIELDS,
    shape: isRead && outcome === "success" ? secretShapeOf(response?.data) : undefined,
    version: isRead ? undefined : versionOf(response?.data),
  };
}

/** Leaves out a secret's content, including the names of its keys. */
function parametersOf({ operation, data }: NonNullable<AuditEntry["request"]>, path: string): unknown {
  if (operation === "read" || isKvSetting(path)) return data;
  return isRecord(data) && isRecord(data["options"]) ? { options: data["options"] } : undefined;
}

function createsLease(path: string, response: AuditEntry["response"]): boolean {
  if (response?.auth) return response.auth.token_type !== "batch" && !path.startsWith("auth/token/renew");
  return Boolean(response?.secret?.lease_id) && !path.startsWith("sys/");
}

/** A login is identified by its user or role, because a failed login can be matched by nothing else. */
function identify({ auth }: AuditEntry, request: ParsedRequest, credentials: Credentials, token?: Credential): void {
  const { isLogin, outcome, fields } = request;
  const user = isLogin ? userOf(request) : undefined;
  [request.policies, request.grants] = [token?.policies ?? NO_POLICIES, token?.grants];
  if (!isLogin) request.caller = token?.caller ?? callerOf(auth);
  else if (user !== undefined && user !== HIDDEN) request.caller = user;
  else if (outcome === "success") request.caller = roleOf(auth) || callerOf(auth);
  else if (user === undefined) request.caller = credentials.callerOfLogin(request, fields);
}

/** A request for help at a login's path succeeds too, but is not a valid login. */
function isValidLogin({ response }: AuditEntry, request: ParsedRequest, credentials: Credentials): boolean {
  if (request.outcome !== "success") return credentials.hasBeenValid(request, request.fields);
  return Boolean(response?.auth ?? response?.wrap_info) || (request.operation === "update" && request.caller !== "");
}

/** A wrapping token has policies, but no name. */
function hasToken({ auth }: AuditEntry, known: Credential | undefined): boolean {
  return known !== undefined || auth?.display_name !== undefined || Array.isArray(auth?.policies);
}

function describeFailure(
  entry: AuditEntry,
  request: ParsedRequest,
  credentials: Credentials,
  token: Credential | undefined,
): FailedRequest {
  const { at, outcome, policies, isLogin, caller, claimedName } = request;
  const stage = stageOf(entry, request);
  const sent = sentCredentialOf(entry, request, credentials);
  // An ended lease is reported in preference to the token, because a new token would not bring that lease back.
  const presented = stage === "token" && expiryOf(sent, at) === undefined ? token : sent;
  return {
    stage,
    isNotFound: outcome === "not-found",
    ...errorOf(entry, outcome, request.path),
    role: isLogin ? caller || claimedName : roleOf(entry.auth),
    entity: toName(entry.auth?.entity_id),
    policies,
    origin: presented?.origin ?? "",
    expiry: expiryOf(presented, at),
    credential: presented && historyOf(presented),
    path: request.path,
    operation: request.operation,
    ...(stage === "policy" && describeDenial(entry, request, token)),
    ...(stage === "token" && !entry.request?.client_token && { lacksToken: true }),
  };
}

/** The credential that a request is about. That is not the request's own token, unless it is a wrapping token. */
function sentCredentialOf(entry: AuditEntry, request: ParsedRequest, credentials: Credentials): Credential | undefined {
  const { path, fields, isLogin } = request;
  if (path.startsWith("sys/wrapping/"))
    return credentials.get(fields.get("token") ?? digestOf(entry.request?.client_token));
  const issued = credentials.get(fields.get("secret_id") ?? fields.get("lease_id"));
  return issued ?? (isLogin ? credentials.secretOf(request, fields) : undefined);
}

function describeDenial({ auth }: AuditEntry, request: ParsedRequest, token?: Credential): Partial<FailedRequest> {
  const { mountType, operation, fields } = request;
  return {
    parameters: holdsSecrets(mountType) && operation !== "read" ? undefined : [...fields.keys()],
    tokenNamespace: token?.namespace,
    ...(auth?.policy_results?.allowed === true && { isAllowed: true }),
  };
}

function stageOf({ auth, response }: AuditEntry, request: ParsedRequest): FailedRequest["stage"] {
  const { outcome, isLogin, mount, mountType } = request;
  if (mount === "" && (isLogin || outcome === "not-found")) return "router";
  if (outcome !== "denied") return "mount";
  if (isLogin) return LOCKS_OUT.has(mountType) && !response?.data ? "lockout" : "mount";
  return auth?.display_name === undefined ? "token" : "policy";
}
