import type { Example, Series } from "../example.ts";

const NODE = 'vault_cluster="prod",vault_node="vault-0"';

/** A disk of 100 GB. */
function disk(usedPercent: number): Series {
  return {
    [`sealwatch_host_disk_used_bytes{${NODE},mountpoint="/vault/data"}`]: usedPercent * 1e9,
    [`sealwatch_host_disk_available_bytes{${NODE},mountpoint="/vault/data"}`]: (100 - usedPercent) * 1e9,
  };
}

export const examples: readonly Example[] = [
  {
    alert: "VaultMemoryLow",
    well: { [`sealwatch_host_memory_bytes{${NODE}}`]: 8e9, [`sealwatch_host_memory_available_bytes{${NODE}}`]: 4e9 },
    ill: { [`sealwatch_host_memory_available_bytes{${NODE}}`]: 4e8 },
  },
  { alert: "VaultDiskLow", well: disk(40), ill: disk(90) },
  { alert: "VaultDiskFull", well: disk(90), ill: disk(98) },
];
