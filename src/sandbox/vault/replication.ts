/** A cluster's role in the replication of Vault Enterprise. */
export const REPLICATION_ROLES = [
  "disabled",
  "primary",
  "primary alone",
  "primary cut off",
  "secondary",
  "secondary syncing",
  "secondary cut off",
] as const;
export type ReplicationRole = (typeof REPLICATION_ROLES)[number];

/** One kind in `sys/replication/status`, as HashiCorp documents it: no test compares it with a real server. */
export function replicationOf(role: ReplicationRole): Record<string, unknown> {
  if (role === "disabled") return { mode: role };
  const isCutOff = role.endsWith("cut off");
  const peer = {
    api_address: "https://other.example:8200",
    cluster_address: "https://other.example:8201",
    connection_status: isCutOff ? "disconnected" : "connected",
    last_heartbeat: "2025-12-31T18:40:00-05:00",
    replication_primary_canary_age_ms: role === "secondary syncing" ? "95000" : "696",
  };
  if (role.startsWith("secondary"))
    return {
      mode: "secondary",
      state: role === "secondary syncing" ? "merkle-sync" : "stream-wals",
      connection_state: isCutOff ? "transient_failure" : "ready",
      corrupted_merkle_tree: false,
      last_remote_wal: 223,
      primaries: [peer],
    };
  const secondaries = role === "primary alone" ? [] : [{ ...peer, node_id: "other" }];
  return {
    mode: "primary",
    state: "running",
    corrupted_merkle_tree: false,
    last_wal: 241,
    known_secondaries: secondaries.map(({ node_id: id }) => id),
    secondaries,
  };
}
