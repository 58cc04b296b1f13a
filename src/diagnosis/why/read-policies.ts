import { policyOf, type Change } from "../../audit-log/activity/change.ts";
import type { Endpoint, Parsed } from "../../vault/endpoint.ts";
import { entityById, groupById } from "../../vault/endpoints/identity.ts";
import { aclPolicy } from "../../vault/endpoints/policies.ts";
import { parsePolicy } from "../policies/parse-policy.ts";
import type { NamedPolicy } from "../policies/rules.ts";
import type { Identity } from "../policies/templates.ts";
import type { WhyContext } from "./context.ts";
import { within, type Looked } from "./lookups.ts";

export type PolicyContext = Pick<WhyContext, "now" | "product" | "version" | "lookup"> & {
  readonly changes: readonly Change[];
};

export type StoredPolicy = NamedPolicy & { readonly source: string; readonly hasSettings: boolean };

const MAX_GROUPS = 20;

/** A name that was redacted or shortened is not the policy's real name. */
export const ALTERED = /[?…]|^\.+$/u;

export function readPolicy(
  name: string,
  namespace: string,
  { lookup, changes }: PolicyContext,
): Looked<StoredPolicy> | { readonly value?: never; readonly why: "unparsed" } {
  const changedAt = changes.find((change) => change.namespace === namespace && policyOf(change) === name)?.at;
  const { value, why } = ALTERED.test(name)
    ? { value: undefined, why: "unread" as const }
    : lookup(within(namespace, parsedPolicy(name)), { changedAt });
  if (value === undefined) return { why: why ?? "unread" };
  const { parsed, ...stored } = value;
  return parsed === undefined ? { why: "unparsed" } : { value: { ...parsed, ...stored, name, namespace } };
}

const PARSED_POLICY = aclPolicy("").response.transform((stored) => ({ ...stored, parsed: parsePolicy(stored.source) }));

/** A policy is parsed once when it is read, and not each time that it is looked up. */
function parsedPolicy(name: string): Endpoint<Parsed<typeof PARSED_POLICY>> {
  return { ...aclPolicy(name), response: PARSED_POLICY };
}

/** Those of the policies that exist; undefined if one of them could not be read. */
export function readPolicies(
  names: readonly string[],
  namespace: string,
  context: PolicyContext,
): readonly StoredPolicy[] | undefined {
  const readings = names.map((name) => readPolicy(name, namespace, context));
  const isComplete = readings.every(({ value, why }) => value !== undefined || why === "not-found");
  return isComplete ? readings.flatMap(({ value }) => value ?? []) : undefined;
}

/** The identity of the entity with this id, which is read only if a template needs it. */
export function identityFor(
  policies: readonly NamedPolicy[],
  id: string | undefined,
  namespace: string,
  { lookup }: PolicyContext,
): Identity {
  const paths = policies.flatMap(({ stanzas }) => stanzas.map(({ path }) => path));
  if (id === "") return "none";
  const entity =
    id !== undefined && paths.some((path) => path.includes("{{"))
      ? lookup(within(namespace, entityById(id))).value
      : undefined;
  if (entity === undefined) return "unknown";
  if (entity.groupIds.length > MAX_GROUPS || !paths.some((path) => path.includes("identity.groups.")))
    return { entity, groups: "unknown" };
  const groups = entity.groupIds.flatMap((each) => lookup(within(namespace, groupById(each))).value ?? []);
  return { entity, groups: groups.length === entity.groupIds.length ? groups : "unknown" };
}
