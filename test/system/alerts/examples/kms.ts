import type { Example } from "../example.ts";

export const examples: readonly Example[] = [
  {
    alert: "VaultKmsUnavailable",
    well: {
      'sealwatch_kms_healthy{vault_cluster="prod"}': 1,
      'sealwatch_node_seal_recovery{vault_cluster="prod",vault_node="vault-0"}': 1,
    },
    ill: {
      'sealwatch_kms_healthy{vault_cluster="prod"}': 0,
    },
  },
  {
    alert: "VaultSealBackendFailing",
    well: {
      'sealwatch_kms_backend_healthy{vault_cluster="prod",backend="hsm"}': 1,
      'sealwatch_kms_backend_healthy{vault_cluster="prod",backend="aws"}': 1,
    },
    ill: {
      'sealwatch_kms_backend_healthy{vault_cluster="prod",backend="hsm"}': 0,
    },
  },
  {
    alert: "VaultKmsKeyPendingDeletion",
    well: {
      'sealwatch_kms_key_read_success{vault_cluster="prod",key="unseal"}': 1,
      'sealwatch_kms_key_state{vault_cluster="prod",key="unseal",state="enabled"}': 1,
      'sealwatch_kms_key_state{vault_cluster="prod",key="unseal",state="pending-deletion"}': 0,
    },
    ill: {
      'sealwatch_kms_key_state{vault_cluster="prod",key="unseal",state="enabled"}': 0,
      'sealwatch_kms_key_state{vault_cluster="prod",key="unseal",state="pending-deletion"}': 1,
    },
  },
  {
    alert: "VaultKmsKeyDisabled",
    well: {
      'sealwatch_kms_key_read_success{vault_cluster="prod",key="unseal"}': 1,
      'sealwatch_kms_key_state{vault_cluster="prod",key="unseal",state="enabled"}': 1,
      'sealwatch_kms_key_state{vault_cluster="prod",key="unseal",state="disabled"}': 0,
    },
    ill: {
      'sealwatch_kms_key_state{vault_cluster="prod",key="unseal",state="enabled"}': 0,
      'sealwatch_kms_key_state{vault_cluster="prod",key="unseal",state="disabled"}': 1,
    },
  },
];
