import { errors, jwtVerify, type JWTVerifyGetKey, type JWTVerifyResult } from "jose";
import { z } from "zod";
import type { Clock } from "../../lib/clock.ts";
import { FailureError } from "../../lib/failure.ts";
import type { Secret } from "../../lib/secret.ts";
import type { ProxyVariables } from "../../lib/wire/proxy.ts";
import type { GroupClaim } from "../access/roster.ts";
import { openIssuer, type IssuerConnection } from "./ask-service.ts";
import { ALGORITHMS, createIssuerKeys, UnlistedAlgorithm } from "./issuer-keys.ts";

/** Verifies the ID tokens of one issuer. Throws `FailureError` with the reason `denied` for an invalid token. */
export type IdTokens = { readonly verify: (token: Secret) => Promise<VerifiedToken> };

export type VerifiedToken = {
  /** The claim `sub`, which the issuer never reassigns to another person. */
  readonly sub: string;
  /** The value of `subjectClaim`, by which listed people are found. E-mail addresses are in lower case. */
  readonly subject: string;
  /** The e-mail address and user names in the token, verified or not, as accounts. */
  readonly aliases?: readonly string[];
  readonly hasClaim: (claim: GroupClaim) => boolean;
};

/** The section `access.oidc` of the configuration. `maxAge` is in milliseconds. */
export type OidcSettings = IssuerConnection & {
  readonly issuer: string;
  readonly audience: string;
  readonly subjectClaim: string;
  readonly groupsClaim: string;
  readonly maxAge: number;
};

export type IdTokensOptions = {
  readonly oidc: OidcSettings;
  readonly clock: Clock;
  readonly proxies?: ProxyVariables;
  /** For each request to the issuer; default: 5,000. */
  readonly timeoutMs?: number;
};

const SKEW_SECONDS = 30;

/** Tokens are limited to the size of an HTTP header; real ones are shorter. */
const MOST_CHARACTERS = 16_384;

/** The claims that we rely on; all others are kept as they are. */
export const IdTokenClaims = z.looseObject({
  sub: z.string().min(1).max(255),
  azp: z.string().optional(),
  email_verified: z.unknown().optional(),
});

export type IdTokenClaims = z.infer<typeof IdTokenClaims>;

/** The issuer is not contacted until the first token is verified. */
export function createIdTokens({ oidc, clock, proxies, timeoutMs = 5000 }: IdTokensOptions): IdTokens {
  const keys = createIssuerKeys({ issuer: oidc.issuer, service: openIssuer(oidc, proxies), clock, timeoutMs });
  return {
    verify: async (token) => {
      const text = token.reveal();
      if (text.length > MOST_CHARACTERS) throw refused("it is longer than any token");
      const { payload, protectedHeader } = await verifySigned(text, keys, { oidc, now: new Date(clock.now()) });
      const { typ } = protectedHeader;
      if (typ !== undefined && typ.toUpperCase() !== "JWT")
        throw refused(`its type is ${JSON.stringify(typ)}; an ID token is required`);
      const claims = IdTokenClaims.safeParse(payload);
      if (!claims.success)
        throw refused("its sub, azp or email_verified does not have the form that an ID token requires");
      return factsOf(claims.data, oidc);
    },
  };
}

type Moment = { readonly oidc: OidcSettings; readonly now: Date };

async function verifySigned(text: string, keys: JWTVerifyGetKey, { oidc, now }: Moment): Promise<JWTVerifyResult> {
  try {
    return await jwtVerify(text, keys, {
      algorithms: [...ALGORITHMS],
      issuer: oidc.issuer,
      audience: oidc.audience,
      requiredClaims: ["exp", "iat", "sub"],
      maxTokenAge: oidc.maxAge / 1000,
      clockTolerance: SKEW_SECONDS,
      currentDate: now,
    });
  } catch (error) {
    if (error instanceof FailureError) throw error;
    if (error instanceof errors.JOSEError) throw refused(whyRefused(error, oidc), error);
    throw refused("the key that the issuer publishes for it cannot be used", error);
  }
}

/** A token with several audiences, or one that was issued to another client, names its client in `azp`. */
function factsOf(claims: IdTokenClaims, { audience, subjectClaim, groupsClaim }: OidcSettings): VerifiedToken {
  const several = Array.isArray(claims["aud"]) && claims["aud"].length > 1;
  if ((several || claims.azp !== undefined) && claims.azp !== audience)
    throw refused("it was issued to another client (azp)");
  const subject = textClaim(claims, subjectClaim);
  if (subject === undefined || !/^\P{C}+$/u.test(subject)) throw refused(`its claim ${subjectClaim} is not a string`);
  const isEmail = subjectClaim === "email";
  if (isEmail && claims.email_verified !== true)
    throw refused("the issuer does not say that the e-mail address was verified (email_verified)");
  return {
    sub: claims.sub,
    subject: isEmail ? subject.toLowerCase() : subject,
    aliases: aliasesIn(claims),
    hasClaim: ({ name = groupsClaim, value }) => hasClaim(claims, name, value),
  };
}

const ALIAS_KINDS = { email: "email", preferred_username: "user", upn: "user", username: "user" };

/** The limit keeps a session within the size of a cookie. */
function aliasesIn(claims: Claims): readonly string[] {
  const aliases = Object.entries(ALIAS_KINDS).flatMap(([claim, kind]) => {
    const value = textClaim(claims, claim) ?? "";
    return /^\P{C}{1,255}$/u.test(value) ? `${kind}:${value}` : [];
  });
  return [...new Set(aliases)];
}

function refused(why: string, cause?: unknown): FailureError {
  const message = `cannot tell who you are by the ID token: ${why}`;
  return new FailureError({ reason: "denied", retryable: false, message }, { cause });
}

/** In our own words, so that nothing from the token leaks except the names of claims and of known algorithms. */
export function whyRefused(error: errors.JOSEError, { audience }: { readonly audience: string }): string {
  if (error instanceof errors.JWTExpired)
    return error.claim === "iat" ? "it is too old; get a new one" : "it has expired; get a new one";
  if (error instanceof errors.JWTClaimValidationFailed)
    return error.reason === "missing" ? `its claim ${error.claim} is missing` : claimWords(error.claim, audience);
  if (error instanceof errors.JWSSignatureVerificationFailed) return "its signature is not the issuer's";
  if (error instanceof errors.JWKSNoMatchingKey) return "it is signed with a key that the issuer does not publish";
  if (error instanceof errors.JWKSMultipleMatchingKeys)
    return "it does not say which of the issuer's keys it is signed with (kid)";
  if (error instanceof UnlistedAlgorithm) return error.message;
  if (error instanceof errors.JOSEAlgNotAllowed)
    return `its signature algorithm is not accepted; have the issuer sign with one of ${ALGORITHMS.join(", ")}`;
  return "it is not a signed token (JWT)";
}

function claimWords(claim: string, audience: string): string {
  switch (claim) {
    case "iat":
      return "it was issued in the future; compare the clocks";
    case "nbf":
      return "it is not valid yet; compare the clocks";
    case "iss":
      return "it is from another issuer";
    case "aud":
      return `it was not issued for ${audience}`;
    default:
      return `its claim ${claim} does not have the form that an ID token requires`;
  }
}

export type Claims = { readonly [name: string]: unknown };

/** If no claim has this name, it is read as a path with dots (`realm_access.roles`). */
export function claimAt(claims: Claims, name: string): unknown {
  if (Object.hasOwn(claims, name)) return claims[name];
  let found: unknown = claims;
  for (const part of name.split(".")) {
    if (typeof found !== "object" || found === null || !Object.hasOwn(found, part)) return undefined;
    found = (found as Claims)[part];
  }
  return found;
}

export function textClaim(claims: Claims, name: string): string | undefined {
  const value = claimAt(claims, name);
  return typeof value === "string" && value !== "" ? value : undefined;
}

/** Matches a string, or a list that contains it. Numbers and booleans never match. */
export function hasClaim(claims: Claims, name: string, wanted: string): boolean {
  const value = claimAt(claims, name);
  return value === wanted || (Array.isArray(value) && value.includes(wanted));
}
