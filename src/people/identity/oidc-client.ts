import * as oauth from "oauth4webapi";
import { FailureError, toFailure } from "../../lib/failure.ts";
import { Secret } from "../../lib/secret.ts";
import type { ProxyVariables } from "../../lib/wire/proxy.ts";
import { isProtectedAddress } from "../access/sources.ts";
import { askService, openIssuer, type IssuerConnection } from "./ask-service.ts";
import type { OidcSettings } from "./id-tokens.ts";
import type { PendingSignIn } from "./sessions.ts";

/** The authorization code flow with PKCE. Both calls throw `FailureError`. */
export type OidcClient = {
  /** Where to send the browser, and what it must bring back. */
  readonly begin: (next: string) => Promise<{ readonly url: string; readonly pending: PendingSignIn }>;
  /** Exchanges the provider's answer for an ID token with the right nonce. The caller MUST verify its signature. */
  readonly finish: (answer: URLSearchParams, pending: PendingSignIn) => Promise<Secret>;
};

type OidcClientOptions = {
  readonly oidc: Pick<OidcSettings, "issuer" | "audience"> & IssuerConnection;
  readonly scopes: readonly string[];
  readonly readClientSecret: (() => Promise<Secret>) | undefined;
  readonly redirectUri: string;
  readonly proxies: ProxyVariables;
};

export function createOidcClient(options: OidcClientOptions): OidcClient {
  const { oidc, scopes, redirectUri, readClientSecret } = options;
  const client = { client_id: oidc.audience };
  const http = httpOptions(options);
  const discover = async (): Promise<oauth.AuthorizationServer> => {
    const issuer = new URL(oidc.issuer);
    return await oauth.processDiscoveryResponse(issuer, await oauth.discoveryRequest(issuer, http));
  };
  return {
    begin: async (next) =>
      await explained(oidc.issuer, async () => {
        const { authorization_endpoint: endpoint = "" } = await discover();
        if (!isProtectedAddress(endpoint)) throw new Error("it names no authorization_endpoint with https");
        const verifier = oauth.generateRandomCodeVerifier();
        const pending = { state: oauth.generateRandomState(), nonce: oauth.generateRandomNonce(), verifier, next };
        const url = new URL(endpoint);
        const parameters = {
          ...client,
          response_type: "code",
          redirect_uri: redirectUri,
          scope: [...new Set(["openid", ...scopes])].join(" "),
          state: pending.state,
          nonce: pending.nonce,
          code_challenge: await oauth.calculatePKCECodeChallenge(verifier),
          code_challenge_method: "S256",
        };
        for (const [name, value] of Object.entries(parameters)) url.searchParams.set(name, value);
        return { url: url.href, pending };
      }),
    finish: async (answer, { state, nonce, verifier }) =>
      await explained(oidc.issuer, async () => {
        const server = await discover();
        const code = oauth.validateAuthResponse(server, client, answer, state);
        const login = clientLogin(server, await readClientSecret?.());
        const sent = oauth.authorizationCodeGrantRequest(server, client, login, code, redirectUri, verifier, http);
        const tokens = await oauth.processAuthorizationCodeResponse(server, client, await sent, {
          expectedNonce: nonce,
          requireIdToken: true,
        });
        return new Secret(tokens.id_token ?? "");
      }),
  };
}

function httpOptions({ oidc, proxies }: OidcClientOptions) {
  const about = { what: `the answer of ${oidc.issuer}`, timeoutMs: 5000, service: openIssuer(oidc, proxies) };
  return {
    // `askService` allows plain HTTP on loopback only.
    [oauth.allowInsecureRequests]: true,
    [oauth.customFetch]: async (
      url: string,
      sent: oauth.CustomFetchOptions<"GET" | "POST", URLSearchParams | undefined>,
    ) => {
      const { method, headers, body } = sent;
      const answer = await askService({ url, method, headers, ...(body && { body: body.toString() }) }, about);
      const type = answer.headers["content-type"] ?? "";
      return new Response(answer.text, { status: answer.statusCode, headers: { "content-type": type } });
    },
  };
}

/** The library's Basic login encodes `_` and `-` too, which Vault and others do not decode. */
function clientLogin(server: oauth.AuthorizationServer, secret: Secret | undefined): oauth.ClientAuth {
  if (secret === undefined) return oauth.None();
  const methods = server.token_endpoint_auth_methods_supported ?? ["client_secret_basic"];
  if (!methods.includes("client_secret_basic")) return oauth.ClientSecretPost(secret.reveal());
  return (_server, { client_id: id }, _body, headers) =>
    headers.set("authorization", `Basic ${btoa(`${encodeURIComponent(id)}:${encodeURIComponent(secret.reveal())}`)}`);
}

async function explained<T>(issuer: string, work: () => Promise<T>): Promise<T> {
  try {
    return await work();
  } catch (error) {
    if (error instanceof FailureError) throw error;
    const message = `cannot sign you in at ${issuer}: ${whyFailed(error)}`;
    throw new FailureError({ reason: "denied", retryable: false, message });
  }
}

/** The provider's own description is left out: it comes through the browser, so any link could dictate it. */
function whyFailed(error: unknown): string {
  if (!(error instanceof oauth.AuthorizationResponseError || error instanceof oauth.ResponseBodyError))
    return `${toFailure(error).message}; try again`;
  const code = /^[a-z_]{1,40}$/u.test(error.error) ? error.error : "an error";
  const advice = code === "invalid_client" ? "check access.oidc.audience and signIn.oidc.clientSecret" : "try again";
  return `it answered with ${code}; ${advice}`;
}
