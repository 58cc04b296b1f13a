import type { Example } from "../example.ts";

export const examples: readonly Example[] = [
  {
    alert: "VaultNodeSealed",
    well: {
      'sealwatch_node_up{vault_cluster="prod",vault_node="vault-0"}': 1,
      'sealwatch_node_sealed{vault_cluster="prod",vault_node="vault-0"}': 0,
    },
    ill: {
      'sealwatch_node_sealed{vault_cluster="prod",vault_node="vault-0"}': 1,
    },
  },
];
