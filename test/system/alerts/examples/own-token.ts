import type { Example } from "../example.ts";

export const examples: readonly Example[] = [
  {
    alert: "SealwatchTokenEndsSoon",
    well: {
      'sealwatch_token_ttl_seconds{vault_cluster="prod"}': 20 * 86_400,
      'sealwatch_token_creation_ttl_seconds{vault_cluster="prod"}': 32 * 86_400,
      'sealwatch_token_expires{vault_cluster="prod"}': 1,
    },
    ill: {
      'sealwatch_token_ttl_seconds{vault_cluster="prod"}': 86_400,
    },
  },
];
