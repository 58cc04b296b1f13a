import { createHash, randomBytes, timingSafeEqual } from "node:crypto";
import { FailureError } from "../../lib/failure.ts";
import { readToken, type SecretEnvironment } from "../../lib/files/read-secret.ts";
import { Secret } from "../../lib/secret.ts";
import type { Identity } from "../access/identity.ts";

type Holder = { readonly name: string; readonly token?: Parameters<typeof readToken>[0] | undefined };

/** A shorter token could be guessed, so it identifies no one. */
const SHORTEST = 32;

/** The prefix lets `findSecret` recognise a token that is pasted into a note or a message. */
export function newPersonalToken(): Secret {
  return new Secret(`swp_${randomBytes(32).toString("base64url")}`);
}

/**
 * The listed person whose token this is. Tokens are read at each use, so deleting a file revokes its token. Undefined if
 * it is no one's; throws `FailureError` if it is too short or is shared, because one human would then have two votes.
 */
export async function findTokenHolder(
  token: Secret,
  people: readonly Holder[],
  environment: SecretEnvironment,
): Promise<Identity | undefined> {
  const matches = await Promise.all(
    people.map(async ({ name, token: source }) => {
      const own = source && (await readToken(source, environment).catch(() => undefined));
      return own !== undefined && timingSafeEqual(digest(own), digest(token)) ? [name] : [];
    }),
  );
  const [name, ...others] = matches.flat();
  if (name === undefined) return undefined;
  if (others.length > 0) throw tokenRefused("several people have it; give each a token of their own");
  if (token.reveal().length < SHORTEST)
    throw tokenRefused(`it has fewer than ${SHORTEST} characters; make one with \`openssl rand -hex 24\``);
  return { via: "token", sub: name, subject: name, claims: [] };
}

export function tokenRefused(why: string): FailureError {
  return new FailureError({ reason: "denied", retryable: false, message: `cannot accept the personal token: ${why}` });
}

function digest(token: Secret): Buffer {
  return createHash("sha256").update(token.reveal()).digest();
}
