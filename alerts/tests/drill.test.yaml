# promtool's clock starts at 0, so a time before the test is negative.
rule_files: [../drill.rules.yaml]
evaluation_interval: 1m

tests:
  - name: "fires: the last drill is older than drillEvery"
    interval: 1m
    external_labels: { sealwatch_url: "https://sealwatch.example.org" }
    input_series:
      - { series: 'sealwatch_runbook_last_drill_timestamp_seconds{runbook="sealed-node"}', values: "-7775430x80" }
      - { series: 'sealwatch_runbook_drill_interval_seconds{runbook="sealed-node"}', values: "7776000x80" }
    alert_rule_test:
      - { eval_time: 69m, alertname: SealwatchDrillOverdue }
      - eval_time: 70m
        alertname: SealwatchDrillOverdue
        exp_alerts:
          - exp_labels: { severity: info, runbook_id: sealed-node }
            exp_annotations:
              summary: >-
                The runbook sealed-node is due for a drill.
              description: "Its last drill was 90d 1h 0m 30s ago."
              runbook_url: "https://sealwatch.example.org/"

  - name: "does not fire: a runbook that was never practised, long after its interval"
    interval: 1m
    input_series:
      - { series: 'sealwatch_runbook_last_drill_timestamp_seconds{runbook="sealed-node"}', values: "0x180" }
      - { series: 'sealwatch_runbook_drill_interval_seconds{runbook="sealed-node"}', values: "600x180" }
    promql_expr_test:
      - { expr: 'count_over_time(ALERTS{alertstate="firing"}[3h])', eval_time: 3h }

  - name: "does not fire: a runbook that asks for no drills had one long ago"
    interval: 1m
    input_series:
      - { series: 'sealwatch_runbook_last_drill_timestamp_seconds{runbook="sealed-node"}', values: "-77760000x120" }
    promql_expr_test:
      - { expr: 'count_over_time(ALERTS{alertstate="firing"}[2h])', eval_time: 2h }
