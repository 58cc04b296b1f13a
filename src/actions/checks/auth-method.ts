import { z } from "zod";
import type { LeaseLocation } from "../../diagnosis/leases/list-leases.ts";
import { withChildNamespaces } from "../../vocabulary/vault-policy.ts";
import { sysAuthMethods } from "../../vault/endpoints/mounts.ts";
import { inNamespace, NAMESPACES_POLICY } from "../../vault/endpoints/namespaces.ts";
import type { VaultNode } from "../../vault/node.ts";
import { defineCheck, type ActionContext } from "../action.ts";
import { nodeRead, refusedCall, unlessFailed } from "../shared/calls.ts";
import { canonicalPrefix } from "../shared/leases.ts";
import { enterNamespace, fromRootNamespace, NAMESPACES_HIDDEN, readChildNamespaces } from "../shared/namespaces.ts";

export const authMethod = defineCheck({
  name: "vault.auth-method",
  summary: "Check whether an auth method is enabled",
  input: z.strictObject({
    path: z
      .string()
      .regex(/^(?!auth\/)[^/\s]\S*$/u, "the path of an auth method without auth/ in front, like userpass")
      .describe(
        "The mount path without `auth/`: `userpass`, `oidc/staff`. In a namespace: `team/auth/approle` or `team/approle`.",
      ),
  }),
  output: z.object({
    exists: z.boolean().describe("An auth method is mounted at exactly this path."),
    methods: z.int().describe("The number of auth methods, including `token/`."),
    paths: z
      .array(z.string())
      .describe("The paths of all auth methods of its namespace, sorted, without `auth/` and with a trailing slash."),
    mount: z.string().describe("Its full path from the root namespace, as a quota takes it: `team/auth/approle`."),
    namespace: z.string().describe("Its namespace, as `-namespace` takes it; empty for the root namespace."),
    name: z.string().describe("Its path within that namespace, without `auth/`."),
    roles_path: z.string().describe("Where it lists who may log in, within that namespace: `auth/userpass/users`."),
    elsewhere: z
      .array(z.string())
      .describe("If it does not exist: the auth methods of up to 20 child namespaces, without `token/`."),
  }),
  sentence: (result) => `The auth method ${result.mount} is ${result.exists ? "enabled" : "not enabled"}.`,
  policy: [...withChildNamespaces([{ path: "sys/auth", capabilities: ["read"] }]), ...NAMESPACES_POLICY],
  read: async (context, { path }) => {
    const active = await context.cluster.activeNode(nodeRead(context));
    const { namespace, name, types } = await findMethod(context, active, {
      namespace: "",
      prefix: canonicalPrefix(path),
    });
    const paths = [...types.keys()].sort();
    const exists = paths.includes(`${name}/`);
    return {
      exists,
      methods: paths.length,
      paths,
      mount: fromRootNamespace(context, `${namespace}auth/${name}`),
      namespace: fromRootNamespace(context, namespace).slice(0, -1),
      name,
      roles_path: `auth/${name}/${ROLE_LISTS.get(types.get(`${name}/`) ?? "") ?? "role"}`,
      elsewhere: exists ? [] : await readElsewhere(context, active, namespace),
    };
  },
});

/** The types of auth method that have no `role/`. */
const ROLE_LISTS = new Map([
  ["userpass", "users"],
  ["radius", "users"],
  ["ldap", "groups"],
  ["okta", "groups"],
  ["kerberos", "groups"],
  ["cert", "certs"],
  ["github", "map/teams"],
  ["aws", "roles"],
  ["cf", "roles"],
  ["token", "roles"],
]);

/** Each method's type by its path. */
type MethodTypes = ReadonlyMap<string, string>;

/** `types` are the methods of the deepest namespace that the given path names. */
type MethodLookup = { readonly namespace: string; readonly name: string; readonly types: MethodTypes };

async function findMethod(context: ActionContext, active: VaultNode, location: LeaseLocation): Promise<MethodLookup> {
  const { namespace, prefix } = location;
  const types = await readMethods(context, active, namespace);
  const name = prefix.replace(/^auth\//u, "").slice(0, -1);
  const inner = types.has(`${name}/`) || !name.includes("/") ? "none" : await enterNamespace(context, active, location);
  if (inner === "hidden" && prefix.includes("/auth/"))
    throw refusedCall(`cannot look for ${namespace}${name}: ${NAMESPACES_HIDDEN}; add them to its token's policy`);
  return typeof inner === "object" ? await findMethod(context, active, inner) : { namespace, name, types };
}

async function readMethods(context: ActionContext, active: VaultNode, namespace: string): Promise<MethodTypes> {
  const methods = await active.read(inNamespace(namespace, sysAuthMethods), nodeRead(context));
  return new Map(methods.map(({ path, type = "" }) => [path.replace(/^auth\//u, ""), type]));
}

const MAX_NAMESPACES = 20;

/** Only a hint for a person who left the namespace out, so what cannot be read is skipped. */
async function readElsewhere(context: ActionContext, active: VaultNode, parent: string): Promise<string[]> {
  const children = (await unlessFailed(context, async () => await readChildNamespaces(context, active, parent))) ?? [];
  const found = children.slice(0, MAX_NAMESPACES).map(async (child) => {
    const types = await unlessFailed(context, async () => await readMethods(context, active, child));
    const paths = [...(types?.keys() ?? [])];
    return paths.filter((path) => path !== "token/").map((path) => `${child}auth/${path}`);
  });
  return (await Promise.all(found)).flat().sort();
}
