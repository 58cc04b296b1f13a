import type { Example } from "../example.ts";

const series = (state: string): string => `sealwatch_secrets{vault_cluster="prod",prefix="secret/",state="${state}"}`;

export const examples: readonly Example[] = [
  {
    alert: "VaultSecretsOverdue",
    well: { [series("overdue")]: 0, [series("unknown")]: 0 },
    ill: { [series("overdue")]: 2 },
  },
];
