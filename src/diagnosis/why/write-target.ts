/* What a write configures, and which parts of Vault can refuse a request because of it. */
import { pathInMount, POLICY_PATH, type Change } from "../../audit-log/activity/change.ts";
import { pathPattern } from "../../audit-log/activity/names.ts";
import { holdsSecrets } from "../../audit-log/activity/outcome.ts";

/** The parts of Vault that a request passes, each of which can refuse it. `grant` gives a token its policies. */
export type Part = "listener" | "router" | "token" | "grant" | "policy" | "login" | "mount";

/** What a write configures: `name` within `scope`, or all of `scope` if there is no name. Names are in lower case. */
export type Target = {
  readonly scope: string;
  readonly name?: string | undefined;
  readonly parts: readonly Part[];
  /** The write revokes the credentials that were issued in its scope, but refuses no new ones. */
  readonly isRevocation?: boolean;
};

const EVERY_PART: readonly Part[] = ["router", "token", "policy", "login", "mount"];

/** The first pattern that matches a path counts. */
const SYSTEM_TARGETS: readonly (readonly [RegExp, readonly Part[]])[] = [
  [POLICY_PATH, ["policy"]],
  [/^sys\/(?:leases\/)?revoke(?:-prefix|-force)?\/(?<scope>.+?)\/?$/u, ["token", "mount"]],
  [/^sys\/(?:mounts\/|(?=auth\/))(?<scope>.+)\/tune$/u, ["login", "mount"]],
  [/^sys\/(?:mounts\/|namespaces\/|(?=auth\/))(?<scope>.+?)\/?$/u, EVERY_PART],
  [/^sys\/remount$/u, ["router"]],
  [/^sys\/plugins\//u, ["login", "mount"]],
  [/^sys\/quotas\//u, ["listener"]],
  [/^identity\/mfa\//u, ["login"]],
  [/^identity\/entity\/id\/(?<name>.+)/u, ["token", "grant", "policy", "login"]],
  [/^identity\/(?:entity|group)/u, ["grant"]],
];

/**
 * These paths configure a whole mount, or change a password in its backend, which may be the password that Vault uses.
 */
const MOUNT_SETTINGS =
  /^(?:config|rotate-\w+|static-roles?|library|reset|reload|root|intermediate|issuers?|crls?|tidy)(?:\/|$)/u;

const GRANTING = /policies|member|group/u;

/** Undefined if no request depends on the write. */
export function targetOf(change: Change): Target | undefined {
  const { path, operation, fields, omitted = [] } = change;
  const target = /^(?:sys|identity)\//u.test(path) ? systemTargetOf(change) : mountTargetOf(change);
  const isGrant = operation === "delete" || [...fields, ...omitted].some((field) => GRANTING.test(field));
  return target && { ...target, parts: target.parts.filter((part) => part !== "grant" || isGrant) };
}

function systemTargetOf({ namespace, path, fields }: Change): Target | undefined {
  const [pattern, parts = []] = SYSTEM_TARGETS.find(([each]) => each.test(path)) ?? [];
  if (pattern === undefined) return undefined;
  const { name, scope } = pattern.exec(path)?.groups ?? {};
  return {
    scope: namespace + (scope === undefined ? "" : `${scope}/`),
    name: name?.toLowerCase(),
    // An entity that is disabled by its name may belong to any caller.
    parts: fields.includes("disabled") ? [...parts, "token", "policy", "login"] : parts,
    isRevocation: /^sys\/(?:leases\/)?revoke/u.test(path),
  };
}

function mountTargetOf(change: Change): Target {
  const [inMount, scope] = [pathInMount(change), change.mount];
  const parts: readonly Part[] = change.path.startsWith("auth/") ? ["login", "mount", "grant"] : ["mount"];
  if (holdsSecrets(change.mountType))
    return { scope, name: inMount === "config" ? undefined : secretOf(inMount), parts };
  return { scope, name: MOUNT_SETTINGS.test(inMount) ? undefined : (inMount.split("/")[1] ?? "").toLowerCase(), parts };
}

export function secretOf(inMount: string): string {
  return pathPattern(inMount).replace(/^(?:data|metadata|delete|undelete|destroy|subkeys)\//u, "");
}
