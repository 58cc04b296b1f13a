import type { Refusal } from "../check/payload.ts";
import type { JsonObject } from "../json-object.ts";
import type { Triggers } from "../triggers.ts";
import type { StandInApp, Workspace } from "../workspace.ts";

/** The bot token, a user token that the app holds, or the app-level token. */
export type TokenKind = "bot" | "user" | "app";

export type MethodContext = {
  readonly workspace: Workspace;
  readonly triggers: Triggers;
  readonly app: StandInApp;
  /** The stand-in's own address, `http://127.0.0.1:port`. */
  readonly base: () => string;
  /** Returns the URL for a new Socket Mode connection. */
  readonly ticket: () => string;
  readonly scopes: ReadonlySet<string>;
};

/** Handles one Web API call. In `args`, the form fields that hold JSON are already parsed. */
export type Method = (context: MethodContext, args: JsonObject, token: TokenKind) => JsonObject;

export function ok(fields: JsonObject = {}): JsonObject {
  return { ok: true, ...fields };
}

/** Slack's response to a call that it refuses. */
export type ErrorResponse = {
  readonly ok: false;
  readonly error: string;
  readonly errors?: readonly string[];
  readonly response_metadata?: { readonly messages: readonly string[] };
};

export function refuse(error: string, details: readonly string[] = []): ErrorResponse {
  if (details.length === 0) return { ok: false, error };
  const errors = details.map((detail) => detail.replace(/^(\/\S*): (.*)$/u, "$2 [json-pointer:$1]"));
  return { ok: false, error, errors, response_metadata: { messages: errors.map((one) => `[ERROR] ${one}`) } };
}

export function refuseWith(refusal: Refusal): ErrorResponse {
  return refuse(refusal.error, refusal.details);
}

export function isErrorResponse(value: object): value is ErrorResponse {
  return "ok" in value && value.ok === false;
}
