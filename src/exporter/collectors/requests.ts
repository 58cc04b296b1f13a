import type { NativeSample } from "../../diagnosis/observation/reads.ts";
import { counter, withSamples, type Collector, type FamilyDeclaration } from "../collector.ts";

const NODE = ["vault_node"];

/** One of Vault's timers: a summary in milliseconds, which is absent until its first use. */
type Timer = { readonly native: string; readonly count: FamilyDeclaration; readonly seconds: FamilyDeclaration };

const TIMERS: readonly Timer[] = [
  {
    native: "core_handle_request",
    count: counter(
      "sealwatch_requests_total",
      "Requests that the active node has finished, from its own vault_core_handle_request. Includes sealwatch's own, but neither logins nor what a standby answers itself.",
      NODE,
    ),
    seconds: counter(
      "sealwatch_request_seconds_total",
      "Time that the requests of sealwatch_requests_total took.",
      NODE,
    ),
  },
  {
    native: "core_handle_login_request",
    count: counter(
      "sealwatch_logins_total",
      "Logins and other requests that need no token, from the active node's own vault_core_handle_login_request. No sample before the first.",
      NODE,
    ),
    seconds: counter(
      "sealwatch_login_seconds_total",
      "Time that the logins of sealwatch_logins_total took, including password hashing and the wait for an identity provider.",
      NODE,
    ),
  },
  {
    native: "raft_commitTime",
    count: counter(
      "sealwatch_raft_commits_total",
      "Raft entries that the active node has committed, from its own vault_raft_commitTime. No sample with another storage.",
      NODE,
    ),
    seconds: counter(
      "sealwatch_raft_commit_seconds_total",
      "Time that the entries of sealwatch_raft_commits_total took to reach the disks of a quorum.",
      NODE,
    ),
  },
  {
    // Not `audit_log_response`: that is mostly the time to hash large responses, such as `sys/metrics` for this scrape.
    native: "audit_log_request",
    count: counter(
      "sealwatch_audit_writes_total",
      "Requests that the active node has written to its audit devices, from its own vault_audit_log_request. The entries for responses are not counted.",
      NODE,
    ),
    seconds: counter(
      "sealwatch_audit_write_seconds_total",
      "Time that the writes of sealwatch_audit_writes_total took, for all devices together.",
      NODE,
    ),
  },
];

const TOKEN_CREATION = "token_creation";
const tokensCreated = counter(
  "sealwatch_tokens_created_total",
  "Service tokens that the active node has created since sealwatch first saw it active, from its own vault_token_creation. No sample before the first. Batch tokens are not stored, so not counted.",
  NODE,
);

/** Each node has its own counters, so `vault_node` makes a new leader a new series instead of a jump. */
export function createRequestsCollector(): Collector {
  const tallies = new Map<string, Tally>();
  return {
    name: "requests",
    help: "Requests, logins, raft commits and audit writes with the time they took, and created tokens, from the active node.",
    families: [...TIMERS.flatMap(({ count, seconds }) => [count, seconds]), tokensCreated],
    policy: [{ path: "sys/metrics", capabilities: ["read"] }],
    native: [...TIMERS.flatMap(({ native }) => [`${native}_count`, `${native}_sum`]), TOKEN_CREATION],
    async collect(context) {
      const [{ name: node }, all] = await Promise.all([context.active(), context.native()]);
      // Only gauges have a host in their name, so a sample with a host is another metric whose name merely ends alike.
      const samples = all.filter(({ host }) => host === undefined);
      const valueOf = (wanted: string) => samples.find(({ name }) => name === wanted)?.value;
      const family = (declaration: FamilyDeclaration, value: number | undefined) =>
        withSamples(declaration, value === undefined ? [] : [{ labels: { vault_node: node }, value }]);
      const tally = tallyTokens(node, samples, tallies.get(context.cluster.name));
      tallies.set(context.cluster.name, tally);
      return [
        ...TIMERS.flatMap(({ native, count, seconds }) => {
          const milliseconds = valueOf(`${native}_sum`);
          return [family(count, valueOf(`${native}_count`)), family(seconds, milliseconds && milliseconds / 1000)];
        }),
        family(tokensCreated, tally.total > 0 || tally.bySeries.size > 0 ? tally.total : undefined),
      ];
    },
  };
}

type Tally = { readonly node: string; readonly bySeries: ReadonlyMap<string, number>; readonly total: number };

/**
 * Adds up the growth of each series. A plain sum would fall whenever Vault forgets an unused series
 * (`prometheus_retention_time`). Prometheus would see a counter reset, and count the rest as new tokens. A series that
 * fell adds nothing, because concurrent scrapes may end in any order.
 */
function tallyTokens(node: string, samples: readonly NativeSample[], before: Tally | undefined): Tally {
  const created = samples.filter(({ name, labels }) => name === TOKEN_CREATION && labels["token_type"] !== "batch");
  const bySeries = new Map(created.map(({ labels, value }) => [JSON.stringify(labels), value]));
  if (before?.node !== node) return { node, bySeries, total: 0 };
  const growth = [...bySeries].map(([series, value]) => Math.max(0, value - (before.bySeries.get(series) ?? 0)));
  return { node, bySeries, total: growth.reduce((sum, each) => sum + each, before.total) };
}
