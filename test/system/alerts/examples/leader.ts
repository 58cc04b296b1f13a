import type { Example } from "../example.ts";

export const examples: readonly Example[] = [
  {
    alert: "VaultNoActiveNode",
    well: {
      'sealwatch_cluster_expected_nodes{vault_cluster="prod"}': 3,
      'sealwatch_cluster_active_nodes{vault_cluster="prod"}': 1,
    },
    ill: {
      'sealwatch_cluster_active_nodes{vault_cluster="prod"}': 0,
    },
    firesWithout: ["sealwatch_cluster_active_nodes"],
  },
  {
    alert: "VaultClusterUnreachable",
    well: { 'sealwatch_cluster_reachable_nodes{vault_cluster="prod"}': 3 },
    ill: { 'sealwatch_cluster_reachable_nodes{vault_cluster="prod"}': 0 },
  },
  {
    alert: "VaultClusterSealed",
    well: {
      'sealwatch_cluster_expected_nodes{vault_cluster="prod"}': 3,
      'sealwatch_cluster_active_nodes{vault_cluster="prod"}': 1,
      'sealwatch_node_sealed{vault_cluster="prod",vault_node="vault-0"}': 0,
      'sealwatch_node_sealed{vault_cluster="prod",vault_node="vault-1"}': 0,
      'sealwatch_problem_judged{vault_cluster="prod",problem="majority-sealed"}': 1,
    },
    ill: {
      'sealwatch_cluster_active_nodes{vault_cluster="prod"}': 0,
      'sealwatch_node_sealed{vault_cluster="prod",vault_node="vault-0"}': 1,
      'sealwatch_node_sealed{vault_cluster="prod",vault_node="vault-1"}': 1,
      'sealwatch_problem{vault_cluster="prod",problem="majority-sealed"}': 1,
    },
  },
  {
    alert: "VaultLeaderFlapping",
    well: { 'sealwatch_cluster_leader_changes_total{vault_cluster="prod"}': { perSecond: 0 } },
    ill: { 'sealwatch_cluster_leader_changes_total{vault_cluster="prod"}': { perSecond: 1 / 300 } },
  },
];
