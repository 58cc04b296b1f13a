import * as oauth from "oauth4webapi";
import { FailureError, toFailure } from "../../lib/failure.ts";
import { isRecord } from "../../lib/json.ts";
import { redact, type Secret } from "../../lib/secret.ts";

/** The provider returned an OAuth error. */
export class ProviderRefusal extends FailureError {
  /** The provider's error description, for the log. NEVER show it: it comes through the browser, so a link can dictate it. */
  readonly description: string | undefined;

  constructor(message: string, description: string | undefined) {
    super({ reason: "denied", retryable: false, message });
    this.description = description;
  }
}

export type Attempt = {
  readonly issuer: string;
  readonly scopes: readonly string[];
  /** Secrets that were sent to the provider, which may quote them. */
  readonly secrets?: readonly (Secret | undefined)[];
};

const MAX_CHARACTERS = 500;

/** Says what to do about an error of the code flow. */
export function signInFailure(error: unknown, { issuer, scopes, secrets = [] }: Attempt): FailureError {
  if (error instanceof FailureError) return error;
  const cannot = `cannot sign you in at ${issuer}`;
  if (!(error instanceof oauth.AuthorizationResponseError || error instanceof oauth.ResponseBodyError))
    return new FailureError({ reason: "denied", retryable: false, message: `${cannot}: ${whyInvalid(error)}` });
  const code = /^[a-z_]{1,40}$/u.test(error.error) ? error.error : "an error";
  const advice =
    error instanceof oauth.AuthorizationResponseError ? explainLoginError(code, scopes) : explainTokenError(code);
  const said = typeof error.error_description === "string" ? error.error_description : "";
  const description = secrets
    .flatMap((secret) => secret?.reveal() || [])
    .reduce((text, secret) => text.replaceAll(secret, "<redacted>"), said);
  const line = redact(description.replaceAll(/[\p{C}\s]+/gu, " ")).slice(0, MAX_CHARACTERS);
  return new ProviderRefusal(`${cannot}: it answered with ${code}; ${advice}`, line === "" ? undefined : line);
}

const SEE_LOG = "sealwatch's log has the provider's reason";

/** The client's secret has not been used yet. Entra ID rejects an unknown scope with `invalid_client`. */
function explainLoginError(code: string, scopes: readonly string[]): string {
  const setting = `signIn.oidc.scopes (${scopes.join(", ") || "none"})`;
  switch (code) {
    case "invalid_scope":
      return `remove the scope that it does not know from ${setting}`;
    case "invalid_client":
    case "invalid_resource":
      return `remove the scope that it does not know from ${setting}, or correct access.oidc.audience`;
    case "unauthorized_client":
    case "unsupported_response_type":
      return "allow this client the authorization code flow at the provider";
    case "access_denied":
      return "unless you cancelled, ask the provider's administrator to assign you to this application";
    default:
      return `try again; ${SEE_LOG}`;
  }
}

/** Keycloak rejects a wrong secret with `unauthorized_client`. */
function explainTokenError(code: string): string {
  return code === "invalid_client" || code === "unauthorized_client"
    ? "check access.oidc.audience and signIn.oidc.clientSecret, which may have expired"
    : `try again; ${SEE_LOG}`;
}

function whyInvalid(error: unknown): string {
  const { cause } = Object(error) as { readonly cause?: unknown };
  if (cause instanceof Response && cause.status !== 200)
    return `it answered with HTTP ${cause.status}; check access.oidc.issuer, or try again`;
  const { attribute, body } = isRecord(cause) ? cause : {};
  if (attribute === "issuer" && isRecord(body))
    return `it calls itself ${String(body["issuer"]).slice(0, 200)}; if that is your provider, set access.oidc.issuer to exactly this`;
  return `${toFailure(error).message}; try again`;
}
