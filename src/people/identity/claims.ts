import { FailureError } from "../../lib/failure.ts";
import type { GroupClaim } from "../access/roster.ts";

export type Claims = { readonly [name: string]: unknown };

/** An issuer's claims about a person: from the ID token and, if it was queried, the userinfo endpoint. */
export type IssuerClaims = { readonly token: Claims & { readonly sub: string }; readonly userinfo?: Claims };

/** The claims that the configuration reads. `groups` are the names of those that groups depend on. */
export type WantedClaims = {
  readonly subjectClaim: string;
  readonly groupsClaim: string;
  readonly groups: readonly string[];
};

export type VerifiedToken = {
  /** The claim `sub`, which the issuer never reassigns to another person. */
  readonly sub: string;
  /** The value of `subjectClaim`, by which listed people are found. E-mail addresses are in lower case. */
  readonly subject: string;
  /** The e-mail address and user names in the token, verified or not, as accounts. */
  readonly aliases?: readonly string[];
  readonly hasClaim: (claim: GroupClaim) => boolean;
  /** The names of the claims about the person, for display. */
  readonly received?: string;
  /** Clauses that say why the person may lack a group. */
  readonly untold?: readonly string[];
};

/** False if the userinfo endpoint may know something that the configuration needs and the token lacks. */
export function isComplete(token: IssuerClaims["token"], { subjectClaim, groups }: WantedClaims): boolean {
  const has = (name: string): boolean => claimAt(token, name) !== undefined;
  const isDecided = subjectClaim !== "email" || isEmailVerified(token) !== undefined;
  const hasGroups = groups.every((name) => has(name) || isLeftOut(token, name));
  return has(subjectClaim) && isDecided && hasGroups && aliasesIn({ token }).length > 0;
}

/** Throws `FailureError` if the claims do not identify a person. */
export function identifyFromClaims(
  issuerClaims: IssuerClaims,
  { subjectClaim, groupsClaim, groups }: WantedClaims,
): VerifiedToken {
  const subject = valueOf(issuerClaims, subjectClaim);
  const received = namesIn(issuerClaims);
  if (subject === undefined)
    throw refused(
      `the issuer sent no claim ${subjectClaim}, only ${received}; add the scope that has it to signIn.oidc.scopes, or change access.oidc.subjectClaim`,
    );
  if (typeof subject !== "string" || !/^\P{C}+$/u.test(subject))
    throw refused(`its claim ${subjectClaim} is not a string`);
  const isEmail = subjectClaim === "email";
  if (isEmail) requireVerified(issuerClaims, subject);
  return {
    sub: issuerClaims.token.sub,
    subject: isEmail ? subject.toLowerCase() : subject,
    aliases: aliasesIn(issuerClaims),
    hasClaim: ({ name = groupsClaim, value }) => holds(valueOf(issuerClaims, name), value),
    received,
    untold: whyNoGroups(issuerClaims, groups),
  };
}

export function refused(why: string, cause?: unknown): FailureError {
  const message = `cannot tell who you are by the ID token: ${why}`;
  return new FailureError({ reason: "denied", retryable: false, message }, { cause });
}

/** SAFETY: a verification claim counts only for the address from the same source, and a "no" from either source wins. */
function requireVerified({ token, userinfo = {} }: IssuerClaims, address: string): void {
  const proofs = [token, userinfo]
    .filter(({ email }) => typeof email === "string" && email.toLowerCase() === address.toLowerCase())
    .map(isEmailVerified);
  const isDenied = proofs.includes(false) || isEmailVerified(token) === false;
  if (!isDenied && proofs.includes(true)) return;
  const advice = isDenied
    ? "have it verified at the provider, then sign in again"
    : "have it send that claim (at Entra ID: xms_edov), or set access.oidc.subjectClaim to sub (at Entra ID: oid)";
  throw refused(`the issuer does not say that the e-mail address was verified (email_verified); ${advice}`);
}

/** Entra ID has no `email_verified`. Its `xms_edov` says that the owner of the address's domain was verified. */
function isEmailVerified(claims: Claims): boolean | undefined {
  const proof = claims["email_verified"] ?? claims["xms_edov"];
  return typeof proof === "boolean" ? proof : undefined;
}

function whyNoGroups(issuerClaims: IssuerClaims, groups: readonly string[]): readonly string[] {
  const missing = groups.filter((name) => valueOf(issuerClaims, name) === undefined);
  if (missing.some((name) => isLeftOut(issuerClaims.token, name)))
    return [
      "the provider left out the groups because there are too many (Entra ID: over 200); have it send only those assigned to this application, or use app roles",
    ];
  return missing.length === 0 ? [] : [`the provider sent no claim ${missing.join(" or ")}, so that grants no group`];
}

/** Group overage: in place of the claim, the token points to another API, which sealwatch does not call. */
function isLeftOut(token: Claims, name: string): boolean {
  return claimAt(token, `_claim_names.${name}`) !== undefined || (name === "groups" && "hasgroups" in token);
}

const ALIAS_KINDS = { email: "email", preferred_username: "user", upn: "user", username: "user" };

/** The limit keeps a session within the size of a cookie. */
function aliasesIn(issuerClaims: IssuerClaims): readonly string[] {
  const aliases = Object.entries(ALIAS_KINDS).flatMap(([claim, kind]) => {
    const value = valueOf(issuerClaims, claim);
    return typeof value === "string" && /^\P{C}{1,255}$/u.test(value) ? `${kind}:${value}` : [];
  });
  return [...new Set(aliases)];
}

const ABOUT_THE_TOKEN = /^(?:iss|aud|azp|exp|iat|nbf|jti|nonce|sid|typ|ver|acr|amr|auth_time|\w+_hash|aio|rh|uti)$/u;

/** Keeps a session within the size of a cookie. */
const MAX_NAME_CHARACTERS = 240;

function namesIn({ token, userinfo }: IssuerClaims): string {
  const names = Object.keys({ ...token, ...userinfo }).filter(
    (name) => /^[!-~]+$/u.test(name) && !ABOUT_THE_TOKEN.test(name),
  );
  const list = names.toSorted().join(", ");
  return list.length > MAX_NAME_CHARACTERS ? `${list.slice(0, MAX_NAME_CHARACTERS)}…` : list;
}

/** The token wins, because it is signed. */
function valueOf({ token, userinfo = {} }: IssuerClaims, name: string): unknown {
  return claimAt(token, name) ?? claimAt(userinfo, name);
}

/** If no claim has this name, it is read as a path with dots (`realm_access.roles`). A `null` is no claim. */
function claimAt(claims: Claims, name: string): unknown {
  if (Object.hasOwn(claims, name)) return claims[name] ?? undefined;
  let found: unknown = claims;
  for (const part of name.split(".")) {
    if (typeof found !== "object" || found === null || !Object.hasOwn(found, part)) return undefined;
    found = (found as Claims)[part];
  }
  return found ?? undefined;
}

/** Matches a string, or a list that contains it. Numbers and booleans never match. */
function holds(value: unknown, wanted: string): boolean {
  return value === wanted || (Array.isArray(value) && value.includes(wanted));
}
