import type { ClientFailure } from "../../../diagnosis/audit/audit-evidence.ts";
import { SETTINGS } from "../../../diagnosis/why/remedies.ts";
import { isPlainSegment } from "../../../vocabulary/placeholders.ts";

/** The object that a fix's command acts on. `name` comes from the audit log, and is undefined if the log lacks it. */
type Target = { readonly name: string | undefined; readonly placeholder: string };

const POLICY = /^sys\/(?:policy|policies\/acl)\/[^/]+$/u;

/**
 * The secret, role or API path for the command that fixes a failure; empty if no command is safe. A name that a run may
 * not record, or that is not plain, becomes a placeholder (P18).
 */
export function fixTarget(failure: ClientFailure, mayName: boolean): { target: string; has_log_names: boolean } {
  const { name = "", placeholder = "" } = targetOf(failure) ?? {};
  const isNamed = mayName && name.split("/").every(isPlainSegment);
  return { target: isNamed ? name : placeholder, has_log_names: isNamed };
}

function targetOf(failure: ClientFailure): Target | undefined {
  const { cause, callers, change } = failure;
  if (cause === "secret-id-expired")
    return { name: callers.length === 1 ? callers[0] : undefined, placeholder: "ROLE" };
  if (change === undefined) return undefined;
  const path = change.namespace + change.path;
  const inMount = path.slice(change.mount.length);
  if (cause === "secret-deleted") return { name: /^(?:data|delete)\/(.+)/u.exec(inMount)?.[1], placeholder: "SECRET" };
  if (cause === "policy-changed")
    return { name: POLICY.test(change.path) ? path : undefined, placeholder: "sys/policies/acl/POLICY" };
  const isSettings = !["kv", "generic", "system", "ns_system"].includes(change.mountType) && SETTINGS.test(inMount);
  return cause === "changed" && isSettings ? { name: path, placeholder: "CHANGED_PATH" } : undefined;
}
