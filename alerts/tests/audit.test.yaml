rule_files: [../audit.rules.yaml]
evaluation_interval: 30s

tests:
  - name: "fires: an audited read hangs for two minutes"
    interval: 30s
    external_labels: { sealwatch_url: "https://sealwatch.example.org" }
    input_series:
      - { series: 'sealwatch_audit_suspected{vault_cluster="prod"}', values: "0 0 1x18" }
      - { series: 'sealwatch_audit_check_duration_seconds{vault_cluster="prod"}', values: "0 0 4x18" }
    alert_rule_test:
      - { eval_time: 150s, alertname: VaultAuditBlocked }
      - eval_time: 3m
        alertname: VaultAuditBlocked
        exp_alerts:
          - exp_labels: { severity: critical, runbook: audit-device-failure, vault_cluster: prod }
            exp_annotations:
              summary: "prod fails or delays audited requests."
              description: "Logins, secrets and renewals hang or fail, although the active node reports that it is healthy."
              runbook_url: "https://sealwatch.example.org/runbooks/audit-device-failure?cluster=prod"

  - name: "fires: two replicas see the same, and it is one alert"
    interval: 30s
    input_series:
      - { series: 'sealwatch_audit_suspected{vault_cluster="prod",instance="a"}', values: "1x20" }
      - { series: 'sealwatch_audit_suspected{vault_cluster="prod",instance="b"}', values: "1x20" }
    promql_expr_test:
      - expr: count(ALERTS{alertname="VaultAuditBlocked",alertstate="firing"})
        eval_time: 5m
        exp_samples: [{ labels: "{}", value: 1 }]

  - name: "does not fire: audited reads are answered, and one slow minute is none"
    interval: 30s
    input_series:
      - { series: 'sealwatch_audit_suspected{vault_cluster="prod"}', values: "0x8 1 1 0x10" }
    promql_expr_test:
      - { expr: 'count_over_time(ALERTS{alertname="VaultAuditBlocked",alertstate="firing"}[10m])', eval_time: 10m }

  - name: "does not fire: when one of two replicas of sealwatch waits for its own network"
    interval: 30s
    input_series:
      - { series: 'sealwatch_audit_suspected{vault_cluster="prod",instance="a"}', values: "0x20" }
      - { series: 'sealwatch_audit_suspected{vault_cluster="prod",instance="b"}', values: "1x20" }
    promql_expr_test:
      - { expr: 'count_over_time(ALERTS{alertname="VaultAuditBlocked"}[10m])', eval_time: 10m }

  - name: "absent series: nothing can be said without an active node or a token, and a firing alert ends with its series"
    interval: 30s
    input_series:
      - { series: 'sealwatch_cluster_expected_nodes{vault_cluster="prod"}', values: "3x20" }
      - { series: 'sealwatch_audit_suspected{vault_cluster="prod"}', values: "1x8 stale" }
    promql_expr_test:
      - { expr: 'ALERTS{alertname="VaultAuditBlocked"}', eval_time: 10m }

  - name: "stale ex-leader: Vault's own count of failures stays where it was, and the new leader answers"
    interval: 30s
    input_series:
      - { series: 'vault_audit_log_request_failure{instance="vault-0:8200"}', values: "77x20" }
      - { series: 'sealwatch_audit_suspected{vault_cluster="prod"}', values: "1x2 0x18" }
    promql_expr_test:
      - { expr: 'count_over_time(ALERTS{alertname="VaultAuditBlocked",alertstate="firing"}[10m])', eval_time: 10m }

  - name: "two clusters: one that answers does not hide one that does not"
    interval: 30s
    input_series:
      - { series: 'sealwatch_audit_suspected{vault_cluster="prod"}', values: "1x20" }
      - { series: 'sealwatch_audit_suspected{vault_cluster="stage"}', values: "0x20" }
    promql_expr_test:
      - expr: sum by (vault_cluster) (ALERTS{alertname="VaultAuditBlocked",alertstate="firing"})
        eval_time: 10m
        exp_samples: [{ labels: '{vault_cluster="prod"}', value: 1 }]

  - name: "one node: a cluster of one fires only while its node does not answer"
    interval: 30s
    input_series:
      - { series: 'sealwatch_audit_suspected{vault_cluster="lab"}', values: "0x20 1x20" }
    promql_expr_test:
      - { expr: 'count_over_time(ALERTS{alertname="VaultAuditBlocked"}[10m])', eval_time: 10m }
      - expr: count(ALERTS{alertname="VaultAuditBlocked",alertstate="firing"})
        eval_time: 15m
        exp_samples: [{ labels: "{}", value: 1 }]
