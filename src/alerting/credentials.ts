import { createHash, timingSafeEqual } from "node:crypto";
import type { Request } from "express";
import type { Secret } from "../lib/secret.ts";

/** Called for each request, so that a changed file takes effect at once. */
type ReadSecret = () => Secret | Promise<Secret>;

/** The credentials that the webhook requires: the certificate if one is set, and the token or the login if one is set. */
export type Credentials = {
  readonly token?: ReadSecret | undefined;
  readonly basicAuth?: { readonly username: string; readonly password: ReadSecret } | undefined;
  /** Says what is wrong with the client certificate of a connection; undefined if it is Alertmanager's. */
  readonly certificate?: ((socket: Request["socket"]) => string | undefined) | undefined;
};

/** Why a sender is refused, without anything that it sent; undefined if it is Alertmanager. */
export async function refusalOf(request: Request, credentials: Credentials): Promise<string | undefined> {
  const { token, basicAuth, certificate } = credentials;
  const ofCertificate = certificate?.(request.socket);
  if (ofCertificate !== undefined) return ofCertificate;
  if (certificate !== undefined && token === undefined && basicAuth === undefined) return undefined;
  const header = request.get("authorization");
  if (await hasValidSecret(header ?? "", credentials)) return undefined;
  const ways = configuredSchemes(credentials);
  const cures = ways.map(({ theirs, ours }) =>
    header === undefined
      ? `set http_config.${theirs} in Alertmanager`
      : `Alertmanager's http_config.${theirs} must hold the same secret as alertmanager.${ours}`,
  );
  return `${ways.map(({ name }) => name).join(" or ")} is missing or wrong; ${cures.join(", or ")}`;
}

/** The values of `WWW-Authenticate` for a refusal. */
export function challengesOf(credentials: Credentials): string[] {
  return configuredSchemes(credentials).map(({ challenge }) => challenge);
}

const AUTH_SCHEMES = [
  { ours: "token", theirs: "authorization", name: "the bearer token", challenge: "Bearer" },
  { ours: "basicAuth", theirs: "basic_auth", name: "the login", challenge: 'Basic realm="sealwatch webhook"' },
] as const;

function configuredSchemes(credentials: Credentials): readonly (typeof AUTH_SCHEMES)[number][] {
  return AUTH_SCHEMES.filter(({ ours }) => credentials[ours] !== undefined);
}

/** Reads only the secret of the scheme that was sent. An empty secret admits no one. */
export async function hasValidSecret(header: string, { token, basicAuth }: Credentials): Promise<boolean> {
  const { scheme = "", given = "" } = /^(?<scheme>\w+) +(?<given>\S+) *$/u.exec(header)?.groups ?? {};
  if (scheme.toLowerCase() === "bearer" && token !== undefined) return isSame(given, (await token()).reveal());
  if (scheme.toLowerCase() !== "basic" || basicAuth === undefined) return false;
  const password = (await basicAuth.password()).reveal();
  return isSame(Buffer.from(given, "base64").toString(), `${basicAuth.username}:${password}`) && password !== "";
}

/** Compares in constant time, for which `timingSafeEqual` needs inputs of equal length. */
function isSame(given: string, expected: string): boolean {
  const digest = (text: string): Buffer => createHash("sha256").update(text).digest();
  return timingSafeEqual(digest(given), digest(expected));
}
