import type { Timestamp } from "../../lib/clock.ts";
import { findLoginName } from "../../redaction/login-path.ts";
import type { AuditEntry } from "../audit-entry.ts";
import { BoundedMap } from "./bounded-map.ts";
import { HIDDEN, loggedLocation, toLocation, toName, usernameOf, type Location } from "./names.ts";

const MAX_NAMES = 20_000;

/** The users who have logged in. Any other name in a login may be a password in the wrong field, and is never kept. */
export class LoginNames {
  readonly #seenAt = new BoundedMap<string, Timestamp>(MAX_NAMES, (at) => at);

  add(name: string, at: Timestamp): void {
    if (name !== "" && !name.includes(HIDDEN)) this.#seenAt.set(name.toLowerCase(), at);
  }

  /** Learns from a token, and from a login that succeeded. A request for help succeeds for any name. */
  learn(entry: AuditEntry, isSuccess: boolean, at: Timestamp): void {
    this.add(usernameOf(entry.auth), at);
    if (isSuccess && entry.request?.operation === "update") this.add(toName(userOf(loggedLocation(entry))), at);
  }

  /** Where a request went, without secrets and without the name of an unknown user. */
  locate(entry: AuditEntry): Location {
    const logged = loggedLocation(entry);
    const { path } = logged;
    const start = startOfUser(logged);
    const isShown = start === -1 || this.#seenAt.has(toName(path.slice(start)).toLowerCase());
    return toLocation(isShown ? logged : { ...logged, path: path.slice(0, start) + HIDDEN });
  }
}

function startOfUser({ namespace, path, mount }: Location): number {
  return findLoginName(path, mount.slice(namespace.length));
}

/** The user in the path of a login, in lower case; undefined if there is none. */
export function userOf(location: Location): string | undefined {
  const start = startOfUser(location);
  return start === -1 ? undefined : location.path.slice(start).toLowerCase();
}
