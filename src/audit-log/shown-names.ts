import { findRandomText, SHARE_LENGTH } from "../redaction/find-random-text.ts";
import { findLoginName } from "../redaction/login-path.ts";
import { findSecret, REDACTED } from "../lib/secret.ts";
import { redactName, toLocation, type Location } from "./activity/names.ts";
import type { AuditRecord, NamedToken } from "./audit-record.ts";

/** Limits the memory of a search, however many people have logged in. */
const MAX_USERS = 100_000;

const shownCache = new Map<string, string>();

/** A search matches the log's original text, but shows that text without secrets. */
export function showName(name: string): string {
  const known = shownCache.get(name);
  if (known !== undefined) return known;
  const shown = redactName(name, REDACTED);
  if (shownCache.size >= 5000) shownCache.clear();
  if (name.length <= 200) shownCache.set(name, shown);
  return shown;
}

/**
 * An identity provider's subject may look random, but is no secret, and is shown. The name of a created token gets no
 * such exception, because its creator chooses it.
 */
export function showDisplayName({ displayName, entityId }: NamedToken): string {
  const isSubject =
    entityId !== "" && /^(?=[\w-]*?(?:oidc|jwt).)[\w|.@-]+$/u.test(displayName) && !displayName.startsWith("token");
  const isSafe =
    isSubject && findSecret(displayName) === undefined && findRandomText(displayName, SHARE_LENGTH).length === 0;
  return isSafe && !/[\da-f]{64}/iu.test(displayName) ? displayName : showName(displayName);
}

/** Without secrets, and without the name in a login. */
export function showLocation(record: AuditRecord): Location {
  const { namespace, path, mount } = record;
  const start = startOfUser(record);
  return toLocation({ namespace, path: start === -1 ? path : path.slice(0, start) + REDACTED, mount }, showName);
}

/**
 * Shows the name in a login only if that user logs in successfully somewhere in the log. That is known only at the end
 * of the log.
 */
export class ShownPaths {
  readonly #users = new Set<string>();
  readonly #logins = new Map<string, { readonly user: string; readonly hidden: string }>();

  /** Takes every record, matching or not. */
  learn(record: AuditRecord): void {
    const { type, operation, failed, failure } = record;
    // A request that a standby forwards has `failed` set, but no `failure`.
    if (type !== "response" || operation !== "update" || failed || failure !== undefined) return;
    const user = userOf(record);
    if (user !== undefined && this.#users.size < MAX_USERS) this.#users.add(user);
  }

  /** The key to count the record's path under. The key MUST NOT BE SHOWN without `resolve`. */
  keyOf(record: AuditRecord, shown: Location): string {
    const [user, hidden] = [userOf(record), shown.namespace + shown.path];
    if (user === undefined) return hidden;
    const key = showName(record.namespace + record.path);
    if (!this.#logins.has(key) && this.#logins.size >= MAX_USERS) return hidden;
    this.#logins.set(key, { user, hidden });
    return key;
  }

  resolve(key: string): string {
    const login = this.#logins.get(key);
    return login === undefined || this.#users.has(login.user) ? key : login.hidden;
  }
}

function startOfUser({ namespace, path, loggedMount }: AuditRecord): number {
  return findLoginName(path, loggedMount.slice(namespace.length));
}

function userOf(record: AuditRecord): string | undefined {
  const start = startOfUser(record);
  return start === -1 ? undefined : record.path.slice(start, start + 200).toLowerCase();
}
