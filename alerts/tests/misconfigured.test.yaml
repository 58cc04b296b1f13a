rule_files: [../misconfigured.rules.yaml]
evaluation_interval: 30s

tests:
  - name: "fires: a cluster was left out five minutes ago, because its entry has a typing error"
    interval: 30s
    external_labels: { sealwatch_url: "https://sealwatch.example.org" }
    input_series:
      - { series: 'sealwatch_misconfigured{part="cluster prod"}', values: "_ _ 1x58" }
    alert_rule_test:
      - { eval_time: 5m30s, alertname: SealwatchMisconfigured }
      - eval_time: 6m
        alertname: SealwatchMisconfigured
        exp_alerts:
          - exp_labels: { severity: warning, part: cluster prod }
            exp_annotations:
              summary: "sealwatch cannot use cluster prod as it is written."
              description: "It does without that part, or uses its last valid version. `sealwatch doctor` names the mistake."
              runbook_url: "https://sealwatch.example.org/"

  - name: "fires: once for each part, and once for two replicas of sealwatch"
    interval: 30s
    input_series:
      - { series: 'sealwatch_misconfigured{part="runbook lost-peer",instance="a"}', values: "1x60" }
      - { series: 'sealwatch_misconfigured{part="runbook lost-peer",instance="b"}', values: "1x60" }
      - { series: 'sealwatch_misconfigured{part="slack",instance="a"}', values: "1x60" }
    promql_expr_test:
      - expr: sum by (part) (ALERTS{alertname="SealwatchMisconfigured",alertstate="firing"})
        eval_time: 10m
        exp_samples:
          - { labels: '{part="runbook lost-peer"}', value: 1 }
          - { labels: '{part="slack"}', value: 1 }

  - name: "fires: for a prefix of secrets that cannot be checked, unless SealwatchCollectorFailing reports the token"
    interval: 30s
    external_labels: { sealwatch_url: "https://sealwatch.example.org" }
    input_series:
      - { series: 'sealwatch_prefix_misconfigured{vault_cluster="prod",prefix="secret/shpo/"}', values: "1x60" }
      - series: 'ALERTS{alertname="SealwatchCollectorFailing",alertstate="pending",vault_cluster="prod",collector="raft"}'
        values: "_ 1x59"
      - { series: 'sealwatch_prefix_misconfigured{vault_cluster="stage",prefix="secret/"}', values: "1x60" }
      - series: 'ALERTS{alertname="SealwatchCollectorFailing",alertstate="pending",vault_cluster="stage"}'
        values: "_x3 1x56"
    alert_rule_test:
      - eval_time: 6m
        alertname: SealwatchMisconfigured
        exp_alerts:
          - exp_labels: { severity: warning, part: secret/shpo/ of prod, prefix: secret/shpo/ }
            exp_annotations:
              summary: "sealwatch cannot use secret/shpo/ of prod as it is written."
              description: "It does without that part, or uses its last valid version. `sealwatch doctor` names the mistake."
              runbook_url: "https://sealwatch.example.org/"

  - name: "does not fire: a file that was read half-written, and was whole at the next reload"
    interval: 30s
    input_series:
      - { series: 'sealwatch_misconfigured{part="runbook lost-peer"}', values: "1x5 stale" }
    promql_expr_test:
      - { expr: 'count_over_time(ALERTS{alertname="SealwatchMisconfigured",alertstate="firing"}[30m])', eval_time: 30m }

  - name: "absent series: all is as it is written, or sealwatch itself is down, which SealwatchDown tells"
    interval: 30s
    input_series:
      - { series: "sealwatch_config_last_reload_successful", values: "1x60" }
    promql_expr_test:
      - { expr: 'count(ALERTS{alertname="SealwatchMisconfigured"})', eval_time: 30m }

  - name: "stale ex-leader: what Vault's gauges say of a cluster that is left out does not end it"
    interval: 30s
    input_series:
      - { series: 'vault_core_active{instance="vault-0:8200"}', values: "1x60" }
      - { series: 'sealwatch_misconfigured{part="cluster prod"}', values: "1x60" }
    promql_expr_test:
      - expr: sum by (part) (ALERTS{alertname="SealwatchMisconfigured",alertstate="firing"})
        eval_time: 10m
        exp_samples: [{ labels: '{part="cluster prod"}', value: 1 }]

  - name: "two clusters: the one that is watched does not hide the other"
    interval: 30s
    input_series:
      - { series: 'sealwatch_node_up{vault_cluster="prod",vault_node="vault-0"}', values: "1x60" }
      - { series: 'sealwatch_misconfigured{part="cluster stage"}', values: "1x60" }
    promql_expr_test:
      - expr: sum by (part) (ALERTS{alertname="SealwatchMisconfigured",alertstate="firing"})
        eval_time: 10m
        exp_samples: [{ labels: '{part="cluster stage"}', value: 1 }]

  - name: "one node: a cluster of one that is well is no reason to be silent about a broken runbook"
    interval: 30s
    input_series:
      - { series: 'sealwatch_node_up{vault_cluster="lab",vault_node="vault-0"}', values: "1x60" }
      - { series: 'sealwatch_misconfigured{part="runbook sealed-node"}', values: "1x60" }
    promql_expr_test:
      - expr: sum by (part) (ALERTS{alertname="SealwatchMisconfigured",alertstate="firing"})
        eval_time: 10m
        exp_samples: [{ labels: '{part="runbook sealed-node"}', value: 1 }]

  - name: "fires: a reload was refused, and the last good configuration is in use"
    interval: 30s
    input_series:
      - { series: "sealwatch_config_last_reload_successful", values: "1 0x60" }
      - { series: "sealwatch_web_config_last_reload_successful", values: "1 0x60" }
    promql_expr_test:
      - expr: count by (part) (ALERTS{alertstate="firing"})
        eval_time: 10m
        exp_samples:
          - { labels: '{part="its configuration"}', value: 1 }
          - { labels: '{part="its web configuration"}', value: 1 }

  - name: "fires: only for the part that a start has left out, and not for the configuration too"
    interval: 30s
    input_series:
      - { series: "sealwatch_config_last_reload_successful", values: "0x60" }
      - { series: 'sealwatch_misconfigured{part="cluster prod"}', values: "1x60" }
    promql_expr_test:
      - expr: count by (part) (ALERTS{alertstate="firing"})
        eval_time: 10m
        exp_samples:
          - { labels: '{part="cluster prod"}', value: 1 }
