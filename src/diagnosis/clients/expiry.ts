import { DAY_MS } from "../../vocabulary/alert-thresholds.ts";
import type { Timestamp } from "../../lib/clock.ts";
import { formatDuration } from "../../lib/duration.ts";
import { formatMinute } from "../../lib/iso-time.ts";

/** Something that stops working at a known time, or a secret that is due for rotation then. */
export type Expiry = {
  /** `role`: from then on a PKI role's certificates would outlive their issuer, so Vault refuses them. */
  readonly kind: "issuer" | "role" | "crl" | "token" | "certificate" | "kms-key" | "license" | "secret";
  /** The mount with its slash, or the name of the token, node or key. */
  readonly subject: string;
  /** The issuer, role or secret within the mount; otherwise empty. */
  readonly name: string;
  readonly at: Timestamp;
  /** The longest useful warning period: before it, a routine renewal is still likely. Absent: never warn. */
  readonly noticeMs?: number | undefined;
  /** Appended to the description. */
  readonly note?: string | undefined;
  /** It no longer exists, and `at` is only a guess. */
  readonly isGone?: true;
};

/** `imminent` lasts from a day before to a day after. What has been expired for longer is `soon` again: nobody needs waking. */
export type ExpiryUrgency = "far" | "soon" | "imminent";

export function urgencyOf({ at, noticeMs }: Expiry, now: Timestamp, warningDays: number): ExpiryUrgency {
  if (noticeMs === undefined) return "far";
  if (noticeMs > 0 && now >= at - Math.min(DAY_MS, noticeMs / 4) && now < at + DAY_MS) return "imminent";
  return now >= at - Math.min(warningDays * DAY_MS, noticeMs) ? "soon" : "far";
}

const EXPIRY_LABELS: Readonly<Record<Expiry["kind"], (expiry: Expiry) => string>> = {
  issuer: ({ subject, name }) => `issuer ${name} of ${subject}`,
  role: ({ subject, name }) => `role ${name} of ${subject}`,
  crl: ({ subject, name }) => `CRL of issuer ${name} of ${subject}`,
  token: ({ subject }) => `token ${subject}`,
  certificate: ({ subject }) => `TLS certificate of ${subject}`,
  "kms-key": ({ subject }) => `KMS key ${subject}`,
  license: () => "licence",
  secret: ({ subject, name }) => `secret ${escapeUnprintable(subject + name)}`,
};

/** Whoever writes a secret chooses its name, which must not steer a terminal. */
function escapeUnprintable(text: string): string {
  return text.replaceAll(/[\p{C}\p{Zl}\p{Zp}]/gu, (character) => encodeURIComponent(character.toWellFormed()));
}

export function expiryTitle(expiry: Expiry): string {
  return EXPIRY_LABELS[expiry.kind](expiry);
}

/** Such as "issuer root of pki/ expires on 2027-01-31 12:00 UTC, in 3d". */
export function describeExpiry(expiry: Expiry, now: Timestamp): string {
  const { kind, at, note, isGone } = expiry;
  if (isGone === true) return `${expiryTitle(expiry)} has expired or was revoked`;
  const [future, past] = kind === "role" ? ["stops issuing on", "cannot issue since"] : ["expires on", "expired on"];
  const date = `${formatMinute(at)} UTC`;
  const when = at > now ? `${future} ${date}, in ${formatDuration(at - now)}` : `${past} ${date}`;
  return `${expiryTitle(expiry)} ${when}${note === undefined ? "" : `: ${note}`}`;
}

export const EXPIRY_HELP = {
  issuer:
    "Create or import a new issuer, and make it the default (`vault write {mount}config/issuers default=NAME`). Until then, a shorter `ttl` lets a role issue.",
  crl: "Rebuild it with `vault read {mount}crl/rotate`, and set `auto_rebuild=true` in `{mount}config/crl`.",
  token:
    "Renew it (`vault token renew -accessor ACCESSOR`), or give its application a new one and update `clients.tokens`.",
} as const;

export function expiryHelp({ kind }: Expiry): string {
  return EXPIRY_HELP[kind === "crl" || kind === "token" ? kind : "issuer"];
}
