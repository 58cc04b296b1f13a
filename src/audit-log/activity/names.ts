import type { Span } from "../../redaction/find-credentials.ts";
import { findRandomText, readsAsWords, replaceSpans } from "../../redaction/find-random-text.ts";
import { isRecord } from "../../lib/json.ts";
import { redactServerMessage, redactShares } from "../../redaction/redact-server-text.ts";
import { findPersonalTokens, redact, REDACTED } from "../../lib/secret.ts";
import type { AuditEntry, EntryAuth } from "../audit-entry.ts";

const MAX_LENGTH = 160;
const MAX_READ = 1024;

/** The equivalent of `REDACTED`, using only characters that a name may have. */
export const HIDDEN = "?redacted?";

/** Shorter random words are redacted in a name than in a server's message, because a name does not need them. */
const MIN_RANDOM_LENGTH = 16;

/** Only a name with a strange character, a token's prefix or a word as long as a token needs the slow redaction. */
const STRANGE = /[^\w./@-]/u;
const TOKEN_PREFIX = /hv[sbr]\.|\b(?:[sbr]\.\w{24}|x(?:ox.|app)-|swp_|eyJ)/u;
const LONG_WORD = /\b\w{20}/u;

/** The rest of a word with hyphens may belong to the secret. */
const WORD_WITH_SECRET = /(?<![\w+-])[\w+-]*(?:<redacted>[\w+-]*)+/gu;

/** Most names recur often. Caching them saves the check, and sharing the strings saves memory. */
const checked = new Map<string, string>();

/** Makes a name or path that a client chose safe to keep, and to show as code. */
export function toName(value: unknown): string {
  if (typeof value !== "string") return "";
  if (value.length > MAX_LENGTH) return sanitize(value);
  const known = checked.get(value);
  if (known !== undefined) return known;
  const name = isPlain(value) ? value : sanitize(value);
  if (checked.size >= 2000) checked.clear();
  checked.set(value, name);
  return name;
}

function isPlain(text: string): boolean {
  return text.length <= MAX_READ && !needsCare(text) && findSecrets(text).length === 0;
}

function needsCare(text: string): boolean {
  return STRANGE.test(text) || TOKEN_PREFIX.test(text) || (LONG_WORD.test(text) && !readsAsWords(text));
}

/** Finds the secrets that may span slashes. */
function findSecrets(text: string): readonly Span[] {
  const tokens = findPersonalTokens(text).map((token) => {
    const start = text.indexOf(token);
    return [start, start + token.length] as const;
  });
  return [...findRandomText(text, MIN_RANDOM_LENGTH), ...tokens];
}

function sanitize(value: string): string {
  const redacted = redactName(value, HIDDEN).replaceAll(/[^\p{L}\p{N}_./@:+=, -]|:(?=\/)/gu, "?");
  // Copying the string lets the long original be garbage-collected.
  return Buffer.from(redacted.length > MAX_LENGTH ? `${redacted.slice(0, MAX_LENGTH)}…` : redacted).toString();
}

/** Hides the secrets in a name or path, and leaves its other characters alone. */
export function redactName(value: string, mark: string): string {
  if (isPlain(value)) return value;
  // The cut goes back to a slash, because the first half of a secret may not be recognised.
  const read = value.length > MAX_READ ? `${value.slice(0, Math.max(0, value.lastIndexOf("/", MAX_READ)))}…` : value;
  const rest = read.replaceAll(/[^/]+/gu, (part) => (TOKEN_PREFIX.test(part) ? redact(part) : part));
  const text = replaceSpans(rest, findSecrets(rest), REDACTED).replaceAll(WORD_WITH_SECRET, REDACTED);
  // A password that has a label, or stands in a URL, may hold slashes.
  const parts = /[:=]/u.test(text) ? [text] : text.split("/");
  const redacted = parts.map((part) => (needsCare(part) ? redactPart(part) : part)).join("/");
  const whole = redactShares(redacted, MIN_RANDOM_LENGTH);
  return whole === value ? value : whole.replaceAll(/<redacted[\w ]{0,24}>/gu, mark);
}

/** A part without a secret keeps its spaces, so that it is not mistaken for another name. */
function redactPart(part: string): string {
  const redacted = redactServerMessage(part);
  return redacted.includes("<redacted") ? redacted : part;
}

/** Where a request went. `mount` has the namespace, and `path` is within it. */
export type Location = { readonly namespace: string; readonly path: string; readonly mount: string };

/** Makes namespace, path and mount safe to keep. Also hides a secret that begins in one of them and ends in another. */
export function toLocation({ namespace, path, mount }: Location, name: (text: string) => string = toName): Location {
  const full = namespace + path;
  const shown = name(full);
  if (shown === full && full.startsWith(mount)) return { namespace, path, mount };
  const ends = [namespace.length, full.startsWith(mount) ? mount.length : 0];
  const spans = findSecrets(full.slice(0, MAX_READ));
  const part = (from: number, to: number): string => {
    // A namespace or mount keeps the slash at its end.
    const last = to < full.length ? to - 1 : to;
    const own = spans.map(([start, end]) => [Math.max(start, from) - from, Math.min(end, last) - from] as const);
    const inside = own.filter(([start, end]) => start < end);
    return name(replaceSpans(full.slice(from, to), inside, REDACTED));
  };
  const [first = 0, second = 0] = ends;
  const [space, point] = [part(0, first), part(first, Math.max(first, second))];
  const rest = part(Math.max(first, second), full.length);
  return { namespace: space, path: point + rest, mount: second > first ? space + point : name(mount) };
}

/** The location as it was logged, NOT REDACTED. */
export function loggedLocation({ request }: AuditEntry): Location {
  const [namespace, path, point] = [
    textOf(request?.namespace?.path),
    textOf(request?.path),
    textOf(request?.mount_point),
  ];
  return { namespace, path, mount: point === "" || point.startsWith(namespace) ? point : namespace + point };
}

function textOf(value: unknown): string {
  return typeof value === "string" ? value : "";
}

export function toAddress(value: unknown): string {
  return typeof value === "string" && /^(?:[\da-f]{0,4}[.:]){2,10}[\da-f]{0,5}$/iu.test(value) ? value : "";
}

const ID_SEGMENT = /\/(?:\d{3,}|[\da-f:-]{16,}|(?=[a-z]*\d)[\da-z]{20,})(?=\/|$)/giu;

/** Replaces the segments that are numbers, UUIDs, serials or random ids by `*`. */
export function pathPattern(path: string): string {
  return /\d/u.test(path) ? path.replaceAll(ID_SEGMENT, "/*") : path;
}

/** The caller that a token stands for. Its `display_name` alone would be `approle` for every AppRole client. */
export function callerOf(auth: EntryAuth | null | undefined): string {
  if (typeof auth?.display_name !== "string") return "";
  const name = nameOf(auth, auth.display_name);
  if (!isOpaque(name)) return name;
  return [emailOf(auth), toName(auth.entity_id)].find((each) => each !== "" && !each.includes(HIDDEN)) ?? name;
}

function nameOf(auth: EntryAuth, name: string): string {
  const { service_account_name: account, service_account_namespace: namespace } = metadataOf(auth);
  if (typeof account === "string") return toName(`${textOf(namespace)}/${account}`);
  // People share an OIDC role, so the role does not identify a person, whatever the mount is called.
  const isPerson = name.startsWith("oidc-") || (emailOf(auth) !== "" && isOpaque(toName(name)));
  const known = usernameOf(auth) || (isPerson ? "" : roleOf(auth));
  if (known !== "") return known;
  if (name !== "token") return toName(name.startsWith("token-") ? name.slice(6) : name);
  const policies = policiesOf(auth).filter((policy) => policy !== "default");
  return `token with ${policies.slice(0, 2).join(", ") || "default"}`;
}

/** The subject that an identity provider has made up tells a reader nothing, and may look like a secret. */
function isOpaque(name: string): boolean {
  return name.includes(HIDDEN) || /\d{20}/u.test(name);
}

function emailOf(auth: EntryAuth | null | undefined): string {
  const { email, mail, upn, preferred_username: preferred } = metadataOf(auth);
  return toName(email ?? mail ?? upn ?? preferred);
}

export function usernameOf(auth: EntryAuth | null | undefined): string {
  return toName(metadataOf(auth)["username"]);
}

export function roleOf(auth: EntryAuth | null | undefined): string {
  const { role_name, role, cert_name } = metadataOf(auth);
  return toName(role_name ?? role ?? cert_name);
}

/** Of a token that has more policies, only this many are kept. */
export const MAX_POLICIES = 30;

export function policiesOf(auth: EntryAuth | null | undefined): readonly string[] {
  return Array.isArray(auth?.policies) ? auth.policies.slice(0, MAX_POLICIES).map(toName) : [];
}

function metadataOf(auth: EntryAuth | null | undefined): Readonly<Record<string, unknown>> {
  return isRecord(auth?.metadata) ? auth.metadata : {};
}

/** The clients of these auth methods are often people, who mistype. The user's name is in the path. */
export function takesPassword(mountType: string): boolean {
  return ["userpass", "ldap", "okta", "radius"].includes(mountType);
}
