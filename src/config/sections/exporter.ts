import { z } from "zod";
import { Duration, Interval } from "../../runbook/schema.ts";

/** Every collector, in the order of the page. The compiler demands each of them in `exporter/registry.ts`. */
export const COLLECTORS = [
  "node",
  "leadership",
  "raft",
  "backup",
  "leases",
  "lease-walk",
  "tokens",
  "requests",
  "host",
  "audit",
  "keyring",
  "ceremonies",
  "quotas",
  "kms",
  "kms-key",
  "license",
  "replication",
  "own-token",
  "problems",
  "hardening",
] as const;

/** These put load on the active node or need rights of their own, so they must be enabled explicitly. */
const OPT_IN: readonly string[] = ["lease-walk", "host", "hardening"];

export const DEFAULT_COLLECTORS = COLLECTORS.filter((name) => !OPT_IN.includes(name));

const Collectors = z.array(z.enum(COLLECTORS));

/** Adds Vault's own metrics to sealwatch's. */
const Passthrough = z.strictObject({
  mode: z.enum(["off", "active", "all"]).default("off").describe("Which nodes' own metrics are added to sealwatch's."),
  include: z
    .array(z.string().min(1))
    .default([])
    .describe("Only metric families that match one of these patterns (`*` is any text); default: all."),
  exclude: z
    .array(z.string().min(1))
    .default([])
    .describe("Metric families that match one of these patterns are left out."),
});

/** Limits for counting leases by mount. */
const LeaseWalk = z.strictObject({
  interval: Interval.prefault("1h").describe("Time from the end of one walk to the start of the next."),
  requestsPerSecond: z.number().positive().max(100).default(5).describe("Maximum number of list requests per second."),
  maxRequests: z.int().positive().default(10_000).describe("A walk ends as partial after this many list requests."),
  maxDepth: z.int().min(1).max(10).default(4).describe("Levels below `sys/leases/lookup/` that are listed."),
  maxLatency: z
    .number()
    .min(1)
    .default(3)
    .describe("The walk stops when the node's `sys/health` is this many times slower than before the walk."),
});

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

/** Module is a set of collectors that `/probe?module=NAME` runs. */
const Module = z.strictObject({
  collectors: Collectors.describe("Collectors that the module runs."),
  timeout: Interval.optional().describe("The module's timeout if Prometheus does not send one."),
  passthrough: Passthrough.optional().describe("Which nodes' own metrics the module adds; default: none."),
});

export const Exporter = z.strictObject({
  timeout: Interval.prefault("9s").describe("Timeout of a scrape if Prometheus does not send one."),
  timeoutOffset: Duration.prefault("500ms").describe("How long before Prometheus' timeout sealwatch answers."),
  readInterval: Duration.prefault("15s").describe(
    "How long scrapes, pages and the bot share a read that Vault audits. Settings are shared for a multiple of it. `0s` reads everything at every scrape.",
  ),
  collectors: Collectors.default(DEFAULT_COLLECTORS).describe("Collectors that `/metrics` runs on every cluster."),
  passthrough: Passthrough.prefault({}),
  modules: z
    .record(z.string().regex(/^[a-z0-9_-]+$/u), Module)
    .default({})
    .describe("Modules for `/probe?module=NAME`, by name."),
  webConfigFile: z
    .string()
    .min(1)
    .optional()
    .describe("Web configuration file of Prometheus' exporter-toolkit: TLS, client certificates, basic auth."),
  compatMetrics: z
    .boolean()
    .default(false)
    .describe("Also export the nine metrics of grapeshot/vault_exporter and its forks (`vault_up`, `vault_sealed` …)."),
  leaseWalk: LeaseWalk.prefault({}),
  hardening: HardeningLimits.optional().describe(
    "Limits of the collector `hardening` and of `sealwatch doctor --hardening`.",
  ),
});
export type Exporter = z.infer<typeof Exporter>;

export function hardeningLimits({ hardening }: Exporter): HardeningLimits {
  return hardening ?? HardeningLimits.parse({});
}
