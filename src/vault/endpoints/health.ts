import { z } from "zod";
import type { FailureError } from "../../lib/failure.ts";
import { callFailure, parseAnswer, type CallOptions, type VaultTransport } from "../call.ts";
import { camel, enveloped, PACE, type Change, type Endpoint, type Parsed } from "../endpoint.ts";

/**
 * The status codes besides 200 that `sys/health` answers with, always with the same body. Vault 1.19 added 474 and 530.
 */
export const HEALTH_CODES = [429, 472, 473, 474, 501, 503, 530] as const;

const HealthAnswer = z.object({
  initialized: z.boolean(),
  sealed: z.boolean(),
  standby: z.boolean(),
  performance_standby: z.boolean().optional(),
  enterprise: z.boolean().optional(),
  server_time_utc: z.number(),
  version: z.string().default(""),
  cluster_name: z.string().optional(),
  cluster_id: z.string().optional(),
  clock_skew_ms: z.number().optional(),
  echo_duration_ms: z.number().optional(),
  removed_from_cluster: z.boolean().optional(),
  ha_connection_healthy: z.boolean().optional(),
  last_request_forwarding_heartbeat_ms: z.number().optional(),
  replication_dr_mode: z.string().optional(),
  replication_performance_mode: z.string().optional(),
});

/** A sealed node reports no cluster name, and always calls itself a standby. */
export type SysHealth = {
  readonly statusCode: number;
  readonly initialized: boolean;
  readonly sealed: boolean;
  readonly standby: boolean;
  /** Unix time in seconds, by the node's clock. */
  readonly serverTimeSeconds: number;
  /** Empty when the listener hides it. */
  readonly version: string;
  readonly clusterName: string | undefined;
  readonly clusterId: string | undefined;
  /** Not reported by Vault before 1.19, nor by OpenBao. */
  readonly removedFromCluster: boolean | undefined;
  /** Whether this standby hears from the active node. Only standbys of Vault ≥ 1.19 report it. */
  readonly haConnectionHealthy: boolean | undefined;
  /** Time since this standby last heard from the active node. Vault leaves it out if it is 0. */
  readonly heartbeatAgeMs?: number | undefined;
  /** Undefined for OpenBao, which has no performance standbys. */
  readonly performanceStandby: boolean | undefined;
  /** Vault before 1.17 shows it only in its version. */
  readonly enterprise: boolean;
  /** `disabled`, `primary`, `secondary`, or `unknown` while sealed; undefined for OpenBao, which has no replication. */
  readonly replicationDrMode?: string | undefined;
  readonly replicationPerformanceMode?: string | undefined;
  /** The body has keys that only HashiCorp's Vault sends. No endpoint names the product. */
  readonly hasVaultOnlyKeys: boolean;
};

/** One explanation for every place where a disaster recovery secondary refuses a call. */
export const DR_SECONDARY = {
  why: "a disaster recovery secondary takes no token",
  advice: "nothing needs fixing, but only the primary cluster answers such calls",
} as const;

/** A disaster recovery secondary of Vault Enterprise refuses nearly every call, even when it is healthy. */
export function isDrSecondary(health: SysHealth | undefined): boolean {
  return health?.statusCode === 472 || health?.replicationDrMode === "secondary";
}

/**
 * `GET sys/health`: each node answers for itself, in every state. A 429 without a health body is a quota, and throws.
 */
export async function readSysHealth(transport: VaultTransport, options: CallOptions = {}): Promise<SysHealth> {
  const response = await transport.request({
    ...options,
    method: "GET",
    path: "sys/health",
    token: "none",
    accept: HEALTH_CODES,
  });
  const answer = parseAnswer(transport, "sys/health", HealthAnswer, response);
  return {
    statusCode: response.statusCode,
    initialized: answer.initialized,
    sealed: answer.sealed,
    standby: answer.standby,
    serverTimeSeconds: answer.server_time_utc,
    version: answer.version,
    clusterName: answer.cluster_name,
    clusterId: answer.cluster_id,
    removedFromCluster: answer.removed_from_cluster,
    haConnectionHealthy: answer.ha_connection_healthy,
    heartbeatAgeMs: answer.last_request_forwarding_heartbeat_ms,
    performanceStandby: answer.performance_standby,
    enterprise: answer.enterprise ?? answer.version.includes("+ent"),
    replicationDrMode: answer.replication_dr_mode,
    replicationPerformanceMode: answer.replication_performance_mode,
    hasVaultOnlyKeys: [
      answer.performance_standby,
      answer.enterprise,
      answer.clock_skew_ms,
      answer.echo_duration_ms,
    ].some((value) => value !== undefined),
  };
}

/** Go's zero time, which a node that is not active sends as its `active_time`. */
const NEVER = "0001-01-01T00:00:00Z";

const LeaderAnswer = z.object({
  ha_enabled: z.boolean(),
  is_self: z.boolean().default(false),
  active_time: z.string().default(""),
  leader_address: z.string().default(""),
  leader_cluster_address: z.string().default(""),
  raft_committed_index: z.number().optional(),
  raft_applied_index: z.number().optional(),
});

/** The leader as one node sees it. During an election nodes may disagree, and two may claim the lead. */
export type SysLeader = {
  /** False for a server with its own storage (`file`, `inmem`), which no other node can take over. */
  readonly haEnabled: boolean;
  /** This node is active. Without high availability, that is whenever it is unsealed. */
  readonly isSelf: boolean;
  /** It is the only configured address and a standby, and a leader has just answered through it. */
  readonly forwards?: true;
  /** When this node became active, as valid RFC 3339; undefined if it is not active. */
  readonly activeTime: string | undefined;
  /** Stands in for `activeTime` without high availability: since when every read found it serving, by its clock. */
  readonly seenActiveTime?: string | undefined;
  /** Empty if this node knows no leader. */
  readonly leaderAddress: string;
  readonly leaderClusterAddress: string;
  /** This node's own indexes. */
  readonly raftCommittedIndex: number | undefined;
  readonly raftAppliedIndex: number | undefined;
};

/**
 * `GET sys/leader`: each node answers for itself; a sealed one throws `sealed`. Without high availability the answer is
 * just `ha_enabled: false`, sealed or not, so `sys/health` is read to see whether the node serves.
 */
export async function readSysLeader(
  transport: VaultTransport,
  options: CallOptions = {},
  seen: SeenServing = { since: undefined },
): Promise<SysLeader> {
  const response = await transport.request({ ...options, method: "GET", path: "sys/leader", token: "none" });
  const answer = parseAnswer(transport, "sys/leader", LeaderAnswer, response);
  const alone = answer.ha_enabled ? undefined : await readStandaloneLeader(transport, options, seen);
  return {
    haEnabled: answer.ha_enabled,
    isSelf: alone?.serves ?? answer.is_self,
    seenActiveTime: alone?.since,
    activeTime: isTime(answer.active_time) ? answer.active_time : undefined,
    leaderAddress: answer.leader_address,
    leaderClusterAddress: answer.leader_cluster_address,
    raftCommittedIndex: answer.raft_committed_index,
    raftAppliedIndex: answer.raft_applied_index,
  };
}

/** For a server without high availability: the Unix time since which every read found it serving. */
export type SeenServing = { since: number | undefined };

async function readStandaloneLeader(transport: VaultTransport, options: CallOptions, seen: SeenServing) {
  const before = seen.since;
  seen.since = undefined;
  const { initialized, sealed, standby, serverTimeSeconds } = await readSysHealth(transport, options);
  if (!initialized || sealed) throw sealedFailure(transport);
  if (standby) return { serves: false, since: undefined };
  seen.since = before ?? serverTimeSeconds;
  return { serves: true, since: new Date(seen.since * 1000).toISOString() };
}

function sealedFailure({ nodeName, address }: VaultTransport): FailureError {
  return callFailure(
    { method: "GET", path: "sys/leader", nodeName, address },
    { reason: "sealed", retryable: true, why: "the node is sealed", advice: "unseal it, or ask an unsealed node" },
  );
}

function isTime(text: string): boolean {
  return text !== NEVER && !Number.isNaN(Date.parse(text));
}

const HaNode = z
  .object({
    /** On Kubernetes usually the pod's address. */
    hostname: z.string().optional(),
    api_address: z.string(),
    /** Where the other nodes are to reach it: `https://vault-0:8201`. */
    cluster_address: z.string(),
  })
  .transform(camel);
export type HaNode = Parsed<typeof HaNode>;

/** `GET sys/ha-status` (`read`): the active node, and the unsealed standbys that it has heard from lately. */
export const sysHaStatus: Endpoint<readonly HaNode[]> = {
  path: "sys/ha-status",
  token: "read",
  pace: PACE.state,
  answer: enveloped(z.object({ nodes: z.array(HaNode) })).transform(({ nodes }) => nodes),
};

/**
 * `PUT sys/step-down` (`update`, `sudo`; a standby forwards it). Answers 204 even if nothing happened, and the same
 * node may lead again after 10 s: the caller must read `sys/leader` to see which node leads, and since when.
 */
export const leaderStepDown: Change = { method: "PUT", path: "sys/step-down" };

/**
 * Proves that the leader which a standby names is alive. Both products forward this path before they look at the method:
 * the leader refuses the GET with 405, and without one the standby redirects. No token, no effect, no audit entry.
 */
export const forwardedCall: Endpoint<true> = {
  path: "sys/step-down",
  token: "none",
  accept: [405],
  answer: z.object({ errors: z.array(z.string()) }).transform(() => true as const),
};

/** A node refuses this GET with 405 before it touches its storage, so the answer proves only that its process runs. */
export const storageFreeCall: Endpoint<true> = { ...forwardedCall, path: "sys/unseal" };
