import { z } from "zod";
import type { Timestamp } from "../../lib/clock.ts";
import { rarestFirst } from "../../vocabulary/search-changes.ts";
import { BoundedMap } from "./bounded-map.ts";
import { ALWAYS_KEPT, Change, isKvSetting, pathInMount } from "./change.ts";
import { compareFields, UNKNOWN } from "./compare-fields.ts";
import { isPortable, NO_FIELDS, type FieldDigests } from "./digest.ts";
import { holdsSecrets } from "./outcome.ts";
import type { ParsedRequest } from "./parse-request.ts";

export const StoredChanges = z.object({
  changes: z.array(Change),
  /** Path, time and field digests. */
  writes: z.array(z.tuple([z.string(), z.number(), z.array(z.tuple([z.string(), z.string()]))])),
});
type StoredChanges = z.infer<typeof StoredChanges>;

type Write = { readonly at: Timestamp; readonly fields: FieldDigests };

/** Each kind has its own limit, so that applications' writes do not push out an operator's. */
const LIMITS = { configuration: 300, deletion: ALWAYS_KEPT, routine: ALWAYS_KEPT } as const;
const MAX_WRITES = 1000;
const MAX_STORED_WRITES = 200;

const WRITES: ReadonlySet<string> = new Set(["create", "update", "patch", "delete"]);

/** Matches the writes that only use Vault and configure nothing, by their path within the mount. */
const USE =
  /^(?:(?:en|de)(?:crypt|code)|rewrap|sign|verify|hmac|cmac|hash|random|datakey|issue|creds|sts|code|acme|ocsp|lookup|renew|create|revoke-self|capabilities|audit-hash|wrapping|tools|internal|leases\/(?:renew|lookup)|mfa\/validate|oidc\/(?:auth_url|introspect|provider\/[^/]+\/\w+)|issuer\/[^/]+\/(?:issue|sign)|.+\/(?:lookup|check-in|check-out))(?:[/-]|$)/u;

const ROUTINE = /\/(?:secret-id|revoke|revoke-accessor)$/u;

/** Recent administrative writes. */
export class ChangeLog {
  readonly #changes: Record<keyof typeof LIMITS, Change[]> = { configuration: [], deletion: [], routine: [] };
  readonly #writes = new BoundedMap<string, Write>(MAX_WRITES, ({ at }) => at);

  add(request: ParsedRequest): void {
    const { at, caller, address, operation, namespace, path, mount, mountType } = request;
    if (!isAdministrative(request)) return;
    const isSecret = holdsSecrets(mountType) && !isKvSetting(pathInMount(request));
    const fields = isSecret ? NO_FIELDS : new Map([...request.fields, ...request.nestedFields]);
    const before = this.#writes.get(namespace + path);
    const isNewer = at > (before?.at ?? 0);
    if (isNewer && (fields.size > 0 || before) && !ROUTINE.test(path))
      this.#writes.set(namespace + path, { at, fields });
    const compared = compareFields(isNewer ? before?.fields : undefined, fields);
    const version = request.version === undefined ? {} : { version: request.version };
    this.#keep({ at, caller, address, operation, namespace, path, mount, mountType, ...compared, ...version });
  }

  /** The newest first. */
  since(from: Timestamp): Change[] {
    const all = Object.values(this.#changes).flat();
    return Object.entries(Object.groupBy(newestFirst(all), kindOf))
      .flatMap(([kind, changes]) => limit(changes, kind as keyof typeof LIMITS))
      .filter(({ at }) => at >= from)
      .toSorted((left, right) => right.at - left.at);
  }

  /** Merges what another process has stored, and returns what to store. */
  merge(stored: StoredChanges, keptFrom: Timestamp): StoredChanges {
    for (const change of stored.changes) this.#keep(change);
    for (const [path, at, fields] of stored.writes)
      if (at > (this.#writes.get(path)?.at ?? 0)) this.#writes.set(path, { at, fields: new Map(fields) });
    return {
      changes: this.since(keptFrom),
      writes: this.#writes
        .mostValuable(MAX_STORED_WRITES)
        .map(([path, { at, fields }]) => [
          path,
          at,
          [...fields].map(([name, digest]) => [name, isPortable(digest) ? digest : UNKNOWN]),
        ]),
    };
  }

  #keep(change: Change): void {
    const kind = kindOf(change);
    if (this.#changes[kind].push(change) > 3 * LIMITS[kind])
      this.#changes[kind] = limit(newestFirst(this.#changes[kind]), kind);
  }
}

/** One application's frequent routine writes must not push out another application's rare write. */
function limit(newest: readonly Change[], kind: keyof typeof LIMITS): Change[] {
  return (kind === "routine" && newest.length > LIMITS[kind] ? rarestFirst(newest) : newest).slice(0, LIMITS[kind]);
}

function isAdministrative(request: ParsedRequest): boolean {
  const { outcome, operation, isLogin, mountType } = request;
  if (outcome !== "success" || !WRITES.has(operation) || isLogin || mountType.endsWith("cubbyhole")) return false;
  return holdsSecrets(mountType) || !USE.test(pathInMount(request));
}

/** If one write was read twice, the copy that was compared with the previous write is kept. */
function newestFirst(changes: readonly Change[]): readonly Change[] {
  const byPath = (left: Change, right: Change): number =>
    Number(left.path > right.path) - Number(left.path < right.path);
  return changes
    .toSorted((a, b) => b.at - a.at || byPath(a, b) || Number(b.isCompared) - Number(a.isCompared))
    .filter(({ at, path }, index, all) => at !== all[index - 1]?.at || path !== all[index - 1]?.path);
}

function kindOf(change: Change): keyof typeof LIMITS {
  const { mountType, operation, path, fields, isCompared } = change;
  if (ROUTINE.test(path) || (isCompared && fields.length === 0)) return "routine";
  if (!holdsSecrets(mountType) || fields.length > 0) return "configuration";
  return operation === "delete" || /^(?:delete|destroy)\//u.test(pathInMount(change)) ? "deletion" : "routine";
}
