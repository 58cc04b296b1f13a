import type { Example } from "../example.ts";

export const examples: readonly Example[] = [
  {
    alert: "VaultBackupStale",
    well: {
      'sealwatch_backup_interval_seconds{vault_cluster="prod",destination="disk"}': 3600,
      'sealwatch_backup_last_scheduled_timestamp_seconds{vault_cluster="prod",destination="disk"}': { fromNow: -1800 },
    },
    ill: {
      'sealwatch_backup_last_scheduled_timestamp_seconds{vault_cluster="prod",destination="disk"}': { fromNow: -7300 },
    },
    firesWithout: ["sealwatch_backup_last_scheduled_timestamp_seconds"],
  },
  {
    alert: "VaultBackupMissing",
    well: {
      'sealwatch_backup_objects{vault_cluster="prod",destination="disk"}': 3,
      'sealwatch_backup_listing_success{vault_cluster="prod",destination="disk"}': 1,
    },
    ill: {
      'sealwatch_backup_objects{vault_cluster="prod",destination="disk"}': 0,
    },
  },
  {
    alert: "VaultBackupShrunk",
    well: {
      'sealwatch_backup_last_object_size_bytes{vault_cluster="prod",destination="disk"}': 90_000,
      'sealwatch_backup_last_object_size_change_bytes{vault_cluster="prod",destination="disk"}': -10_000,
    },
    ill: {
      'sealwatch_backup_last_object_size_bytes{vault_cluster="prod",destination="disk"}': 20_000,
      'sealwatch_backup_last_object_size_change_bytes{vault_cluster="prod",destination="disk"}': -80_000,
    },
  },
  {
    alert: "VaultBackupUnverified",
    well: {
      'sealwatch_backup_last_object_unverified{vault_cluster="prod",destination="disk",reason="unreadable"}': 0,
      'sealwatch_backup_last_object_unverified{vault_cluster="prod",destination="disk",reason="unknown-format"}': 0,
    },
    ill: {
      'sealwatch_backup_last_object_unverified{vault_cluster="prod",destination="disk",reason="unreadable"}': 1,
    },
  },
  {
    alert: "VaultBackupCopyBehind",
    well: {
      'sealwatch_backup_interval_seconds{vault_cluster="prod",destination="disk"}': 3600,
      'sealwatch_backup_interval_seconds{vault_cluster="prod",destination="s3"}': 3600,
      'sealwatch_backup_last_scheduled_timestamp_seconds{vault_cluster="prod",destination="disk"}': { fromNow: -1800 },
      'sealwatch_backup_last_scheduled_timestamp_seconds{vault_cluster="prod",destination="s3"}': { fromNow: -1500 },
    },
    ill: {
      'sealwatch_backup_last_scheduled_timestamp_seconds{vault_cluster="prod",destination="s3"}': { fromNow: -5100 },
    },
  },
  {
    alert: "VaultSnapshotFailing",
    well: {
      'sealwatch_snapshot_last_attempt_success{vault_cluster="prod",destination="disk"}': 1,
      'sealwatch_snapshot_last_attempt_timestamp_seconds{vault_cluster="prod",destination="disk"}': { fromNow: -60 },
    },
    ill: {
      'sealwatch_snapshot_last_attempt_success{vault_cluster="prod",destination="disk"}': 0,
    },
  },
  {
    alert: "VaultRestoreDrillFailed",
    well: {
      'sealwatch_backup_interval_seconds{vault_cluster="prod",destination="disk"}': 3600,
      'sealwatch_restore_drill_last_success{vault_cluster="prod",destination="disk"}': 1,
      'sealwatch_restore_drill_last_timestamp_seconds{vault_cluster="prod",destination="disk"}': { fromNow: -600 },
    },
    ill: {
      'sealwatch_restore_drill_last_success{vault_cluster="prod",destination="disk"}': 0,
    },
  },
  {
    alert: "VaultRestoreDrillOverdue",
    well: {
      'sealwatch_restore_drill_interval_seconds{vault_cluster="prod",destination="disk"}': 86_400,
      'sealwatch_restore_drill_last_success_timestamp_seconds{vault_cluster="prod",destination="disk"}': {
        fromNow: -43_210,
      },
    },
    ill: {
      'sealwatch_restore_drill_last_success_timestamp_seconds{vault_cluster="prod",destination="disk"}': {
        fromNow: -90_000,
      },
    },
  },
];
