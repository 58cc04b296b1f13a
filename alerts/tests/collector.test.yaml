rule_files: [../collector.rules.yaml]
evaluation_interval: 30s

tests:
  - name: "fires: the read token expired a quarter of an hour ago, so nothing is known of raft"
    interval: 30s
    external_labels: { sealwatch_url: "https://sealwatch.example.org" }
    input_series:
      - { series: 'sealwatch_collector_success{vault_cluster="prod",collector="node"}', values: "1x60" }
      - { series: 'sealwatch_collector_success{vault_cluster="prod",collector="raft"}', values: "1 1 0x58" }
      - { series: 'sealwatch_raft_margin{vault_cluster="prod"}', values: "1 1 stale" }
    alert_rule_test:
      - { eval_time: 15m30s, alertname: SealwatchCollectorFailing }
      - eval_time: 16m
        alertname: SealwatchCollectorFailing
        exp_alerts:
          - exp_labels: { severity: warning, runbook: exporter-token, vault_cluster: prod, collector: raft }
            exp_annotations:
              summary: "sealwatch cannot read raft of prod."
              description: "Alerts that need this data cannot fire. `sealwatch doctor` names the cause, which is usually the token."
              runbook_url: "https://sealwatch.example.org/runbooks/exporter-token?cluster=prod"

  - name: "fires: a key's round trip fails, which no token of the cluster mends"
    interval: 30s
    external_labels: { sealwatch_url: "https://sealwatch.example.org" }
    input_series:
      - { series: 'sealwatch_collector_success{vault_cluster="prod",collector="kms-key"}', values: "0x60" }
    alert_rule_test:
      - eval_time: 16m
        alertname: SealwatchCollectorFailing
        exp_alerts:
          - exp_labels: { severity: warning, runbook: exporter-token, vault_cluster: prod, collector: kms-key }
            exp_annotations:
              summary: "sealwatch cannot read kms-key of prod."
              description: "Alerts that need this data cannot fire. `sealwatch doctor` names the cause, which is usually the token."
              runbook_url: "https://sealwatch.example.org/runbooks/exporter-token?cluster=prod"

  - name: "fires: for a collector of Vault and for one that needs no token, and once for two replicas of sealwatch"
    interval: 30s
    input_series:
      - { series: 'sealwatch_collector_success{vault_cluster="prod",collector="raft",instance="a"}', values: "0x60" }
      - { series: 'sealwatch_collector_success{vault_cluster="prod",collector="raft",instance="b"}', values: "0x60" }
      - { series: 'sealwatch_collector_success{vault_cluster="prod",collector="backup",instance="a"}', values: "0x60" }
      - { series: 'sealwatch_collector_success{vault_cluster="prod",collector="backup",instance="b"}', values: "0x60" }
    promql_expr_test:
      - expr: sum by (collector) (ALERTS{alertname="SealwatchCollectorFailing",alertstate="firing"})
        eval_time: 20m
        exp_samples:
          - { labels: '{collector="raft"}', value: 1 }
          - { labels: '{collector="backup"}', value: 1 }

  - name: "fires: once for a token that fails many collectors, also if they notice one after the other"
    interval: 30s
    external_labels: { sealwatch_url: "https://sealwatch.example.org" }
    input_series:
      - { series: 'sealwatch_collector_success{vault_cluster="prod",collector="node"}', values: "1x80" }
      - { series: 'sealwatch_collector_success{vault_cluster="prod",collector="raft"}', values: "1 0x79" }
      - { series: 'sealwatch_collector_success{vault_cluster="prod",collector="leases"}', values: "1 1 0x78" }
      - { series: 'sealwatch_collector_success{vault_cluster="prod",collector="keyring"}', values: "1x20 0x59" }
      - { series: 'sealwatch_collector_success{vault_cluster="stage",collector="audit"}', values: "1x79 0" }
    promql_expr_test:
      - expr: count(count_over_time(ALERTS{alertname="SealwatchCollectorFailing",alertstate="firing"}[40m]))
        eval_time: 40m
        exp_samples: [{ labels: "{}", value: 1 }]
    alert_rule_test:
      - eval_time: 40m
        alertname: SealwatchCollectorFailing
        exp_alerts:
          - exp_labels: { severity: warning, runbook: exporter-token, vault_cluster: prod }
            exp_annotations:
              summary: "sealwatch cannot read several parts of prod."
              description: "Alerts that need this data cannot fire. `sealwatch doctor` names the cause, which is usually the token."
              runbook_url: "https://sealwatch.example.org/runbooks/exporter-token?cluster=prod"

  - name: "fires: on time for one collector through an election, and stays when the token expires too"
    interval: 30s
    input_series:
      - { series: 'sealwatch_collector_success{vault_cluster="prod",collector="audit"}', values: "0x90" }
      - { series: 'sealwatch_collector_success{vault_cluster="prod",collector="raft"}', values: "1x10 0 0 1x27 0x49" }
      - { series: 'sealwatch_collector_success{vault_cluster="prod",collector="backup"}', values: "1x40 0x49" }
    promql_expr_test:
      - expr: sum by (collector) (ALERTS{alertname="SealwatchCollectorFailing",alertstate="firing"})
        eval_time: 15m
        exp_samples: [{ labels: '{collector="audit"}', value: 1 }]
      - expr: sum by (collector) (ALERTS{alertname="SealwatchCollectorFailing",alertstate="firing"})
        eval_time: 45m
        exp_samples:
          - { labels: "{}", value: 1 }
          - { labels: '{collector="audit"}', value: 1 }
          - { labels: '{collector="backup"}', value: 1 }

  - name: "does not fire: for what VaultTelemetryOff tells, but for another collector and another cluster"
    interval: 30s
    input_series:
      - { series: 'ALERTS{alertname="VaultTelemetryOff",alertstate="firing",vault_cluster="prod"}', values: "_ 1x59" }
      - { series: 'sealwatch_collector_success{vault_cluster="prod",collector="leases"}', values: "0x60" }
      - { series: 'sealwatch_collector_success{vault_cluster="prod",collector="quotas"}', values: "0x60" }
      - { series: 'sealwatch_collector_success{vault_cluster="prod",collector="audit"}', values: "0x60" }
      - { series: 'sealwatch_collector_success{vault_cluster="stage",collector="leases"}', values: "0x60" }
    promql_expr_test:
      - expr: sum by (vault_cluster, collector) (ALERTS{alertname="SealwatchCollectorFailing"})
        eval_time: 20m
        exp_samples:
          - { labels: '{vault_cluster="prod",collector="audit"}', value: 1 }
          - { labels: '{vault_cluster="stage",collector="leases"}', value: 1 }

  - name: "does not fire: an election, or a token that is renewed within the quarter of an hour"
    interval: 30s
    input_series:
      - { series: 'sealwatch_collector_success{vault_cluster="prod",collector="raft"}', values: "1x3 0x27 1x30" }
    promql_expr_test:
      - {
          expr: 'count_over_time(ALERTS{alertname="SealwatchCollectorFailing",alertstate="firing"}[30m])',
          eval_time: 30m,
        }

  - name: "does not fire: every node of a cluster is down, which the collector of nodes reads perfectly well"
    interval: 30s
    input_series:
      - { series: 'sealwatch_collector_success{vault_cluster="prod",collector="node"}', values: "1x60" }
      - { series: 'sealwatch_node_up{vault_cluster="prod",vault_node="vault-0"}', values: "0x60" }
    alert_rule_test:
      - { eval_time: 30m, alertname: SealwatchCollectorFailing }

  - name: "absent series: a collector that is not in use, and sealwatch itself being down, which SealwatchDown tells"
    interval: 30s
    input_series:
      - { series: 'sealwatch_collector_success{vault_cluster="prod",collector="node"}', values: "1x60" }
      - { series: 'sealwatch_collector_success{vault_cluster="prod",collector="raft"}', values: "0x5 stale" }
    promql_expr_test:
      - { expr: 'count(ALERTS{alertname="SealwatchCollectorFailing"})', eval_time: 30m }

  - name: "stale ex-leader: Vault's own gauges of it say that raft is healthy, and sealwatch can read nothing of it"
    interval: 30s
    input_series:
      - { series: 'vault_autopilot_healthy{instance="vault-0:8200"}', values: "1x60" }
      - { series: 'sealwatch_collector_success{vault_cluster="prod",collector="raft"}', values: "0x60" }
    promql_expr_test:
      - expr: sum by (collector) (ALERTS{alertname="SealwatchCollectorFailing",alertstate="firing"})
        eval_time: 20m
        exp_samples: [{ labels: '{collector="raft"}', value: 1 }]

  - name: "two clusters: one whose token is good does not hide the other"
    interval: 30s
    input_series:
      - { series: 'sealwatch_collector_success{vault_cluster="prod",collector="raft"}', values: "1x60" }
      - { series: 'sealwatch_collector_success{vault_cluster="stage",collector="raft"}', values: "0x60" }
    promql_expr_test:
      - expr: sum by (vault_cluster) (ALERTS{alertname="SealwatchCollectorFailing",alertstate="firing"})
        eval_time: 20m
        exp_samples: [{ labels: '{vault_cluster="stage"}', value: 1 }]

  - name: "one node: a cluster of one without a token fires for leases"
    interval: 30s
    external_labels: { sealwatch_url: "https://sealwatch.example.org" }
    input_series:
      - { series: 'sealwatch_collector_success{vault_cluster="lab",collector="leases"}', values: "0x60" }
    alert_rule_test:
      - eval_time: 20m
        alertname: SealwatchCollectorFailing
        exp_alerts:
          - exp_labels: { severity: warning, runbook: exporter-token, vault_cluster: lab, collector: leases }
            exp_annotations:
              summary: "sealwatch cannot read leases of lab."
              description: "Alerts that need this data cannot fire. `sealwatch doctor` names the cause, which is usually the token."
              runbook_url: "https://sealwatch.example.org/runbooks/exporter-token?cluster=lab"
