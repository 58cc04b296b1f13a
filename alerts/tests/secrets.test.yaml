rule_files: [../secrets.rules.yaml]
evaluation_interval: 1m

tests:
  - name: "fires: for the prefix with an overdue secret"
    interval: 1m
    external_labels: { sealwatch_url: "https://sealwatch.example.org" }
    input_series:
      - { series: 'sealwatch_secrets{vault_cluster="prod",prefix="secret/shop/",state="overdue"}', values: "1x20" }
    alert_rule_test:
      - { eval_time: 14m, alertname: VaultSecretsOverdue }
      - eval_time: 15m
        alertname: VaultSecretsOverdue
        exp_alerts:
          - exp_labels: { severity: warning, vault_cluster: prod, prefix: secret/shop/, runbook: diagnose }
            exp_annotations:
              summary: Secrets in secret/shop/ (prod) are overdue for rotation.
              description: "They still work. `sealwatch expiry prod` lists them."
              runbook_url: "https://sealwatch.example.org/runbooks/diagnose?cluster=prod&alert=VaultSecretsOverdue"

  - name: "does not fire: a prefix that cannot be read"
    interval: 1m
    input_series:
      - { series: 'sealwatch_secrets{vault_cluster="prod",prefix="typo/",state="overdue"}', values: "0x20" }
      - { series: 'sealwatch_secrets{vault_cluster="prod",prefix="typo/",state="unknown"}', values: "1x20" }
    promql_expr_test:
      - { expr: "count_over_time(ALERTS[20m])", eval_time: 20m }

  - name: "absent series: it lasts through a restart and the walk after it, and another prefix does not prolong it"
    interval: 1m
    input_series:
      - { series: 'sealwatch_secrets{vault_cluster="prod",prefix="a/",state="overdue"}', values: "1x19 stale _ 0x30" }
      - series: 'sealwatch_secrets{vault_cluster="prod",prefix="a/",state="unknown"}'
        values: "0x19 stale _ 900x17 0x10"
      - { series: 'sealwatch_secrets{vault_cluster="prod",prefix="typo/",state="unknown"}', values: "1x50" }
    promql_expr_test:
      - expr: count by (prefix) (ALERTS{alertstate="firing"})
        eval_time: 39m
        exp_samples:
          - { labels: '{prefix="a/"}', value: 1 }
      - { expr: ALERTS, eval_time: 40m }
