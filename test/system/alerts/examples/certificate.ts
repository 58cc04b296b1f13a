import type { Example } from "../example.ts";

export const examples: readonly Example[] = [
  {
    alert: "VaultCertificateEndsInDays",
    well: {
      'sealwatch_node_certificate_chain_not_after_timestamp_seconds{vault_cluster="prod",vault_node="vault-0"}': {
        fromNow: 60 * 86_400,
      },
      'sealwatch_node_certificate_not_after_timestamp_seconds{vault_cluster="prod",vault_node="vault-0"}': {
        fromNow: 60 * 86_400,
      },
      'sealwatch_node_certificate_not_before_timestamp_seconds{vault_cluster="prod",vault_node="vault-0"}': {
        fromNow: -30 * 86_400,
      },
    },
    ill: {
      'sealwatch_node_certificate_chain_not_after_timestamp_seconds{vault_cluster="prod",vault_node="vault-0"}': {
        fromNow: 5 * 86_400,
      },
    },
  },
  {
    alert: "VaultCertificateEndsInHours",
    well: {
      'sealwatch_node_certificate_chain_not_after_timestamp_seconds{vault_cluster="prod",vault_node="vault-0"}': {
        fromNow: 60 * 86_400,
      },
      'sealwatch_node_certificate_not_after_timestamp_seconds{vault_cluster="prod",vault_node="vault-0"}': {
        fromNow: 60 * 86_400,
      },
      'sealwatch_node_certificate_not_before_timestamp_seconds{vault_cluster="prod",vault_node="vault-0"}': {
        fromNow: -30 * 86_400,
      },
    },
    ill: {
      'sealwatch_node_certificate_chain_not_after_timestamp_seconds{vault_cluster="prod",vault_node="vault-0"}': {
        fromNow: 12 * 3600,
      },
    },
  },
];
