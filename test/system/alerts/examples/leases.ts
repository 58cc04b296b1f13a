import type { Example } from "../example.ts";

const LEASES = 'sealwatch_leases{vault_cluster="prod"}';
const HELD = 'sealwatch_quota_leases{vault_cluster="prod",quota="team"}';
const CREATED = 'sealwatch_tokens_created_total{vault_cluster="prod",vault_node="vault-0"}';

export const examples: readonly Example[] = [
  { alert: "VaultLeasesMany", well: { [LEASES]: 10_000 }, ill: { [LEASES]: 80_000 } },
  { alert: "VaultLeasesGrowing", well: { [LEASES]: 10_000 }, ill: { [LEASES]: { perSecond: 10 } } },
  {
    alert: "VaultLeasesIrrevocable",
    well: { 'sealwatch_leases_irrevocable{vault_cluster="prod"}': 0 },
    ill: {
      'sealwatch_leases_irrevocable{vault_cluster="prod"}': 2,
      'sealwatch_leases_irrevocable_by_mount{vault_cluster="prod",mount="database/",mount_accessor="database_3c4d"}': 2,
    },
  },
  {
    alert: "VaultLeasesNearQuota",
    well: { [HELD]: 500, 'sealwatch_quota_lease_limit{vault_cluster="prod",quota="team"}': 1000 },
    ill: { [HELD]: 950 },
  },
  { alert: "VaultTokensCreatedFast", well: { [CREATED]: { perSecond: 2 } }, ill: { [CREATED]: { perSecond: 200 } } },
];
