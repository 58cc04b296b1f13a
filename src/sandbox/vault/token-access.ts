import { createHash, randomBytes } from "node:crypto";
import type { Timestamp } from "../../lib/clock.ts";
import type { Capability, PolicyRule } from "../../vocabulary/vault-policy.ts";

/** The part of Vault's `default` policy that this server needs. */
const DEFAULT_POLICY: readonly PolicyRule[] = [
  { path: "auth/token/lookup-self", capabilities: ["read"] },
  { path: "auth/token/renew-self", capabilities: ["update"] },
  { path: "auth/token/revoke-self", capabilities: ["update"] },
  { path: "sys/capabilities-self", capabilities: ["update"] },
];

export type TokenAccess = {
  /** Replaces the token's rules. With a namespace, such as `admin/`, the token and its rules belong to that. */
  readonly grant: (token: string, rules: readonly PolicyRule[], namespace?: string) => void;
  readonly namespaceOf: (token: string | undefined) => string;
  /** Makes one more root token, which can be withdrawn. */
  readonly grantRoot: (token: string) => void;
  /** `["deny"]` if the token has none on this path, `["root"]` for the root token, undefined for an unknown token. */
  readonly capabilities: (token: string | undefined, path: string) => readonly string[] | undefined;
  readonly allows: (token: string | undefined, path: string, needed: readonly Capability[]) => boolean;
  /** Always the same for a token, and does not reveal it. */
  readonly accessorOf: (token: string) => string;
  readonly accessors: () => readonly string[];
  readonly tokenOf: (accessor: string) => string | undefined;
  /** Revokes a token, but never the root token. */
  readonly withdraw: (token: string) => void;
  readonly logins: Logins;
};

/** At first there is only the root token. */
export function createTokenAccess(rootToken: string): TokenAccess {
  const granted = new Map<string, readonly PolicyRule[]>();
  const homes = new Map<string | undefined, string>();
  const namespaceOf = (token: string | undefined): string => homes.get(token) ?? "";
  const madeRoots = new Set<string | undefined>();
  const capabilities = (token: string | undefined, path: string): readonly string[] | undefined => {
    if (token === rootToken) return ["root"];
    const rules = token === undefined ? undefined : granted.get(token);
    if (rules === undefined) return undefined;
    if (madeRoots.has(token)) return ["root"];
    const home = namespaceOf(token);
    const rule = path.startsWith(home)
      ? mostSpecific([...rules, ...DEFAULT_POLICY], path.slice(home.length))
      : undefined;
    return rule === undefined || rule.capabilities.length === 0 ? ["deny"] : rule.capabilities;
  };
  const grant = (token: string, rules: readonly PolicyRule[], namespace = ""): void => {
    granted.set(token, rules);
    homes.set(token, namespace);
  };
  const logins = createLogins({ grant, withdraw: (token) => void granted.delete(token) });
  return {
    grant,
    namespaceOf,
    grantRoot: (token) => {
      madeRoots.add(token);
      grant(token, []);
    },
    accessorOf,
    accessors: () => [rootToken, ...granted.keys()].map(accessorOf),
    tokenOf: (accessor) => [rootToken, ...granted.keys()].find((token) => accessorOf(token) === accessor),
    withdraw: (token) => {
      logins.revoke(token);
      granted.delete(token);
    },
    logins,
    capabilities,
    allows: (token, path, needed) => {
      const held = capabilities(token, path);
      return held !== undefined && (held[0] === "root" || needed.every((capability) => held.includes(capability)));
    },
  };
}

export function accessorOf(token: string): string {
  return createHash("sha256").update(token).digest("base64url").slice(0, 24);
}

/**
 * An exact path wins. For a list request, the path also matches without its trailing slash. Otherwise the longest
 * pattern wins, where `+` matches one segment and a trailing `*` matches the rest.
 */
function mostSpecific(rules: readonly PolicyRule[], path: string): PolicyRule | undefined {
  const exact = rules.find((rule) => rule.path === path) ?? rules.find((rule) => `${rule.path}/` === path);
  if (exact !== undefined) return exact;
  const [longest] = rules
    .filter((rule) => /[+*]/u.test(rule.path) && patternOf(rule.path).test(path))
    .sort((left, right) => right.path.length - left.path.length);
  return longest;
}

function patternOf(rulePath: string): RegExp {
  const escaped = rulePath.replaceAll(/[.?^${}()|[\]\\]/gu, "\\$&").replaceAll("+", "[^/]+");
  return new RegExp(`^${escaped.replace(/\*$/u, ".*")}$`, "u");
}

/** Who may log in to a simulated cluster, and what token they get. */
export type LoginRole = {
  readonly mount: "approle" | "kubernetes" | "jwt";
  /** The role id for AppRole, else the role's name. */
  readonly role: string;
  /** The secret id for AppRole, else the JWT. */
  readonly secret: string;
  readonly ttlSeconds: number;
  /** Default: true. */
  readonly renewable?: boolean;
  readonly rules: readonly PolicyRule[];
};

export type IssuedToken = {
  readonly token: string;
  readonly role: LoginRole;
  expiresAt: Timestamp;
};

export type Logins = {
  /** Replaces a role with the same mount and name. */
  readonly allow: (role: LoginRole) => void;
  /** Undefined if the role or its secret is wrong. */
  readonly logIn: (mount: string, role: unknown, secret: unknown, now: Timestamp) => IssuedToken | undefined;
  /** Undefined for a token that did not come from a login. */
  readonly renew: (token: string | undefined, now: Timestamp) => IssuedToken | undefined;
  readonly revoke: (token: string | undefined) => void;
  readonly expire: (now: Timestamp) => void;
  /** Oldest first. */
  readonly living: () => readonly string[];
};

type Grants = {
  readonly grant: (token: string, rules: readonly PolicyRule[]) => void;
  readonly withdraw: (token: string) => void;
};

function createLogins({ grant, withdraw }: Grants): Logins {
  const roles: LoginRole[] = [];
  const living = new Map<string, IssuedToken>();
  const revoke = (token: string | undefined): void => {
    if (token !== undefined && living.delete(token)) withdraw(token);
  };
  return {
    allow: (role) => {
      const index = roles.findIndex((each) => each.mount === role.mount && each.role === role.role);
      roles.splice(index === -1 ? roles.length : index, 1, role);
    },
    logIn: (mount, name, secret, now) => {
      const role = roles.find((each) => each.mount === mount && each.role === name && each.secret === secret);
      if (role === undefined) return undefined;
      const token = `s.${randomBytes(18).toString("hex")}`;
      const issued = { token, role, expiresAt: 0 };
      living.set(token, issued);
      grant(token, role.rules);
      return prolong(issued, now);
    },
    renew: (token, now) => {
      const issued = living.get(token ?? "");
      return issued === undefined ? undefined : prolong(issued, now);
    },
    revoke,
    expire: (now) => {
      for (const { token, expiresAt } of living.values()) if (now >= expiresAt) revoke(token);
    },
    living: () => [...living.keys()],
  };
}

function prolong(issued: IssuedToken, now: Timestamp): IssuedToken {
  issued.expiresAt = now + issued.role.ttlSeconds * 1000;
  return issued;
}
