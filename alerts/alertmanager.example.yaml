# A complete configuration of Alertmanager 0.25 or newer for the alerts of this folder. See docs/alerting.md.
# Give all Alertmanager replicas the same file. prometheus.example.yaml is the matching Prometheus configuration.
#
#   amtool check-config alertmanager.example.yaml
#   amtool config routes test --config.file=YOURS vault_cluster=prod runbook=sealed-node severity=critical
route:
  receiver: pager
  # One page, ticket or card for one problem of one cluster, however many nodes have it.
  group_by: [alertname, vault_cluster]
  # Longer than Prometheus' evaluation_interval, so that a cause arrives in time to inhibit its consequences.
  group_wait: 30s
  group_interval: 5m
  repeat_interval: 4h
  routes:
    # The first route sends sealwatch every alert that names a Vault cluster and a runbook, including your own alerts.
    # The alerts about sealwatch itself have no runbook and skip this route, except those about its token.
    - matchers: ['runbook != ""', 'vault_cluster != ""']
      receiver: sealwatch
      group_by: [alertname, vault_cluster]
      group_wait: 30s
      group_interval: 1m
      # Repeats post nothing to Slack. They are frequent because of outages that end during a silence and then return:
      # Alertmanager reports such an outage only with the next repeat.
      repeat_interval: 1m
      # sealwatch pages no one, so the alert must also go through the routes below.
      continue: true
      routes:
        - matchers: [alertname = "VaultClusterSealed"]
          group_wait: 1s

    # `sealwatch doctor --test-alert` reaches sealwatch, and no other receiver.
    - matchers: [alertname = "SealwatchTestAlert"]
      receiver: sealwatch
      group_wait: 1s
      group_interval: 1s

    # Your own routes go here.

    - matchers: [severity = "critical"]
      receiver: pager
      routes:
        # This alert covers the whole cluster and names the cause, so Alertmanager need not wait for other alerts.
        - matchers: [alertname = "VaultClusterSealed"]
          group_wait: 1s
    - matchers: [severity = "warning"]
      receiver: tickets
      repeat_interval: 1d
    - matchers: [severity = "info"]
      receiver: notes
      repeat_interval: 4d

    # Keep this route last, with the same matchers as the first route. Alertmanager uses the default receiver only for
    # an alert that matches no route. Without this route, a Vault alert could reach sealwatch and page no one.
    - matchers: ['runbook != ""', 'vault_cluster != ""']
      receiver: pager

receivers:
  - name: pager
    pagerduty_configs:
      - routing_key_file: /etc/alertmanager/secrets/pagerduty-routing-key
        severity: critical
        # The alerts of a group have no common summary when they name different nodes.
        description: &summaries "{{ range or .Alerts.Firing .Alerts }}{{ .Annotations.summary }} {{ end }}"
        links: &runbook
          - href: "{{ (index (or .Alerts.Firing .Alerts) 0).Annotations.runbook_url }}"
            text: Runbook

  # A second PagerDuty service, whose incidents have low urgency and wake nobody.
  - name: tickets
    pagerduty_configs:
      - routing_key_file: /etc/alertmanager/secrets/pagerduty-low-urgency-key
        severity: warning
        description: *summaries
        links: *runbook

  - name: notes
    pagerduty_configs:
      - routing_key_file: /etc/alertmanager/secrets/pagerduty-low-urgency-key
        severity: info
        description: *summaries
        links: *runbook

  - name: sealwatch
    webhook_configs:
      # List one address, even for several replicas of sealwatch, because the replicas share their store.
      - url: http://sealwatch.example.org:9410/alertmanager
        # This lets sealwatch mark the alert's card as resolved.
        send_resolved: true
        # Do not set max_alerts. sealwatch never shows a truncated group as resolved.
        http_config:
          authorization:
            type: Bearer
            # The same secret as `alertmanager.token` in sealwatch's configuration.
            credentials_file: /etc/alertmanager/secrets/sealwatch-token
          follow_redirects: false

# These rules inhibit only consequences, and a warning never inhibits a critical alert. A cluster outage never hides
# the nodes that you must bring back (VaultNodeSealed, VaultNodeUnreachable), or a risk to a key, certificate or disk.
# Each target must have the label vault_cluster. Alertmanager treats two missing labels as equal, so it could otherwise
# inhibit another team's alert of the same name.
inhibit_rules:
  # A cluster that is down is reported once, in this order: unreachable, sealed, no active node.
  - source_matchers: [alertname = "VaultClusterUnreachable"]
    target_matchers: [alertname = "VaultClusterSealed", vault_cluster != ""]
    equal: [vault_cluster]
  - source_matchers: [alertname =~ "VaultClusterUnreachable|VaultClusterSealed"]
    target_matchers: [alertname = "VaultNoActiveNode", vault_cluster != ""]
    equal: [vault_cluster]
  # Quorum is no longer just at risk, and no standby has a leader to follow.
  - source_matchers: &down [alertname =~ "VaultClusterUnreachable|VaultClusterSealed|VaultNoActiveNode"]
    target_matchers:
      - alertname =~ "VaultQuorumAtRisk|VaultStandbyCutOff|VaultStandbyStalled|VaultFollowerLagging|VaultNonVoterStuck"
      - vault_cluster != ""
    equal: [vault_cluster]
  # Without an active node, requests, replication and backups all fail. These alerts wait until a node is active.
  - source_matchers: *down
    target_matchers:
      - alertname =~ "VaultRequestsFail|VaultRequestsSlow|VaultReplicationLagging|VaultBackupStale|VaultSnapshotFailing"
      - vault_cluster != ""
    equal: [vault_cluster]
  # Collectors that need a token fail while no node is active or auditing is blocked. The three excepted need no token.
  - source_matchers: [alertname =~ "VaultClusterUnreachable|VaultClusterSealed|VaultNoActiveNode|VaultAuditBlocked"]
    target_matchers: [alertname = "SealwatchCollectorFailing", collector !~ "node|backup|kms-key", vault_cluster != ""]
    equal: [vault_cluster]

  # The alerts about a KMS key name the cause and have the same runbook. They usually fire before Vault notices.
  # A silenced alert inhibits too, so remove a retired key from `kmsKeys` instead of silencing it.
  - source_matchers: [alertname =~ "VaultKmsKeyDisabled|VaultKmsKeyPendingDeletion"]
    target_matchers: [alertname = "VaultKmsUnavailable", vault_cluster != ""]
    equal: [vault_cluster]

  # A sealed node also puts quorum at risk. Only VaultNodeSealed is sent, because it names the cause.
  - source_matchers: [alertname = "VaultNodeSealed"]
    target_matchers: [alertname = "VaultQuorumAtRisk", vault_cluster != ""]
    equal: [vault_cluster, vault_node]
  # VaultQuorumAtRisk names the unreachable node too, and has the same runbook.
  - source_matchers: [alertname = "VaultQuorumAtRisk"]
    target_matchers: [alertname = "VaultNodeUnreachable", vault_cluster != ""]
    equal: [vault_cluster, vault_node]
  # A node that is unavailable, or gets no data at all, also falls behind.
  - source_matchers:
      - alertname =~ "VaultNodeSealed|VaultNodeUnreachable|VaultQuorumAtRisk|VaultStandbyCutOff|VaultStandbyStalled"
      - vault_node != ""
    target_matchers: [alertname =~ "VaultFollowerLagging|VaultNonVoterStuck", vault_cluster != ""]
    equal: [vault_cluster, vault_node]

  # Escalation levels of one problem: only the highest is sent.
  - source_matchers: [alertname = "VaultCertificateEnded"]
    target_matchers: [alertname = "VaultCertificateEndsInHours", vault_cluster != ""]
    equal: [vault_cluster, vault_node]
  - source_matchers: [alertname =~ "VaultCertificateEnded|VaultCertificateEndsInHours"]
    target_matchers: [alertname = "VaultCertificateEndsInDays", vault_cluster != ""]
    equal: [vault_cluster, vault_node]
  - source_matchers: [alertname =~ "VaultCertificateEnded|VaultCertificateEndsInHours|VaultCertificateEndsInDays"]
    target_matchers: [alertname = "VaultCertificateEndsSoon", vault_cluster != ""]
    equal: [vault_cluster, vault_node]
  - source_matchers: [alertname = "VaultDiskFull"]
    target_matchers: [alertname = "VaultDiskLow", vault_cluster != ""]
    equal: [vault_cluster, vault_node, mountpoint]
  - source_matchers: [alertname = "VaultLicenseTerminates"]
    target_matchers: [alertname = "VaultLicenseEndsSoon", vault_cluster != ""]
    equal: [vault_cluster]
  - source_matchers: [alertname = "VaultReplicationBroken"]
    target_matchers: [alertname = "VaultReplicationLagging", vault_cluster != ""]
    equal: [vault_cluster, replication]
  - source_matchers: [alertname = "VaultAuditBlocked"]
    target_matchers: [alertname =~ "VaultAuditSlow|VaultRequestsSlow", vault_cluster != ""]
    equal: [vault_cluster]
  - source_matchers: [alertname = "VaultBackupMissing"]
    target_matchers: [alertname = "VaultBackupStale", vault_cluster != ""]
    equal: [vault_cluster, destination]
  - source_matchers: [alertname =~ "VaultBackupMissing|VaultBackupStale"]
    target_matchers: [alertname = "VaultSnapshotFailing", vault_cluster != ""]
    equal: [vault_cluster, destination]
  - source_matchers: [alertname =~ "VaultBackupMissing|VaultBackupStale|VaultSnapshotFailing"]
    target_matchers: [alertname = "VaultBackupCopyBehind", vault_cluster != ""]
    equal: [vault_cluster, destination]
  # A server cannot finish a snapshot without its KMS.
  - source_matchers: [alertname = "VaultKmsUnavailable"]
    target_matchers: [alertname = "VaultSnapshotFailing", vault_cluster != ""]
    equal: [vault_cluster]
  # No drill passes without a backup or from a broken one, and a drill that keeps failing becomes overdue.
  - source_matchers: [alertname = "VaultBackupMissing"]
    target_matchers: [alertname = "VaultRestoreDrillFailed", vault_cluster != ""]
    equal: [vault_cluster, destination]
  - source_matchers: [alertname = "VaultBackupBroken"]
    target_matchers: [alertname = "VaultRestoreDrillFailed", vault_cluster != ""]
    equal: [vault_cluster]
  - source_matchers: [alertname =~ "VaultBackupMissing|VaultRestoreDrillFailed"]
    target_matchers: [alertname = "VaultRestoreDrillOverdue", vault_cluster != ""]
    equal: [vault_cluster, destination]
  # A destination that cannot be listed is a stale backup, and that alert has a runbook.
  - source_matchers: [alertname = "VaultBackupStale"]
    target_matchers: [alertname = "SealwatchCollectorFailing", collector = "backup", vault_cluster != ""]
    equal: [vault_cluster]
  # From the problems, by `npm run generate`: a cause silences the alerts that are only its consequence.
  - source_matchers:
      [
        alertname =~ "VaultCertificateEnded|VaultCertificateNotBegun|VaultCertificateOtherName|VaultCertificateUnknownAuthority|VaultClientCertificateRefused|VaultDataRolledBack|VaultLeaderHangs",
      ]
    target_matchers: [alertname = "VaultNodeUnreachable", vault_cluster != ""]
    equal: [vault_cluster, vault_node]
  - source_matchers:
      [
        alertname =~ "VaultLeaderUnreachable|VaultNodeHasOldData|VaultNodeNotMember|VaultSealMigrationUnfinished|VaultSealOutdated|VaultTakeoverHangs",
      ]
    target_matchers: [alertname = "VaultNodeUnreachable", vault_cluster != ""]
    equal: [vault_cluster, vault_node]
  - source_matchers:
      [
        alertname =~ "VaultDataRolledBack|VaultLeaderWritesNothing|VaultMemberMisplaced|VaultNodeHasOldData|VaultNodeNotMember|VaultNodeServesOldSecrets|VaultStandbyCutOff|VaultStandbyLacksKey",
      ]
    target_matchers: [alertname = "VaultStandbyStalled", vault_cluster != ""]
    equal: [vault_cluster, vault_node]
  - source_matchers:
      [alertname =~ "VaultLeaderHangs|VaultSeveralClusters|VaultStorageDown|VaultTakeoverHangs|VaultTakeoversFail"]
    target_matchers: [alertname = "VaultNoActiveNode", vault_cluster != ""]
    equal: [vault_cluster]
  - source_matchers: [alertname =~ "VaultStorageDown|VaultTakeoversFail"]
    target_matchers: [alertname = "VaultTakeoverHangs", vault_cluster != ""]
    equal: [vault_cluster]
  - source_matchers: [alertname =~ "VaultForeignNode|VaultLeaderWritesNothing|VaultStandbyLacksKey"]
    target_matchers: [alertname = "VaultQuorumAtRisk", vault_cluster != ""]
    equal: [vault_cluster, vault_node]
  - source_matchers: [alertname =~ "VaultLeaderHangs"]
    target_matchers: [alertname = "VaultLeaderWritesNothing", vault_cluster != ""]
    equal: [vault_cluster, vault_node]
  - source_matchers: [alertname =~ "VaultLeaderHangs|VaultLeaderWritesNothing|VaultStorageDown"]
    target_matchers: [alertname = "VaultAuditBlocked", vault_cluster != ""]
    equal: [vault_cluster]
  - source_matchers: [alertname =~ "VaultLeaderHangs|VaultLeaderWritesNothing"]
    target_matchers: [alertname = "VaultRequestsFail", vault_cluster != ""]
    equal: [vault_cluster, vault_node]
  - source_matchers: [alertname =~ "VaultLeaderWritesNothing|VaultStorageDown"]
    target_matchers: [alertname = "VaultMountDegraded", vault_cluster != ""]
    equal: [vault_cluster]
  - source_matchers: [alertname =~ "VaultLeaderWritesNothing|VaultStorageDown"]
    target_matchers: [alertname = "VaultMountFailing", vault_cluster != ""]
    equal: [vault_cluster]
  - source_matchers: [alertname =~ "VaultLeaderWritesNothing|VaultStorageDown|VaultStorageSlow"]
    target_matchers: [alertname = "VaultMountSlow", vault_cluster != ""]
    equal: [vault_cluster]
  - source_matchers: [alertname =~ "VaultManyTokensEnded|VaultRequestLimit"]
    target_matchers: [alertname = "VaultClientsRefused", vault_cluster != ""]
    equal: [vault_cluster]
  - source_matchers:
      [
        alertname =~ "VaultMemberMisplaced|VaultNodeWithoutStorage|VaultStandbyLacksKey|VaultStorageDown|VaultTwoLeaders",
      ]
    target_matchers: [alertname = "VaultForwardingFails", vault_cluster != ""]
    equal: [vault_cluster]
  - source_matchers: [alertname =~ "VaultStandbyLacksKey"]
    target_matchers: [alertname = "VaultStandbyFails", vault_cluster != ""]
    equal: [vault_cluster, vault_node]
  - source_matchers: [alertname =~ "VaultStorageDown"]
    target_matchers: [alertname = "VaultLeaderHangs", vault_cluster != ""]
    equal: [vault_cluster]
  - source_matchers: [alertname =~ "VaultStorageDown"]
    target_matchers: [alertname = "VaultRequestsFail", vault_cluster != ""]
    equal: [vault_cluster]
  - source_matchers: [alertname =~ "VaultTwoLeaders"]
    target_matchers: [alertname = "VaultMemberMisplaced", vault_cluster != ""]
    equal: [vault_cluster]
  - source_matchers: [alertname =~ "VaultTwoLeaders"]
    target_matchers: [alertname = "VaultQuorumAtRisk", vault_cluster != ""]
    equal: [vault_cluster]
  - source_matchers: [alertname =~ "VaultTwoLeaders"]
    target_matchers: [alertname = "VaultStandbyStalled", vault_cluster != ""]
    equal: [vault_cluster]
  - source_matchers: [alertname =~ "VaultTwoLeaders"]
    target_matchers: [alertname = "VaultTooFewVoters", vault_cluster != ""]
    equal: [vault_cluster]
  - source_matchers: [alertname =~ "VaultLeaderUnreachable"]
    target_matchers: [alertname = "VaultDescriptorsLow", vault_cluster != ""]
    equal: [vault_cluster, vault_node]
