import type { Example } from "../example.ts";

export const examples: readonly Example[] = [
  {
    alert: "VaultQuorumAtRisk",
    well: {
      'sealwatch_raft_margin{vault_cluster="prod"}': 1,
      'sealwatch_raft_expected_margin{vault_cluster="prod"}': 1,
      'sealwatch_raft_autopilot_healthy{vault_cluster="prod"}': 1,
      'sealwatch_raft_peer_voter{vault_cluster="prod",vault_node="vault-0",raft_node_id="vault-0"}': 1,
      'sealwatch_raft_peer_healthy{vault_cluster="prod",vault_node="vault-0",raft_node_id="vault-0"}': 1,
    },
    ill: {
      'sealwatch_raft_margin{vault_cluster="prod"}': 0,
      'sealwatch_raft_autopilot_healthy{vault_cluster="prod"}': 0,
      'sealwatch_raft_peer_healthy{vault_cluster="prod",vault_node="vault-0",raft_node_id="vault-0"}': 0,
    },
  },
];
