rule_files: [../audit-log.rules.yaml]
evaluation_interval: 1m

tests:
  - name: "fires: for 15 minutes after one event"
    interval: 1m
    external_labels: { sealwatch_url: "https://sealwatch.example.org" }
    input_series:
      - series: 'sealwatch_audit_log_event_timestamp_seconds{vault_cluster="prod",event="root-token"}'
        values: "0x4 300x30"
    alert_rule_test:
      - { eval_time: 4m, alertname: VaultRootTokenUsed }
      - eval_time: 19m
        alertname: VaultRootTokenUsed
        exp_alerts:
          - exp_labels: { severity: critical, vault_cluster: prod, runbook: diagnose }
            exp_annotations:
              summary: A root token was used on prod.
              description: "No policy limits a root token, so an unplanned use may be an intrusion. `sealwatch changes prod` names the caller."
              runbook_url: "https://sealwatch.example.org/runbooks/diagnose?cluster=prod&alert=VaultRootTokenUsed"
      - { eval_time: 20m, alertname: VaultRootTokenUsed }

  - name: "absent series: a restart of sealwatch neither ends an alert nor repeats it"
    interval: 1m
    input_series:
      - series: 'sealwatch_audit_log_event_timestamp_seconds{vault_cluster="prod",event="root-token"}'
        values: "0 60 stale _ 0 60x15 stale 0 60x5"
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 3m
        exp_samples: [{ labels: '{alertname="VaultRootTokenUsed"}', value: 1 }]
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 4m
        exp_samples: [{ labels: '{alertname="VaultRootTokenUsed"}', value: 1 }]
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 24m

  - name: "fires: above 100 denials"
    interval: 1m
    input_series:
      - series: 'sealwatch_audit_log_recent_denials{vault_cluster="prod"}'
        values: "100x4 101"
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 4m
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 5m
        exp_samples: [{ labels: '{alertname="VaultDenialsBurst"}', value: 1 }]

  - name: "fires: a log is more than a minute behind"
    interval: 1m
    input_series:
      - series: 'sealwatch_audit_log_lag_seconds{vault_cluster="prod",vault_node="vault-0"}'
        values: "60x9 61x9"
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 14m
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 15m
        exp_samples: [{ labels: '{alertname="SealwatchAuditLogIncomplete"}', value: 1 }]

  - name: "fires: records were skipped once"
    interval: 1m
    input_series:
      - series: 'sealwatch_audit_log_dropped_records_total{vault_cluster="prod",vault_node="vault-0"}'
        values: "0x9 5000x30"
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 15m
        exp_samples: [{ labels: '{alertname="SealwatchAuditLogIncomplete"}', value: 1 }]
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 30m

  - name: "fires: the active node's log stops arriving"
    interval: 1m
    input_series:
      - series: 'sealwatch_audit_log_current{vault_cluster="prod"}'
        values: "0x9"
      - series: 'sealwatch_cluster_active_nodes{vault_cluster="prod"}'
        values: "1x9"
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 5m
        exp_samples: [{ labels: '{alertname="SealwatchAuditLogIncomplete"}', value: 1 }]

  - name: "does not fire: a rotation cuts one record"
    interval: 1m
    input_series:
      - series: 'sealwatch_audit_log_dropped_records_total{vault_cluster="prod",vault_node="vault-0"}'
        values: "0x9 1x30"
    promql_expr_test:
      - { expr: 'count_over_time(ALERTS{alertstate="firing"}[1h])', eval_time: 40m }

  - name: "does not fire: the cluster is down"
    interval: 1m
    input_series:
      - series: 'sealwatch_audit_log_current{vault_cluster="prod"}'
        values: "0x20"
      - series: 'sealwatch_cluster_active_nodes{vault_cluster="prod"}'
        values: "0x20"
      - series: 'sealwatch_audit_log_readable{vault_cluster="prod",vault_node="vault-0"}'
        values: "0x20"
      - series: 'sealwatch_node_up{vault_cluster="prod",vault_node="vault-0"}'
        values: "0x9 1x10"
      - series: 'sealwatch_node_sealed{vault_cluster="prod",vault_node="vault-0"}'
        values: "_x10 1x10"
    promql_expr_test:
      - { expr: 'count_over_time(ALERTS{alertstate="firing"}[1h])', eval_time: 20m }
