import * as oauth from "oauth4webapi";
import { FailureError, toFailure } from "../../lib/failure.ts";
import { Secret } from "../../lib/secret.ts";
import type { ProxyVariables } from "../../lib/wire/proxy.ts";
import { isProtectedAddress } from "../access/sources.ts";
import { requestService, openIssuer, type IssuerConnection } from "./identity-service.ts";
import type { Claims } from "./claims.ts";
import type { OidcSettings, ReadUserinfo } from "./id-tokens.ts";
import type { PendingSignIn } from "./sessions.ts";
import { signInFailure, type Attempt } from "./sign-in-failure.ts";

/** The authorization code flow with PKCE. All calls throw `FailureError`. */
export type OidcClient = {
  /** Where to send the browser, and what it must bring back. */
  readonly begin: (next: string) => Promise<{ readonly url: string; readonly pending: PendingSignIn }>;
  /** Exchanges the provider's response for an ID token with the right nonce. The caller MUST verify its signature. */
  readonly finish: (callbackParams: URLSearchParams, pending: PendingSignIn) => Promise<TokenGrant>;
  /** Undefined if the provider has revoked the token. The caller MUST verify the ID token's signature. */
  readonly refresh: (refreshToken: Secret) => Promise<RefreshedGrant | undefined>;
};

export type RefreshedGrant = {
  readonly idToken: Secret | undefined;
  readonly refreshToken: Secret | undefined;
  readonly readUserinfo: ReadUserinfo;
};

type TokenGrant = RefreshedGrant & { readonly idToken: Secret };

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
  const attempt = { issuer: oidc.issuer, scopes };
  const discover = async (): Promise<oauth.AuthorizationServer> => {
    const issuer = new URL(oidc.issuer);
    return await oauth.processDiscoveryResponse(issuer, await oauth.discoveryRequest(issuer, http));
  };
  return {
    begin: async (next) =>
      await explained(attempt, async () => {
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
    finish: async (callbackParams, { state, nonce, verifier }) => {
      const secret = await readClientSecret?.();
      const secrets = [secret, new Secret(callbackParams.get("code") ?? ""), new Secret(verifier)];
      return await explained({ ...attempt, secrets }, async () => {
        const server = await discover();
        const code = oauth.validateAuthResponse(server, client, callbackParams, state);
        const login = clientLogin(server, secret);
        const sent = oauth.authorizationCodeGrantRequest(server, client, login, code, redirectUri, verifier, http);
        const tokens = await oauth.processAuthorizationCodeResponse(server, client, await sent, {
          expectedNonce: nonce,
          requireIdToken: true,
        });
        return { ...toGrant(tokens, server, options), idToken: new Secret(tokens.id_token ?? "") };
      });
    },
    refresh: async (refreshToken) => await refresh(refreshToken, options, discover),
  };
}

async function refresh(
  token: Secret,
  options: OidcClientOptions,
  discover: () => Promise<oauth.AuthorizationServer>,
): Promise<RefreshedGrant | undefined> {
  const { oidc, scopes, readClientSecret } = options;
  const client = { client_id: oidc.audience };
  const secret = await readClientSecret?.();
  try {
    const server = await discover();
    const login = clientLogin(server, secret);
    const sent = await oauth.refreshTokenGrantRequest(server, client, login, token.reveal(), httpOptions(options));
    return toGrant(await oauth.processRefreshTokenResponse(server, client, sent), server, options);
  } catch (error) {
    if (error instanceof oauth.ResponseBodyError && error.error === "invalid_grant") return undefined;
    throw signInFailure(error, { issuer: oidc.issuer, scopes, secrets: [secret, token] });
  }
}

function toGrant(
  tokens: oauth.TokenEndpointResponse,
  server: oauth.AuthorizationServer,
  options: OidcClientOptions,
): RefreshedGrant {
  const [idToken, refreshToken] = [tokens.id_token, tokens.refresh_token].map((text) =>
    text === undefined ? undefined : new Secret(text),
  );
  const client = { client_id: options.oidc.audience };
  const readUserinfo = async () => await userinfoOf(server, client, tokens.access_token, httpOptions(options));
  return { idToken, refreshToken, readUserinfo };
}

/** The caller MUST compare `sub` with that of the verified ID token. */
async function userinfoOf(
  server: oauth.AuthorizationServer,
  client: oauth.Client,
  accessToken: string,
  http: oauth.UserInfoRequestOptions,
): Promise<Claims | undefined> {
  if (server.userinfo_endpoint === undefined) return undefined;
  let status = 200;
  try {
    const callbackParams = await oauth.userInfoRequest(server, client, accessToken, http);
    ({ status } = callbackParams);
    return await oauth.processUserInfoResponse(server, client, oauth.skipSubjectCheck, callbackParams);
  } catch (error) {
    const why = status === 200 ? toFailure(error).message : `it answers HTTP ${status}`;
    const message = `cannot read your claims at the userinfo endpoint of ${server.issuer}: ${why}`;
    throw new FailureError({ reason: "invalid-answer", retryable: true, message });
  }
}

function httpOptions({ oidc, proxies }: OidcClientOptions) {
  const about = { what: `the answer of ${oidc.issuer}`, timeoutMs: 5000, service: openIssuer(oidc, proxies) };
  return {
    // `requestService` allows plain HTTP on loopback only.
    [oauth.allowInsecureRequests]: true,
    [oauth.customFetch]: async (
      url: string,
      sent: oauth.CustomFetchOptions<"GET" | "POST", URLSearchParams | undefined>,
    ) => {
      const { method, headers, body } = sent;
      const callbackParams = await requestService(
        { url, method, headers, ...(body && { body: body.toString() }) },
        about,
      );
      const type = callbackParams.headers["content-type"] ?? "";
      return new Response(callbackParams.text, {
        status: callbackParams.statusCode,
        headers: { "content-type": type },
      });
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

async function explained<T>(attempt: Attempt, work: () => Promise<T>): Promise<T> {
  try {
    return await work();
  } catch (error) {
    throw signInFailure(error, attempt);
  }
}
