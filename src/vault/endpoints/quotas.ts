import { z } from "zod";
import { enveloped, READ_INTERVALS, type Change, type Endpoint, type Parsed } from "../endpoint.ts";

const RateLimitQuota = z
  .object({ rate: z.number(), interval: z.number(), path: z.string().default(""), role: z.string().default("") })
  .transform(({ rate, interval, path, role }) => ({
    /** Requests per interval; the rest get a 429. */
    rate,
    intervalSeconds: interval,
    /** The namespace, mount or path that it limits; empty for the whole server. */
    path,
    /** Set if it limits only the logins of this role. */
    ...(role !== "" && { role }),
  }));
export type RateLimitQuota = Parsed<typeof RateLimitQuota>;

/** `LIST sys/quotas/rate-limit` (`list`): the quotas' names. Without any, Vault returns 404 with no error text. */
export const rateLimitQuotas: Endpoint<readonly string[]> = {
  path: "sys/quotas/rate-limit",
  query: { list: "true" },
  token: "read",
  interval: { ...READ_INTERVALS.setting, invalidationKey: { metric: "quota_rate_limit_violation", by: "growth" } },
  accept: [404],
  response: z.union([
    enveloped(z.object({ keys: z.array(z.string()) })).transform(({ keys }) => keys),
    z.object({ errors: z.array(z.never()).max(0) }).transform(() => []),
  ]),
};

/** `GET sys/quotas/rate-limit/<name>` (`read`). */
export function rateLimitQuota(name: string): Endpoint<RateLimitQuota> {
  return { path: pathOf(name), token: "read", response: enveloped(RateLimitQuota) };
}

/** `GET sys/quotas/config` (`read`): the paths that no quota limits. */
export const exemptPaths: Endpoint<readonly string[]> = {
  path: "sys/quotas/config",
  token: "read",
  interval: READ_INTERVALS.rare,
  response: enveloped(z.object({ rate_limit_exempt_paths: z.array(z.string()).nullish() })).transform(
    (config) => config.rate_limit_exempt_paths ?? [],
  ),
};

/** `POST sys/quotas/rate-limit/<name>` (`update`): creates or replaces the quota. An unknown mount is a 400. */
export function quotaUpdate(name: string, { rate, intervalSeconds, path }: RateLimitQuota): Change {
  return { method: "POST", path: pathOf(name), body: { rate, interval: `${intervalSeconds}s`, path } };
}

/** `DELETE sys/quotas/rate-limit/<name>` (`delete`): returns 204 for an unknown name too. */
export function quotaDeletion(name: string): Change {
  return { method: "DELETE", path: pathOf(name) };
}

function pathOf(name: string): string {
  return `sys/quotas/rate-limit/${encodeURIComponent(name)}`;
}
