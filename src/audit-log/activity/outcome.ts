import { isRecord } from "../../lib/json.ts";
import { redactServerMessage } from "../../redaction/redact-server-text.ts";
import { REDACTED } from "../../lib/secret.ts";
import type { AuditEntry } from "../audit-entry.ts";
import type { Outcome } from "./audited-request.ts";
import { digestOf, isHashed, type Digest } from "./digest.ts";
import { HIDDEN } from "./names.ts";

/**
 * A record has no status code. These constants of Vault's SDK (`logical.Err…`) stand in for it: the server itself looks
 * for them in an error to choose the status, and to forward a request.
 */
const SENTINELS: readonly (readonly [string, Outcome])[] = [
  ["cannot write to readonly storage", "forwarded"],
  ["please forward to the active node", "forwarded"],
  ["unsupported path", "not-found"],
];
/** Matches only at the start of an error, because a database's error may contain the same words. */
const PERMISSION_DENIED = /(?:^|\* )permission denied$/mu;

const MAX_ERROR_LENGTH = 240;

export function outcomeOf(entry: AuditEntry): Outcome {
  const { type, error, request, response } = entry;
  if (typeof error === "string" && error !== "") return classify(error);
  if (type === "request") return "unanswered";
  const status = statusOf(entry);
  if (status >= 400) return status === 404 ? "not-found" : "error";
  if (detailOf(entry) !== undefined) return "error";
  return isEmpty(response) && expectsData(request) ? "not-found" : "success";
}

function isEmpty(response: AuditEntry["response"]): boolean {
  return !(response?.data ?? response?.auth ?? response?.wrap_info);
}

function classify(error: string): Outcome {
  const known = SENTINELS.find(([sentinel]) => error.includes(sentinel))?.[1];
  return known ?? (PERMISSION_DENIED.test(error) ? "denied" : "error");
}

/** Some reads of `sys/` stream their response without the audit device seeing it, so they are logged without data. */
function expectsData(request: AuditEntry["request"]): boolean {
  return (request?.operation === "read" || request?.operation === "list") && request.mount_type !== "system";
}

function statusOf({ response }: AuditEntry): number {
  const data = response?.data;
  const status = isRecord(data) && "http_content_type" in data ? data["http_status_code"] : 0;
  return typeof status === "number" ? status : 0;
}

/** SAFETY: a secret of KV version 1 may have a key `error`, whose value must not be quoted as an error. */
function detailOf({ error, request, response }: AuditEntry): string | undefined {
  const data = response?.data;
  if (!isRecord(data) || typeof data["error"] !== "string" || Object.keys(data).length > 1) return undefined;
  return !error && request?.operation === "read" && holdsSecrets(request.mount_type) ? undefined : data["error"];
}

export function holdsSecrets(mountType: unknown): boolean {
  return mountType === "kv" || mountType === "generic" || mountType === "cubbyhole" || mountType === "ns_cubbyhole";
}

/**
 * The error of a failed request, or its status code. `hashedError` is the error that the client got, if the device
 * hashed it. `shownPath` is the request's redacted path.
 */
export function errorOf(
  entry: AuditEntry,
  outcome: Outcome,
  shownPath: string,
): { readonly error: string; readonly hashedError: Digest } {
  const detail = detailOf(entry);
  const text = isHashed(detail) ? entry.error : (detail ?? entry.error);
  const status = statusOf(entry) || (outcome === "not-found" ? 404 : 400);
  return {
    error: typeof text === "string" && text !== "" ? toQuote(withoutValues(text, entry, shownPath)) : String(status),
    hashedError: isHashed(detail) ? digestOf(detail) : "",
  };
}

/** The first of a response's warnings, which the device does not hash. */
export function warningOf(entry: AuditEntry, shownPath: string): string | undefined {
  const warnings = entry.response?.warnings;
  const [first]: readonly unknown[] = Array.isArray(warnings) ? warnings : [];
  return typeof first === "string" && first !== "" ? toQuote(withoutValues(first, entry, shownPath)) : undefined;
}

/** Removes the request's own values from a text, because an error may repeat what the request has sent. */
function withoutValues(text: string, { request }: AuditEntry, shownPath: string): string {
  const values = [...clearValues([request?.data, request?.client_token]), ...hiddenParts(request?.path, shownPath)];
  if (values.length === 0) return text;
  return values
    .flatMap((value) => [value, JSON.stringify(value).slice(1, -1), value.toLowerCase(), ...value.split(/[,\n]/u)])
    .filter((value) => value.length > 3)
    .slice(0, 2000)
    .toSorted((left, right) => right.length - left.length)
    .reduce((rest, value) => rest.replaceAll(value, "\0"), text)
    .replaceAll("\0", REDACTED);
}

/**
 * The hidden parts of a path. They are also listed word by word, because a directory server escapes the name that it
 * quotes.
 */
function hiddenParts(path: unknown, shownPath: string): readonly string[] {
  if (typeof path !== "string" || !shownPath.includes(HIDDEN)) return [];
  const shown = shownPath.split("/");
  const segments = path.slice(0, 1024).split("/");
  const hidden = segments.filter((segment) => !shown.includes(segment));
  const words = hidden
    .flatMap((segment) => segment.split(/[^\p{L}\p{N}]/u))
    .filter((word) => !shownPath.includes(word));
  return [hidden.join("/"), ...hidden, ...words];
}

function clearValues(value: unknown, depth = 0): readonly string[] {
  if (typeof value === "string" || typeof value === "number") return isHashed(value) ? [] : [String(value)];
  if (typeof value !== "object" || value === null || depth > 6) return [];
  return Object.values(value).flatMap((each) => clearValues(each, depth + 1));
}

const quotes = new Map<string, string>();

/** Cached, because redaction is slow and an outage repeats one error. Go puts the innermost cause last. */
function toQuote(error: string): string {
  const known = quotes.get(error);
  if (known !== undefined) return known;
  const listed = error.replaceAll(/(?<!\d)\d+ errors? occurred:\n\t\* /gu, "").replaceAll("\n\t* ", "; ");
  const text = redactServerMessage(listed).replaceAll("`", "'");
  const short = text.length > MAX_ERROR_LENGTH ? `${text.slice(0, 60)} … ${text.slice(63 - MAX_ERROR_LENGTH)}` : text;
  const quote = Buffer.from(short).toString();
  if (quotes.size >= 200) quotes.clear();
  if (error.length <= 1024) quotes.set(error, quote);
  return quote;
}
