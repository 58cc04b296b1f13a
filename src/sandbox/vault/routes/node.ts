import type { Timestamp } from "../../../lib/clock.ts";
import { replicationOf } from "../replication.ts";
import {
  RESPONSES,
  enveloped,
  errors,
  NO_CONTENT,
  raw,
  vaultOnly,
  type Route,
  type RouteContext,
  type SimulatedResponse,
} from "../route.ts";
import { hasHa, leaderSeenBy, participatesInRaft, type SimulatedClusterState, type NodeState } from "../state.ts";
import { forgetShares, giveShare, sealNode, unsealsItself } from "../transitions.ts";

const PERFORMANCE_MODE = { openbao: "primary", vault: "disabled" } as const;

const YEAR_MS = 365 * 86_400_000;

export const NODE_ROUTES: readonly Route[] = [
  { method: "GET", path: "sys/health", handle: ({ state, node, now }) => handleHealth(state, node, now) },
  { method: "GET", path: "sys/seal-status", handle: ({ state, node }) => handleSealStatus(state, node) },
  { method: "GET", path: "sys/leader", handle: ({ state, node }) => handleLeader(state, node) },
  { method: "GET", path: "sys/init", handle: ({ node }) => raw({ initialized: node.initialized }) },
  { method: "PUT", path: "sys/unseal", handle: handleUnseal },
  { method: "PUT", path: "sys/seal", needs: ["update", "sudo"], onStandby: "local", handle: handleSeal },
  ...vaultOnly({
    method: "GET",
    path: "sys/seal-backend-status",
    onStandby: "local",
    openbao: RESPONSES.badToken,
    handle: ({ state }) =>
      raw({ healthy: state.kmsAvailable, backends: [{ name: state.settings.sealType, healthy: state.kmsAvailable }] }),
  }),
  ...vaultOnly({
    method: "GET",
    path: "sys/replication/status",
    onStandby: "local",
    openbao: errors(404, "unsupported path"),
    handle: handleReplication,
  }),
  {
    product: "vault",
    method: "GET",
    path: "sys/license/status",
    needs: ["read"],
    onStandby: "forwarded",
    handle: handleLicense,
  },
];

/** The status codes are checked in Vault's order. */
function handleHealth(state: SimulatedClusterState, node: NodeState, now: Timestamp): SimulatedResponse {
  const { product } = state.settings;
  const active = state.leader === node.name;
  const led = !node.sealed && leaderSeenBy(state, node) !== undefined;
  return raw(
    {
      initialized: node.initialized,
      sealed: node.sealed,
      standby: !active,
      ...(product === "vault" ? vaultHealth(state, node, now) : {}),
      replication_performance_mode: led ? PERFORMANCE_MODE[product] : "unknown",
      replication_dr_mode: led ? "disabled" : "unknown",
      server_time_utc: Math.floor((now - node.clockBehindMs) / 1000),
      version: node.version,
      ...(node.sealed ? {} : clusterNames(state)),
    },
    healthCode(state, node, now),
  );
}

function healthCode(state: SimulatedClusterState, node: NodeState, now: Timestamp): number {
  const vault = state.settings.product === "vault";
  if (!node.initialized) return 501;
  if (vault && node.removed) return 530;
  if (node.sealed) return 503;
  if (state.leader === node.name) return 200;
  return vault && (timeSinceLeaderContact(node, now) ?? 0) >= state.settings.heartbeatMs ? 474 : 429;
}

/** How long a standby has not heard from the leader; undefined if it knows no leader. */
function timeSinceLeaderContact({ follows }: NodeState, now: Timestamp): number | undefined {
  return follows?.heardAt === undefined ? undefined : now - follows.heardAt;
}

function vaultHealth(state: SimulatedClusterState, node: NodeState, now: Timestamp): Record<string, unknown> {
  const sinceContactMs = timeSinceLeaderContact(node, now);
  return {
    performance_standby: false,
    enterprise: isEnterprise(node),
    clock_skew_ms: 0,
    echo_duration_ms: 0,
    replication_primary_canary_age_ms: 0,
    removed_from_cluster: node.removed,
    ...(sinceContactMs === undefined
      ? {}
      : {
          ha_connection_healthy: sinceContactMs < state.settings.heartbeatMs,
          last_request_forwarding_heartbeat_ms: sinceContactMs,
        }),
  };
}

/** Returns 200 in every state. */
function handleSealStatus(state: SimulatedClusterState, node: NodeState): SimulatedResponse {
  const { sealType, shares, threshold, product } = state.settings;
  return raw({
    type: sealType,
    initialized: node.initialized,
    sealed: node.sealed,
    t: node.initialized ? threshold : 0,
    n: node.initialized ? shares : 0,
    progress: node.givenShares.size,
    nonce: node.nonce,
    recovery_seal: unsealsItself(state),
    version: node.version,
    [product === "vault" ? "build_date" : "commit_date"]: "2026-10-26T20:32:27Z",
    migration: false,
    ...(node.sealed ? {} : clusterNames(state)),
    storage_type: state.settings.storage,
    ...(product === "vault" ? { removed_from_cluster: node.removed } : {}),
  });
}

function clusterNames({ settings, clusterId }: SimulatedClusterState): Record<string, string> {
  return { cluster_name: settings.clusterName, cluster_id: clusterId };
}

/** Without high availability the response is the same, sealed or not. */
function handleLeader(state: SimulatedClusterState, node: NodeState): SimulatedResponse {
  if (!hasHa(state.settings.storage)) return raw({ ha_enabled: false, ...vaultAlone(state) });
  if (node.sealed) return RESPONSES.sealed;
  const isSelf = state.leader === node.name;
  const leader = leaderSeenBy(state, node);
  return raw({
    ha_enabled: true,
    is_self: isSelf,
    ...(isSelf ? { active_time: new Date(state.activeSince).toISOString() } : vaultNeverActive(state)),
    ...(leader === undefined
      ? vaultNobody(state)
      : { leader_address: leader.address, leader_cluster_address: `https://${leader.clusterAddress}` }),
    ...(state.settings.storage === "raft" && {
      raft_committed_index: participatesInRaft(state, node) ? state.index : node.appliedIndex,
      raft_applied_index: node.appliedIndex,
    }),
  });
}

function vaultAlone(state: SimulatedClusterState): Record<string, unknown> {
  if (state.settings.product !== "vault") return {};
  return { is_self: false, ...vaultNobody(state), ...vaultNeverActive(state) };
}

function vaultNobody({ settings }: SimulatedClusterState): Record<string, unknown> {
  return settings.product === "vault" ? { leader_address: "", leader_cluster_address: "" } : {};
}

function vaultNeverActive(state: SimulatedClusterState): Record<string, unknown> {
  if (state.settings.product !== "vault") return {};
  return { active_time: "0001-01-01T00:00:00Z", performance_standby: false };
}

function handleUnseal({ state, node, body }: RouteContext): SimulatedResponse {
  if (!node.initialized) return errors(400, "Vault is not initialized");
  if (body["reset"] === true) {
    forgetShares(node);
    return handleSealStatus(state, node);
  }
  const { key } = body;
  if (typeof key !== "string" || key === "") {
    return errors(400, "'key' must be specified in request body as JSON, or 'reset' set to true");
  }
  if (Buffer.from(key, "base64").length < 16) return errors(400, "invalid key: key is shorter than minimum 16 bytes");
  if (node.removed && state.settings.product === "vault") return errors(500, "node was removed from a HA cluster");
  switch (giveShare(state, node, key)) {
    case "wrong-keys":
      return errors(
        400,
        "unable to retrieve stored keys: invalid key: failed to decrypt keys from storage: cipher: message authentication failed",
      );
    case "kms-unavailable":
      return errors(
        500,
        "unable to retrieve stored keys: failed to decrypt keys from storage: the seal is unavailable",
      );
    default:
      return handleSealStatus(state, node);
  }
}

function handleSeal({ state, node }: RouteContext): SimulatedResponse {
  if (state.settings.product === "vault" && state.leader !== node.name) {
    return errors(500, "vault cannot seal when in standby mode; please restart instead");
  }
  sealNode(node);
  return NO_CONTENT;
}

/** The responses of Vault Enterprise follow its documentation: no test compares them with a real server. */
function isEnterprise({ version }: NodeState): boolean {
  return version.includes("+ent");
}

function handleReplication({ state, node }: RouteContext): SimulatedResponse {
  const status = replicationOf(state.replication ?? "disabled");
  return enveloped(isEnterprise(node) ? { dr: status, performance: status } : { mode: "disabled" });
}

/** The licence expires a year after the cluster started. */
function handleLicense({ state, node }: RouteContext): SimulatedResponse {
  if (!isEnterprise(node)) return RESPONSES.unsupported;
  const end = new Date(state.system.startedAt + YEAR_MS).toISOString();
  return enveloped({ autoloading_used: true, autoloaded: { expiration_time: end, termination_time: end } });
}
