import type { Example } from "../example.ts";

export const examples: readonly Example[] = [
  {
    alert: "VaultKeyringOld",
    well: {
      'sealwatch_keyring_install_timestamp_seconds{vault_cluster="prod"}': { fromNow: -30 * 86_400 },
    },
    ill: {
      'sealwatch_keyring_install_timestamp_seconds{vault_cluster="prod"}': { fromNow: -400 * 86_400 },
    },
  },
];
