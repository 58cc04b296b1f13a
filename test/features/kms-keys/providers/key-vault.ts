/* NOT RECORDED: this responds in the shape of Key Vault's REST reference, and has never met the real one. */
import type { IncomingMessage, ServerResponse } from "node:http";
import { text } from "node:stream/consumers";

export const TENANT = "11111111-1111-1111-1111-111111111111";
export const TOKEN = "canary-access-token";
export const VAULT_HOST = "acme.vault.example";
export const CREATED = Date.UTC(2026, 9, 1);
export const PURGED = Date.UTC(2027, 2, 1);

export type FakeResponse = readonly [status: number, body: object];

/** The vault's responses about the key `unseal`. */
export type KeyVault = {
  readonly key: FakeResponse;
  readonly deleted?: FakeResponse;
  readonly policy?: FakeResponse;
  readonly use?: FakeResponse;
};

const KID = `https://${VAULT_HOST}/keys/unseal/${"a".repeat(32)}`;

/** Repeats the token, as a proxy might. */
export function refusal(status: number, code: string, inner?: string): FakeResponse {
  return [status, { error: { code, message: `Bearer ${TOKEN}`, ...(inner && { innererror: { code: inner } }) } }];
}

export function bundle(attributes: object = {}, more: object = {}): FakeResponse {
  const key = { kid: KID, kty: "RSA", key_ops: ["wrapKey", "unwrapKey"], n: "AQAB", e: "AQAB" };
  return [200, { key, attributes: { enabled: true, created: CREATED / 1000, ...attributes }, ...more }];
}

export const SOFT_DELETED = bundle(
  {},
  { recoveryId: `https://${VAULT_HOST}/deletedkeys/unseal`, scheduledPurgeDate: PURGED / 1000 },
);

export async function handleAsKeyVault(vault: KeyVault, request: IncomingMessage, response: ServerResponse) {
  if (request.headers.authorization !== `Bearer ${TOKEN}`) {
    const challenge = `Bearer authorization="https://login.example/${TENANT}", resource="https://vault.example"`;
    response.writeHead(401, { "www-authenticate": challenge }).end();
    return;
  }
  const { value = "" } = JSON.parse((await text(request)) || "{}") as { value?: string };
  const path = new URL(request.url ?? "", KID).pathname.replace(/\/+(?:a{32}\/?)?(?=$|wrap|unwrap)/u, "/");
  const notFound = refusal(404, "KeyNotFound");
  const responses: Readonly<Record<string, FakeResponse | undefined>> = {
    "GET /keys/unseal/": vault.key,
    "GET /deletedkeys/unseal": vault.deleted ?? notFound,
    "GET /keys/unseal/rotationpolicy": vault.policy,
    "POST /keys/unseal/wrapkey": vault.use ?? [200, { kid: KID, value: `AAAA${value}` }],
    "POST /keys/unseal/unwrapkey": [200, { kid: KID, value: value.slice(4) }],
  };
  const [status, body] = responses[`${request.method} ${path}`] ?? refusal(400, "BadParameter");
  response.writeHead(status, { "content-type": "application/json; charset=utf-8" }).end(JSON.stringify(body));
}

export const GCP_KEY = "projects/acme/locations/global/keyRings/vault/cryptoKeys/unseal";

/** Both clouds' login services and Cloud KMS; the rest is Key Vault's. */
export async function handleAsClouds(request: IncomingMessage, response: ServerResponse): Promise<void> {
  const { url = "", headers } = request;
  const say = (status: number, body: object): void =>
    void response.writeHead(status, { "content-type": "application/json" }).end(JSON.stringify(body));
  const token = { access_token: TOKEN, expires_in: 3600, token_type: "Bearer" };
  const entra = `https://${headers.host}/${TENANT}`;
  if (url === "/google/token") return say(200, token);
  if (url === "/google/away") return say(503, {});
  if (url === `/v1/${GCP_KEY}` && headers.authorization === `Bearer ${TOKEN}`)
    return say(200, { name: GCP_KEY, primary: { name: `${GCP_KEY}/cryptoKeyVersions/1`, state: "ENABLED" } });
  if (url.endsWith("/openid-configuration")) {
    const endpoints = { token_endpoint: `${entra}/token`, authorization_endpoint: `${entra}/authorize` };
    return say(200, { ...endpoints, issuer: `${entra}/v2.0`, jwks_uri: `${entra}/keys` });
  }
  if (!url.startsWith(`/${TENANT}/token`)) return await handleAsKeyVault({ key: bundle() }, request, response);
  const form = new URLSearchParams(await text(request));
  if (form.get("client_secret") === "canary-right" && form.get("scope")?.includes("https://vault.example/.default"))
    return say(200, token);
  return say(401, { error: "invalid_client", error_description: `AADSTS7000215: ${form.get("client_secret")}` });
}
