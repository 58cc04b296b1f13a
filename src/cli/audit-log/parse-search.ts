import type { RecordFilter } from "../../audit-log/record-filter.ts";
import type { Timestamp } from "../../lib/clock.ts";
import { parseDuration } from "../../lib/duration.ts";
import { suggestion } from "../../lib/nearest.ts";
import { REVOCATION_LIST_NAME } from "../../vocabulary/revocation-list.ts";

export type SearchFlags = {
  readonly file: readonly string[];
  readonly cluster?: string;
  readonly from?: string;
  readonly to?: string;
  readonly path?: string;
  readonly operation?: readonly string[];
  readonly entity?: readonly string[];
  readonly displayName?: readonly string[];
  readonly accessor?: readonly string[];
  readonly hashOf?: string;
  readonly device?: string;
  readonly list?: string;
  readonly tokenFile?: string;
  readonly mostTokens: string;
  readonly failed?: boolean;
  readonly paths: boolean;
  readonly json: boolean;
};

export type ParsedSearch =
  | { readonly ok: true; readonly filter: RecordFilter; readonly mostTokens: number }
  | { readonly ok: false; readonly why: string };

/** The shortest accessor prefix that is accepted, not counting `hmac-sha256:`. */
const MIN_ACCESSOR_PREFIX = 6;

/** The operations in the audit logs of Vault and OpenBao. */
const OPERATIONS = [
  ["create", "read", "update", "patch", "delete", "list", "scan", "recover"],
  ["header", "help", "alias-lookahead", "resolve-role", "revoke", "renew", "rollback"],
].flat();

/** HTTP methods and CLI verbs as operations. The server decides whether a write is a create or an update. */
const OPERATION_ALIASES = new Map([
  ["get", ["read"]],
  ["head", ["header"]],
  ["put", ["create", "update"]],
  ["post", ["create", "update"]],
  ["write", ["create", "update", "patch"]],
]);

/** Validates the flags of a search. A time is RFC 3339, or a duration before now (`90m`). */
export function parseSearch(flags: SearchFlags, now: Timestamp): ParsedSearch {
  const window = parseWindow(flags, now);
  if (typeof window === "string") return { ok: false, why: window };
  const mostTokens = Number(flags.mostTokens);
  const accessors = trimmed(flags.accessor)?.map((each) => each.replace(/(?:…|[.]{3})$/u, ""));
  const operations = flags.operation?.flatMap(operationsOf);
  const why = firstError({ flags, mostTokens, accessors, operations });
  if (why !== undefined) return { ok: false, why };
  const [path, entities, displayNames] = [flags.path?.trim(), trimmed(flags.entity), trimmed(flags.displayName)];
  return {
    ok: true,
    filter: { ...window, path, operations, entities, displayNames, accessors, failed: flags.failed },
    mostTokens,
  };
}

function trimmed(values: readonly string[] | undefined): readonly string[] | undefined {
  return values?.map((each) => each.trim());
}

function operationsOf(typed: string): readonly string[] {
  const words = typed.split(",").map((word) => word.trim().toLowerCase());
  return words.flatMap((word) => OPERATION_ALIASES.get(word) ?? [word]);
}

type Parts = {
  readonly flags: SearchFlags;
  readonly mostTokens: number;
  readonly accessors: readonly string[] | undefined;
  readonly operations: readonly string[] | undefined;
};

function firstError(parts: Parts): string | undefined {
  return validateOperation(parts) ?? validateInput(parts) ?? validateList(parts);
}

/** Returns why the flags are invalid, if they are. */
export function parseWindow(
  flags: Pick<SearchFlags, "from" | "to">,
  now: Timestamp,
): Pick<RecordFilter, "from" | "to"> | string {
  const from = flags.from === undefined ? undefined : timeOf(flags.from, now);
  const to = flags.to === undefined ? undefined : timeOf(flags.to, now);
  const form = "takes a time like 2026-01-31T03:02:00Z, or a duration like 90m (that long ago)";
  if (from === null) return `--from ${form}, not "${flags.from}"`;
  if (to === null) return `--to ${form}, not "${flags.to}"`;
  if (from !== undefined && to !== undefined && from >= to) return "--from must be before --to";
  return { from, to };
}

function validateOperation({ operations = [] }: Parts): string | undefined {
  const unknown = operations.find((each) => !OPERATIONS.includes(each));
  return unknown === undefined
    ? undefined
    : `--operation: there is no operation "${unknown}"${suggestion(unknown, OPERATIONS)}`;
}

function validateInput({ flags, mostTokens, accessors = [] }: Parts): string | undefined {
  const { file, hashOf, device } = flags;
  if ([...file, ...(hashOf === undefined ? [] : [hashOf])].filter((each) => each === "-").length > 1)
    return "only one of --file and --hash-of can be -, the standard input";
  if (flags.tokenFile === "-" && [...file, hashOf].includes("-"))
    return "--token-file - takes the standard input, so --file and --hash-of need files";
  if (accessors.some((each) => each.replace("hmac-sha256:", "").length < MIN_ACCESSOR_PREFIX))
    return `--accessor takes an accessor as a search shows it, at least ${MIN_ACCESSOR_PREFIX} characters of it`;
  if (hashOf !== undefined && device === undefined)
    return "--hash-of needs --device: every audit device hashes with a salt of its own";
  if (!Number.isSafeInteger(mostTokens) || mostTokens < 1) return "--most-tokens takes a number of tokens";
  return undefined;
}

/** A list needs a filter that names particular tokens: most clients that used a path are innocent. */
function validateList({ flags }: Parts): string | undefined {
  const { list, accessor, entity, displayName, hashOf } = flags;
  if (list === undefined) return undefined;
  if (!REVOCATION_LIST_NAME.test(list)) return "--list takes a name of lower-case letters, digits, - and _";
  const particular = [accessor, entity, displayName, hashOf].some((each) => each !== undefined);
  return particular
    ? undefined
    : "--list needs --accessor, --display-name, --entity or --hash-of: not every token that used a path should be revoked";
}

/** Null if the text is neither a time nor a duration. */
function timeOf(text: string, now: Timestamp): Timestamp | null {
  const ago = parseDuration(text);
  if (ago !== undefined) return now - ago;
  const at = /^\d{4}-\d\d-\d\dT\d\d:\d\d.*(?:Z|[+-]\d\d:\d\d)$/u.test(text) ? Date.parse(text) : Number.NaN;
  return Number.isNaN(at) ? null : at;
}
