import { parseVersion } from "../../../vocabulary/version.ts";
import { splitNamespace, tablesOf } from "../namespaces.ts";
import {
  RESPONSES,
  doubled,
  enveloped,
  errors,
  NO_CONTENT,
  type Route,
  type RouteContext,
  type SimulatedResponse,
} from "../route.ts";
import type { SimulatedClusterState } from "../state.ts";

const LOOKUP = "sys/leases/lookup/";

const REVOKE_PREFIX = "sys/leases/revoke-prefix/";

const HOUR_MS = 3_600_000;

/** Every simulated cluster has these mounts. */
const SECRETS_ENGINES = ["cubbyhole", "database", "identity", "secret", "sys"];

export const LEASE_ROUTES: readonly Route[] = [
  { method: "GET", path: `${LOOKUP}*`, needs: ["list", "sudo"], onStandby: "read", handle: handleLeaseList },
  { method: "PUT", path: "sys/leases/lookup", needs: ["update"], onStandby: "read", handle: handleLease },
  { method: "GET", path: "sys/leases/count", needs: ["read"], onStandby: "read", handle: handleLeaseCount },
  { method: "GET", path: "sys/leases", needs: ["read", "sudo"], onStandby: "read", handle: handleIrrevocable },
  { method: "PUT", path: "sys/leases/revoke", needs: ["update"], onStandby: "forwarded", handle: handleRevoke },
  {
    method: "PUT",
    path: `${REVOKE_PREFIX}*`,
    needs: ["update", "sudo"],
    onStandby: "forwarded",
    handle: handleRevokePrefix,
  },
  {
    method: "GET",
    path: "sys/mounts",
    needs: ["read"],
    onStandby: "read",
    handle: (context) => mountTableResponse(enginesOf(context.state), "", context),
  },
  {
    method: "GET",
    path: "sys/auth",
    needs: ["read"],
    onStandby: "read",
    handle: (context) => mountTableResponse(tablesOf(context.state, context.namespace).authMethods, "auth_", context),
  },
];

/** The names one level below the prefix; 404 if there are none. */
function handleLeaseList({ state, path, query, namespace = "" }: RouteContext): SimulatedResponse {
  if (query.get("list") !== "true") return RESPONSES.unsupported;
  const prefix = namespace + path.slice(LOOKUP.length);
  const below = (state.leases.ids ?? [])
    .filter((id) => isBelow(state, id, { namespace, prefix }))
    .map((id) => id.slice(prefix.length));
  const names = below.map((rest) => rest.slice(0, rest.indexOf("/") + 1) || rest);
  return names.length === 0 ? RESPONSES.nothing : enveloped({ keys: [...new Set(names)].sort() });
}

/** A namespace neither lists nor revokes the leases of its children. */
function isBelow(
  state: SimulatedClusterState,
  id: string,
  at: { readonly namespace: string; readonly prefix: string },
): boolean {
  return id.startsWith(at.prefix) && splitNamespace(state, id).namespace === at.namespace;
}

/** Every simulated lease was issued when the cluster started, and has just been renewed for an hour. */
function handleLease({ state, body, now, namespace = "" }: RouteContext): SimulatedResponse {
  const { lease_id: id } = body;
  if (typeof id !== "string" || id === "") return errors(400, "lease_id must be specified");
  if (state.leases.ids?.includes(namespace + id) !== true) return errors(400, "invalid lease");
  return enveloped({
    id,
    issue_time: new Date(state.system.startedAt).toISOString(),
    expire_time: new Date(now + HOUR_MS).toISOString(),
    last_renewal: new Date(now).toISOString(),
    renewable: true,
    ttl: HOUR_MS / 1000,
  });
}

function handleLeaseCount({ state, query }: RouteContext): SimulatedResponse {
  if (query.get("type") !== "irrevocable") return RESPONSES.nothing;
  const counts = state.leases.irrevocable;
  return enveloped({ counts, lease_count: Object.values(counts).reduce((sum, count) => sum + count, 0) });
}

function handleIrrevocable({ state, query, namespace = "" }: RouteContext): SimulatedResponse {
  if (query.get("type") !== "irrevocable") return RESPONSES.nothing;
  const leases = namespace === "" ? irrevocableOf(state) : [];
  return enveloped({ lease_count: leases.length, leases });
}

/** The state has only counts, so the ids count down: revoking them in this order leaves the others as they are. */
function irrevocableOf({ leases }: SimulatedClusterState) {
  return Object.entries(leases.irrevocable).flatMap(([accessor, count]) =>
    Array.from({ length: count }, (_, index) => ({
      lease_id: `${accessor.replace(/_[^_]*$/u, "")}/creds/stuck/${count - index}`,
      mount_id: accessor,
      error: "out of retries: failed to revoke entry: resp: (*logical.Response)(nil) err: connection refused",
    })),
  );
}

/** The backend always accepts. An unknown id succeeds too. */
function handleRevoke({ state, body }: RouteContext): SimulatedResponse {
  const { ids: held = [], total, irrevocable } = state.leases;
  const ids = held.filter((id) => id !== body["lease_id"]);
  const mount = irrevocableOf(state).find(({ lease_id: id }) => id === body["lease_id"])?.mount_id;
  const fewer = mount === undefined ? {} : { [mount]: (irrevocable[mount] ?? 1) - 1 };
  state.leases = { ids, total: total - (held.length - ids.length), irrevocable: { ...irrevocable, ...fewer } };
  return NO_CONTENT;
}

/** Revokes at once; a real server works in the background. */
function handleRevokePrefix({ state, path, body, namespace = "" }: RouteContext): SimulatedResponse {
  if (path.endsWith("/")) return errors(400, "cannot write to a path ending in '/'");
  const prefix = `${namespace}${decodeURIComponent(path.slice(REVOKE_PREFIX.length))}/`;
  const held = state.leases.ids ?? [];
  const ids = held.filter((id) => !isBelow(state, id, { namespace, prefix }));
  state.leases = { ...state.leases, ids, total: state.leases.total - (held.length - ids.length) };
  return body["sync"] === false ? { ...enveloped(null), statusCode: 202 } : NO_CONTENT;
}

function mountTableResponse(
  types: readonly string[],
  accessorPrefix: string,
  context: RouteContext,
): SimulatedResponse {
  const table = Object.fromEntries(
    types.map((type) => [
      `${type}/`,
      {
        type,
        accessor: `${accessorPrefix}${type}_1a2b3c4d`,
        local: false,
        running_plugin_version: runningVersion(type, context),
        running_sha256: "",
      },
    ]),
  );
  return doubled(table);
}

export function isMounted(state: SimulatedClusterState, whole: string): boolean {
  const { namespace, path } = splitNamespace(state, whole);
  const { authMethods } = tablesOf(state, namespace);
  const [root = "", method = ""] = path.split("/");
  return root === "auth" ? authMethods.includes(method) : enginesOf(state).includes(root);
}

function enginesOf({ system }: SimulatedClusterState): readonly string[] {
  return system.pki === undefined ? SECRETS_ENGINES : [...SECRETS_ENGINES, "pki"];
}

/** No simulated plugin has help on any path. */
export function handleHelp(context: RouteContext): SimulatedResponse {
  const { state, path, namespace = "" } = context;
  const [root = "", method = ""] = path.split("/");
  if (!isMounted(state, namespace + path)) return errors(404, `no handler for route "${path}". route entry not found.`);
  return runningVersion(root === "auth" ? method : root, context) !== ""
    ? RESPONSES.unsupported
    : errors(404, `no handler for route "${path}". route entry found, but backend is nil.`);
}

/** Empty for a plugin that did not load. */
function runningVersion(type: string, { state, node: { version } }: RouteContext): string {
  const { product } = state.settings;
  const [major = 0, minor = 0] = parseVersion(version)?.numbers ?? [];
  const isRemoved =
    product === "openbao" && major * 100 + minor >= 207 && ["kerberos", "ldap", "radius"].includes(type);
  return isRemoved ? "" : `v${version}+builtin.${product === "openbao" ? "bao" : "vault"}`;
}
