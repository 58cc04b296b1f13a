import type { Example } from "../example.ts";

export const examples: readonly Example[] = [
  {
    alert: "VaultLicenseEndsSoon",
    well: {
      'sealwatch_license_expiry_timestamp_seconds{vault_cluster="prod"}': { fromNow: 200 * 86_400 },
    },
    ill: {
      'sealwatch_license_expiry_timestamp_seconds{vault_cluster="prod"}': { fromNow: 20 * 86_400 },
    },
  },
  {
    alert: "VaultLicenseTerminates",
    well: {
      'sealwatch_license_termination_timestamp_seconds{vault_cluster="prod"}': { fromNow: 200 * 86_400 },
      'sealwatch_license_terminated{vault_cluster="prod"}': 0,
    },
    ill: {
      'sealwatch_license_termination_timestamp_seconds{vault_cluster="prod"}': { fromNow: 86_400 },
    },
  },
];
