import { redactServerMessage } from "../../redaction/redact-server-text.ts";
import { isRequired } from "../../vocabulary/vault-policy.ts";
import { irrevocableLeaseList, type IrrevocableLease } from "../../vault/endpoints/leases.ts";
import { sysAuthMethods, sysMounts } from "../../vault/endpoints/mounts.ts";
import type { VaultNode } from "../../vault/node.ts";
import type { ActionContext } from "../action.ts";
import { nodeRead, refusedCall } from "./calls.ts";
import { canonicalPrefix, SCOPE_POLICY } from "./leases.ts";

export const IRREVOCABLE_POLICY = [
  ...SCOPE_POLICY.filter(isRequired),
  { path: "sys/leases/count", capabilities: ["read"] },
  { path: "sys/leases", capabilities: ["read", "sudo"] },
] as const;

/** `name` is the mount's path, or its accessor if it is not mounted any more. */
export type CountedMount = { readonly name: string; readonly accessor: string; readonly irrevocable: number };

/** Every mount with the number of its irrevocable leases, the largest first. */
export async function readCountedMounts(context: ActionContext, active: VaultNode): Promise<readonly CountedMount[]> {
  const [{ byMountAccessor }, engines, methods] = await Promise.all([
    active.irrevocableLeases(nodeRead(context)),
    active.read(sysMounts, nodeRead(context)),
    active.read(sysAuthMethods, nodeRead(context)),
  ]);
  const paths = new Map([...engines, ...methods].map(({ accessor, path }) => [accessor, path]));
  const counts = new Map(Object.entries(byMountAccessor));
  return [...new Set([...paths.keys(), ...counts.keys()])]
    .map((accessor) => ({ name: paths.get(accessor) ?? accessor, accessor, irrevocable: counts.get(accessor) ?? 0 }))
    .toSorted((left, right) => right.irrevocable - left.irrevocable);
}

/** Finds a mount by its path or accessor. Throws `refused`, so that a typing error never reads as "no such leases". */
export function requireMount(mounts: readonly CountedMount[], wanted: string): CountedMount {
  const mount = mounts.find(({ name, accessor }) => accessor === wanted || name === canonicalPrefix(wanted));
  if (mount !== undefined) return mount;
  throw refusedCall(
    `cannot look for irrevocable leases of ${wanted}: no mount has this path or accessor; name one like database/`,
  );
}

/** Vault lists the irrevocable leases of all mounts together and truncates that list, so some may be missing. */
export async function listIrrevocable(
  context: ActionContext,
  active: VaultNode,
  { accessor }: CountedMount,
): Promise<readonly IrrevocableLease[]> {
  const leases = await active.read(irrevocableLeaseList, nodeRead(context));
  return leases.filter(({ mountAccessor }) => mountAccessor === accessor);
}

const SHOWN_KINDS = 5;
const SHOWN_CHARACTERS = 240;

/** The prefix that Vault adds to the backend's error message. */
const PREAMBLE = /^(?:out of retries: )?(?:failed to revoke entry: )?(?:resp: \(\*logical\.Response\)\(nil\) err: )?/u;

/** Errors that differ only in quoted names and in numbers are of one kind. Gives one example of each kind, as code. */
export function describeErrors(errors: readonly string[]): readonly string[] {
  const kinds = Map.groupBy(errors.map(readable), (error) => error.replaceAll(/"[^"]*"?|'[^']*'?|\d+/gu, ""));
  const sorted = [...kinds.values()].toSorted((left, right) => right.length - left.length);
  const shown = sorted.slice(0, SHOWN_KINDS).map((kind) => `${kind.length} like \`${kind[0] ?? ""}\``);
  const others = sorted.slice(SHOWN_KINDS).flat().length;
  return others === 0 ? shown : [...shown, `${others} with other errors`];
}

/** A backend wrote the error: it becomes one bounded line that cannot leave its backticks. */
function readable(error: string): string {
  const text = redactServerMessage(error).replace(PREAMBLE, "").replaceAll("`", "'") || "no reason given";
  return text.length > SHOWN_CHARACTERS ? `${text.slice(0, SHOWN_CHARACTERS).toWellFormed()}…` : text;
}
