import type { Example } from "../example.ts";

export const examples: readonly Example[] = [
  {
    alert: "VaultReplicationBroken",
    well: {
      'sealwatch_replication_connected{vault_cluster="prod",replication="dr"}': 1,
      'sealwatch_replication_info{vault_cluster="prod",replication="dr",mode="secondary",state="stream-wals"}': 1,
    },
    ill: {
      'sealwatch_replication_connected{vault_cluster="prod",replication="dr"}': 0,
    },
  },
  {
    alert: "VaultReplicationLagging",
    well: {
      'sealwatch_replication_info{vault_cluster="prod",replication="dr",mode="secondary",state="stream-wals"}': 1,
    },
    ill: {
      'sealwatch_replication_info{vault_cluster="prod",replication="dr",mode="secondary",state="stream-wals"}':
        undefined,
      'sealwatch_replication_info{vault_cluster="prod",replication="dr",mode="secondary",state="merkle-sync"}': 1,
    },
  },
];
