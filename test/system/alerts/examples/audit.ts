import type { Example } from "../example.ts";

export const examples: readonly Example[] = [
  {
    alert: "VaultAuditBlocked",
    well: {
      'sealwatch_audit_suspected{vault_cluster="prod"}': 0,
    },
    ill: {
      'sealwatch_audit_suspected{vault_cluster="prod"}': 1,
    },
  },
];
