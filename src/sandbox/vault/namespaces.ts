import { RESPONSES, enveloped, errors, type Route, type RouteContext, type SimulatedResponse } from "./route.ts";
import type { SimulatedClusterState, NamespaceState } from "./state.ts";

export const NAMESPACE_ROUTES: readonly Route[] = [
  { method: "GET", path: "sys/namespaces/", needs: ["list"], onStandby: "read", handle: handleList },
];

/** Creates it and its parents if they are new. Each has the mounts that the root namespace begins with. */
export function setNamespace({ system }: SimulatedClusterState, name: string, state: NamespaceState["state"]): void {
  const paths = ancestorsOf(`${name}/`);
  for (const path of paths) {
    const held = system.namespaces.get(path) ?? { state: "unsealed", authMethods: ["approle", "token", "userpass"] };
    system.namespaces.set(path, path === paths.at(-1) ? { ...held, state } : held);
  }
}

/** `team/` and `team/sub/` for `team/sub/rest`. */
function ancestorsOf(path: string): readonly string[] {
  return [...path.matchAll(/[^/]\//gu)].map(({ index }) => path.slice(0, index + 2));
}

type NamespacedPath = { readonly namespace: string; readonly path: string };

export function splitNamespace({ system }: SimulatedClusterState, whole: string): NamespacedPath {
  if (system.namespaces.size === 0) return { namespace: "", path: whole };
  const namespace = ancestorsOf(whole).findLast((path) => system.namespaces.has(path)) ?? "";
  return { namespace, path: whole.slice(namespace.length) };
}

/** The object that holds the auth methods of a namespace. */
export function tablesOf({ system }: SimulatedClusterState, namespace = ""): Pick<NamespaceState, "authMethods"> {
  return system.namespaces.get(namespace) ?? system;
}

const ROOT_ONLY =
  /^sys\/(?:audit|config|health|host-info|in-flight-req|metrics|quotas|seal|step-down|storage)(?:\/|$)/u;

/** Finds the namespace that header and path name together, or refuses the request before its token is checked. */
export function enterNamespace(
  { state, node, namespace: header }: RouteContext,
  requested: string,
): NamespacedPath | SimulatedResponse {
  const { namespaces } = state.system;
  // Vault's community edition ignores the header.
  if (node.sealed || (state.settings.product === "vault" && namespaces.size === 0))
    return { namespace: "", path: requested };
  const named = header === undefined ? "" : header.replace(/\/*$/u, "/");
  if (named !== "" && !namespaces.has(named)) return errors(404, "namespace not found");
  const target = splitNamespace(state, named + requested);
  return target.namespace === "" ? target : (refusalAt(state, target) ?? target);
}

function refusalAt(
  { system }: SimulatedClusterState,
  { namespace, path }: NamespacedPath,
): SimulatedResponse | undefined {
  const states = ancestorsOf(namespace).map((each) => system.namespaces.get(each)?.state);
  if (states.includes("sealed")) return errors(503, "namespace is sealed");
  if (states.includes("locked")) return errors(503, "API access to this namespace has been locked by an administrator");
  return ROOT_ONLY.test(path) ? errors(400, "operation only available in root namespace") : undefined;
}

function handleList({ state, namespace = "" }: RouteContext): SimulatedResponse {
  const children = [...state.system.namespaces.keys()].filter((path) => (ancestorsOf(path).at(-2) ?? "") === namespace);
  return children.length === 0
    ? RESPONSES.nothing
    : enveloped({ keys: children.map((path) => path.slice(namespace.length)) });
}
