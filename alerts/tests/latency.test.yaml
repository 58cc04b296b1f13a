rule_files: [../latency.rules.yaml]
evaluation_interval: 1m

tests:
  - name: "fires: requests take 210 ms"
    interval: 1m
    external_labels: { sealwatch_url: "https://sealwatch.example.org" }
    input_series:
      - { series: 'sealwatch_requests_total{vault_cluster="prod",vault_node="vault-0"}', values: "0+600x20" }
      - { series: 'sealwatch_request_seconds_total{vault_cluster="prod",vault_node="vault-0"}', values: "0+126x20" }
    alert_rule_test:
      - { eval_time: 10m, alertname: VaultRequestsSlow }
      - eval_time: 11m
        alertname: VaultRequestsSlow
        exp_alerts:
          - exp_labels: { severity: warning, runbook: high-latency, vault_cluster: prod }
            exp_annotations:
              summary: "prod answers requests slowly."
              description: "A request takes 210ms on average."
              runbook_url: "https://sealwatch.example.org/runbooks/high-latency?cluster=prod"

  - name: "fires: commits take 110 ms"
    interval: 1m
    external_labels: { sealwatch_url: "https://sealwatch.example.org" }
    input_series:
      - { series: 'sealwatch_raft_commits_total{vault_cluster="prod",vault_node="vault-0"}', values: "0+600x20" }
      - { series: 'sealwatch_raft_commit_seconds_total{vault_cluster="prod",vault_node="vault-0"}', values: "0+66x20" }
    alert_rule_test:
      - { eval_time: 10m, alertname: VaultRaftCommitsSlow }
      - eval_time: 11m
        alertname: VaultRaftCommitsSlow
        exp_alerts:
          - exp_labels: { severity: warning, runbook: high-latency, vault_cluster: prod }
            exp_annotations:
              summary: "prod stores its writes slowly."
              description: "A raft commit takes 110ms on average, and every write and login waits for one."
              runbook_url: "https://sealwatch.example.org/runbooks/high-latency?cluster=prod"

  - name: "fires: audit writes take 55 ms"
    interval: 1m
    external_labels: { sealwatch_url: "https://sealwatch.example.org" }
    input_series:
      - { series: 'sealwatch_audit_writes_total{vault_cluster="prod",vault_node="vault-0"}', values: "0+600x20" }
      - { series: 'sealwatch_audit_write_seconds_total{vault_cluster="prod",vault_node="vault-0"}', values: "0+33x20" }
    alert_rule_test:
      - { eval_time: 10m, alertname: VaultAuditSlow }
      - eval_time: 11m
        alertname: VaultAuditSlow
        exp_alerts:
          - exp_labels: { severity: warning, runbook: high-latency, vault_cluster: prod }
            exp_annotations:
              summary: "An audit device slows down every request to prod."
              description: "An audit entry takes 55ms on average, and each request waits for two."
              runbook_url: "https://sealwatch.example.org/runbooks/high-latency?cluster=prod"

  - name: "fires: on through a fail-over to a node that is slow too"
    interval: 1m
    input_series:
      - { series: 'sealwatch_requests_total{vault_cluster="prod",vault_node="vault-0"}', values: "0+600x15 stale" }
      - series: 'sealwatch_request_seconds_total{vault_cluster="prod",vault_node="vault-0"}'
        values: "0+300x15 stale"
      - { series: 'sealwatch_requests_total{vault_cluster="prod",vault_node="vault-1"}', values: "_x16 0+600x15" }
      - series: 'sealwatch_request_seconds_total{vault_cluster="prod",vault_node="vault-1"}'
        values: "_x16 0+300x15"
    promql_expr_test:
      - expr: count(ALERTS{alertname="VaultRequestsSlow",alertstate="firing"})
        eval_time: 15m
        exp_samples: [{ labels: "{}", value: 1 }]
      - expr: count(ALERTS{alertname="VaultRequestsSlow",alertstate="firing"})
        eval_time: 17m
        exp_samples: [{ labels: "{}", value: 1 }]
      - expr: count(ALERTS{alertname="VaultRequestsSlow",alertstate="firing"})
        eval_time: 22m
        exp_samples: [{ labels: "{}", value: 1 }]

  - name: "does not fire: just below each threshold"
    interval: 1m
    input_series:
      - { series: 'sealwatch_requests_total{vault_cluster="prod",vault_node="vault-0"}', values: "0+600x30" }
      - { series: 'sealwatch_request_seconds_total{vault_cluster="prod",vault_node="vault-0"}', values: "0+114x30" }
      - { series: 'sealwatch_raft_commits_total{vault_cluster="prod",vault_node="vault-0"}', values: "0+600x30" }
      - { series: 'sealwatch_raft_commit_seconds_total{vault_cluster="prod",vault_node="vault-0"}', values: "0+57x30" }
      - { series: 'sealwatch_audit_writes_total{vault_cluster="prod",vault_node="vault-0"}', values: "0+600x30" }
      - { series: 'sealwatch_audit_write_seconds_total{vault_cluster="prod",vault_node="vault-0"}', values: "0+27x30" }
    promql_expr_test:
      - { expr: 'count_over_time(ALERTS{alertstate="firing"}[30m])', eval_time: 30m }

  - name: "does not fire: five slow commits a minute are too few, and none at all are no mean"
    interval: 1m
    input_series:
      - { series: 'sealwatch_raft_commits_total{vault_cluster="prod",vault_node="vault-0"}', values: "0+5x30" }
      - { series: 'sealwatch_raft_commit_seconds_total{vault_cluster="prod",vault_node="vault-0"}', values: "0+5x30" }
      - { series: 'sealwatch_requests_total{vault_cluster="prod",vault_node="vault-0"}', values: "7x30" }
      - { series: 'sealwatch_request_seconds_total{vault_cluster="prod",vault_node="vault-0"}', values: "3x30" }
    promql_expr_test:
      - { expr: 'count_over_time(ALERTS{alertstate="firing"}[30m])', eval_time: 30m }

  - name: "does not fire: one request of five minutes among quick ones"
    interval: 1m
    input_series:
      - { series: 'sealwatch_requests_total{vault_cluster="prod",vault_node="vault-0"}', values: "0+60x30" }
      - series: 'sealwatch_request_seconds_total{vault_cluster="prod",vault_node="vault-0"}'
        values: "0+0.25x9 302.5+0.25x20"
    promql_expr_test:
      - { expr: 'count_over_time(ALERTS{alertstate="firing"}[30m])', eval_time: 30m }

  - name: "does not fire: slow logins"
    interval: 1m
    input_series:
      - { series: 'sealwatch_logins_total{vault_cluster="prod",vault_node="vault-0"}', values: "0+600x30" }
      - { series: 'sealwatch_login_seconds_total{vault_cluster="prod",vault_node="vault-0"}', values: "0+600x30" }
      - { series: 'sealwatch_requests_total{vault_cluster="prod",vault_node="vault-0"}', values: "0+600x30" }
      - { series: 'sealwatch_request_seconds_total{vault_cluster="prod",vault_node="vault-0"}', values: "0+3x30" }
    promql_expr_test:
      - { expr: 'count_over_time(ALERTS{alertstate="firing"}[30m])', eval_time: 30m }

  - name: "does not fire: a restart of the server resets both counters"
    interval: 1m
    input_series:
      - series: 'sealwatch_requests_total{vault_cluster="prod",vault_node="vault-0"}'
        values: "90000+600x9 0+600x20"
      - series: 'sealwatch_request_seconds_total{vault_cluster="prod",vault_node="vault-0"}'
        values: "80000+3x9 0+3x20"
    promql_expr_test:
      - { expr: 'count_over_time(ALERTS{alertstate="firing"}[30m])', eval_time: 30m }

  - name: "stale ex-leader: a node that leads again still has the sums of a slow term"
    interval: 1m
    input_series:
      - { series: 'sealwatch_requests_total{vault_cluster="prod",vault_node="vault-0"}', values: "0+600x9 stale" }
      - { series: 'sealwatch_request_seconds_total{vault_cluster="prod",vault_node="vault-0"}', values: "0+3x9 stale" }
      - { series: 'sealwatch_requests_total{vault_cluster="prod",vault_node="vault-1"}', values: "_x10 9000+600x20" }
      - series: 'sealwatch_request_seconds_total{vault_cluster="prod",vault_node="vault-1"}'
        values: "_x10 8000+3x20"
    promql_expr_test:
      - { expr: 'count_over_time(ALERTS{alertstate="firing"}[30m])', eval_time: 30m }
