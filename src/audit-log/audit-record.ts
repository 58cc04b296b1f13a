import type { Timestamp } from "../lib/clock.ts";
import { parseJson } from "../lib/json.ts";
import { TAIL_BYTES } from "./split-lines.ts";

/** The prefix of a value that an audit device has hashed. */
export const HASH_PREFIX = "hmac-sha256:";

/** A token, as an audit log names it. */
export type NamedToken = {
  /** `hmac-sha256:…`, or plain text with `hmac_accessor=false`. Empty before a login, and for batch tokens. */
  readonly accessor: string;
  readonly displayName: string;
  readonly entityId: string;
};

/** Who did what and when, from one line of an audit log. It holds no request or response data. */
export type AuditRecord = {
  readonly type: "request" | "response";
  /** Shared by a request and its response. Empty for the server's internal requests. */
  readonly requestId: string;
  readonly at: Timestamp;
  readonly actor: NamedToken;
  /**
   * The caller's token as the device wrote it. FOR COMPARING ONLY: a raw log has it in plain text. HashiCorp Vault
   * writes two forms, the one that clients hold (`hvs.CAES…`) and the inner one.
   */
  readonly clientTokens: readonly string[];
  readonly operation: string;
  /** `team-a/`; empty for the root namespace. */
  readonly namespace: string;
  /** Within the namespace. */
  readonly path: string;
  /** `secret/`, prefixed with the namespace. If the log has no mount, the first segment of the path. */
  readonly mount: string;
  /** `kv`; empty if the log does not have it. */
  readonly mountType: string;
  /** It was refused, or it failed. */
  readonly failed: boolean;
  /** The token that the response issued, by a login or as a child. */
  readonly issued: NamedToken | undefined;
  /** That token's value, for comparing only; empty if there is none. */
  readonly issuedToken: string;
};

/** Names are cut to this length, because they are kept in memory and only displayed. */
const MAX_NAME_LENGTH = 200;

/** The fields that are read from a line. Any of them may be missing. */
type Line = {
  readonly time?: unknown;
  /** A shipper that parsed the record may have moved the time here. */
  readonly "@timestamp"?: unknown;
  readonly type?: unknown;
  readonly auth?: Auth | null;
  readonly request?: {
    readonly id?: unknown;
    readonly operation?: unknown;
    readonly path?: unknown;
    readonly namespace?: { readonly path?: unknown } | null;
    readonly mount_point?: unknown;
    readonly mount_type?: unknown;
    readonly client_token?: unknown;
    readonly client_token_accessor?: unknown;
  } | null;
  readonly response?: {
    readonly auth?: Auth | null;
    readonly wrap_info?: { readonly wrapped_accessor?: unknown } | null;
  } | null;
  readonly error?: unknown;
};
type Auth = {
  readonly client_token?: unknown;
  readonly accessor?: unknown;
  readonly display_name?: unknown;
  readonly entity_id?: unknown;
};

/** The content of a line: a record, other JSON, or neither. */
type ParsedLine = {
  readonly record: AuditRecord | undefined;
  readonly json: object | undefined;
  /** The response is cut or damaged, and was not read. */
  readonly isPartial: boolean;
};

const RESPONSE_KEY = ',"response":{';
/** Below this length, parsing a whole line is faster than checking whether its response can be skipped. */
const LONG_LINE_LENGTH = 8192;

/**
 * Parses a line from its first brace. In a long record the response is skipped, unless it issues a token or is followed
 * by an error. A line that was cut inside its response (lists of leases are long) still shows who requested what. Its
 * error may be lost, but failed requests have no long responses.
 */
export function parseLine(text: string, isCut: boolean): ParsedLine {
  const begin = text.startsWith("{") ? text : text.slice(Math.max(0, text.indexOf("{")));
  const skipsResponse = !isCut && begin.length >= LONG_LINE_LENGTH && !mustParseResponse(begin);
  const quick = skipsResponse ? recordBeforeResponse(begin) : undefined;
  if (quick !== undefined) return { record: quick, json: undefined, isPartial: false };
  const json = isCut ? undefined : parseObject(begin);
  if (json !== undefined) return { record: recordOf(json), json, isPartial: false };
  const record = recordBeforeResponse(begin);
  return { record, json, isPartial: record !== undefined };
}

/** Undefined if the JSON is not an audit record. */
export function recordOf(line: Line): AuditRecord | undefined {
  if (line.type !== "request" && line.type !== "response") return undefined;
  const at = timeOf(line);
  const { id, operation, path, namespace: within, mount_type: mountType } = line.request ?? {};
  if (Number.isNaN(at) || typeof path !== "string") return undefined;
  const namespace = truncate(within?.path);
  return {
    type: line.type,
    requestId: truncate(id),
    at,
    actor: actorOf(line),
    clientTokens: clientTokensOf(line),
    operation: truncate(operation),
    namespace,
    path,
    mount: mountOf(line, namespace, path),
    mountType: truncate(mountType),
    failed: typeof line.error === "string" && line.error !== "",
    issued: issuedBy(line),
    issuedToken: truncate(line.response?.auth?.client_token),
  };
}

function timeOf(line: Line): Timestamp {
  const time = line.time ?? line["@timestamp"];
  return typeof time === "string" ? Date.parse(time) : Number.NaN;
}

/** HashiCorp Vault ends a record with these fields; OpenBao starts with them. */
const TIME_AND_TYPE = /,"time":"[^"]+","type":"response"\}$/u;

/**
 * Cutting at the wrong position cannot give valid JSON: inside a string the quotes would be escaped, and in a nested
 * object a brace would be missing.
 */
function recordBeforeResponse(text: string): AuditRecord | undefined {
  const at = text.indexOf(RESPONSE_KEY);
  if (at === -1) return undefined;
  const end = TIME_AND_TYPE.exec(text.slice(-TAIL_BYTES))?.[0] ?? "}";
  const json = parseObject(text.slice(0, at) + end);
  return json === undefined ? undefined : recordOf(json);
}

/**
 * True if the response must be read: an error follows it, or it holds a token's accessor. Every response has a
 * `mount_accessor`, which must not match.
 */
function mustParseResponse(text: string): boolean {
  const at = text.indexOf(RESPONSE_KEY);
  return !text.endsWith("}}") || text.includes('"accessor":"', at) || text.includes('"wrapped_accessor":"', at);
}

/** Undefined unless the text is one JSON object. */
export function parseObject(text: string): object | undefined {
  // A parse that throws is slow, and a container's log may be mostly other text.
  if (!text.startsWith("{")) return undefined;
  return parseJson(text) as object | undefined;
}

/** The caller. In the response to a login, `auth` is the new token, and the caller had none. */
function actorOf({ type, auth, request, response }: Line): NamedToken {
  const requestAccessor = truncate(request?.client_token_accessor);
  const logged = tokenOf(auth);
  if (requestAccessor !== "")
    return logged.accessor === requestAccessor ? logged : { accessor: requestAccessor, displayName: "", entityId: "" };
  const login = type === "response" && response?.auth !== undefined && response.auth !== null;
  return login ? NO_TOKEN : logged;
}

function clientTokensOf({ auth, request, response }: Line): readonly string[] {
  const held = auth?.client_token === response?.auth?.client_token ? "" : truncate(auth?.client_token);
  return [truncate(request?.client_token), held].filter((token) => token !== "");
}

const NO_TOKEN: NamedToken = { accessor: "", displayName: "", entityId: "" };

function issuedBy({ response }: Line): NamedToken | undefined {
  const given = tokenOf(response?.auth);
  if (given.accessor !== "") return given;
  const wrapped = truncate(response?.wrap_info?.wrapped_accessor);
  return wrapped === "" ? undefined : { ...NO_TOKEN, accessor: wrapped };
}

function tokenOf(auth: Auth | null | undefined): NamedToken {
  return {
    accessor: truncate(auth?.accessor),
    displayName: truncate(auth?.display_name),
    entityId: truncate(auth?.entity_id),
  };
}

function mountOf({ request }: Line, namespace: string, path: string): string {
  const logged = truncate(request?.mount_point);
  return logged === "" ? truncate(namespace + (path.slice(0, path.indexOf("/") + 1) || path)) : logged;
}

function truncate(value: unknown): string {
  return typeof value === "string" ? value.slice(0, MAX_NAME_LENGTH) : "";
}
