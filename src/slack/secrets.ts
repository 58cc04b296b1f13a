import { findPersonalTokens, LABELLED_FORMS } from "../lib/secret.ts";

/**
 * A pattern for a secret in a chat message. People paste logs, digests and ids all night, and false alarms cost their
 * trust. So these are stricter than those of `redact`, where a false match costs nothing. `redact` finds everything
 * that is found here.
 */
type SecretPattern = {
  readonly kind: string;
  readonly form: RegExp;
  /** Filters out false alarms, by the match and the line around it. */
  readonly counts: (match: string, line: string) => boolean;
};

const SECRET_PATTERNS: readonly SecretPattern[] = [
  { kind: "private key", form: /-----BEGIN [A-Z ]*PRIVATE KEY-----[\s\S]{40,}/gu, counts: () => true },
  { kind: "Vault token", form: /\bhv[sbr]\.[\w-]{20,}/gu, counts: isMixed },
  // Tokens of Vault before 1.10 and of OpenBao. Only their digits distinguish them from code such as `s.someLongName`.
  { kind: "Vault token", form: /\b[sbr]\.[A-Za-z0-9]{24,}/gu, counts: isRandom },
  { kind: "Slack token", form: /\bx(?:ox[a-eoprs]|app)-[\w-]{8,}/gu, counts: (match) => /\d/u.test(match) },
  { kind: "sealwatch token", form: /\bswp_[\w-]{43}/gu, counts: () => true },
  { kind: "Slack hook", form: /\bhooks\.slack\.com\/[a-z]+\/[\w/-]{20,}/gu, counts: () => true },
  { kind: "JWT", form: /\beyJ(?<!\beyJ[\w-]*?eyJ)[\w-]{8,}\.eyJ[\w-]{8,}\.[\w-]+/gu, counts: () => true },
  // 33 bytes: one of several key shares. No digest has that length.
  { kind: "key share", form: /(?<![\w+/-])[A-Za-z0-9+/]{44}(?![\w+/=-])/gu, counts: isRandom },
  { kind: "key share", form: /(?<![\w+/-])(?<!sha256:)[0-9a-f]{66}(?![\w+/=-])/giu, counts: () => true },
  // 32 bytes: a cluster's only key share, but also every SHA-256.
  {
    kind: "key share",
    form: /(?<![\w+/-])[A-Za-z0-9+/]{43}=(?!=)/gu,
    counts: (match, line) => isRandom(match) && isAboutKeys(match, line),
  },
  { kind: "key share", form: /(?<![\w+/-])(?<!sha256:)[0-9a-f]{64}(?![\w+/=-])/giu, counts: isAboutKeys },
  ...LABELLED_FORMS.map(({ name, form }) => ({ kind: name, form, counts: () => true })),
];

/** The kind of the first secret in a message, never the secret itself. What was there before an edit is skipped. */
export function findPastedSecret(text: string, before = ""): string | undefined {
  if (findPersonalTokens(text).some((token) => !before.includes(token))) return "sealwatch token";
  return SECRET_PATTERNS.find(({ form, counts }) =>
    [...text.matchAll(form)].some(
      ({ 0: match, index }) => !before.includes(match) && counts(match, lineAt(text, index)),
    ),
  )?.kind;
}

/** Placeholders use only one class of characters: `hvs.XXXX…`, `hvs.your-token-goes-here`. */
function isMixed(match: string): boolean {
  const value = match.slice(match.indexOf(".") + 1);
  return [/[a-z]/u, /[A-Z]/u, /\d/u].filter((kind) => kind.test(value)).length >= 2;
}

/** Identifiers and paths lack a digit or a capital. The price: 1 in 70 random texts of 24 characters has no digit. */
function isRandom(match: string): boolean {
  const value = match.slice(match.indexOf(".") + 1);
  return [/[a-z]/u, /[A-Z]/u, /\d/u].every((kind) => kind.test(value));
}

const KEY_MENTION = /\b(?:unseal|recovery|rekey|shares?|shards?|keys?|root)\b/iu;
/** Punctuation around a list item, a quotation or a line of JSON. */
const DECORATION = /[\s"'`*_,;•<>\-[\]{}()]|^\d+[.):]|&(?:gt|lt|amp);/gu;

/** True if the line mentions keys, or contains nothing but the match. */
function isAboutKeys(match: string, line: string): boolean {
  const rest = line.replace(match, "");
  return KEY_MENTION.test(rest) || rest.replaceAll(DECORATION, "") === "";
}

function lineAt(text: string, index: number): string {
  const from = text.lastIndexOf("\n", index - 1) + 1;
  const to = text.indexOf("\n", index);
  return text.slice(from, to === -1 ? undefined : to);
}

/** The remedy for each kind of secret that `findSecret` names; a test compares the two lists. */
const ROTATION: Readonly<Record<string, string>> = {
  "Vault token":
    "revoke it by its accessor (`vault token revoke -accessor …`, or `bao`), then check the audit log for any use of it",
  "key share":
    "rekey the cluster (`vault operator rekey`, with `-target=recovery` for recovery keys): one holder's share is no longer theirs alone",
  "Slack token":
    "revoke it in the app's settings (OAuth & Permissions), and give sealwatch the new one if it is its own",
  "sealwatch token": "replace the file of `access.people[].token`: whoever has the token can approve as that person",
  "Slack hook": "remove it in the app's settings (Incoming Webhooks): whoever has the address can post",
  "private key": "make a new key, revoke the certificate of the old one and replace both where they are used",
  JWT: "end the session or delete the service account token that it belongs to; it is valid until it expires",
  "password in a URL": "change that password, and give the new one to all that use it",
  "secret id":
    "destroy it (`vault write auth/approle/role/ROLE/secret-id/destroy secret_id=-`, or `bao`), and issue a new one",
  "role id":
    "if its role needs no secret id, give the role a new id (`vault write auth/approle/role/ROLE/role-id role_id=-`, or `bao`)",
  "one-time password":
    "cancel the ceremony (`vault operator generate-root -cancel`, or `bao`), or revoke the root token if it is complete",
};

/** How to invalidate this kind of secret, as a clause in mrkdwn. */
export function rotation(kind: string): string {
  return ROTATION[kind] ?? "replace it";
}

/** The reply to a secret in a command or a form. `kind` comes from `findSecret`. */
export function secretRefusal(kind: string): string {
  return `That looks like a ${kind}. It was not used or stored here, but Slack has seen it: ${rotation(kind)}. sealwatch never asks for secrets.`;
}
