import type { Timestamp } from "../lib/clock.ts";
import type { Outcome } from "./activity/audited-request.ts";
import { loggedLocation, toAddress, toName } from "./activity/names.ts";
import { errorOf, outcomeOf } from "./activity/outcome.ts";
import type { AuditEntry, EntryAuth } from "./audit-entry.ts";
import type { TimedEntry } from "./parse-entry.ts";

export { HASH_PREFIX } from "./audit-entry.ts";

/** A token, as an audit log names it. */
export type NamedToken = {
  /** `hmac-sha256:…`, or plain text with `hmac_accessor=false`. Empty before a login, and for batch tokens. */
  readonly accessor: string;
  readonly displayName: string;
  readonly entityId: string;
};

/** Who did what and when, from one line of an audit log. It holds no request or response data, but its names are NOT REDACTED. */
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
  /** As `mount`, but empty if the log has none. */
  readonly loggedMount: string;
  /** `kv`; empty if the log does not have it. */
  readonly mountType: string;
  /** The request was refused, or it failed. */
  readonly failed: boolean;
  /**
   * Set if the request failed, its response holds an error, or it found nothing. `quoteError` redacts the error, which
   * is slow.
   */
  readonly failure: { readonly address: string; readonly quoteError: (shownPath: string) => string } | undefined;
  /** The token that the response issued, by a login or as a child. */
  readonly issued: NamedToken | undefined;
  /** That token's value, for comparing only; empty if there is none. */
  readonly issuedToken: string;
};

/** Names are cut to this length, because they are kept in memory and only displayed. */
const MAX_NAME_LENGTH = 200;

export function recordOf({ entry: line, at }: TimedEntry): AuditRecord {
  const { id, operation, path, namespace: within, mount_type: mountType } = line.request;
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
    loggedMount: loggedLocation(line).mount,
    mountType: truncate(mountType),
    failed: typeof line.error === "string" && line.error !== "",
    failure: failureOf(line),
    issued: issuedBy(line),
    issuedToken: truncate(line.response?.auth?.client_token),
  };
}

const UNSUCCESSFUL: ReadonlySet<Outcome> = new Set(["denied", "not-found", "error"]);

function failureOf(entry: TimedEntry["entry"]): AuditRecord["failure"] {
  const outcome = outcomeOf(entry);
  // sealwatch probes mounts with `help`, and expects an error.
  if (!UNSUCCESSFUL.has(outcome) || entry.request.operation === "help") return undefined;
  const quoteError = (shownPath: string): string => errorOf(entry, outcome, toName(shownPath)).error;
  return { address: toAddress(entry.request.remote_address), quoteError };
}

/** The caller. In the response to a login, `auth` is the new token, and the caller had none. */
function actorOf({ type, auth, request, response }: AuditEntry): NamedToken {
  const requestAccessor = truncate(request?.client_token_accessor);
  const logged = tokenOf(auth);
  if (requestAccessor !== "")
    return logged.accessor === requestAccessor ? logged : { accessor: requestAccessor, displayName: "", entityId: "" };
  const login = type === "response" && response?.auth !== undefined && response.auth !== null;
  return login ? NO_TOKEN : logged;
}

function clientTokensOf({ auth, request, response }: AuditEntry): readonly string[] {
  const held = auth?.client_token === response?.auth?.client_token ? "" : truncate(auth?.client_token);
  return [truncate(request?.client_token), held].filter((token) => token !== "");
}

const NO_TOKEN: NamedToken = { accessor: "", displayName: "", entityId: "" };

function issuedBy({ response }: AuditEntry): NamedToken | undefined {
  const given = tokenOf(response?.auth);
  if (given.accessor !== "") return given;
  const wrapped = truncate(response?.wrap_info?.wrapped_accessor);
  return wrapped === "" ? undefined : { ...NO_TOKEN, accessor: wrapped };
}

function tokenOf(auth: EntryAuth | null | undefined): NamedToken {
  return {
    accessor: truncate(auth?.accessor),
    displayName: truncate(auth?.display_name),
    entityId: truncate(auth?.entity_id),
  };
}

function mountOf({ request }: AuditEntry, namespace: string, path: string): string {
  const logged = truncate(request?.mount_point);
  return logged === "" ? truncate(namespace + (path.slice(0, path.indexOf("/") + 1) || path)) : logged;
}

function truncate(value: unknown): string {
  return typeof value === "string" ? value.slice(0, MAX_NAME_LENGTH) : "";
}
