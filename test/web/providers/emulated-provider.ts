import { once } from "node:events";
import { createServer, type IncomingMessage, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { jest } from "@jest/globals";
import { exportJWK, generateKeyPair } from "jose";
import { Provider } from "oidc-provider";
import { CLIENT_SECRET } from "../sign-in-fixture.ts";
import { CLIENT_ID } from "./recipes.ts";

/** What a vendor knows and says of bob. A claim is sent only with the scope that `scopes` gives it. */
export type Vendor = {
  readonly scopes: Readonly<Record<string, readonly string[]>>;
  readonly idToken: object;
  readonly userinfo: object;
  /** Its response to a scope that it does not know. */
  readonly unknownScope: Refusal;
  readonly refusal?: Refusal;
  /** Responses that override the real endpoints. */
  readonly endpoints?: Readonly<Record<string, readonly [status: number, body: object]>>;
};

type Refusal = { readonly error: string; readonly error_description: string };

const EMAIL = ["email", "email_verified"];
const VERIFIED = { email: "bob@example.com", email_verified: true };
const INVALID_SCOPE = { error: "invalid_scope", error_description: "One or more scopes are not configured." };

/** It never sends `email_verified`, and roles and groups do not depend on a scope. */
export const ENTRA_ID: Vendor = {
  scopes: { openid: ["sub", "roles", "groups", "xms_edov"], profile: ["oid", "preferred_username"], email: ["email"] },
  idToken: {
    oid: "5f1c0d52-7a0e-4b8e-9d34-1c2b3a4d5e6f",
    preferred_username: "Bob@Example.com",
    email: "Bob@Example.com",
    roles: ["vault-approver"],
  },
  userinfo: { email: "Bob@Example.com" },
  unknownScope: {
    error: "invalid_client",
    error_description: "AADSTS650053: The scope does not exist.\r\nTrace ID: 1",
  },
};

/** In the code flow its ID token is thin: the proof of the address and the groups are only at userinfo. */
export const OKTA: Vendor = {
  scopes: { profile: ["preferred_username"], email: EMAIL, groups: ["groups"] },
  idToken: { email: "bob@example.com", preferred_username: "bob@example.com" },
  userinfo: { ...VERIFIED, preferred_username: "bob@example.com", groups: ["Everyone", "vault-approver"] },
  unknownScope: INVALID_SCOPE,
};

export const GOOGLE: Vendor = {
  scopes: { profile: ["name"], email: EMAIL },
  idToken: VERIFIED,
  userinfo: VERIFIED,
  unknownScope: INVALID_SCOPE,
};

/** The letter of OIDC Core 5.4: all claims of a scope are at userinfo. */
export const STANDARD: Vendor = { ...OKTA, idToken: {} };

/** A real OpenID provider that signs bob in at once. A test may change `vendor`, apart from its scopes. */
export async function startEmulatedProvider(vendor: Vendor) {
  const server = createServer().listen(0, "127.0.0.1");
  await once(server, "listening");
  const emulated = {
    vendor,
    issuer: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    paths: [] as string[],
    /** Registers the client. Until then, requests wait. */
    allow: (redirectUri: string) => allowed.resolve(redirectUri),
    [Symbol.asyncDispose]: async () => {
      server.closeAllConnections();
      await server[Symbol.asyncDispose]();
    },
  };
  const allowed = Promise.withResolvers<string>();
  const started = allowed.promise.then(async (redirectUri) => await createProvider(emulated, redirectUri));
  server.on("request", (request, response) => {
    emulated.paths.push(request.url?.split("?")[0] ?? "");
    void started.then(async (provider) => await handleRequest(provider, emulated.vendor, request, response));
  });
  return emulated;
}

async function createProvider(emulated: { readonly issuer: string; readonly vendor: Vendor }, redirectUri: string) {
  const { privateKey } = await generateKeyPair("RS256", { extractable: true });
  // It warns of keeping its state in memory.
  using _quiet = jest.spyOn(console, "warn").mockImplementation(() => {});
  return new Provider(emulated.issuer, {
    clients: [{ client_id: CLIENT_ID, client_secret: CLIENT_SECRET, redirect_uris: [redirectUri] }],
    jwks: { keys: [await exportJWK(privateKey)] },
    cookies: { keys: ["the-key-of-the-provider"] },
    ttl: { AccessToken: 600, Grant: 600, IdToken: 600, Interaction: 600, Session: 600 },
    scopes: ["openid", "profile", "email", "groups"],
    claims: emulated.vendor.scopes,
    conformIdTokenClaims: false,
    features: { devInteractions: { enabled: false } },
    findAccount: (_context: unknown, sub: string) => ({
      accountId: sub,
      claims: (use: string) => ({ sub, ...emulated.vendor[use === "id_token" ? "idToken" : "userinfo"] }),
    }),
  });
}

async function handleRequest(provider: Provider, vendor: Vendor, request: IncomingMessage, response: ServerResponse) {
  const [status, body] = vendor.endpoints?.[request.url ?? ""] ?? [];
  if (status !== undefined)
    response.writeHead(status, { "content-type": "application/json" }).end(JSON.stringify(body));
  else if (request.url?.startsWith("/interaction/") === true) await logIn(provider, vendor, request, response);
  else await provider.callback()(request, response);
}

async function logIn(provider: Provider, vendor: Vendor, request: IncomingMessage, response: ServerResponse) {
  const scope = String((await provider.interactionDetails(request, response)).params["scope"]);
  const isKnown = scope.split(" ").every((each) => each === "openid" || each in vendor.scopes);
  const grant = new provider.Grant({ accountId: "u1", clientId: CLIENT_ID });
  grant.addOIDCScope(scope);
  const granted = { login: { accountId: "u1" }, consent: { grantId: await grant.save() } };
  await provider.interactionFinished(request, response, isKnown ? (vendor.refusal ?? granted) : vendor.unknownScope);
}
