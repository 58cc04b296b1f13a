import type { Dashboard } from "./dashboard.ts";
import { graph, limitedStat, stat } from "./panels.ts";
import { CLUSTER, highest, perSecond, threshold } from "./queries.ts";

const NEEDS_TELEMETRY = "Needs an active node and Vault's telemetry stanza.";
const COUNTED_RARELY = "Vault counts every 10 minutes, and not yet on a new leader.";
const NEEDS_WALK = "Needs the collector lease-walk.";

export const leaseCount = graph({
  title: "Leases",
  description: "All leases, those of tokens too. The active node keeps them in memory, and a new one loads them all.",
  query: { leases: highest("sealwatch_leases") },
  empty: NEEDS_TELEMETRY,
  runbook: "lease-explosion",
});

const now = limitedStat({
  title: "Leases now",
  description: "All leases, by the active node's own count. Needs Vault's telemetry stanza.",
  query: highest("sealwatch_leases"),
  isBad: `> ${threshold("leases")}`,
  empty: "needs telemetry and a leader",
  runbook: "lease-explosion",
});

const tokens = stat({
  title: "Service tokens",
  description: `Batch tokens are not stored, so not counted. ${COUNTED_RARELY}`,
  query: highest("sealwatch_tokens"),
  empty: "not counted yet, or not read",
});

const irrevocable = limitedStat({
  title: "Irrevocable leases",
  description: "Leases that Vault gave up revoking: their credentials still work in some backend.",
  query: highest("sealwatch_leases_irrevocable"),
  isBad: `> ${threshold("irrevocableLeases")}`,
  empty: "cannot be read",
});

const quota = limitedStat({
  title: "Fullest lease quota",
  description: "Vault Enterprise refuses new leases when a lease-count quota is full.",
  query: `max(sealwatch_quota_leases{${CLUSTER}} / sealwatch_quota_lease_limit{${CLUSTER}})`,
  unit: "percentunit",
  isBad: `> ${threshold("leaseQuotaPercent")} / 100`,
  colors: ["orange", [1, "red"]],
  empty: "Enterprise quotas only",
  runbook: "lease-explosion",
});

const walked = stat({
  title: "Age of the count by mount",
  description: "Time since the collector lease-walk last counted every mount completely.",
  query: `time() - ${highest("sealwatch_lease_walk_last_success_timestamp_seconds")}`,
  unit: "s",
  empty: "needs a complete lease-walk",
});

const growth = graph({
  title: "Leases gained a minute",
  description:
    "New leases minus expired and revoked ones. If it stays above 0, clients log in faster than their leases expire.",
  query: { gained: `60 * max(deriv(sealwatch_leases{${CLUSTER}}[$__rate_interval]))` },
  empty: NEEDS_TELEMETRY,
  runbook: "lease-explosion",
});

const created = graph({
  title: "Tokens created",
  description: "Logins and other new tokens. A client that logs in for every request shows here first.",
  query: { created: perSecond("sealwatch_tokens_created_total") },
  unit: "ops",
  empty: "Needs a new token on this leader, and Vault's telemetry stanza.",
  runbook: "lease-explosion",
});

const byMount = graph({
  title: "Leases by mount",
  description: "The ten mounts with the most leases, as the last walk counted them.",
  query: { "{{mount}}": `topk(10, ${highest("sealwatch_lease_walk_leases", "mount")} > 0)` },
  empty: NEEDS_WALK,
  runbook: "lease-explosion",
});

const expiring = graph({
  title: "Leases that expire within",
  description: "Upper limits: Vault counts by the hour. Many leases that expire at once load the storage.",
  query: { "{{within}}": highest("sealwatch_leases_expiring", "within") },
  empty: COUNTED_RARELY,
  runbook: "lease-explosion",
});

const irrevocableByMount = graph({
  title: "Irrevocable leases by mount",
  description: "The mounts whose backend refused to revoke, by path and accessor.",
  query: { "{{mount}} {{mount_accessor}}": highest("sealwatch_leases_irrevocable_by_mount", "mount, mount_accessor") },
  empty: "None was irrevocable, or they could not be read.",
});

const tokensBy = (title: string, description: string, [metric, label]: readonly [string, string]) =>
  graph({
    title,
    description,
    query: { [`{{${label}}}`]: `topk(10, ${highest(metric, label)})` },
    empty: COUNTED_RARELY,
    runbook: "lease-explosion",
  });

export const leases: Dashboard = {
  name: "leases",
  title: "Vault leases and tokens",
  description: "Are leases or tokens piling up, and where do they come from?",
  range: "24h",
  rows: [
    [now, tokens, irrevocable, quota, walked],
    [leaseCount, growth, created],
    [byMount, expiring, irrevocableByMount],
    [
      tokensBy("Tokens by auth method", "The ten methods with the most.", ["sealwatch_tokens_by_auth", "auth_method"]),
      tokensBy("Tokens by policy", "The ten policies with the most; a token counts for each of its policies.", [
        "sealwatch_tokens_by_policy",
        "policy",
      ]),
      tokensBy("Tokens by TTL, up to", "The TTL at their creation. +Inf is more than 30 days.", [
        "sealwatch_tokens_by_creation_ttl",
        "creation_ttl",
      ]),
    ],
  ],
};
