import type { Example } from "../example.ts";

const PEER = 'vault_cluster="prod",vault_node="vault-0",raft_node_id="vault-0"';

export const examples: readonly Example[] = [
  {
    alert: "VaultFollowerLagging",
    well: {
      [`sealwatch_raft_peer_index_lag{${PEER}}`]: 3,
      [`sealwatch_raft_peer_healthy{${PEER}}`]: 1,
      [`sealwatch_raft_peer_last_contact_seconds{${PEER}}`]: 2,
    },
    ill: {
      [`sealwatch_raft_peer_index_lag{${PEER}}`]: 5000,
      [`sealwatch_raft_peer_healthy{${PEER}}`]: 0,
    },
  },
  {
    alert: "VaultNonVoterStuck",
    well: {
      'sealwatch_cluster_expected_nodes{vault_cluster="prod"}': 3,
      'sealwatch_raft_margin{vault_cluster="prod"}': 1,
      'sealwatch_raft_peer_awaits_vote{vault_cluster="prod",raft_node_id="permanent"}': 0,
    },
    ill: { [`sealwatch_raft_peer_awaits_vote{${PEER}}`]: 1 },
  },
];
