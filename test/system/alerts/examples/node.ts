import type { Example } from "../example.ts";

export const examples: readonly Example[] = [
  {
    alert: "VaultNodeUnreachable",
    well: {
      'sealwatch_node_up{vault_cluster="prod",vault_node="vault-0"}': 1,
    },
    ill: {
      'sealwatch_node_up{vault_cluster="prod",vault_node="vault-0"}': 0,
    },
  },
];
