rule_files: [../down.rules.yaml]
evaluation_interval: 1m

tests:
  - name: "fires: the only sealwatch is down, in a job of any name"
    interval: 1m
    external_labels: { sealwatch_url: "https://sealwatch.example.org" }
    input_series:
      - { series: 'up{job="watch",instance="a"}', values: "1x9 0x20" }
      - series: 'sealwatch_cluster_expected_nodes{vault_cluster="prod",job="watch",instance="a"}'
        values: "3x9 stale"
      - { series: 'sealwatch_collector_success{vault_cluster="prod",job="watch",instance="a"}', values: "1x9 stale" }
    alert_rule_test:
      - { eval_time: 14m, alertname: SealwatchDown }
      - eval_time: 15m
        alertname: SealwatchDown
        exp_alerts:
          - exp_labels: { severity: critical, vault_cluster: prod, job: watch }
            exp_annotations:
              summary: "Prometheus gets nothing from sealwatch about prod."
              description: "An outage of Vault would raise no alert now, and alerts that have just resolved may still be true."
              runbook_url: "https://sealwatch.example.org/"

  - name: "fires: discovery has dropped the pod, so that there is no `up` either"
    interval: 1m
    input_series:
      - { series: 'up{job="watch",instance="a"}', values: "1x9 stale" }
      - series: 'sealwatch_cluster_expected_nodes{vault_cluster="prod",job="watch",instance="a"}'
        values: "3x9 stale"
      - { series: 'sealwatch_collector_success{vault_cluster="prod",job="watch",instance="a"}', values: "1x9 stale" }
    promql_expr_test:
      - expr: count by (alertname, vault_cluster) (ALERTS{alertstate="firing"})
        eval_time: 15m
        exp_samples:
          - { labels: '{alertname="SealwatchDown",vault_cluster="prod"}', value: 1 }

  - name: "two clusters: one of two sealwatches of a job is down, for longer than its series are remembered"
    interval: 1m
    input_series:
      - { series: 'up{job="watch",instance="a"}', values: "1x9 0x120" }
      - series: 'sealwatch_cluster_expected_nodes{vault_cluster="prod",job="watch",instance="a"}'
        values: "3x9 stale"
      - { series: 'sealwatch_collector_success{vault_cluster="prod",job="watch",instance="a"}', values: "1x9 stale" }
      - { series: 'up{job="watch",instance="b"}', values: "1x130" }
      - { series: 'sealwatch_cluster_expected_nodes{vault_cluster="test",job="watch",instance="b"}', values: "3x130" }
      - { series: 'sealwatch_collector_success{vault_cluster="test",job="watch",instance="b"}', values: "1x130" }
    promql_expr_test:
      - expr: count by (alertname, vault_cluster) (ALERTS{alertstate="firing"})
        eval_time: 15m
        exp_samples:
          - { labels: '{alertname="SealwatchDown",vault_cluster="prod"}', value: 1 }
      - expr: count by (alertname, vault_cluster) (ALERTS{alertstate="firing"})
        eval_time: 2h
        exp_samples:
          - { labels: '{alertname="SealwatchDown",vault_cluster="prod"}', value: 1 }

  - name: "does not fire: one of two replicas is down"
    interval: 1m
    input_series:
      - { series: 'up{job="watch",instance="a"}', values: "1x9 0x20" }
      - series: 'sealwatch_cluster_expected_nodes{vault_cluster="prod",job="watch",instance="a"}'
        values: "3x9 stale"
      - { series: 'sealwatch_collector_success{vault_cluster="prod",job="watch",instance="a"}', values: "1x9 stale" }
      - { series: 'up{job="watch",instance="b"}', values: "1x30" }
      - { series: 'sealwatch_cluster_expected_nodes{vault_cluster="prod",job="watch",instance="b"}', values: "3x30" }
      - { series: 'sealwatch_collector_success{vault_cluster="prod",job="watch",instance="b"}', values: "1x30" }
    promql_expr_test:
      - { expr: 'count_over_time(ALERTS{alertstate="firing"}[30m])', eval_time: 30m }

  - name: "does not fire: a pod is replaced by one of another address within four minutes"
    interval: 1m
    input_series:
      - { series: 'up{job="watch",instance="a"}', values: "1x9 0 stale" }
      - series: 'sealwatch_cluster_expected_nodes{vault_cluster="prod",job="watch",instance="a"}'
        values: "3x9 stale"
      - { series: 'sealwatch_collector_success{vault_cluster="prod",job="watch",instance="a"}', values: "1x9 stale" }
      - { series: 'up{job="watch",instance="b"}', values: "_x12 0 0 1x20" }
      - series: 'sealwatch_cluster_expected_nodes{vault_cluster="prod",job="watch",instance="b"}'
        values: "_x14 3x20"
      - { series: 'sealwatch_collector_success{vault_cluster="prod",job="watch",instance="b"}', values: "_x14 1x20" }
    promql_expr_test:
      - { expr: 'count_over_time(ALERTS{alertstate="firing"}[30m])', eval_time: 30m }

  - name: "does not fire: a cluster is taken out of the configuration"
    interval: 1m
    input_series:
      - { series: 'up{job="watch",instance="a"}', values: "1x30" }
      - series: 'sealwatch_cluster_expected_nodes{vault_cluster="test",job="watch",instance="a"}'
        values: "3x9 stale"
      - { series: 'sealwatch_collector_success{vault_cluster="test",job="watch",instance="a"}', values: "1x9 stale" }
      - { series: 'sealwatch_cluster_expected_nodes{vault_cluster="prod",job="watch",instance="a"}', values: "3x30" }
      - { series: 'sealwatch_collector_success{vault_cluster="prod",job="watch",instance="a"}', values: "1x30" }
    promql_expr_test:
      - { expr: 'count_over_time(ALERTS{alertstate="firing"}[30m])', eval_time: 30m }

  - name: "does not fire: another job is down"
    interval: 1m
    input_series:
      - { series: 'up{job="watch",instance="a"}', values: "1x30" }
      - { series: 'sealwatch_cluster_expected_nodes{vault_cluster="prod",job="watch",instance="a"}', values: "3x30" }
      - { series: 'sealwatch_collector_success{vault_cluster="prod",job="watch",instance="a"}', values: "1x30" }
      - { series: 'up{job="node",instance="a"}', values: "0x30" }
    promql_expr_test:
      - { expr: 'count_over_time(ALERTS{alertstate="firing"}[30m])', eval_time: 30m }

  - name: "one node: only single nodes are probed"
    interval: 1m
    input_series:
      - { series: 'up{job="probe",instance="prod/vault-0"}', values: "1x30" }
      - series: 'sealwatch_collector_success{vault_cluster="prod",job="probe",instance="prod/vault-0"}'
        values: "1x30"
    promql_expr_test:
      - { expr: 'count_over_time(ALERTS{alertstate="firing"}[30m])', eval_time: 30m }

  - name: "Prometheus restarted: its first scrape comes after three minutes"
    interval: 1m
    input_series:
      - { series: 'up{job="watch",instance="a"}', values: "_x3 1x30" }
      - series: 'sealwatch_cluster_expected_nodes{vault_cluster="prod",job="watch",instance="a"}'
        values: "_x3 3x30"
      - { series: 'sealwatch_collector_success{vault_cluster="prod",job="watch",instance="a"}', values: "_x3 1x30" }
    promql_expr_test:
      - { expr: 'count_over_time(ALERTS{alertstate="firing"}[30m])', eval_time: 30m }

  - name: "Prometheus restarted: it has lost its data, and sealwatch is down"
    interval: 1m
    external_labels: { sealwatch_url: "https://sealwatch.example.org" }
    input_series:
      - { series: 'up{job="watch",instance="a"}', values: "0x30" }
    alert_rule_test:
      - { eval_time: 4m, alertname: SealwatchDown }
      - eval_time: 5m
        alertname: SealwatchDown
        exp_alerts:
          - exp_labels: { severity: critical }
            exp_annotations:
              summary: "Prometheus gets nothing from sealwatch about any cluster."
              description: "An outage of Vault would raise no alert now, and alerts that have just resolved may still be true."
              runbook_url: "https://sealwatch.example.org/"
