import { z } from "zod";
import { trimSlashes } from "../../lib/slashes.ts";
import { rateLimitQuota, rateLimitQuotas, type RateLimitQuota } from "../../vault/endpoints/quotas.ts";
import type { VaultNode } from "../../vault/node.ts";
import type { ActionContext } from "../action.ts";
import { ifFound, nodeRead } from "./calls.ts";

/** Vault's own rule for names. It also keeps a name like `..` from leading to another path. */
export const QuotaName = z.string().regex(/^\w(?:[\w.-]*\w)?$/u, "the name of a quota");

export const QUOTA_POLICY = [
  { path: "sys/quotas/rate-limit/", capabilities: ["list"] },
  { path: "sys/quotas/rate-limit/*", capabilities: ["read"] },
] as const;

/**
 * Undefined if the quota is not in the list of all quotas. A 404 for the name alone would not prove that, because an
 * unknown path gives a 404 too.
 */
export async function readQuota(
  context: ActionContext,
  active: VaultNode,
  name: string,
): Promise<RateLimitQuota | undefined> {
  const names = await active.read(rateLimitQuotas, nodeRead(context));
  return names.includes(name) ? await ifFound(active.read(rateLimitQuota(name), nodeRead(context))) : undefined;
}

/** Vault and OpenBao forget a client's requests after three to four minutes, whatever the quota's interval. */
const LONGEST_INTERVAL_SECONDS = 180;

export function effectiveInterval({ intervalSeconds }: RateLimitQuota): number {
  return Math.min(intervalSeconds, LONGEST_INTERVAL_SECONDS);
}

export function describeQuota({ rate, intervalSeconds, path, role }: RateLimitQuota): string {
  const where = path === "" ? "on every path of the cluster" : `on ${path}`;
  return `${rate} requests every ${intervalSeconds} s ${where}${role === undefined ? "" : ` for the role ${role}`}`;
}

/** Ignores slashes around the path: Vault appends one to a mount, and strips it from any other path. */
export function isSameQuota(left: RateLimitQuota, right: RateLimitQuota): boolean {
  return (
    left.rate === right.rate &&
    left.role === right.role &&
    left.intervalSeconds === right.intervalSeconds &&
    trimSlashes(left.path) === trimSlashes(right.path)
  );
}

export function quotaValue(quota: RateLimitQuota | undefined) {
  if (quota === undefined) return null;
  return { rate: quota.rate, interval_seconds: quota.intervalSeconds, path: quota.path };
}
