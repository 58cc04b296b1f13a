rule_files: [../part.rules.yaml]
evaluation_interval: 30s

tests:
  - name: "fires: the disk of the store has been full for five minutes"
    interval: 30s
    external_labels: { sealwatch_url: "https://sealwatch.example.org" }
    input_series:
      - { series: 'sealwatch_part_state{part="store",state="failed"}', values: "0 0 1x58" }
      - { series: 'sealwatch_part_state{part="store",state="ready"}', values: "1 1 0x58" }
    alert_rule_test:
      - { eval_time: 5m30s, alertname: SealwatchPartDown }
      - eval_time: 6m
        alertname: SealwatchPartDown
        exp_alerts:
          - exp_labels: { severity: warning, part: store }
            exp_annotations:
              summary: "sealwatch works without its part store."
              description: "Metrics are still served, but cards or runs may not work. sealwatch's page /-/ready says why."
              runbook_url: "https://sealwatch.example.org/"

  - name: "fires: once for two replicas that cannot reach Slack, and for a start that hangs"
    interval: 30s
    input_series:
      - { series: 'sealwatch_part_state{part="slack",state="failed",instance="a"}', values: "1x60" }
      - { series: 'sealwatch_part_state{part="slack",state="failed",instance="b"}', values: "1x60" }
      - { series: 'sealwatch_part_state{part="store",state="starting",instance="a"}', values: "1x60" }
    promql_expr_test:
      - expr: sum by (part) (ALERTS{alertname="SealwatchPartDown",alertstate="firing"})
        eval_time: 10m
        exp_samples:
          - { labels: '{part="slack"}', value: 1 }
          - { labels: '{part="store"}', value: 1 }

  - name: "does not fire: a start, and a database that fails over within five minutes"
    interval: 30s
    input_series:
      - { series: 'sealwatch_part_state{part="store",state="starting"}', values: "1 0x59" }
      - { series: 'sealwatch_part_state{part="store",state="failed"}', values: "0x20 1x8 0x30" }
    promql_expr_test:
      - { expr: 'count_over_time(ALERTS{alertname="SealwatchPartDown",alertstate="firing"}[30m])', eval_time: 30m }

  - name: "does not fire: the runs wait for the store, whose alert names the cause"
    interval: 30s
    input_series:
      - { series: 'sealwatch_part_state{part="runs",state="waiting"}', values: "1x60" }
      - { series: 'sealwatch_part_state{part="runs",state="failed"}', values: "0x60" }
    alert_rule_test:
      - { eval_time: 30m, alertname: SealwatchPartDown }

  - name: "absent series: a part that is not configured, and sealwatch itself being down, which SealwatchDown tells"
    interval: 30s
    input_series:
      - { series: 'sealwatch_part_state{part="store",state="failed"}', values: "1x5 stale" }
    promql_expr_test:
      - { expr: 'count(ALERTS{alertname="SealwatchPartDown"})', eval_time: 30m }

  - name: "stale ex-leader: what Vault's own gauges say is nothing to it"
    interval: 30s
    input_series:
      - { series: 'vault_core_active{instance="vault-0:8200"}', values: "1x60" }
      - { series: 'sealwatch_part_state{part="store",state="failed"}', values: "0x60" }
    alert_rule_test:
      - { eval_time: 30m, alertname: SealwatchPartDown }

  - name: "two clusters: one alert, for a part belongs to the program and not to a cluster"
    interval: 30s
    input_series:
      - { series: 'sealwatch_node_up{vault_cluster="prod",vault_node="vault-0"}', values: "1x60" }
      - { series: 'sealwatch_node_up{vault_cluster="test",vault_node="vault-0"}', values: "1x60" }
      - { series: 'sealwatch_part_state{part="store",state="failed"}', values: "1x60" }
    promql_expr_test:
      - expr: count(ALERTS{alertname="SealwatchPartDown",alertstate="firing"})
        eval_time: 10m
        exp_samples: [{ value: 1 }]

  - name: "one node: a cluster of one that is down is no trouble of sealwatch's own"
    interval: 30s
    input_series:
      - { series: 'sealwatch_node_up{vault_cluster="prod",vault_node="vault-0"}', values: "0x60" }
      - { series: 'sealwatch_part_state{part="store",state="ready"}', values: "1x60" }
    alert_rule_test:
      - { eval_time: 30m, alertname: SealwatchPartDown }

  - name: "does not fire: not for Slack when no replica is connected, which has its own alert"
    interval: 30s
    input_series:
      - { series: 'sealwatch_part_state{part="slack",state="failed",instance="a"}', values: "1x60" }
      - { series: 'sealwatch_part_state{part="store",state="failed",instance="a"}', values: "1x60" }
      - { series: 'sealwatch_slack_connected{instance="a"}', values: "0x60" }
    promql_expr_test:
      - expr: count by (part) (ALERTS{alertstate="firing"})
        eval_time: 10m
        exp_samples:
          - { labels: '{part="store"}', value: 1 }

  - name: "fires: for Slack when only one of two replicas is connected"
    interval: 30s
    input_series:
      - { series: 'sealwatch_part_state{part="slack",state="failed",instance="a"}', values: "1x60" }
      - { series: 'sealwatch_slack_connected{instance="a"}', values: "0x60" }
      - { series: 'sealwatch_slack_connected{instance="b"}', values: "1x60" }
    promql_expr_test:
      - expr: count by (part) (ALERTS{alertstate="firing"})
        eval_time: 10m
        exp_samples:
          - { labels: '{part="slack"}', value: 1 }
