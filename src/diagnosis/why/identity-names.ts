import type { Change } from "../../audit-log/activity/change.ts";
import { toName } from "../../audit-log/activity/names.ts";
import { entityById, groupById, type Group } from "../../vault/endpoints/identity.ts";
import { within, type Lookup } from "./lookups.ts";

const BY_ID = /^identity\/(?<kind>entity|group)\/id\/(?<id>[\w.-]{36,48})$/u;
const UUID = /^[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}$/u;

/** The audit log hashes the names of groups and entities, and shows only their ids in clear text. */
export function lookUpIdentity(
  { namespace, path, at, operation, fields }: Change,
  lookup: Lookup,
): (Pick<Group, "name"> & Partial<Group> & { readonly kind: string }) | undefined {
  const { kind, id } = BY_ID.exec(path)?.groups ?? {};
  if (kind === undefined || id === undefined) return undefined;
  // A deleted group or entity keeps the name that was read before.
  const isOutdated = operation !== "delete" && fields.some((field) => field === "name" || field === "policies");
  const freshness = { maxAgeMs: Infinity, changedAt: isOutdated ? at : 0 };
  const { value } =
    kind === "group"
      ? lookup(within(namespace, groupById(id)), freshness)
      : lookup(within(namespace, entityById(id)), freshness);
  return value && { ...value, kind, name: toName(value.name) };
}

/** A person with an opaque subject is logged under an entity's id, so the entity's name is looked up. */
export function nameOfCaller(caller: string, namespace: string, lookup: Lookup): string {
  if (!UUID.test(caller)) return caller;
  return toName(lookup(within(namespace, entityById(caller)), { maxAgeMs: Infinity }).value?.name) || caller;
}
