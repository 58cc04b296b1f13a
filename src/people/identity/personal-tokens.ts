import { createHash, createHmac, randomBytes, timingSafeEqual } from "node:crypto";
import type { Clock, Timestamp } from "../../lib/clock.ts";
import { FailureError } from "../../lib/failure.ts";
import { readPersonalToken, readSecret, type SecretEnvironment } from "../../lib/files/read-secret.ts";
import { formatMinute, parseIsoTime } from "../../lib/iso-time.ts";
import { MIN_PERSONAL_TOKEN_LENGTH, Secret } from "../../lib/secret.ts";
import type { Identity } from "../access/identity.ts";

type SecretSource = Parameters<typeof readSecret>[0];

export type TokenHolder = {
  readonly name: string;
  readonly token?: SecretSource | undefined;
  readonly tokenExpires?: string | undefined;
};

/** The prefix lets `findSecret` recognise a token even in a process that cannot read its file. */
export function newPersonalToken(): Secret {
  return new Secret(`swp_${randomBytes(32).toString("base64url")}`);
}

type HeldToken = { readonly holder: TokenHolder; readonly token: Secret };

/** Tokens are read at each use, so deleting a file revokes its token. */
export async function readPersonalTokens(
  people: readonly TokenHolder[],
  environment: SecretEnvironment,
): Promise<readonly HeldToken[]> {
  const read = await Promise.all(
    people.map(async (holder) => ({ holder, token: await readPersonalToken(holder.token, environment) })),
  );
  return read.flatMap(({ holder, token }) => (token === undefined ? [] : { holder, token }));
}

/**
 * The listed person whose token this is; undefined if it is no one's. Throws `FailureError` if it is too short, has
 * expired, or is shared, because one human would then have two votes.
 */
export function findTokenHolder(token: Secret, held: readonly HeldToken[], clock: Clock): Identity | undefined {
  const [holder, ...others] = holdersOf(token, held);
  if (holder === undefined) return undefined;
  if (others.length > 0) throw tokenRefused("several people have it; give each a token of their own");
  if (token.reveal().length < MIN_PERSONAL_TOKEN_LENGTH)
    throw tokenRefused(
      `it has fewer than ${MIN_PERSONAL_TOKEN_LENGTH} characters; make one with \`echo swp_$(openssl rand -hex 24)\``,
    );
  const expired = describeExpired(holder, clock);
  if (expired !== undefined) throw tokenRefused(`it ${expired}`);
  return { via: "token", sub: holder.name, subject: holder.name, claims: [], expiresAt: tokenExpiry(holder) };
}

function holdersOf(token: Secret, held: readonly HeldToken[]): readonly TokenHolder[] {
  return held.filter((each) => timingSafeEqual(digest(each.token), digest(token))).map(({ holder }) => holder);
}

export function tokenExpiry({ tokenExpires = "" }: TokenHolder): Timestamp | undefined {
  return parseIsoTime(tokenExpires);
}

/** Undefined while the token is valid. */
export function describeExpired(holder: TokenHolder, clock: Clock): string | undefined {
  const expiry = tokenExpiry(holder);
  if (expiry === undefined || clock.now() < expiry) return undefined;
  return `expired at ${formatMinute(expiry)} UTC; ask for a new token and a later tokenExpires`;
}

/**
 * Each holder's accounts, which outlast a change of name: one for where the token is stored, and one for the token.
 * Runs store them, so the second is keyed: without the session key, no guess at a token can be tested against it.
 */
export async function readTokenAccounts(
  people: readonly TokenHolder[],
  sessionKey: SecretSource | undefined,
  environment: SecretEnvironment,
): Promise<ReadonlyMap<string, readonly string[]>> {
  const held = await readPersonalTokens(people, environment);
  if (held.length === 0) return new Map();
  const key = await readSessionKey(sessionKey, environment);
  const accountsOf = ({ holder, token }: HeldToken): readonly string[] => [
    toAccount(createHash("sha256").update(JSON.stringify(holder.token)).digest("hex")),
    ...(key === undefined ? [] : [tokenCredential(token, key)]),
  ];
  // A shared token identifies no one, and must not make two people one.
  const byToken = Map.groupBy(held, ({ token }) => token.reveal());
  const own = [...byToken.values()].filter(({ length }) => length === 1).flat();
  return new Map(own.map((each) => [each.holder.name, accountsOf(each)]));
}

/** Undefined if there is none, or if this process cannot read it. */
export async function readSessionKey(
  source: SecretSource | undefined,
  environment: SecretEnvironment,
): Promise<Secret | undefined> {
  return source && (await readSecret(source, environment).catch(() => undefined));
}

/** The account that stands for the token itself. */
export function tokenCredential(token: Secret, sessionKey: Secret): string {
  return toAccount(keyedDigest(`personal token:${token.reveal()}`, sessionKey));
}

/** Without the session key, no guess at the text can be tested against the digest. */
export function keyedDigest(text: string, sessionKey: Secret): string {
  return createHmac("sha256", sessionKey.reveal()).update(text).digest("hex");
}

function toAccount(hash: string): string {
  return `token:${hash.slice(0, 16)}`;
}

/** Undefined while the holder still has the token of this credential. `accounts` come from `readTokenAccounts`. */
export function whyTokenEnded(
  credential: string,
  holder: TokenHolder | undefined,
  accounts: ReadonlyMap<string, readonly string[]>,
  clock: Clock,
): string | undefined {
  if (holder === undefined || accounts.get(holder.name)?.includes(credential) !== true)
    return "the personal token was replaced or removed";
  const expired = describeExpired(holder, clock);
  return expired && `the personal token ${expired}`;
}

export function tokenRefused(why: string): FailureError {
  return new FailureError({ reason: "denied", retryable: false, message: `cannot accept the personal token: ${why}` });
}

function digest(token: Secret): Buffer {
  return createHash("sha256").update(token.reveal()).digest();
}
