import { enterNamespace, NAMESPACE_ROUTES } from "./namespaces.ts";
import { RESPONSES, errors, NO_CONTENT, type Route, type RouteContext, type SimulatedResponse } from "./route.ts";
import { AUDIT_ROUTES } from "./routes/audit.ts";
import { DATABASE_ROUTES } from "./routes/database.ts";
import { KEY_ROUTES } from "./routes/keys.ts";
import { handleHelp, LEASE_ROUTES } from "./routes/leases.ts";
import { LOAD_ROUTES } from "./routes/load.ts";
import { MONITOR_ROUTES } from "./routes/monitor.ts";
import { NODE_ROUTES } from "./routes/node.ts";
import { PKI_ROUTES } from "./routes/pki.ts";
import { QUOTA_ROUTES } from "./routes/quotas.ts";
import { RAFT_ROUTES } from "./routes/raft.ts";
import { TOKEN_ROUTES } from "./routes/tokens.ts";
import { leaderSeenBy } from "./state.ts";
import { handleWithoutStorage } from "./storage-outage.ts";

/** Every path that a simulated node knows. POST counts as PUT; any other path gets Vault's 404. */
const ROUTES: readonly Route[] = [
  ...AUDIT_ROUTES,
  ...DATABASE_ROUTES,
  ...KEY_ROUTES,
  ...LEASE_ROUTES,
  ...LOAD_ROUTES,
  ...MONITOR_ROUTES,
  ...NAMESPACE_ROUTES,
  ...NODE_ROUTES,
  ...PKI_ROUTES,
  ...QUOTA_ROUTES,
  ...RAFT_ROUTES,
  ...TOKEN_ROUTES,
];

/** Any valid token may request help. */
const HELP: Route = { method: "GET", path: "*", needs: [], onStandby: "read", handle: handleHelp };

export function handleRequest(method: string, requested: string, incoming: RouteContext): SimulatedResponse {
  const target = handleWithoutStorage(requested, incoming) ?? enterNamespace(incoming, requested);
  if ("statusCode" in target) return target;
  return handleRoute(incoming.query.has("help") ? [HELP] : ROUTES, method, target.path, { ...incoming, ...target });
}

/** Checks the seal first, then the token, then which node has to respond, and then calls the route. */
export function handleRoute(
  known: readonly Route[],
  method: string,
  requested: string,
  incoming: RouteContext,
): SimulatedResponse {
  const lists = incoming.query.get("list") === "true" && !requested.endsWith("/");
  const path = lists ? `${requested}/` : requested;
  const context = { ...incoming, path };
  const { state, node } = context;
  const verb = method === "POST" ? "PUT" : method;
  const hasPath = state.settings.storage === "raft" || !path.startsWith("sys/storage/raft/");
  const routes = known.filter((each) => fits(each, path) && isOfServer(each, context));
  const route = hasPath ? routes.find((each) => each.method === verb) : undefined;
  if (route === undefined && routes.some((each) => each.needs === undefined)) return { statusCode: 405 };
  if (route !== undefined && route.onStandby === undefined) return route.handle(context);
  const refusal = refuse(path, route, context);
  if (refusal !== undefined) return refusal;
  if (route === undefined) return path.startsWith("sys/") ? RESPONSES.unsupported : noHandler(path);
  return state.leader === node.name ? route.handle(context) : handleOnStandby(route, context);
}

function isOfServer({ product, major, isConfigured }: Route, { state, node }: RouteContext): boolean {
  if (isConfigured?.(state) === false) return false;
  if (product !== undefined && product !== state.settings.product) return false;
  return major === undefined || node.version.startsWith("1.") === (major === 1);
}

function fits(route: Route, path: string): boolean {
  if (route.path.endsWith("*")) return path.startsWith(route.path.slice(0, -1));
  if (!route.path.includes("+")) return route.path === path;
  if (!path.startsWith(route.path.slice(0, route.path.indexOf("+")))) return false;
  const wanted = route.path.split("/");
  const segments = path.split("/");
  const same = (part: string, at: number): boolean => part === segments[at] || (part === "+" && segments[at] !== "");
  return wanted.length === segments.length && wanted.every(same);
}

function refuse(
  path: string,
  route: Route | undefined,
  { node, access, token, namespace = "" }: RouteContext,
): SimulatedResponse | undefined {
  // A sealed node accepts `sys/seal` without a token, because there is nothing left to do.
  if (node.sealed) return route?.path === "sys/seal" ? NO_CONTENT : RESPONSES.sealed;
  if (route !== undefined && route.needs === undefined) return undefined;
  if (access.capabilities(token, path) === undefined) return RESPONSES.badToken;
  const where = /^auth\/token\/\w+-self$/u.test(path) ? access.namespaceOf(token) : namespace;
  return access.allows(token, where + path, route?.needs ?? ["read"]) ? undefined : RESPONSES.denied;
}

function handleOnStandby(route: Route, context: RouteContext): SimulatedResponse {
  const { state, node } = context;
  const vault = state.settings.product === "vault";
  const local =
    route.onStandby === "local" ||
    (!vault && (route.onStandby === "read" || route.onStandby === "redirected-by-vault"));
  if (local) return route.handle(context);
  const leader = leaderSeenBy(state, node);
  if (leader === undefined)
    return route.onStandby === "redirected-by-vault" ? RESPONSES.nobodyActive : RESPONSES.noLeader;
  // If forwarding fails because the leader is gone, the standby redirects to it.
  if (route.onStandby === "redirected-by-vault" || context.forwardingForbidden || state.leader === undefined) {
    return { statusCode: 307, headers: { location: `${leader.address}/v1/${context.path}` } };
  }
  return route.handle({ ...context, node: leader });
}

function noHandler(path: string): SimulatedResponse {
  return errors(404, `no handler for route ${JSON.stringify(path)}. route entry not found.`);
}
