import { randomUUID } from "node:crypto";
import type { Timestamp } from "../../lib/clock.ts";
import type { Capability } from "../../vocabulary/vault-policy.ts";
import type { ClusterSettings, SimulatedClusterState, NodeState } from "./state.ts";
import type { TokenAccess } from "./token-access.ts";

export type Route = {
  /** Default: both products. */
  readonly product?: ClusterSettings["product"];
  /** The major version of HashiCorp's Vault that has the path in this form; default: all. */
  readonly major?: 1 | 2;
  /** For a path that a server has in this form only with some configuration. */
  readonly isConfigured?: (state: SimulatedClusterState) => boolean;
  readonly method: "GET" | "PUT" | "DELETE";
  /** `+` matches one segment, a final `*` the rest. A trailing slash is a list (`?list=true`). */
  readonly path: string;
  /** The capabilities that the token must have; undefined if no token is needed. */
  readonly needs?: readonly Capability[];
  /**
   * Which node handles a request to a standby. `local`: the standby. `forwarded`: the active node. `read`: OpenBao's
   * standby from its own copy, while Vault's forwards. `redirected-by-vault`: OpenBao's standby, while Vault's
   * redirects. Undefined: every node handles it itself, even when sealed.
   */
  readonly onStandby?: "local" | "read" | "forwarded" | "redirected-by-vault";
  readonly handle: (context: RouteContext) => SimulatedResponse;
};

export type RouteContext = {
  readonly state: SimulatedClusterState;
  readonly node: NodeState;
  readonly access: TokenAccess;
  readonly now: Timestamp;
  readonly token: string | undefined;
  /** Whether the caller forbids forwarding (`X-Vault-No-Request-Forwarding`). */
  readonly forwardingForbidden: boolean;
  /** The header as it came. A route gets the whole namespace instead, such as `team/sub/`, and `path` within it. */
  readonly namespace?: string | undefined;
  /** A list has a trailing slash. */
  readonly path: string;
  readonly query: URLSearchParams;
  readonly body: Readonly<Record<string, unknown>>;
};

/** A path that only Vault has, and that needs no token. `openbao` is OpenBao's response there. */
export type VaultOnly = Pick<Route, "major" | "method" | "path" | "onStandby" | "handle"> & {
  readonly openbao: SimulatedResponse;
};

export function vaultOnly({ openbao, ...route }: VaultOnly): readonly Route[] {
  const { method, path } = route;
  return [
    { ...route, product: "vault" },
    { method, path, product: "openbao", onStandby: "local", handle: () => openbao },
  ];
}

export type SimulatedResponse = {
  readonly statusCode: number;
  /** Sent as JSON, unless it is a string or a buffer. */
  readonly body?: unknown;
  readonly headers?: Readonly<Record<string, string>>;
};

export const NO_CONTENT: SimulatedResponse = { statusCode: 204 };

/** JSON without Vault's envelope. */
export function raw(body: unknown, statusCode = 200): SimulatedResponse {
  return { statusCode, body };
}

export function enveloped(data: unknown): SimulatedResponse {
  return raw({
    request_id: randomUUID(),
    lease_id: "",
    renewable: false,
    lease_duration: 0,
    data,
    wrap_info: null,
    warnings: null,
    auth: null,
  });
}

/** Vault repeats the content of `data` at the top of some responses. */
export function doubled(data: Record<string, unknown>): SimulatedResponse {
  const response = enveloped(data);
  return { ...response, body: { ...data, ...(response.body as Record<string, unknown>) } };
}

export function errors(statusCode: number, ...messages: readonly string[]): SimulatedResponse {
  return raw({ errors: messages }, statusCode);
}

/** Responses that several paths share, with the real servers' messages. */
export const RESPONSES = {
  sealed: errors(503, "Vault is sealed"),
  badToken: errors(403, "permission denied"),
  denied: errors(403, "1 error occurred:\n\t* permission denied\n\n"),
  noLeader: errors(500, "local node not active but active cluster node not found"),
  /** For paths that Vault's standbys never forward. */
  nobodyActive: errors(503, "no active Vault instance found"),
  unsupported: errors(404, "1 error occurred:\n\t* unsupported path\n\n"),
  nothing: errors(404),
} as const;
