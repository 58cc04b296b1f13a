rule_files: [../schedule.rules.yaml]
evaluation_interval: 30s

tests:
  - name: "fires: sealwatch came back and found a missed start"
    interval: 30s
    external_labels: { sealwatch_url: "https://sealwatch.example.org" }
    input_series:
      - { series: 'sealwatch_schedule_last_skip_timestamp_seconds{schedule="weekly"}', values: "_ _ 60x58" }
    alert_rule_test:
      - { eval_time: 5m30s, alertname: SealwatchScheduleSkipped }
      - eval_time: 6m
        alertname: SealwatchScheduleSkipped
        exp_alerts:
          - exp_labels: { severity: warning, schedule: weekly }
            exp_annotations:
              summary: "sealwatch skipped a start of the schedule weekly."
              description: "Its last run was still open, or sealwatch could not start it in time. The alert resolves at the next start, or after a day."
              runbook_url: "https://sealwatch.example.org/"

  - name: "fires: once for two replicas"
    interval: 30s
    input_series:
      - { series: 'sealwatch_schedule_last_skip_timestamp_seconds{schedule="weekly",instance="a"}', values: "60x60" }
      - { series: 'sealwatch_schedule_last_skip_timestamp_seconds{schedule="weekly",instance="b"}', values: "60x60" }
    promql_expr_test:
      - expr: sum by (schedule) (ALERTS{alertname="SealwatchScheduleSkipped",alertstate="firing"})
        eval_time: 10m
        exp_samples: [{ labels: '{schedule="weekly"}', value: 1 }]

  - name: "does not fire: the schedule has started a run since"
    interval: 30s
    input_series:
      - { series: 'sealwatch_schedule_last_skip_timestamp_seconds{schedule="weekly"}', values: "60x60" }
      - { series: 'sealwatch_schedule_last_start_timestamp_seconds{schedule="weekly"}', values: "120x60" }
    promql_expr_test:
      - expr: sum by (schedule) (ALERTS{alertname="SealwatchScheduleSkipped",alertstate="firing"})
        eval_time: 10m

  - name: "does not fire: the skipped start is more than a day ago"
    interval: 2m
    input_series:
      - { series: 'sealwatch_schedule_last_skip_timestamp_seconds{schedule="weekly"}', values: "60x800" }
    promql_expr_test:
      - expr: sum by (schedule) (ALERTS{alertname="SealwatchScheduleSkipped",alertstate="firing"})
        eval_time: 25h

  - name: "absent series: no start was ever skipped"
    interval: 30s
    input_series:
      - { series: 'sealwatch_schedule_last_start_timestamp_seconds{schedule="weekly"}', values: "60x60" }
    promql_expr_test:
      - expr: sum by (schedule) (ALERTS{alertname="SealwatchScheduleSkipped",alertstate="firing"})
        eval_time: 10m

  - name: "stale ex-leader: what Vault's gauges say does not end it"
    interval: 30s
    input_series:
      - { series: 'vault_core_active{instance="vault-0:8200"}', values: "1x60" }
      - { series: 'sealwatch_schedule_last_skip_timestamp_seconds{schedule="weekly"}', values: "60x60" }
    promql_expr_test:
      - expr: sum by (schedule) (ALERTS{alertname="SealwatchScheduleSkipped",alertstate="firing"})
        eval_time: 10m
        exp_samples: [{ labels: '{schedule="weekly"}', value: 1 }]

  - name: "two clusters: the start of one schedule does not hide the other"
    interval: 30s
    input_series:
      - { series: 'sealwatch_schedule_last_skip_timestamp_seconds{schedule="stage"}', values: "60x60" }
      - { series: 'sealwatch_schedule_last_start_timestamp_seconds{schedule="stage"}', values: "30x60" }
      - { series: 'sealwatch_schedule_last_start_timestamp_seconds{schedule="prod"}', values: "120x60" }
    promql_expr_test:
      - expr: sum by (schedule) (ALERTS{alertname="SealwatchScheduleSkipped",alertstate="firing"})
        eval_time: 10m
        exp_samples: [{ labels: '{schedule="stage"}', value: 1 }]

  - name: "one node: a cluster of one that is well is no reason to be silent"
    interval: 30s
    input_series:
      - { series: 'sealwatch_node_up{vault_cluster="lab",vault_node="vault-0"}', values: "1x60" }
      - { series: 'sealwatch_schedule_last_skip_timestamp_seconds{schedule="weekly"}', values: "60x60" }
    promql_expr_test:
      - expr: sum by (schedule) (ALERTS{alertname="SealwatchScheduleSkipped",alertstate="firing"})
        eval_time: 10m
        exp_samples: [{ labels: '{schedule="weekly"}', value: 1 }]
