# promtool's clock starts at 0, so a time before the test is negative.
rule_files: [../keyring.rules.yaml]
evaluation_interval: 1m

tests:
  - name: "fires: an hour after the key has become a year old"
    interval: 1m
    external_labels: { sealwatch_url: "https://sealwatch.example.org" }
    input_series:
      - { series: 'sealwatch_keyring_install_timestamp_seconds{vault_cluster="prod"}', values: "-31535430x80" }
    alert_rule_test:
      - { eval_time: 69m, alertname: VaultKeyringOld }
      - eval_time: 70m
        alertname: VaultKeyringOld
        exp_alerts:
          - exp_labels: { severity: warning, vault_cluster: prod, runbook: rotate-keyring }
            exp_annotations:
              summary: "The encryption key of prod is due for rotation."
              description: "The key is 365d 1h 0m 30s old. Nothing fails because of that."
              runbook_url: "https://sealwatch.example.org/runbooks/rotate-keyring?cluster=prod"

  - name: "does not fire: a key of 364 days"
    interval: 1m
    input_series:
      - { series: 'sealwatch_keyring_install_timestamp_seconds{vault_cluster="prod"}', values: "-31449600x120" }
    promql_expr_test:
      - { expr: 'count_over_time(ALERTS{alertstate="firing"}[2h])', eval_time: 2h }

  - name: "stale ex-leader: a rotation ends it at once, though a replica that is gone saw the old key last"
    interval: 1m
    input_series:
      - series: 'sealwatch_keyring_install_timestamp_seconds{vault_cluster="prod",instance="a"}'
        values: "-34560000x65 stale"
      - series: 'sealwatch_keyring_install_timestamp_seconds{vault_cluster="prod",instance="b"}'
        values: "-34560000x65 3960x10"
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 65m
        exp_samples:
          - { labels: '{alertname="VaultKeyringOld"}', value: 1 }
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 66m
