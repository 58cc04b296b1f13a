import { z } from "zod";
import { rateLimitQuota, type RateLimitQuota } from "../../vault/endpoints/quotas.ts";
import { defineCheck } from "../action.ts";
import { formatCount, formatSeconds } from "../sentence.ts";
import { ifFound, nodeRead } from "../shared/calls.ts";
import { QuotaName } from "../shared/quotas.ts";

export const quota = defineCheck({
  name: "vault.quota",
  summary: "Read one rate-limit quota",
  input: z.strictObject({ name: QuotaName.describe("The quota's name below `sys/quotas/rate-limit`.") }),
  output: z.object({
    exists: z.boolean().describe("Vault has a quota of this name. If not, the other values are 0 or empty."),
    rate: z.number().describe("How many requests it allows per interval and client address."),
    interval_seconds: z.number().describe("The time for which `rate` counts."),
    path: z.string().describe("The namespace, mount or path that it limits; empty: the whole server."),
  }),
  sentence: (result, { name }) =>
    result.exists
      ? `The rate limit quota ${name} allows ${formatCount(result.rate, "request")} per ${formatSeconds(result.interval_seconds)} on ${result.path || "all paths"}.`
      : `There is no rate limit quota ${name}.`,
  policy: [{ path: "sys/quotas/rate-limit/*", capabilities: ["read"] }],
  read: async (context, { name }) => {
    const active = await context.cluster.activeNode(nodeRead(context));
    const found = await ifFound(active.read(rateLimitQuota(name), nodeRead(context)));
    return found === undefined ? UNKNOWN : describe(found);
  },
});

const UNKNOWN = { exists: false, rate: 0, interval_seconds: 0, path: "" };

function describe({ rate, intervalSeconds, path }: RateLimitQuota) {
  return { exists: true, rate, interval_seconds: intervalSeconds, path };
}
