/*
 * Version 1.2.0 stored key shares that span slashes, and the names in failed logins. This file removes them from stored
 * records.
 */
import { z } from "zod";
import { isRecord, parseJson } from "../../lib/json.ts";
import { findLoginName, replaceLoginNames } from "../../redaction/login-path.ts";
import { redactLoginNames, redactShares } from "../../redaction/redact-server-text.ts";
import { REDACTION } from "../../redaction/redaction-version.ts";
import { REDACTED } from "../../lib/secret.ts";
import { HIDDEN, redactName, toAddress, toLocation } from "./names.ts";

type Get = (key: string) => Promise<string | undefined>;
type Fields = Readonly<Record<string, unknown>>;

/** User names in lower case. */
type Users = ReadonlySet<string>;

const CLEANERS: Readonly<Record<string, (record: unknown, users: Users) => unknown>> = {
  "audit-log": (record, users) => cleanNames(mapObjects(record, (each) => withoutClaimedFlows(each, users))),
  "audit-events": (record, users) => cleanNames(mapObjects(record, (each) => withoutClaimedCaller(each, users))),
  "audit-reads": cleanNames,
  "server-log": (record) =>
    mapObjects(record, (each) => mapFields(each, ["text"], (text) => redactLoginNames(redactShares(text)))),
  history: cleanHistory,
  "history-events": cleanHistory,
};

/** In a record's key, each prefix is followed by a cluster's name. */
export const LOG_RECORD_PREFIXES: readonly string[] = Object.keys(CLEANERS).map((kind) => `${kind}:`);

/** Returns the same text if there is nothing to take out. `get` reads the cluster's other records. */
export async function cleanRecord(key: string, text: string, get: Get): Promise<string> {
  const [kind = "", ...cluster] = key.split(":");
  const clean = Object.hasOwn(CLEANERS, kind) ? CLEANERS[kind] : undefined;
  const record = clean && parseJson(text);
  if (clean === undefined || record === undefined) return text;
  if (isRecord(record) && record["redaction"] === REDACTION.redaction) return text;
  const cleaned = clean(record, isRecord(record) ? await readUsers(cluster.join(":"), get) : new Set());
  if (JSON.stringify(cleaned) === JSON.stringify(record)) return text;
  return JSON.stringify(isRecord(cleaned) ? { ...cleaned, ...REDACTION } : cleaned);
}

const Caller = z.object({ caller: z.string() });
const Series = z.object({ series: z.array(z.object({ ok: z.unknown().optional() })) });
const Successes = z.object({
  flows: z.array(Caller.extend(Series.shape)),
  credentials: z.array(z.tuple([z.string(), Caller.extend({ kind: z.string() })])),
  changes: z.array(Caller),
});

/** The callers that the store shows to have had a token. */
export async function readUsers(cluster: string, get: Get): Promise<Users> {
  const stored = Successes.safeParse(parseJson((await get(`audit-log:${cluster}`)) ?? "")).data;
  const { flows = [], credentials = [], changes = [] } = stored ?? {};
  const tokens = credentials.map(([, credential]) => credential).filter(({ kind }) => kind === "token");
  return new Set([...flows.filter(hasSucceeded), ...tokens, ...changes].map(({ caller }) => caller.toLowerCase()));
}

function hasSucceeded(flow: unknown): boolean {
  return Series.safeParse(flow).data?.series.some(({ ok }) => ok !== undefined) === true;
}

/** Cleans every string in the record, so that no field can be forgotten. */
function cleanNames(record: unknown): unknown {
  const located = mapObjects(record, (fields) => {
    const { namespace, path, mount } = fields;
    if (typeof namespace !== "string" || typeof path !== "string" || typeof mount !== "string") return fields;
    return {
      ...fields,
      ...toLocation({ namespace, path, mount }, (name) => cleanText(name.replaceAll(REDACTED, HIDDEN))),
    };
  });
  return JSON.parse(JSON.stringify(located), (_key, value: unknown) =>
    typeof value === "string" ? cleanText(value) : value,
  );
}

/** Accepts a name, an error, or a sentence that has either in backticks. */
function cleanText(text: string): string {
  return text
    .split("`")
    .map((part) => (/\s/u.test(part) ? redactShares(part, undefined, HIDDEN) : redactName(part, HIDDEN)))
    .join("`");
}

/** Only key shares are removed from a mount's name, because Vault's metrics show mount names anyway. */
export function cleanMount(mount: string): string {
  return redactShares(mount, undefined, HIDDEN);
}

/** A login whose name had a slash was stored like any other request that keeps failing. */
function withoutClaimedFlows(fields: Fields, users: Users): Fields {
  const { flows } = fields;
  if (!Array.isArray(flows)) return fields;
  const isClaimed = (flow: Fields): boolean =>
    !hasSucceeded(flow) &&
    withoutClaim(String(flow["path"]), String(flow["mount"]).slice(String(flow["namespace"]).length), users) !==
      flow["path"];
  return { ...fields, flows: flows.filter((flow: unknown) => !isRecord(flow) || !isClaimed(flow)) };
}

function withoutClaim(path: string, mount: string, users: Users): string {
  const start = findLoginName(path, mount);
  return start === -1 || isKnown(path.slice(start), users) ? path : path.slice(0, start) + HIDDEN;
}

function isKnown(name: string, users: Users): boolean {
  return name === "*" || users.has(name.toLowerCase());
}

/** Matches the main path of a caller who tried one name in several spellings, or at several mounts. */
const VARYING = /^(?:\*|(?:.+\/)?auth\/.+\/\*)$/u;

/** The caller of a login was stored as the name in the login's path, so it is removed too. */
function withoutClaimedCaller(fields: Fields, users: Users): Fields {
  const { caller, path, operation = "update" } = fields;
  if (typeof caller !== "string" || typeof path !== "string") return fields;
  const shown = withoutClaim(path, "", users);
  const mayBeClaim = shown !== path || (operation === "update" && VARYING.test(path));
  return { ...fields, path: shown, caller: mayBeClaim && !isKnown(caller, users) ? "" : caller };
}

/** The fields that may hold log text. The other fields name nodes, problems and alerts. */
const HISTORY_TEXTS = ["text", "key", "says", "cause", "mount"];

/** A path that stands for logins without showing their names. */
const ANY_LOGIN = /`[^`]*auth\/(?:[^`]+\/login|(?:userpass|ldap|okta|radius)[^`/]*)\/\*`/u;

function cleanHistory(record: unknown, users: Users): unknown {
  return mapObjects(record, (fields) => {
    const claims = HISTORY_TEXTS.flatMap((name) =>
      typeof fields[name] === "string" ? findClaims(fields[name], users) : [],
    );
    return mapFields(fields, HISTORY_TEXTS, (text, name) => {
      if (name === "mount") return cleanMount(text);
      const parts = replaceLoginNames(text, (user) => (isKnown(user, users) ? user : HIDDEN)).split("`");
      const quoted = parts.map((part) => (claims.includes(part) ? HIDDEN : part)).join("`");
      // The key of a read begins with its caller.
      const caller = name === "key" ? claims.find((claim) => quoted.startsWith(`${claim} `)) : undefined;
      const rest = caller === undefined ? quoted : HIDDEN + quoted.slice(caller.length);
      return name === "key" ? rest.split(" ").map(cleanText).join(" ") : cleanText(rest);
    });
  });
}

/** The callers in a sentence about logins that are not known to have succeeded. */
function findClaims(text: string, users: Users): readonly string[] {
  const names: string[] = [];
  replaceLoginNames(text, (name) => (names.push(name.toLowerCase()), name));
  const before = text.slice(0, Math.max(0, text.search(ANY_LOGIN)));
  const callers = before.split("`").filter((_part, index) => index % 2 === 1);
  return [...names, ...callers].filter((name) => !isKnown(name, users));
}

/** A metric's label `caller` held either the name in a login, or an address. */
export function cleanCaller(caller: string, users: Users): string {
  return toAddress(caller) !== "" || isKnown(caller, users) ? cleanText(caller) : HIDDEN;
}

/** Calls `change` for each object in JSON, the innermost first. */
function mapObjects(json: unknown, change: (fields: Fields) => Fields): unknown {
  return JSON.parse(JSON.stringify(json), (_key, value: unknown) => (isRecord(value) ? change(value) : value));
}

function mapFields(fields: Fields, names: readonly string[], change: (text: string, name: string) => string): Fields {
  return Object.fromEntries(
    Object.entries(fields).map(([name, value]) => [
      name,
      typeof value === "string" && names.includes(name) ? change(value, name) : value,
    ]),
  );
}
