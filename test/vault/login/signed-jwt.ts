import { generateKeyPairSync, sign, type KeyObject } from "node:crypto";

/** SigningKey is a key pair made for one test. */
export type SigningKey = { readonly publicPem: string; readonly privateKey: KeyObject };

/** Makes a key pair. */
export function makeSigningKey(): SigningKey {
  const { publicKey, privateKey } = generateKeyPairSync("rsa", { modulusLength: 2048 });
  return { publicPem: publicKey.export({ type: "spki", format: "pem" }), privateKey };
}

/** Signs claims as a JWT that is valid for an hour. */
export function signJwt({ privateKey }: SigningKey, claims: Readonly<Record<string, unknown>>): string {
  const now = Math.floor(Date.now() / 1000);
  const part = (value: unknown): string => Buffer.from(JSON.stringify(value)).toString("base64url");
  const head = `${part({ alg: "RS256", typ: "JWT" })}.${part({ iat: now, exp: now + 3600, ...claims })}`;
  return `${head}.${sign("sha256", Buffer.from(head), privateKey).toString("base64url")}`;
}
