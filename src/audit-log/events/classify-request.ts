/*
 * Decides which requests raise an alert. alerts/loki/audit-log.yaml has the same filters, and one test checks both
 * against real logs.
 */
import type { AuditEventKind } from "../../vocabulary/audit-events.ts";
import type { AuditedRequest } from "../activity/audited-request.ts";

const WRITES: ReadonlySet<string> = new Set(["create", "update", "patch", "delete"]);
const POLICY = /^sys\/(?:policy|policies\/(?:acl|egp|rgp))\/./u;
const AUTH_METHOD = /^(?:sys\/(?:mounts\/)?auth\/.|auth\/[^/]+\/config(?:$|\/.))/u;

export function administrativeEvent(request: AuditedRequest): AuditEventKind | undefined {
  const { operation, outcome, rawPath: path = request.path } = request;
  if (path === "sys/seal") return request.caller === "" ? undefined : "seal";
  if (!WRITES.has(operation)) return undefined;
  // A device's own log ends with the request that disabled it.
  if (path.startsWith("sys/audit/") && (outcome === "success" || (outcome === "unanswered" && operation === "delete")))
    return "audit-device";
  if (outcome !== "success") return undefined;
  if (POLICY.test(path)) return "policy";
  return AUTH_METHOD.test(path) ? "auth-method" : undefined;
}

/** Leaves out the reads that monitors repeat, as sealwatch itself does when it lacks a permission. */
export function isCountedDenial(request: AuditedRequest): boolean {
  const { operation, outcome, rawPath: path = request.path } = request;
  if (outcome !== "denied") return false;
  const isRead = operation === "read" || operation === "list";
  return !(isRead && (path.startsWith("sys/") || path === "auth/token/lookup-self"));
}

export function isSecretRead({ operation, path, outcome }: AuditedRequest): boolean {
  return operation === "read" && outcome === "success" && !path.startsWith("sys/") && !path.startsWith("auth/");
}

/** Matches as a policy does. A pattern may also be a folder, or a path as `vault kv` takes it, without `data/`. */
export function compilePaths(patterns: readonly string[]): RegExp | undefined {
  if (patterns.length === 0) return undefined;
  const sources = patterns.map((pattern) => {
    const segments = pattern.replace(/\*$/u, "").split("/");
    const escaped = segments.map((each) => (each === "+" ? "[^/]+" : RegExp.escape(each)));
    return escaped.join("/(?:data/)?") + (/[*/]$/u.test(pattern) ? "" : "/?$");
  });
  return new RegExp(`^(?:${sources.join("|")})`, "u");
}
