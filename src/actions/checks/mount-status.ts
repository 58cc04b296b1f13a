import { z } from "zod";
import { probeMount } from "../../diagnosis/clients/probe-mount.ts";
import { describeExpiry } from "../../diagnosis/clients/expiry.ts";
import { readPkiMount } from "../../diagnosis/clients/pki.ts";
import { formatMinute } from "../../lib/iso-time.ts";
import { shortList } from "../../lib/short-list.ts";
import { USUAL_PKI_MOUNTS } from "../../vocabulary/vault-policy.ts";
import { authBackend, sysLockedUsers } from "../../vault/endpoints/auth-methods.ts";
import { databaseConnection, databaseNames } from "../../vault/endpoints/database.ts";
import type { Mount } from "../../vault/endpoints/mounts.ts";
import { pkiPolicy } from "../../vault/endpoints/pki.ts";
import type { VaultNode } from "../../vault/node.ts";
import { defineCheck, type ActionContext } from "../action.ts";
import { formatCount } from "../sentence.ts";
import { ALL_MOUNTS_POLICY, ALL_MOUNTS_WITHIN_MS, notChecked } from "../shared/all-mounts.ts";
import { ifFound, nodeRead, refusedCall, unlessFailed } from "../shared/calls.ts";
import { asPrefix, findMount, MountInput } from "../shared/clients/find-mount.ts";

const Output = z.object({
  mount: z.string().describe("The mount's path with a trailing slash."),
  type: z.string().describe("Its plugin, such as `pki` or `kubernetes`; empty if unknown."),
  accessor: z.string().describe("Its accessor; empty if unknown."),
  cause: z
    .enum(["not-mounted", "half-disabled", "plugin", "issuer", "crl", "backend-ca", "lockout", ""])
    .describe("What makes it fail valid clients; empty if its endpoints show nothing."),
  finding: z.string().describe("The cause in a sentence; empty without one."),
  backend: z
    .string()
    .describe("The hosts that it depends on, such as its database; empty if there is none or unknown."),
  connection: z.string().describe("The name of its database connection, if it has exactly one."),
  unchecked: z.array(z.string()).describe("API paths that the token may not read."),
});

type Status = Partial<z.infer<typeof Output>>;
type MountQuery = { readonly context: ActionContext; readonly active: VaultNode; readonly mount: Mount };

const NOTHING = { type: "", accessor: "", cause: "", finding: "", backend: "", connection: "" } as const;
const MAX_CONNECTIONS = 3;

export const mountStatus = defineCheck({
  name: "vault.mount-status",
  summary: "Ask a mount's own endpoints why it fails clients",
  input: z.strictObject({ mount: MountInput }),
  output: Output,
  sentence: ({ mount, finding, backend, unchecked }) =>
    `${finding || `${mount} reports no fault.`}${backend === "" ? "" : ` It depends on ${backend}.`}${notChecked(unchecked)}`,
  policy: [
    ...ALL_MOUNTS_POLICY,
    ...USUAL_PKI_MOUNTS.flatMap((mount) => pkiPolicy(`${mount}/`)),
    { path: "auth/+/config", capabilities: ["read"], isOptional: true },
    { path: "database/config/*", capabilities: ["list"], isOptional: true },
    { path: "database/config/*", capabilities: ["read"], isOptional: true, readsConnections: true },
    { path: sysLockedUsers.path, capabilities: ["read"], isOptional: true },
  ],
  readWithinMs: ALL_MOUNTS_WITHIN_MS,
  read: async (context, { mount: typed }) => {
    const path = asPrefix(typed);
    if (path === "") throw refusedCall("cannot begin vault.mount-status: `mount` is empty; give a mount's path");
    const active = await context.cluster.activeNode(nodeRead(context));
    const mount = await findMount(context, active, path);
    const blank = { ...NOTHING, mount: path, unchecked: [] };
    if (mount === "unread") return { ...blank, unchecked: ["sys/mounts"] };
    if (mount === "none") return { ...blank, cause: "not-mounted" as const, finding: `Nothing is mounted at ${path}.` };
    const known = { ...blank, mount: mount.path, type: mount.type ?? "", accessor: mount.accessor };
    const fault = await unlessFailed(context, async () => await probeMount(active, mount.path, nodeRead(context)));
    if (fault === undefined) return { ...known, ...(await statusByType({ context, active, mount })) };
    return { ...known, cause: fault.kind, finding: `${mount.path} fails: ${fault.says}.` };
  },
});

async function statusByType(query: MountQuery): Promise<Status> {
  const { type = "" } = query.mount;
  if (type === "pki") return await pkiStatus(query);
  if (type === "database") return await databaseStatus(query);
  if (!/(?:^|\/)auth\//u.test(query.mount.path)) return {};
  const [backend, lockout] = await Promise.all([
    ["kubernetes", "ldap", "jwt", "oidc"].includes(type) ? backendStatus(query) : undefined,
    ["approle", "ldap", "userpass"].includes(type) ? lockoutStatus(query) : undefined,
  ]);
  return { ...lockout, ...backend, unchecked: [backend, lockout].flatMap((each) => each?.unchecked ?? []) };
}

/** A smaller policy, or a backend that holds a lock, must not hide the other evidence. */
async function orUnchecked(context: ActionContext, path: string, read: () => Promise<Status>): Promise<Status> {
  return (await unlessFailed(context, read, ["denied", "timeout"])) ?? { unchecked: [path] };
}

async function pkiStatus({ context, active, mount: { path } }: MountQuery): Promise<Status> {
  const { expiries, gap } = await readPkiMount({ node: active, mount: path, call: nodeRead(context) });
  const now = context.clock.now();
  const unchecked = gap === undefined ? [] : [`${path}roles`];
  const watched = expiries.filter(({ noticeMs }) => noticeMs !== undefined);
  if (watched.length === 0) return { cause: "issuer", finding: `${path} has no default issuer with a key.`, unchecked };
  // An expired issuer explains its roles, and either matters more than a CRL.
  const [first] = (["issuer", "role", "crl"] as const).flatMap((kind) =>
    watched.filter((each) => each.kind === kind && each.at <= now),
  );
  if (first === undefined) return { unchecked };
  return { cause: first.kind === "crl" ? "crl" : "issuer", finding: `The ${describeExpiry(first, now)}.`, unchecked };
}

async function databaseStatus({ context, active, mount: { path } }: MountQuery): Promise<Status> {
  return await orUnchecked(context, `${path}config`, async () => {
    const mount = path.slice(0, -1);
    const names = await active.read(databaseNames(mount, "config"), nodeRead(context));
    const servers = await Promise.all(
      names.slice(0, MAX_CONNECTIONS).map(async (connection) => {
        const read = async () => await active.read(databaseConnection({ mount, connection }), nodeRead(context));
        // The default policy may only list the connections.
        const { server = "" } = (await unlessFailed(context, read, ["denied"])) ?? {};
        // Anything but a host and a port may be a part of a password.
        return /^[a-z\d.-]+:\d+$/u.test(server) ? `${connection} (${server})` : connection;
      }),
    );
    const backend = shortList([...servers, ...names.slice(MAX_CONNECTIONS)], MAX_CONNECTIONS);
    return { backend, connection: names.length === 1 ? (names[0] ?? "") : "" };
  });
}

async function backendStatus({ context, active, mount: { path } }: MountQuery): Promise<Status> {
  return await orUnchecked(context, `${path}config`, async () => {
    const { hosts = [], trustedUntil = Infinity } =
      (await ifFound(active.read(authBackend(path), nodeRead(context)))) ?? {};
    const backend = hosts.join(", ");
    if (trustedUntil > context.clock.now()) return { backend };
    const finding = `The CA certificate in ${path}config expired on ${formatMinute(trustedUntil)} UTC.`;
    return { backend, cause: "backend-ca", finding };
  });
}

async function lockoutStatus({ context, active, mount }: MountQuery): Promise<Status> {
  return await orUnchecked(context, sysLockedUsers.path, async () => {
    const locked = await ifFound(active.read(sysLockedUsers, nodeRead(context)));
    const users = locked?.find(({ accessor }) => accessor === mount.accessor)?.users ?? 0;
    const finding = `${mount.path} has locked out ${formatCount(users, "user")} after failed logins.`;
    return users === 0 ? {} : { cause: "lockout", finding };
  });
}
