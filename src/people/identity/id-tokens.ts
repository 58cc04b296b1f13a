import { errors, jwtVerify, type JWTVerifyGetKey, type JWTVerifyResult } from "jose";
import { z } from "zod";
import type { Clock } from "../../lib/clock.ts";
import { FailureError } from "../../lib/failure.ts";
import type { Secret } from "../../lib/secret.ts";
import type { ProxyVariables } from "../../lib/wire/proxy.ts";
import type { GroupClaim } from "../access/roster.ts";
import { openIssuer, type IssuerConnection } from "./identity-service.ts";
import {
  isComplete,
  identifyFromClaims,
  refused,
  type Claims,
  type VerifiedToken,
  type WantedClaims,
} from "./claims.ts";
import { ALGORITHMS, createIssuerKeys, UnlistedAlgorithm } from "./issuer-keys.ts";

/** Verifies the ID tokens of one issuer. Throws `FailureError` with the reason `denied` for an invalid token. */
export type IdTokens = { readonly verify: (token: Secret, more?: VerifyOptions) => Promise<VerifiedToken> };

/** Queries the issuer's userinfo endpoint; undefined if it has none. Throws `FailureError`. */
export type ReadUserinfo = () => Promise<Claims | undefined>;

type VerifyOptions = {
  /** The claims that the configured groups name. */
  readonly groups?: readonly GroupClaim[];
  /** Only for a token that came straight from the issuer. It is called if the token lacks a claim. */
  readonly readUserinfo?: ReadUserinfo | undefined;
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

/** The size of an HTTP header. It does not limit the issuer's own response, which may list hundreds of groups. */
const MAX_CHARACTERS = 16_384;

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
    verify: async (token, { groups = [], readUserinfo } = {}) => {
      const text = token.reveal();
      if (readUserinfo === undefined && text.length > MAX_CHARACTERS) throw refused("it is longer than any token");
      const { payload, protectedHeader } = await verifySigned(text, keys, { oidc, now: new Date(clock.now()) });
      const { typ } = protectedHeader;
      if (typ !== undefined && typ.toUpperCase() !== "JWT")
        throw refused(`its type is ${JSON.stringify(typ)}; an ID token is required`);
      const claims = IdTokenClaims.safeParse(payload);
      if (!claims.success)
        throw refused("its sub, azp or email_verified does not have the form that an ID token requires");
      requireOwnClient(claims.data, oidc);
      const wanted = { ...oidc, groups: [...new Set(groups.map(({ name = oidc.groupsClaim }) => name))] };
      if (readUserinfo === undefined || isComplete(claims.data, wanted))
        return identifyFromClaims({ token: claims.data }, wanted);
      return await withUserinfo(claims.data, wanted, readUserinfo);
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
function requireOwnClient(claims: IdTokenClaims, { audience }: OidcSettings): void {
  const several = Array.isArray(claims["aud"]) && claims["aud"].length > 1;
  if ((several || claims.azp !== undefined) && claims.azp !== audience)
    throw refused("it was issued to another client (azp)");
}

const NO_USERINFO = "the provider's userinfo endpoint failed, so groups may be missing; sign in again";

/** If the endpoint fails, a token that identifies the person is enough: they only lack the groups that it would add. */
async function withUserinfo(token: IdTokenClaims, wanted: WantedClaims, read: ReadUserinfo): Promise<VerifiedToken> {
  let userinfo: Claims | undefined;
  try {
    userinfo = await read();
  } catch (failure) {
    if (!(failure instanceof FailureError)) throw failure;
    const person = personOr(failure, token, wanted);
    return { ...person, untold: person.untold?.length === 0 ? [] : [NO_USERINFO] };
  }
  if (userinfo === undefined) return identifyFromClaims({ token }, wanted);
  if (userinfo["sub"] !== token.sub) throw refused("the issuer's userinfo endpoint describes another person (sub)");
  return identifyFromClaims({ token, userinfo }, wanted);
}

function personOr(failure: FailureError, token: IdTokenClaims, wanted: WantedClaims): VerifiedToken {
  try {
    return identifyFromClaims({ token }, wanted);
  } catch {
    throw failure;
  }
}

/** Uses our own messages, so that nothing from the token leaks except the names of claims and of known algorithms. */
export function whyRefused(error: errors.JOSEError, { audience }: { readonly audience: string }): string {
  if (error instanceof errors.JWTExpired)
    return error.claim === "iat" ? "it is too old; get a new one" : "it has expired; get a new one";
  if (error instanceof errors.JWTClaimValidationFailed)
    return error.reason === "missing"
      ? `its claim ${error.claim} is missing`
      : describeClaimError(error.claim, audience);
  if (error instanceof errors.JWSSignatureVerificationFailed) return "its signature is not the issuer's";
  if (error instanceof errors.JWKSNoMatchingKey) return "it is signed with a key that the issuer does not publish";
  if (error instanceof errors.JWKSMultipleMatchingKeys)
    return "it does not say which of the issuer's keys it is signed with (kid)";
  if (error instanceof UnlistedAlgorithm) return error.message;
  if (error instanceof errors.JOSEAlgNotAllowed)
    return `its signature algorithm is not accepted; have the issuer sign with one of ${ALGORITHMS.join(", ")}`;
  return "it is not a signed token (JWT)";
}

function describeClaimError(claim: string, audience: string): string {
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
