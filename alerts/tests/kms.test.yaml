rule_files: [../kms.rules.yaml]
evaluation_interval: 30s

tests:
  - name: "fires: the active node cannot use its key service for two minutes"
    interval: 30s
    external_labels: { sealwatch_url: "https://sealwatch.example.org" }
    input_series:
      - { series: 'sealwatch_kms_healthy{vault_cluster="prod"}', values: "1 1 0x18" }
      - { series: 'sealwatch_cluster_unsealed_nodes{vault_cluster="prod"}', values: "3x20" }
      - { series: 'sealwatch_cluster_expected_nodes{vault_cluster="prod"}', values: "3x20" }
    alert_rule_test:
      - { eval_time: 150s, alertname: VaultKmsUnavailable }
      - eval_time: 3m
        alertname: VaultKmsUnavailable
        exp_alerts:
          - exp_labels: { severity: critical, runbook: kms-unavailable, vault_cluster: prod }
            exp_annotations:
              summary: "prod cannot use its auto-unseal KMS: running nodes keep working, but one that restarts stays down."
              description: "The access may have been cut on purpose, to keep the cluster sealed. `sealwatch status` shows the next step."
              runbook_url: "https://sealwatch.example.org/runbooks/kms-unavailable?cluster=prod"

  - name: "fires: once, when two replicas of sealwatch both see it"
    interval: 30s
    input_series:
      - { series: 'sealwatch_kms_healthy{vault_cluster="prod",instance="a"}', values: "0x20" }
      - { series: 'sealwatch_kms_healthy{vault_cluster="prod",instance="b"}', values: "0x20" }
    promql_expr_test:
      - expr: count(ALERTS{alertname="VaultKmsUnavailable",alertstate="firing"})
        eval_time: 5m
        exp_samples: [{ labels: "{}", value: 1 }]

  - name: "does not fire: one look that failed, and the next that did not"
    interval: 30s
    input_series:
      - { series: 'sealwatch_kms_healthy{vault_cluster="prod"}', values: "1 0 0 1x20" }
    promql_expr_test:
      - { expr: 'count_over_time(ALERTS{alertname="VaultKmsUnavailable",alertstate="firing"}[10m])', eval_time: 10m }

  - name: "does not fire: a key service that works, and a Shamir seal, which has none"
    interval: 30s
    input_series:
      - { series: 'sealwatch_kms_healthy{vault_cluster="prod"}', values: "1x20" }
      - { series: 'sealwatch_node_seal_recovery{vault_cluster="prod",vault_node="vault-0"}', values: "1x20" }
      - { series: 'sealwatch_node_seal_recovery{vault_cluster="lab",vault_node="vault-0"}', values: "0x20" }
    alert_rule_test:
      - { eval_time: 10m, alertname: VaultKmsUnavailable }

  - name: "absent series: a node that becomes active and has not looked yet ends nothing, its first good look does"
    interval: 30s
    input_series:
      - { series: 'sealwatch_kms_healthy{vault_cluster="prod"}', values: "0x9 stale _x20 1x20" }
      - { series: 'sealwatch_node_seal_recovery{vault_cluster="prod",vault_node="vault-0"}', values: "1x60" }
    promql_expr_test:
      - expr: count(ALERTS{alertname="VaultKmsUnavailable",alertstate="firing"})
        eval_time: 14m
        exp_samples: [{ labels: "{}", value: 1 }]
      - { expr: 'count(ALERTS{alertname="VaultKmsUnavailable"})', eval_time: 18m }

  - name: "absent series: the cluster is given a Shamir seal, and nobody is called for its old key service"
    interval: 30s
    input_series:
      - { series: 'sealwatch_kms_healthy{vault_cluster="prod"}', values: "0x9 stale" }
      - { series: 'sealwatch_node_seal_recovery{vault_cluster="prod",vault_node="vault-0"}', values: "1x9 0x30" }
    promql_expr_test:
      - { expr: 'count(ALERTS{alertname="VaultKmsUnavailable"})', eval_time: 10m }

  - name: "absent series: without the collector nothing is said here"
    interval: 30s
    input_series:
      - { series: 'sealwatch_node_seal_recovery{vault_cluster="prod",vault_node="vault-0"}', values: "1x20" }
    promql_expr_test:
      - { expr: 'count(ALERTS{alertname="VaultKmsUnavailable"})', eval_time: 10m }

  - name: "stale ex-leader: its own gauge still says unreachable, while the active node's says that it works"
    interval: 30s
    input_series:
      - {
          series: 'vault_seal_unreachable_time{cluster="vault-cluster-1",instance="vault-0:8200"}',
          values: "603947x20",
        }
      - { series: 'sealwatch_kms_healthy{vault_cluster="prod"}', values: "1x20" }
    alert_rule_test:
      - { eval_time: 10m, alertname: VaultKmsUnavailable }

  - name: "two clusters: only the one that cannot use it is named, and the other's health ends nothing"
    interval: 30s
    input_series:
      - { series: 'sealwatch_kms_healthy{vault_cluster="prod"}', values: "0x9 stale" }
      - { series: 'sealwatch_kms_healthy{vault_cluster="stage"}', values: "1x40" }
      - { series: 'sealwatch_node_seal_recovery{vault_cluster="prod",vault_node="vault-0"}', values: "1x40" }
      - { series: 'sealwatch_node_seal_recovery{vault_cluster="stage",vault_node="vault-0"}', values: "1x40" }
    promql_expr_test:
      - expr: sum by (vault_cluster) (ALERTS{alertname="VaultKmsUnavailable",alertstate="firing"})
        eval_time: 10m
        exp_samples: [{ labels: '{vault_cluster="prod"}', value: 1 }]

  - name: "one node: a cluster of one fires too, for its next restart is its last"
    interval: 30s
    input_series:
      - { series: 'sealwatch_kms_healthy{vault_cluster="lab"}', values: "0x20" }
    promql_expr_test:
      - expr: count(ALERTS{alertname="VaultKmsUnavailable",alertstate="firing"})
        eval_time: 5m
        exp_samples: [{ labels: "{}", value: 1 }]

  - name: "absent series: it ends when the active node stays silent, as after a good check that no scrape saw"
    interval: 1m
    input_series:
      - { series: 'sealwatch_kms_healthy{vault_cluster="prod"}', values: "0x5 stale" }
      - { series: 'sealwatch_node_seal_recovery{vault_cluster="prod",vault_node="vault-0"}', values: "1x60" }
      - { series: 'sealwatch_cluster_active_nodes{vault_cluster="prod"}', values: "1x60" }
    promql_expr_test:
      - expr: count by (vault_cluster) (ALERTS{alertname="VaultKmsUnavailable",alertstate="firing"})
        eval_time: 19m
        exp_samples: [{ labels: '{vault_cluster="prod"}', value: 1 }]
      - expr: count by (vault_cluster) (ALERTS{alertname="VaultKmsUnavailable",alertstate="firing"})
        eval_time: 21m

  - name: "absent series: it goes on while no node is active, and until the next one has had time to check"
    interval: 1m
    input_series:
      - { series: 'sealwatch_kms_healthy{vault_cluster="prod"}', values: "0x5 stale" }
      - { series: 'sealwatch_node_seal_recovery{vault_cluster="prod",vault_node="vault-0"}', values: "1x90" }
      - { series: 'sealwatch_cluster_active_nodes{vault_cluster="prod"}', values: "1x5 0x54 1x30" }
    promql_expr_test:
      - expr: count by (vault_cluster) (ALERTS{alertname="VaultKmsUnavailable",alertstate="firing"})
        eval_time: 72m
        exp_samples: [{ labels: '{vault_cluster="prod"}', value: 1 }]
      - expr: count by (vault_cluster) (ALERTS{alertname="VaultKmsUnavailable",alertstate="firing"})
        eval_time: 77m

  - name: "flapping: a server that forgets each failure after 30 s still pages"
    interval: 30s
    input_series:
      - { series: 'sealwatch_kms_healthy{vault_cluster="prod"}', values: "0 stale 0 stale 0 stale 0 stale" }
    promql_expr_test:
      - expr: count by (vault_cluster) (ALERTS{alertname="VaultKmsUnavailable",alertstate="firing"})
        eval_time: 3m
        exp_samples: [{ labels: '{vault_cluster="prod"}', value: 1 }]

  - name: "fires: one of two seals fails, which is no page"
    interval: 1m
    external_labels: { sealwatch_url: "https://sealwatch.example.org" }
    input_series:
      - { series: 'sealwatch_kms_backend_healthy{vault_cluster="prod",backend="hsm"}', values: "0x9" }
      - { series: 'sealwatch_kms_backend_healthy{vault_cluster="prod",backend="aws"}', values: "1x9" }
      - { series: 'sealwatch_kms_healthy{vault_cluster="prod"}', values: "1x9" }
    promql_expr_test:
      - expr: count_over_time(ALERTS{alertname="VaultKmsUnavailable",alertstate="firing"}[5m])
        eval_time: 5m
    alert_rule_test:
      - eval_time: 5m
        alertname: VaultSealBackendFailing
        exp_alerts:
          - exp_labels: { severity: warning, runbook: kms-unavailable, vault_cluster: prod, backend: hsm }
            exp_annotations:
              summary: "prod cannot use its seal hsm."
              description: "Nodes depend on the other seals to unseal."
              runbook_url: "https://sealwatch.example.org/runbooks/kms-unavailable?cluster=prod"

  - name: "does not fire: when every seal fails, none is told as one of several"
    interval: 1m
    input_series:
      - { series: 'sealwatch_kms_backend_healthy{vault_cluster="prod",backend="hsm"}', values: "0x20" }
      - { series: 'sealwatch_kms_backend_healthy{vault_cluster="prod",backend="aws"}', values: "0x20" }
    promql_expr_test:
      - expr: count_over_time(ALERTS{alertname="VaultSealBackendFailing",alertstate="firing"}[20m])
        eval_time: 20m

  - name: "fires: the key is scheduled for deletion"
    interval: 1m
    external_labels: { sealwatch_url: "https://sealwatch.example.org" }
    input_series:
      - series: 'sealwatch_kms_key_info{vault_cluster="prod",key="unseal",provider="aws"}'
        values: "1x35"
      - { series: 'sealwatch_kms_key_state{vault_cluster="prod",key="unseal",state="pending-deletion"}', values: "1x9" }
      - { series: 'sealwatch_kms_key_read_success{vault_cluster="prod",key="unseal"}', values: "1x9" }
      - series: 'sealwatch_kms_key_deletion_timestamp_seconds{vault_cluster="prod",key="unseal"}'
        values: "604800x9"
    promql_expr_test:
      - expr: count_over_time(ALERTS{alertname="VaultKmsKeyDisabled",alertstate="firing"}[5m])
        eval_time: 5m
    alert_rule_test:
      - eval_time: 1m
        alertname: VaultKmsKeyPendingDeletion
        exp_alerts:
          - exp_labels: { severity: critical, runbook: kms-unavailable, vault_cluster: prod, key: unseal }
            exp_annotations:
              summary: >-
                The KMS key unseal that unseals prod is scheduled for deletion.
              description: "No node can unseal with it now. Once it is deleted, the storage and snapshots that no other key seals are lost."
              runbook_url: "https://sealwatch.example.org/runbooks/kms-unavailable?cluster=prod"

  - name: "absent series: a key that was to be deleted and is no longer found is not repaired"
    interval: 1m
    external_labels: { sealwatch_url: "https://sealwatch.example.org" }
    input_series:
      - series: 'sealwatch_kms_key_info{vault_cluster="prod",key="unseal",provider="aws"}'
        values: "1x35"
      - series: 'sealwatch_kms_key_state{vault_cluster="prod",key="unseal",state="pending-deletion"}'
        values: "1x4 stale"
      - { series: 'sealwatch_kms_key_read_success{vault_cluster="prod",key="unseal"}', values: "1x4 0x30" }
      - series: 'sealwatch_kms_key_failure_info{vault_cluster="prod",key="unseal",reason="not-found"}'
        values: "_x5 1x30"
    promql_expr_test:
      - expr: count_over_time(ALERTS{alertname="VaultKmsKeyDisabled",alertstate="firing"}[30m])
        eval_time: 30m
    alert_rule_test:
      - eval_time: 30m
        alertname: VaultKmsKeyPendingDeletion
        exp_alerts:
          - exp_labels: { severity: critical, runbook: kms-unavailable, vault_cluster: prod, key: unseal }
            exp_annotations:
              summary: >-
                The KMS key unseal that unseals prod is scheduled for deletion.
              description: "No node can unseal with it now. Once it is deleted, the storage and snapshots that no other key seals are lost."
              runbook_url: "https://sealwatch.example.org/runbooks/kms-unavailable?cluster=prod"

  - name: "fires: the key is disabled, as it is after a cancelled deletion"
    interval: 1m
    external_labels: { sealwatch_url: "https://sealwatch.example.org" }
    input_series:
      - series: 'sealwatch_kms_key_info{vault_cluster="prod",key="unseal",provider="aws"}'
        values: "1x35"
      - series: 'sealwatch_kms_key_state{vault_cluster="prod",key="unseal",state="pending-deletion"}'
        values: "1x4 0x9"
      - { series: 'sealwatch_kms_key_state{vault_cluster="prod",key="unseal",state="disabled"}', values: "0x4 1x9" }
      - { series: 'sealwatch_kms_key_read_success{vault_cluster="prod",key="unseal"}', values: "1x14" }
    promql_expr_test:
      - expr: count by (vault_cluster) (ALERTS{alertname="VaultKmsKeyPendingDeletion",alertstate="firing"})
        eval_time: 6m
    alert_rule_test:
      - eval_time: 6m
        alertname: VaultKmsKeyDisabled
        exp_alerts:
          - exp_labels: { severity: critical, runbook: kms-unavailable, vault_cluster: prod, key: unseal }
            exp_annotations:
              summary: >-
                The KMS key unseal is not enabled, so no node of prod can unseal with it.
              description: "Running nodes keep working, but one that restarts stays down. The key may have been disabled on purpose, to keep the cluster sealed."
              runbook_url: "https://sealwatch.example.org/runbooks/kms-unavailable?cluster=prod"

  - name: "absent series: an unavailable key is told until it is read as enabled"
    interval: 1m
    input_series:
      - series: 'sealwatch_kms_key_state{vault_cluster="prod",key="unseal",state="unavailable"}'
        values: "1x4 stale _x14 0x9"
      - { series: 'sealwatch_kms_key_read_success{vault_cluster="prod",key="unseal"}', values: "1x4 0x14 1x9" }
    promql_expr_test:
      - expr: count by (vault_cluster) (ALERTS{alertname="VaultKmsKeyDisabled",alertstate="firing"})
        eval_time: 19m
        exp_samples: [{ labels: '{vault_cluster="prod"}', value: 1 }]
      - expr: count by (vault_cluster) (ALERTS{alertname="VaultKmsKeyDisabled",alertstate="firing"})
        eval_time: 21m

  - name: "fires: an enabled key is no longer found, and that is still told an hour later"
    interval: 1m
    external_labels: { sealwatch_url: "https://sealwatch.example.org" }
    input_series:
      - series: 'sealwatch_kms_key_info{vault_cluster="prod",key="unseal",provider="transit"}'
        values: "1x70"
      - series: 'sealwatch_kms_key_state{vault_cluster="prod",key="unseal",state="enabled"}'
        values: "1x4 stale"
      - series: 'sealwatch_kms_key_read_success{vault_cluster="prod",key="unseal"}'
        values: "1x4 0x65"
      - series: 'sealwatch_kms_key_failure_info{vault_cluster="prod",key="unseal",reason="not-found"}'
        values: "_x5 1x65"
    alert_rule_test:
      - eval_time: 65m
        alertname: VaultKmsKeyDisabled
        exp_alerts:
          - exp_labels: { severity: critical, runbook: kms-unavailable, vault_cluster: prod, key: unseal }
            exp_annotations:
              summary: The KMS key unseal is not enabled, so no node of prod can unseal with it.
              description: "Running nodes keep working, but one that restarts stays down. The key may have been disabled on purpose, to keep the cluster sealed."
              runbook_url: "https://sealwatch.example.org/runbooks/kms-unavailable?cluster=prod"

  - name: "does not fire: a key that was never found is a mistake in the configuration"
    interval: 1m
    input_series:
      - series: 'sealwatch_kms_key_read_success{vault_cluster="prod",key="unseal"}'
        values: "0x20"
      - series: 'sealwatch_kms_key_failure_info{vault_cluster="prod",key="unseal",reason="not-found"}'
        values: "1x20"
    promql_expr_test:
      - expr: count_over_time(ALERTS{alertname="VaultKmsKeyDisabled"}[20m])
        eval_time: 20m

  - name: "does not fire: that sealwatch is denied an enabled key says nothing about the nodes"
    interval: 1m
    input_series:
      - series: 'sealwatch_kms_key_state{vault_cluster="prod",key="unseal",state="enabled"}'
        values: "1x4 stale"
      - series: 'sealwatch_kms_key_read_success{vault_cluster="prod",key="unseal"}'
        values: "1x4 0x15"
      - series: 'sealwatch_kms_key_failure_info{vault_cluster="prod",key="unseal",reason="denied"}'
        values: "_x5 1x15"
    promql_expr_test:
      - expr: count_over_time(ALERTS{alertname="VaultKmsKeyDisabled"}[20m])
        eval_time: 20m

  - name: "does not fire: one replica does not find a key that another reads"
    interval: 1m
    input_series:
      - series: 'sealwatch_kms_key_state{vault_cluster="prod",key="unseal",state="enabled",instance="a"}'
        values: "1x20"
      - series: 'sealwatch_kms_key_read_success{vault_cluster="prod",key="unseal",instance="a"}'
        values: "1x20"
      - series: 'sealwatch_kms_key_read_success{vault_cluster="prod",key="unseal",instance="b"}'
        values: "0x20"
      - series: 'sealwatch_kms_key_failure_info{vault_cluster="prod",key="unseal",reason="not-found",instance="b"}'
        values: "1x20"
    promql_expr_test:
      - expr: count_over_time(ALERTS{alertname="VaultKmsKeyDisabled"}[20m])
        eval_time: 20m

  - name: "does not fire: a key that sealwatch never could read is no page"
    interval: 1m
    input_series:
      - { series: 'sealwatch_kms_key_read_success{vault_cluster="prod",key="unseal"}', values: "0x20" }
    promql_expr_test:
      - expr: count_over_time(ALERTS{alertname="VaultKmsKeyPendingDeletion",alertstate="firing"}[20m])
        eval_time: 20m
      - expr: count_over_time(ALERTS{alertname="VaultKmsKeyDisabled",alertstate="firing"}[20m])
        eval_time: 20m

  - name: "does not fire: a key service that worked, and a new active node that has not checked yet"
    interval: 1m
    input_series:
      - { series: 'sealwatch_kms_healthy{vault_cluster="prod"}', values: "1x5 stale" }
      - { series: 'sealwatch_node_seal_recovery{vault_cluster="prod",vault_node="vault-0"}', values: "1x20" }
    promql_expr_test:
      - { expr: 'count_over_time(ALERTS{alertname="VaultKmsUnavailable"}[20m])', eval_time: 20m }
