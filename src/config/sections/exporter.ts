import { z } from "zod";
import { featureKeys, FEATURES } from "../../features/index.ts";
import { Duration, Interval } from "../../runbook/schema.ts";

/** In the order of the page. The compiler demands each of them in `exporter/registry.ts`. */
export const CORE_COLLECTORS = [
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
  "license",
  "own-token",
  "problems",
] as const;

const ofFeatures = FEATURES.flatMap(({ collectors = [] }) => collectors);

export const COLLECTORS: readonly string[] = [...CORE_COLLECTORS, ...ofFeatures.map(({ name }) => name)];

/** These put load on the active node or need rights of their own, so they must be enabled explicitly. */
const OPT_IN: readonly string[] = [
  "lease-walk",
  "host",
  ...ofFeatures.flatMap(({ name, isOptIn }) => (isOptIn ? [name] : [])),
];

export const DEFAULT_COLLECTORS = COLLECTORS.filter((name) => !OPT_IN.includes(name));

const Collectors = z.array(z.enum(COLLECTORS));

/** A list replaces the default collectors, and a map turns single ones on or off. */
const CollectorChoice = z
  .union([Collectors, z.strictObject(Object.fromEntries(COLLECTORS.map((name) => [name, z.boolean().optional()])))])
  .transform((choice) =>
    Array.isArray(choice) ? choice : COLLECTORS.filter((name) => choice[name] ?? DEFAULT_COLLECTORS.includes(name)),
  );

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
  collectors: CollectorChoice.prefault(DEFAULT_COLLECTORS).describe(
    "Collectors that `/metrics` runs on every cluster. A map such as `{ host: true, tokens: false }` changes single collectors, and a list names all.",
  ),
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
  ...featureKeys("exporter"),
});
export type Exporter = z.infer<typeof Exporter>;
