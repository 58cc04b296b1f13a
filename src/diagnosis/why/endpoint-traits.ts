/* What the server requires at a path besides a rule. For a real request, the audit log already shows this. */
import { currentVersion } from "../../vault/endpoints/kv.ts";
import type { Mount } from "../../vault/endpoints/mounts.ts";
import { namesIn, pathHelp, type DescribedPath } from "../../vault/endpoints/path-help.ts";
import { mayMatch } from "../policies/templates.ts";
import { within, type Lookup } from "./lookups.ts";

export type MountedRequest = { readonly namespace: string; readonly path: string; readonly mount: Mount | undefined };

export type EndpointTraits =
  /** `public`: it needs no token. `absent`: the server has no such endpoint. */
  | { readonly kind: "public" | "absent" | "unknown" }
  /** `configurable`: a setting of the server decides whether it needs a token. */
  | ({ readonly kind: "protected" | "configurable" } & DescribedPath);

/** The server's description of these paths does not reflect its settings. */
const CONFIGURABLE = /^sys\/(?:metrics$|in-flight-req$|pprof(?:\/|$))/u;

/** It is described as public, but answers only a token that has some capability below that mount. */
const PREFLIGHT = "sys/internal/ui/mounts/";

/** It is described as protected, but the listener answers it without asking for a token. */
const FEATURE_FLAGS = "sys/internal/ui/feature-flags";

/** Version 2 of the KV engine answers all paths that it does not have with this handler. */
const KV_2_INVALID = "/^.*$";

export function readTraits(request: MountedRequest, lookup: Lookup): EndpointTraits {
  const { namespace, path } = request;
  const login = traitsOfLogin(request);
  if (login !== undefined) return login;
  if (path.startsWith(PREFLIGHT)) return { kind: "unknown" };
  const { value = [], why } = lookup(within(namespace, pathHelp(path)));
  if (why === "not-found") return { kind: "absent" };
  const described = findDescribed(value, path);
  return described === undefined ? { kind: "unknown" } : toTraits(described, request);
}

function toTraits(described: DescribedPath, { path, mount }: MountedRequest): EndpointTraits {
  if (described.template === KV_2_INVALID) return { kind: "absent" };
  if (!described.needsToken || path === FEATURE_FLAGS) return { kind: "public" };
  // OpenBao describes PKI's public list of issuers as protected.
  if (described.template === "/issuers" && (mount?.type ?? "pki") === "pki")
    return { kind: mount ? "public" : "unknown" };
  return { ...described, kind: CONFIGURABLE.test(path) ? "configurable" : "protected" };
}

/** Undefined if the path cannot be a login. */
function traitsOfLogin({ path, mount }: MountedRequest): EndpointTraits | undefined {
  if (!path.startsWith("auth/") || path.startsWith("auth/token/")) return undefined;
  if (mount !== undefined)
    return path.slice(mount.path.length).split("/")[0] === "login" ? { kind: "public" } : undefined;
  return path.split("/").includes("login", 2) ? { kind: "unknown" } : undefined;
}

/** Of the templates that fit the path, the one with the most literal text. */
function findDescribed(all: readonly DescribedPath[], path: string): DescribedPath | undefined {
  const fitting = all.filter(({ template }) => {
    const pattern = `{mount}${template}`.replaceAll("{", "{{").replaceAll("}", "}}");
    return mayMatch(pattern, path) || mayMatch(pattern, path.replace(/\/$/u, ""));
  });
  const literalLength = ({ template }: DescribedPath): number =>
    template
      .split("/")
      .filter((segment) => !segment.includes("{"))
      .join("/").length;
  return (fitting.length > 0 ? fitting : all).toSorted((left, right) => literalLength(right) - literalLength(left))[0];
}

/** Whether a write finds something at the path; undefined if that is not known. It never reads a secret's value. */
export function readExistence(
  request: MountedRequest,
  { template }: DescribedPath,
  lookup: Lookup,
): boolean | undefined {
  const { namespace, path, mount } = request;
  // Each token has its own cubbyhole.
  if (mount === undefined || path.startsWith("cubbyhole/") || !template.endsWith("}")) return undefined;
  if (mount.isVersioned) return hasMetadata({ ...request, mount }, lookup);
  const start = path.lastIndexOf("/") + 1;
  const { value: names, why } = lookup(within(namespace, namesIn(path.slice(0, start))));
  const name = path.slice(start);
  if (names?.includes(name)) return true;
  if (mount.type === "kv") return names !== undefined || why === "not-found" ? false : undefined;
  // Other plugins may ignore letter case, and also return 404 for a folder that they cannot list.
  return names === undefined || names.includes(name.toLowerCase()) ? undefined : false;
}

function hasMetadata(
  { namespace, path, mount }: MountedRequest & { readonly mount: Mount },
  lookup: Lookup,
): boolean | undefined {
  const [kind, ...secret] = path.slice(mount.path.length).split("/");
  if (kind !== "data" && kind !== "metadata") return undefined;
  const { why } = lookup(within(namespace, currentVersion({ namespace: "", mount: mount.path }, secret.join("/"))));
  return why === undefined || why === "not-found" ? why === undefined : undefined;
}
