import { isRecord } from "../../lib/json.ts";
import { redactServerMessage } from "../../lib/redact-server-text.ts";
import type { EntryAuth } from "../audit-entry.ts";

const MAX_LENGTH = 160;

/** Only a name with a strange character, or with a word as long as a token, needs the slow redaction. */
const NEEDS_CARE = /[^\w./@-]|\b\w{20}|hv[sbr]\./u;

/** Most names come again and again. Sharing them saves the check, and memory. */
const checked = new Map<string, string>();

/** Makes a name or path that a client chose safe to keep, and to show as code. */
export function toName(value: unknown): string {
  if (typeof value !== "string") return "";
  if (value.length > MAX_LENGTH) return sanitize(value);
  const known = checked.get(value);
  if (known !== undefined) return known;
  const name = NEEDS_CARE.test(value) ? sanitize(value) : value;
  if (checked.size >= 2000) checked.clear();
  checked.set(value, name);
  return name;
}

function sanitize(value: string): string {
  const text = value
    .slice(0, 1024)
    .split("/")
    .map((segment) => (NEEDS_CARE.test(segment) ? redactServerMessage(segment) : segment))
    .join("/")
    .replaceAll(/[^\p{L}\p{N}_./@:+=, -]|:(?=\/)/gu, "?");
  // The copy lets go of the long original.
  return Buffer.from(text.length > MAX_LENGTH ? `${text.slice(0, MAX_LENGTH)}…` : text).toString();
}

export function toAddress(value: unknown): string {
  return typeof value === "string" && /^[\da-f.:]{1,45}$/iu.test(value) ? value : "";
}

const ID_SEGMENT = /\/(?:\d{3,}|[\da-f:-]{16,}|(?=[a-z]*\d)[\da-z]{20,})(?=\/|$)/giu;

/** Puts `*` for the segments that are numbers, UUIDs, serials or random ids. */
export function pathPattern(path: string): string {
  return /\d/u.test(path) ? path.replaceAll(ID_SEGMENT, "/*") : path;
}

/** Whom a token stands for. Its `display_name` alone would be `approle` for every AppRole client. */
export function callerOf(auth: EntryAuth | null | undefined): string {
  if (typeof auth?.display_name !== "string") return "";
  const name = auth.display_name;
  const { username, service_account_name: account, service_account_namespace: namespace } = metadataOf(auth);
  if (typeof account === "string") return `${toName(namespace)}/${toName(account)}`;
  // People share an OIDC role.
  const known = toName(username) || (name.startsWith("oidc-") ? "" : roleOf(auth));
  if (known !== "") return known;
  if (name !== "token") return toName(name.startsWith("token-") ? name.slice(6) : name);
  const policies = policiesOf(auth).filter((policy) => policy !== "default");
  return `token with ${policies.slice(0, 2).join(", ") || "default"}`;
}

export function roleOf(auth: EntryAuth | null | undefined): string {
  const { role_name, role, cert_name } = metadataOf(auth);
  return toName(role_name ?? role ?? cert_name);
}

export function policiesOf(auth: EntryAuth | null | undefined): readonly string[] {
  return Array.isArray(auth?.policies) ? auth.policies.slice(0, 30).map(toName) : [];
}

function metadataOf(auth: EntryAuth | null | undefined): Readonly<Record<string, unknown>> {
  return isRecord(auth?.metadata) ? auth.metadata : {};
}

/** Their clients are often people, who mistype. The user's name is in the path. */
export function takesPassword(mountType: string): boolean {
  return ["userpass", "ldap", "okta", "radius"].includes(mountType);
}
