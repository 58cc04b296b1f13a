rule_files: [../runs.rules.yaml]
evaluation_interval: 1m

tests:
  - name: "fires: a gate has expired, and its run keeps the lock"
    interval: 1m
    external_labels: { sealwatch_url: "https://sealwatch.example.org" }
    input_series:
      - { series: 'sealwatch_runs_open{vault_cluster="prod",runbook="lost-peer",phase="gate"}', values: "1x29 stale" }
      - { series: 'sealwatch_runs_open{vault_cluster="prod",runbook="lost-peer",phase="stuck"}', values: "_x30 1x40" }
      - { series: 'sealwatch_cluster_lock_held_since_timestamp_seconds{vault_cluster="prod"}', values: "0x70" }
      - { series: "sealwatch_runs_readable", values: "1x70" }
    alert_rule_test:
      - { eval_time: 59m, alertname: SealwatchRunWaiting }
      - eval_time: 1h
        alertname: SealwatchRunWaiting
        exp_alerts:
          - exp_labels: { severity: warning, vault_cluster: prod, runbook_id: lost-peer }
            exp_annotations:
              summary: >-
                A run of lost-peer on prod waits for an approval or a decision that has not come.
              description: "The run may hold the cluster's lock, so that other runs must wait. sealwatch's web UI lists the open runs."
              runbook_url: "https://sealwatch.example.org/"

  - name: "fires: a question has no answer"
    interval: 1m
    external_labels: { sealwatch_url: "https://sealwatch.example.org" }
    input_series:
      - { series: 'sealwatch_runs_open{vault_cluster="prod",runbook="lost-peer",phase="asking"}', values: "1x70" }
      - { series: "sealwatch_runs_readable", values: "1x70" }
    alert_rule_test:
      - eval_time: 1h
        alertname: SealwatchRunWaiting
        exp_alerts:
          - exp_labels: { severity: warning, vault_cluster: prod, runbook_id: lost-peer }
            exp_annotations:
              summary: >-
                A run of lost-peer on prod waits for an approval or a decision that has not come.
              description: "The run may hold the cluster's lock, so that other runs must wait. sealwatch's web UI lists the open runs."
              runbook_url: "https://sealwatch.example.org/"

  - name: "fires: the outcome of a call is unknown"
    interval: 1m
    external_labels: { sealwatch_url: "https://sealwatch.example.org" }
    input_series:
      - { series: 'sealwatch_runs_unknown{vault_cluster="prod"}', values: "0 1x10" }
      - { series: 'sealwatch_runs_open{vault_cluster="prod",runbook="lost-peer",phase="unknown"}', values: "_ 1x10" }
      - { series: "sealwatch_runs_readable", values: "1x11" }
    alert_rule_test:
      - { eval_time: 5m, alertname: SealwatchRunUnknown }
      - eval_time: 6m
        alertname: SealwatchRunUnknown
        exp_alerts:
          - exp_labels: { severity: critical, vault_cluster: prod }
            exp_annotations:
              summary: >-
                sealwatch began a change on prod and cannot tell whether it took effect.
              description: "The cluster may be half changed, and the run waits for an approver. The run's page names the call and what is known."
              runbook_url: "https://sealwatch.example.org/"

  - name: "does not fire: hours of manual work, with gates between"
    interval: 1m
    input_series:
      - series: 'sealwatch_runs_open{vault_cluster="prod",runbook="lost-peer",phase="manual"}'
        values: "1x89 stale _x19 1x69"
      - series: 'sealwatch_runs_open{vault_cluster="prod",runbook="lost-peer",phase="gate"}'
        values: "_x90 1x19 stale"
      - { series: "sealwatch_runs_readable", values: "1x180" }
    promql_expr_test:
      - { expr: 'count_over_time(ALERTS{alertstate="firing"}[3h])', eval_time: 3h }

  - name: "does not fire: the approver decides an unknown call within four minutes"
    interval: 1m
    input_series:
      - { series: 'sealwatch_runs_unknown{vault_cluster="prod"}', values: "0 1x3 0x10" }
      - { series: "sealwatch_runs_readable", values: "1x15" }
    promql_expr_test:
      - { expr: 'count_over_time(ALERTS{alertstate="firing"}[15m])', eval_time: 15m }

  - name: "absent series: both go on while the store cannot be read, and end when it shows no such run"
    interval: 1m
    input_series:
      - { series: 'sealwatch_runs_open{vault_cluster="prod",runbook="lost-peer",phase="stuck"}', values: "1x64 stale" }
      - { series: 'sealwatch_runs_unknown{vault_cluster="prod"}', values: "1x64 stale _x14 0x5" }
      - { series: "sealwatch_runs_readable", values: "1x64 0x14 1x5" }
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 79m
        exp_samples:
          - { labels: '{alertname="SealwatchRunUnknown"}', value: 1 }
          - { labels: '{alertname="SealwatchRunWaiting"}', value: 1 }
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 80m
