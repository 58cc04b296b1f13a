import type { CredentialHistory, Expiry } from "../../audit-log/activity/credentials.ts";
import type { Timestamp } from "../../lib/clock.ts";
import { formatDuration } from "../../lib/duration.ts";
import type { FailingFlow } from "../audit/episode.ts";
import { formatLead, formatTime } from "./format.ts";

/** How the refused credential ended, who issued it, its limits, Vault's last warning, and its last success. */
export function describeCredential({ first, failed }: FailingFlow, now: Timestamp): readonly string[] {
  const { expiry, credential, origin, lacksToken } = first;
  if (lacksToken) return ["The request has no token."];
  const noun = nounOf(credential ?? expiry, origin);
  const end =
    expiry === undefined ? [] : [`${describeExpiry(expiry, noun, credential)} ${formatLead(expiry.at, failed.from)}.`];
  if (credential === undefined) return end;
  if (credential.kind === "login-field")
    return [`It sends the same secret that Vault has accepted from ${formatTime(credential.firstAt, now)} until then.`];
  // A client that logs in, or fetches a lease, gets the credential from Vault itself.
  const issuer = /\/login(?:\/|$)/u.test(origin) || credential.kind === "lease" ? "" : credential.issuedBy;
  const { issuedAt, ttlMs } = credential;
  const life = ttlMs ? ` for ${formatDuration(ttlMs)}` : "";
  const issue = `${issuer ? `\`${issuer}\`` : "Vault"} issued ${end.length === 0 ? `its ${noun}` : "it"}`;
  return [
    ...end,
    ...(issuedAt ? [`${issue} at ${formatTime(issuedAt, now)}${life}.`] : []),
    ...describeUse(credential, now),
  ];
}

function describeUse(
  { issuedAt = 0, issuedBy, renewedAt, usedAt, warning }: CredentialHistory,
  now: Timestamp,
): readonly string[] {
  if (renewedAt !== undefined)
    return [
      `It was last renewed at ${formatTime(renewedAt, now)}${warning ? `, and Vault warned: \`${warning}\`` : ""}.`,
    ];
  return [
    ...(warning ? [`Vault warned at its issue: \`${warning}\`.`] : []),
    ...(usedAt > issuedAt || issuedBy === undefined ? [`It last worked at ${formatTime(usedAt, now)}.`] : []),
  ];
}

function nounOf(credential: Pick<CredentialHistory, "kind" | "isWrapping"> | undefined, origin: string): string {
  if (credential?.kind === "lease") return `lease${origin && ` of \`${origin}\``}`;
  if (credential?.kind === "secret-id") return "secret ID";
  return credential?.isWrapping ? "wrapping token" : "token";
}

function describeExpiry(
  { kind, how, by, isInherited }: Expiry,
  noun: string,
  credential: CredentialHistory | undefined,
): string {
  const ended = {
    expired: credential?.isCapped && !isInherited ? "expired at its maximum lifetime" : "expired",
    "used-up": credential?.isWrapping ? "was already unwrapped" : "had its last use",
    revoked: `was revoked${by && ` by \`${by}\``}`,
  }[how];
  if (!isInherited) return `Its ${noun} ${ended}`;
  return kind === "lease"
    ? `Its ${noun} ended with the token that had fetched it, which ${ended}`
    : `The parent of its token ${ended}`;
}
