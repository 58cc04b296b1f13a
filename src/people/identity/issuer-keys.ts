import { createLocalJWKSet, errors, type JWTVerifyGetKey } from "jose";
import { z } from "zod";
import type { Clock, Timestamp } from "../../lib/clock.ts";
import { FailureError } from "../../lib/failure.ts";
import { parseUntrusted } from "../../lib/parse-untrusted.ts";
import { isProtectedAddress } from "../access/sources.ts";
import { readJson, type IdentityRequestOptions } from "./identity-service.ts";

type IssuerKeysOptions = Omit<IdentityRequestOptions, "what"> & {
  readonly issuer: string;
  readonly clock: Clock;
};

/**
 * Asymmetric signatures only. NEVER add `none`, or a symmetric one (HS256): the public key would serve as its secret.
 */
export const ALGORITHMS: readonly string[] = [
  ...["RS", "PS", "ES"].flatMap((family) => [`${family}256`, `${family}384`, `${family}512`]),
  "EdDSA",
  "Ed25519",
];

/** The token's algorithm is one of `ALGORITHMS`, but the issuer's discovery document does not list it. */
export class UnlistedAlgorithm extends errors.JOSEAlgNotAllowed {}

type CachedKeys = { readonly find: JWTVerifyGetKey; readonly at: Timestamp };

/** Keys are cached for this long, so a withdrawn key is trusted no longer than this. */
const CACHE_TTL_MS = 600_000;

/** An unknown key makes us reload the keys, but at most this often: a token can name any key. */
const COOL_DOWN_MS = 30_000;

/** Finds the key for a token's header. The cache is reloaded early for an unknown key or algorithm (rotation). */
export function createIssuerKeys(options: IssuerKeysOptions): JWTVerifyGetKey {
  const { clock } = options;
  let cached: CachedKeys | undefined;
  let reading: Promise<CachedKeys> | undefined;
  const read = async (): Promise<CachedKeys> =>
    await (reading ??= readKeys(options)
      .then((found) => (cached = found))
      .finally(() => (reading = undefined)));
  const age = ({ at }: CachedKeys): number => {
    const passed = clock.now() - at;
    // If the clock was set back, the keys count as expired.
    return passed >= 0 ? passed : Number.POSITIVE_INFINITY;
  };
  return async (header, token) => {
    const known = cached !== undefined && age(cached) <= CACHE_TTL_MS ? cached : await read();
    try {
      return await known.find(header, token);
    } catch (error) {
      const isUnknown = error instanceof errors.JWKSNoMatchingKey || error instanceof UnlistedAlgorithm;
      if (!isUnknown || age(known) <= COOL_DOWN_MS) throw error;
      return await (await read()).find(header, token);
    }
  };
}

/** Throws `FailureError` unless the issuer's discovery document and keys can be read now. */
export async function checkIssuer(options: Omit<IssuerKeysOptions, "clock">): Promise<void> {
  await readKeys({ ...options, clock: { now: () => 0 } });
}

const DiscoveryDocument = z.object({
  issuer: z.string(),
  jwks_uri: z.string(),
  id_token_signing_alg_values_supported: z.array(z.string()).min(1).optional().catch(undefined),
});

/** A JWKS; each key is validated when it is used. */
const KeySet = z.object({ keys: z.array(z.looseObject({ kty: z.string() })).max(100) });

async function readKeys({ issuer, clock, ...about }: IssuerKeysOptions): Promise<CachedKeys> {
  const at = clock.now();
  const address = `${issuer.replace(/\/$/u, "")}/.well-known/openid-configuration`;
  const what = `the discovery document of ${issuer}`;
  const document = parseUntrusted(DiscoveryDocument, await readJson(address, { ...about, what }));
  if (!document.success) throw invalid(what, "it does not name issuer and jwks_uri");
  if (document.data.issuer !== issuer)
    throw invalid(
      what,
      `it names the issuer ${document.data.issuer}; if that is yours, set access.oidc.issuer to exactly this`,
    );
  const { jwks_uri: keysAddress, id_token_signing_alg_values_supported: listed = ALGORITHMS } = document.data;
  if (!isProtectedAddress(keysAddress)) throw invalid(what, "its jwks_uri is neither https nor on loopback");
  const keys = parseUntrusted(KeySet, await readJson(keysAddress, { ...about, what: `the keys of ${issuer}` }));
  if (!keys.success) throw invalid(`the keys of ${issuer}`, "it is not a set of at most 100 keys");
  return { find: onlyFor(listed, createLocalJWKSet(keys.data)), at };
}

function onlyFor(listed: readonly string[], find: JWTVerifyGetKey): JWTVerifyGetKey {
  return async (header, token) => {
    if (listed.includes(header.alg)) return await find(header, token);
    throw new UnlistedAlgorithm(
      `it is signed with ${header.alg}, which the issuer's discovery document does not list in id_token_signing_alg_values_supported`,
    );
  };
}

function invalid(what: string, why: string): FailureError {
  return new FailureError({ reason: "invalid-answer", retryable: true, message: `cannot read ${what}: ${why}` });
}
