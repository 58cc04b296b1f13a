rule_files: [../replication.rules.yaml]
evaluation_interval: 1m

tests:
  - name: "fires: a secondary has no connection"
    interval: 1m
    external_labels: { sealwatch_url: "https://sealwatch.example.org" }
    input_series:
      - { series: 'sealwatch_replication_connected{vault_cluster="prod",replication="dr"}', values: "1 0x30" }
      - series: 'sealwatch_replication_info{vault_cluster="prod",replication="dr",mode="secondary",state="stream-wals"}'
        values: "1x31"
    alert_rule_test:
      - { eval_time: 15m, alertname: VaultReplicationBroken }
      - eval_time: 16m
        alertname: VaultReplicationBroken
        exp_alerts:
          - exp_labels: { severity: warning, vault_cluster: prod, replication: dr, runbook: replication-dr }
            exp_annotations:
              summary: "The dr replication of prod is interrupted."
              description: "A primary and a secondary are not connected, so a failover now loses what was written since."
              runbook_url: "https://sealwatch.example.org/runbooks/replication-dr?cluster=prod&replication=dr"

  - name: "fires: a primary misses one of two secondaries"
    interval: 1m
    external_labels: { sealwatch_url: "https://sealwatch.example.org" }
    input_series:
      - { series: 'sealwatch_replication_known_secondaries{vault_cluster="prod",replication="dr"}', values: "2x30" }
      - series: 'sealwatch_replication_connected_secondaries{vault_cluster="prod",replication="dr"}'
        values: "1x30"
    alert_rule_test:
      - eval_time: 15m
        alertname: VaultReplicationBroken
        exp_alerts:
          - exp_labels: { severity: warning, vault_cluster: prod, replication: dr, runbook: replication-dr }
            exp_annotations:
              summary: "The dr replication of prod is interrupted."
              description: "A primary and a secondary are not connected, so a failover now loses what was written since."
              runbook_url: "https://sealwatch.example.org/runbooks/replication-dr?cluster=prod&replication=dr"

  - name: "fires: a secondary that is connected and idle"
    interval: 1m
    input_series:
      - { series: 'sealwatch_replication_connected{vault_cluster="prod",replication="dr"}', values: "1x30" }
      - series: 'sealwatch_replication_info{vault_cluster="prod",replication="dr",mode="secondary",state="idle"}'
        values: "1x30"
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 15m
        exp_samples:
          - { labels: '{alertname="VaultReplicationBroken"}', value: 1 }

  - name: "flapping: a secondary that changes between merkle-diff and merkle-sync is one alert"
    interval: 1m
    external_labels: { sealwatch_url: "https://sealwatch.example.org" }
    input_series:
      - { series: 'sealwatch_replication_connected{vault_cluster="prod",replication="dr"}', values: "1x40" }
      - series: 'sealwatch_replication_info{vault_cluster="prod",replication="dr",mode="secondary",state="merkle-diff"}'
        values: "1x9 stale _x9 1x9 stale"
      - series: 'sealwatch_replication_info{vault_cluster="prod",replication="dr",mode="secondary",state="merkle-sync"}'
        values: "_x10 1x9 stale _x9 1x9"
    alert_rule_test:
      - { eval_time: 29m, alertname: VaultReplicationLagging }
      - eval_time: 30m
        alertname: VaultReplicationLagging
        exp_alerts:
          - exp_labels: { severity: warning, vault_cluster: prod, replication: dr, runbook: replication-dr }
            exp_annotations:
              summary: "prod does not catch up with its dr primary."
              description: "A failover now loses recent writes. The first copy of a large cluster can take this long."
              runbook_url: "https://sealwatch.example.org/runbooks/replication-dr?cluster=prod&replication=dr"

  - name: "does not fire: an election at the primary, and the catch-up after it"
    interval: 1m
    input_series:
      - { series: 'sealwatch_replication_connected{vault_cluster="prod",replication="dr"}', values: "1x4 0x3 1x60" }
      - series: 'sealwatch_replication_info{vault_cluster="prod",replication="dr",mode="secondary",state="stream-wals"}'
        values: "1x4 stale _x19 1x40"
      - series: 'sealwatch_replication_info{vault_cluster="prod",replication="dr",mode="secondary",state="merkle-sync"}'
        values: "_x5 1x19 stale"
    promql_expr_test:
      - { expr: 'count_over_time(ALERTS{alertstate="firing"}[1h])', eval_time: 1h }

  - name: "does not fire: a primary with all its secondaries, and a kind that is disabled"
    interval: 1m
    input_series:
      - series: 'sealwatch_replication_info{vault_cluster="prod",replication="dr",mode="primary",state="running"}'
        values: "1x60"
      - { series: 'sealwatch_replication_known_secondaries{vault_cluster="prod",replication="dr"}', values: "2x60" }
      - series: 'sealwatch_replication_connected_secondaries{vault_cluster="prod",replication="dr"}'
        values: "2x60"
      - series: 'sealwatch_replication_info{vault_cluster="prod",replication="performance",mode="disabled"}'
        values: "1x60"
    promql_expr_test:
      - { expr: 'count_over_time(ALERTS{alertstate="firing"}[1h])', eval_time: 1h }
