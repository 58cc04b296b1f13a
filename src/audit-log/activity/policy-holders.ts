import { z } from "zod";
import type { Timestamp } from "../../lib/clock.ts";
import { isRecord } from "../../lib/json.ts";
import type { AuditEntry, EntryAuth } from "../audit-entry.ts";
import { BoundedMap, worthOfUse } from "./bounded-map.ts";
import { callerOf, policiesOf, roleOf, toName } from "./names.ts";
import type { ParsedRequest } from "./parse-request.ts";

/** A caller with one set of policies. */
export const PolicyHolder = z.object({
  caller: z.string(),
  policies: z.array(z.string()).readonly(),
  /**
   * - `login`: the caller's name is the identity with which it has logged in.
   * - `role`: the name is that of a role with which many identities may log in.
   * - `token`: another token has created the caller's token, and has passed on its own entity.
   */
  kind: z.enum(["login", "role", "token"]),
  /** The ids of its first `MAX_ENTITIES` entities. A token without an entity has an empty id. */
  entities: z.array(z.string()).readonly(),
  firstAt: z.number(),
  lastAt: z.number(),
});
export type PolicyHolder = z.infer<typeof PolicyHolder>;

export const MAX_ENTITIES = 4;
const MAX_KEPT = 2000;
const MAX_STORED = 300;

/** Which callers have which policies, as shown by their requests and by the tokens that are issued to them. */
export class PolicyHolders {
  readonly #known = new BoundedMap<string, PolicyHolder>(MAX_KEPT, ({ firstAt, lastAt }) =>
    worthOfUse(firstAt, lastAt),
  );
  /** All requests of a token share one array of policies, so only the first of them costs more than a look-up. */
  readonly #keys = new WeakMap<readonly string[], string>();

  add({ auth, response }: AuditEntry, { at, path, policies, isLogin }: ParsedRequest): void {
    if (response?.auth && (isLogin || path.startsWith("auth/token/create"))) this.#addToken(response.auth, at);
    if (!auth || policies.length === 0) return;
    const known = this.#known.get(this.#keys.get(policies) ?? "");
    if (known === undefined) this.#keys.set(policies, this.#addToken(auth, at));
    else known.lastAt = Math.max(known.lastAt, at);
  }

  all(): readonly PolicyHolder[] {
    return [...this.#known.values()];
  }

  /** Merges what another process has stored, and returns what to store. */
  merge(stored: readonly PolicyHolder[], keptFrom: Timestamp): PolicyHolder[] {
    for (const holder of stored) this.#put(holder);
    for (const [key, { lastAt }] of this.#known) if (lastAt < keptFrom) this.#known.delete(key);
    return this.#known.mostValuable(MAX_STORED).map(([, holder]) => holder);
  }

  /** Returns the holder's key, which is empty if the record names no caller. */
  #addToken(auth: EntryAuth, at: Timestamp): string {
    const caller = callerOf(auth);
    if (caller === "") return "";
    const [policies, entities] = [policiesOf(auth), [toName(auth.entity_id)]];
    return this.#put({ caller, policies, kind: kindOf(auth, caller), entities, firstAt: at, lastAt: at });
  }

  #put(holder: PolicyHolder): string {
    const key = [holder.caller, holder.kind, ...holder.policies].join("\n");
    const known = this.#known.get(key) ?? holder;
    this.#known.set(key, {
      ...known,
      entities: [...new Set([...known.entities, ...holder.entities])].slice(0, MAX_ENTITIES),
      firstAt: Math.min(known.firstAt, holder.firstAt),
      lastAt: Math.max(known.lastAt, holder.lastAt),
    });
    return key;
  }
}

/** AppRole names its role in `role_name`, and each such role is one identity. */
function kindOf(auth: EntryAuth, caller: string): PolicyHolder["kind"] {
  if (/^token(?:-|$)/u.test(String(auth.display_name))) return "token";
  const isAppRole = isRecord(auth.metadata) && auth.metadata["role_name"] !== undefined;
  return caller === roleOf(auth) && !isAppRole ? "role" : "login";
}
