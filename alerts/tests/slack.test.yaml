rule_files: [../slack.rules.yaml]
evaluation_interval: 30s

tests:
  - name: "fires: a card has waited since minute 1"
    interval: 30s
    external_labels: { sealwatch_url: "https://sealwatch.example.org" }
    input_series:
      - { series: "sealwatch_slack_outbox_oldest_timestamp_seconds", values: "_ _ 60x58" }
    alert_rule_test:
      - { eval_time: 7m, alertname: SealwatchSlackBehind }
      - eval_time: 7m30s
        alertname: SealwatchSlackBehind
        exp_alerts:
          - exp_labels: { severity: warning }
            exp_annotations:
              summary: "sealwatch cannot bring its messages in Slack up to date."
              description: "Alerts get no card, and approvers are not asked. `sealwatch slack check` names a channel or a token that Slack refuses."
              runbook_url: "https://sealwatch.example.org/"

  - name: "fires: once for two replicas, of which one sees only the last repeat of the alert that waits"
    interval: 30s
    input_series:
      - { series: 'sealwatch_slack_outbox_oldest_timestamp_seconds{instance="a"}', values: "0x60" }
      - { series: 'sealwatch_slack_outbox_oldest_timestamp_seconds{instance="b"}', values: "0+30x60" }
    promql_expr_test:
      - expr: ALERTS{alertname="SealwatchSlackBehind"}
        eval_time: 10m
        exp_samples:
          - { labels: 'ALERTS{alertname="SealwatchSlackBehind",alertstate="firing",severity="warning"}', value: 1 }

  - name: "does not fire: a busy night, in which something is always due and nothing waits long"
    interval: 30s
    input_series:
      - { series: "sealwatch_slack_outbox_oldest_timestamp_seconds", values: "0 0+30x59" }
    promql_expr_test:
      - { expr: 'count_over_time(ALERTS{alertname="SealwatchSlackBehind"}[30m])', eval_time: 30m }

  - name: "does not fire: Slack is away for four minutes"
    interval: 30s
    input_series:
      - { series: "sealwatch_slack_outbox_oldest_timestamp_seconds", values: "0x8 stale" }
    promql_expr_test:
      - { expr: 'count_over_time(ALERTS{alertname="SealwatchSlackBehind",alertstate="firing"}[30m])', eval_time: 30m }

  - name: "absent series: nothing is due, or Slack is not configured"
    interval: 30s
    input_series:
      - { series: "sealwatch_slack_outbox_subjects", values: "0x60" }
    alert_rule_test:
      - { eval_time: 30m, alertname: SealwatchSlackBehind }

  - name: "stale ex-leader: what Vault's own gauges say is nothing to it"
    interval: 30s
    input_series:
      - { series: 'vault_core_active{instance="vault-0:8200"}', values: "1x60" }
    alert_rule_test:
      - { eval_time: 30m, alertname: SealwatchSlackBehind }

  - name: "two clusters: one alert, because all clusters share the outbox"
    interval: 30s
    input_series:
      - { series: 'sealwatch_node_up{vault_cluster="prod",vault_node="vault-0"}', values: "1x60" }
      - { series: 'sealwatch_node_up{vault_cluster="test",vault_node="vault-0"}', values: "1x60" }
      - { series: "sealwatch_slack_outbox_oldest_timestamp_seconds", values: "0x60" }
    promql_expr_test:
      - expr: count(ALERTS{alertname="SealwatchSlackBehind",alertstate="firing"})
        eval_time: 10m
        exp_samples: [{ value: 1 }]

  - name: "one node: a cluster of one that is down is no trouble of Slack's"
    interval: 30s
    input_series:
      - { series: 'sealwatch_node_up{vault_cluster="prod",vault_node="vault-0"}', values: "0x60" }
    alert_rule_test:
      - { eval_time: 30m, alertname: SealwatchSlackBehind }

  - name: "fires: no replica is connected"
    interval: 30s
    external_labels: { sealwatch_url: "https://sealwatch.example.org" }
    input_series:
      - { series: 'sealwatch_slack_connected{instance="a"}', values: "0x30" }
      - { series: 'sealwatch_slack_connected{instance="b"}', values: "1 1 0x28" }
    alert_rule_test:
      - { eval_time: 5m30s, alertname: SealwatchSlackDisconnected }
      - eval_time: 6m
        alertname: SealwatchSlackDisconnected
        exp_alerts:
          - exp_labels: { severity: warning }
            exp_annotations:
              summary: >-
                sealwatch has no connection to Slack: its buttons and commands do nothing there.
              description: "Gates cannot be approved in Slack, but the terminal and the web UI work. `sealwatch slack check` says why."
              runbook_url: "https://sealwatch.example.org/"

  - name: "fires: only for the connection, though messages wait because of it"
    interval: 30s
    input_series:
      - { series: "sealwatch_slack_connected", values: "0x60" }
      - { series: "sealwatch_slack_outbox_oldest_timestamp_seconds", values: "0x60" }
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples:
          - { labels: '{alertname="SealwatchSlackDisconnected"}', value: 1 }

  - name: "does not fire: one of two replicas is connected"
    interval: 30s
    input_series:
      - { series: 'sealwatch_slack_connected{instance="a"}', values: "0x60" }
      - { series: 'sealwatch_slack_connected{instance="b"}', values: "1x60" }
    promql_expr_test:
      - { expr: 'count_over_time(ALERTS{alertstate="firing"}[30m])', eval_time: 30m }
