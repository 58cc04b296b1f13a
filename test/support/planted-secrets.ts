import { hash } from "node:crypto";

/** Returns pseudo-random bytes that are always the same for a given seed. */
const bytesOf = (seed: string, length: number) => hash("sha512", seed, "buffer").subarray(0, length);

export const shareOf = (seed: number): string => bytesOf(`share ${seed}`, 32 + (seed % 2)).toString("base64");

const wordOf = (seed: number) =>
  `${shareOf(seed)
    .replaceAll(/[^A-Za-z\d]/gu, "")
    .slice(0, 22)}7k`;

/**
 * Generators of secrets: a key share in each form in which Vault logs it, and the other recognisable kinds of secret.
 */
export const SECRET_FORMS: Readonly<Record<string, (seed: number) => string>> = {
  "a share": shareOf,
  "a share in a cleaned path": (seed) =>
    shareOf(seed)
      .replaceAll(/\/+/gu, "/")
      .replaceAll(/^\/|\/$/gu, ""),
  "a URL-encoded share": (seed) => encodeURIComponent(shareOf(seed)),
  "a share in a display name": (seed) => `token-${shareOf(seed).replaceAll(/\W/gu, "-")}`,
  "a share in a policy's name": (seed) => shareOf(seed).toLowerCase(),
  "a share in hex": (seed) => Buffer.from(shareOf(seed), "base64").toString("hex"),
  "a token": (seed) => `hvs.${bytesOf(`token ${seed}`, 60).toString("base64url")}`,
  "a token of OpenBao": (seed) => `s.${wordOf(seed)}`,
  "a generated password": wordOf,
};

const bare = (text: string) => text.toLowerCase().replaceAll(/[%?](?:2[bf]|3d)|[^a-z\d]/gu, "");

/** Returns twelve consecutive characters of the secret if the text contains them, ignoring case and separators. */
export function findLeak(text: string, secret: string): string | undefined {
  const [shown, wanted] = [bare(text), bare(secret.replace(/^token-/u, ""))];
  const length = Math.min(12, wanted.length);
  const pieces = Array.from({ length: wanted.length - length + 1 }, (_, at) => wanted.slice(at, at + length));
  return pieces.find((piece) => shown.includes(piece));
}
