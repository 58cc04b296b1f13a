import pMap from "p-map";
import { trimSlashes } from "../../lib/slashes.ts";
import { exemptPaths, rateLimitQuota, rateLimitQuotas, type RateLimitQuota } from "../../vault/endpoints/quotas.ts";
import type { VaultNode } from "../../vault/node.ts";
import type { ActionContext } from "../action.ts";
import { ifFound, nodeRead, unlessFailed } from "./calls.ts";
import { describeQuota, effectiveInterval } from "./quotas.ts";

/** The conflicts that keep a quota from taking effect, each entry described for people. */
export type QuotaConflicts = {
  /** Vault refuses a second quota for the same path. */
  readonly collisions: readonly string[];
  /** Vault applies only the most specific quota, and none on an exempt path. */
  readonly overrides: readonly string[];
};

/** Limits concurrent reads, because the server may be overloaded already. */
const CONCURRENCY = 25;

export async function readQuotaConflicts(
  context: ActionContext,
  active: VaultNode,
  name: string,
  quota: RateLimitQuota,
): Promise<QuotaConflicts> {
  const [others, exempt = []] = await Promise.all([
    readOtherQuotas(context, active, name),
    unlessFailed(context, async () => await active.read(exemptPaths, nodeRead(context)), ["denied", "not-found"]),
  ]);
  const describe = (matches: (other: RateLimitQuota) => boolean): string[] =>
    others.filter(matches).map((other) => `the quota ${other.name} (${describeQuota(other)})`);
  const collides = ({ path, role }: RateLimitQuota): boolean =>
    role === undefined && trimSlashes(path) === trimSlashes(quota.path);
  // Every server exempts a few paths of `sys/` from a global quota.
  const exempted = trimSlashes(quota.path) === "" ? [] : exempt.filter((path) => overlaps(path, quota.path));
  return {
    collisions: describe(collides),
    overrides: [
      ...describe((other) => !collides(other) && isMoreSpecific(other, quota) && allowsMore(other, quota)),
      ...exempted.map((path) => `the exempt path ${path} in sys/quotas/config`),
    ],
  };
}

type NamedQuota = RateLimitQuota & { readonly name: string };

async function readOtherQuotas(context: ActionContext, active: VaultNode, own: string): Promise<NamedQuota[]> {
  const names = (await active.read(rateLimitQuotas, nodeRead(context))).filter((name) => name !== own).sort();
  const readQuota = async (name: string): Promise<NamedQuota[]> => {
    const quota = await ifFound(active.read(rateLimitQuota(name), nodeRead(context)));
    return quota === undefined ? [] : [{ ...quota, name }];
  };
  return (await pMap(names, readQuota, { concurrency: CONCURRENCY })).flat();
}

/** A role's quota names only its auth mount, but outranks every quota on a login path. */
function isMoreSpecific(other: RateLimitQuota, { path }: RateLimitQuota): boolean {
  return other.role === undefined ? covers(path, other.path) : overlaps(path, `${trimSlashes(other.path)}/login`);
}

function allowsMore(other: RateLimitQuota, quota: RateLimitQuota): boolean {
  return other.rate > quota.rate || other.rate / effectiveInterval(other) > quota.rate / effectiveInterval(quota);
}

function overlaps(left: string, right: string): boolean {
  return covers(left, right) || covers(right, left);
}

function covers(outer: string, inner: string): boolean {
  const pattern = trimSlashes(outer);
  if (pattern.endsWith("*")) return trimSlashes(inner).startsWith(pattern.slice(0, -1));
  return pattern === "" || `${trimSlashes(inner)}/`.startsWith(`${pattern}/`);
}
