import type { Example } from "../example.ts";

export const examples: readonly Example[] = [
  {
    alert: "VaultAuditDevicesTooFew",
    well: {
      'sealwatch_audit_devices{vault_cluster="prod"}': 2,
    },
    ill: {
      'sealwatch_audit_devices{vault_cluster="prod"}': 1,
    },
  },
];
