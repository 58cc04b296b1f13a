import { z } from "zod";
import type { Exporter } from "../../config/sections/exporter.ts";
import { Interval } from "../../runbook/schema.ts";

const HardeningLimits = z.strictObject({
  interval: Interval.prefault("6h").describe("How often the collector `hardening` reads a cluster."),
  requestsPerSecond: z
    .number()
    .positive()
    .max(200)
    .default(20)
    .describe("Maximum number of tokens or policies read per second."),
  maxRequests: z
    .int()
    .positive()
    .default(5000)
    .describe("At most this many tokens are read, and as many policies; with more, the point is not good but unknown."),
  kubernetesNodes: z
    .boolean()
    .optional()
    .describe(
      "Adds the cluster-wide `get` of Kubernetes nodes to the printed Roles and the chart, to read the pods' zones.",
    ),
});
export type HardeningLimits = z.infer<typeof HardeningLimits>;

export const EXPORTER_KEYS = {
  hardening: HardeningLimits.optional().describe(
    "Limits of the collector `hardening` and of `sealwatch doctor --hardening`.",
  ),
};

export function hardeningLimits({ hardening }: Exporter): HardeningLimits {
  return hardening ?? HardeningLimits.parse({});
}
