/* Whether a request that finds nothing, or is denied, went to the wrong path. */
import { lastOf } from "../../audit-log/activity/series.ts";
import { shortList } from "../../lib/short-list.ts";
import { sysAuthMethods, sysMounts, type Mount } from "../../vault/endpoints/mounts.ts";
import { findSegmentDifference, isSlip } from "../policies/near-path.ts";
import { quote } from "../policies/quote-policy.ts";
import type { WhyContext } from "./context.ts";
import { within, type Lookup } from "./lookups.ts";

type Request = { readonly namespace: string; readonly path: string; readonly operation: string };

/** `path` is the one that was probably meant, with its namespace. */
export type PathHint = { readonly path: string; readonly says: string; readonly isCertain: boolean };

const KV_2_PATH = /^(?:config$|(?:data|metadata|detailed-metadata|subkeys|delete|undelete|destroy)(?:\/|$))/u;

export function mountsOf(namespace: string, path: string, lookup: Lookup): readonly Mount[] | undefined {
  return lookup(within(namespace, path.startsWith("auth/") ? sysAuthMethods : sysMounts)).value;
}

/** Version 2 of the KV engine has a path segment after the mount, such as `data`, that version 1 lacks. */
export function findKvMismatch({ namespace, path, operation }: Request, lookup: Lookup): PathHint | undefined {
  const mount = mountsOf(namespace, path, lookup)?.find((each) => path.startsWith(each.path));
  if (mount?.type !== "kv") return undefined;
  const [rest, isVersioned] = [path.slice(mount.path.length), mount.isVersioned === true];
  if (isVersioned === KV_2_PATH.test(rest) || rest === "config") return undefined;
  const meant = isVersioned ? `${operation === "list" ? "metadata" : "data"}/${rest}` : rest.replace(/^[^/]+\/?/u, "");
  const full = namespace + mount.path + meant;
  const says = `${quote(namespace + mount.path)} is version ${isVersioned ? 2 : 1} of the KV engine, so that secret's API path is ${quote(full)}.`;
  // A secret of version 1 may really be in a folder called `data`.
  return { path: full, says, isCertain: isVersioned };
}

/** A path that differs by one mistake, such as a missing namespace, and that was written or works for some client. */
export function findSimilarPath({ namespace, path }: Request, { activity }: WhyContext): PathHint | undefined {
  const full = namespace + path;
  const known = new Set([
    ...activity.flows.filter(({ series }) => lastOf(series, "ok") > 0).map((each) => each.namespace + each.path),
    ...activity.changes.filter(({ operation }) => operation !== "delete").map((each) => each.namespace + each.path),
  ]);
  if (known.has(full)) return undefined;
  const [first = "", last = ""] = [full.split("/")[0], full.split("/").at(-1)];
  const [best] = [...known]
    .filter((each) => !each.includes("*") && (each.startsWith(first) || each.endsWith(last)))
    .flatMap((each) => {
      const difference = findSegmentDifference(each, full);
      // Names that differ only in a number are similar without being a mistake.
      const isNumbered = difference?.written?.replaceAll(/\d/gu, "") === difference?.wanted?.replaceAll(/\d/gu, "");
      return difference && isSlip(difference) && !isNumbered ? { path: each, ...difference } : [];
    })
    .toSorted((left, right) => right.nearness - left.nearness);
  return best && { path: best.path, says: `A similar path exists: ${quote(best.path)}.`, isCertain: false };
}

/** For a path that no mount has. */
export function describeMounts({ namespace, path }: Request, lookup: Lookup): string | undefined {
  const all = (mountsOf(namespace, path, lookup) ?? []).filter(
    ({ type = "" }) => !/^(?:ns_)?(?:system|identity|cubbyhole|token)$/u.test(type),
  );
  // A client's default path is the name of the mount's type.
  const name = path.replace(/^auth\//u, "").split("/")[0];
  const ofType = all.filter(({ type }) => type === name).map((each) => quote(each.path));
  if (ofType.length > 0) return `The mounts of the type ${quote(name ?? "")} are ${shortList(ofType, 5)}.`;
  const paths = all.map((each) => quote(each.path));
  if (paths.length === 0 || paths.length > 6) return undefined;
  return `The ${path.startsWith("auth/") ? "auth methods" : "secrets engines"} of ${namespace ? quote(namespace) : "the root namespace"} are ${paths.join(", ")}.`;
}
