import type { Example } from "../example.ts";

export const examples: readonly Example[] = [
  {
    alert: "SealwatchDown",
    well: {
      up: 1,
      'sealwatch_cluster_expected_nodes{vault_cluster="prod"}': 3,
      'sealwatch_collector_success{vault_cluster="prod",collector="node"}': 1,
    },
    ill: {
      up: 0,
      'sealwatch_cluster_expected_nodes{vault_cluster="prod"}': undefined,
      'sealwatch_collector_success{vault_cluster="prod",collector="node"}': undefined,
    },
    firesWithoutAny: true,
  },
];
