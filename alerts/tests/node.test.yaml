rule_files: [../node.rules.yaml]
evaluation_interval: 30s

tests:
  - name: "fires: a node is down for five minutes"
    interval: 30s
    external_labels: { sealwatch_url: "https://sealwatch.example.org" }
    input_series:
      - { series: 'sealwatch_node_up{vault_cluster="prod",vault_node="vault-0"}', values: "1x30" }
      - { series: 'sealwatch_node_up{vault_cluster="prod",vault_node="vault-2"}', values: "1 1 0x28" }
      - series: 'sealwatch_node_failure_info{vault_cluster="prod",vault_node="vault-2",reason="timeout"}'
        values: "_ _ 1x28"
      - { series: 'sealwatch_cluster_unsealed_nodes{vault_cluster="prod"}', values: "3 3 2x28" }
      - { series: 'sealwatch_cluster_expected_nodes{vault_cluster="prod"}', values: "3x30" }
    alert_rule_test:
      - { eval_time: 5m30s, alertname: VaultNodeUnreachable }
      - eval_time: 6m
        alertname: VaultNodeUnreachable
        exp_alerts:
          - exp_labels: { severity: warning, runbook: lost-peer, vault_cluster: prod, vault_node: vault-2 }
            exp_annotations:
              summary: "vault-2 of prod does not answer sealwatch."
              description: "The node is down, hangs or is cut off. `sealwatch status` shows the cause and the next step."
              runbook_url: "https://sealwatch.example.org/runbooks/lost-peer?cluster=prod&node=vault-2"

  - name: "fires: when the read token expired and a voter then dies, so that nothing is known of raft"
    interval: 30s
    input_series:
      - { series: 'sealwatch_cluster_expected_nodes{vault_cluster="prod"}', values: "3x30" }
      - { series: 'sealwatch_cluster_active_nodes{vault_cluster="prod"}', values: "1x30" }
      - { series: 'sealwatch_collector_success{vault_cluster="prod",collector="raft"}', values: "0x30" }
      - { series: 'sealwatch_node_up{vault_cluster="prod",vault_node="vault-2"}', values: "0x30" }
    promql_expr_test:
      - expr: sum by (vault_node) (ALERTS{alertname="VaultNodeUnreachable",alertstate="firing"})
        eval_time: 10m
        exp_samples: [{ labels: '{vault_node="vault-2"}', value: 1 }]

  - name: "fires: once, when two replicas of sealwatch both see it down"
    interval: 30s
    input_series:
      - { series: 'sealwatch_node_up{vault_cluster="prod",vault_node="vault-2",instance="a"}', values: "0x30" }
      - { series: 'sealwatch_node_up{vault_cluster="prod",vault_node="vault-2",instance="b"}', values: "0x30" }
    promql_expr_test:
      - expr: count(ALERTS{alertname="VaultNodeUnreachable",alertstate="firing"})
        eval_time: 10m
        exp_samples: [{ labels: "{}", value: 1 }]

  - name: "does not fire: a restart of four minutes"
    interval: 30s
    input_series:
      - { series: 'sealwatch_node_up{vault_cluster="prod",vault_node="vault-2"}', values: "1x3 0x7 1x20" }
    promql_expr_test:
      - { expr: 'count_over_time(ALERTS{alertname="VaultNodeUnreachable",alertstate="firing"}[15m])', eval_time: 15m }

  - name: "does not fire: a sealed node and an empty one answer; one replica of sealwatch alone cannot reach a node"
    interval: 30s
    input_series:
      - { series: 'sealwatch_node_up{vault_cluster="prod",vault_node="sealed"}', values: "1x30" }
      - { series: 'sealwatch_node_sealed{vault_cluster="prod",vault_node="sealed"}', values: "1x30" }
      - { series: 'sealwatch_node_up{vault_cluster="prod",vault_node="empty"}', values: "1x30" }
      - { series: 'sealwatch_node_initialized{vault_cluster="prod",vault_node="empty"}', values: "0x30" }
      - { series: 'sealwatch_node_up{vault_cluster="prod",vault_node="vault-1",instance="a"}', values: "0x30" }
      - { series: 'sealwatch_node_up{vault_cluster="prod",vault_node="vault-1",instance="b"}', values: "1x30" }
    alert_rule_test:
      - { eval_time: 15m, alertname: VaultNodeUnreachable }

  - name: "absent series: without sealwatch nothing is said here, that is the alert of the job"
    interval: 30s
    input_series:
      - { series: 'sealwatch_node_up{vault_cluster="prod",vault_node="vault-2"}', values: "0x5 stale" }
    promql_expr_test:
      - { expr: 'count(ALERTS{alertname="VaultNodeUnreachable"})', eval_time: 15m }

  - name: "stale ex-leader: it is dead, while Prometheus and its successor still hold its gauges that say active and unsealed"
    interval: 30s
    input_series:
      - { series: 'vault_core_active{cluster="vault-cluster-1",instance="vault-0:8200"}', values: "1x30" }
      - { series: 'vault_core_unsealed{cluster="vault-cluster-1",instance="vault-0:8200"}', values: "1x30" }
      - { series: 'sealwatch_node_up{vault_cluster="prod",vault_node="vault-0"}', values: "1x3 0x27" }
      - { series: 'sealwatch_node_up{vault_cluster="prod",vault_node="vault-1"}', values: "1x30" }
    promql_expr_test:
      - expr: sum by (vault_node) (ALERTS{alertname="VaultNodeUnreachable",alertstate="firing"})
        eval_time: 10m
        exp_samples: [{ labels: '{vault_node="vault-0"}', value: 1 }]

  - name: "two clusters: with nodes of the same name, only the one that is down is named"
    interval: 30s
    input_series:
      - { series: 'sealwatch_node_up{vault_cluster="prod",vault_node="vault-0"}', values: "0x30" }
      - { series: 'sealwatch_node_up{vault_cluster="stage",vault_node="vault-0"}', values: "1x30" }
    promql_expr_test:
      - expr: sum by (vault_cluster, vault_node) (ALERTS{alertname="VaultNodeUnreachable",alertstate="firing"})
        eval_time: 10m
        exp_samples: [{ labels: '{vault_cluster="prod",vault_node="vault-0"}', value: 1 }]

  - name: "one node: a cluster of one fires too"
    interval: 30s
    external_labels: { sealwatch_url: "https://sealwatch.example.org" }
    input_series:
      - { series: 'sealwatch_node_up{vault_cluster="lab",vault_node="vault 0"}', values: "0x30" }
    alert_rule_test:
      - eval_time: 10m
        alertname: VaultNodeUnreachable
        exp_alerts:
          - exp_labels: { severity: warning, runbook: lost-peer, vault_cluster: "lab", vault_node: "vault 0" }
            exp_annotations:
              summary: "vault 0 of lab does not answer sealwatch."
              description: "The node is down, hangs or is cut off. `sealwatch status` shows the cause and the next step."
              runbook_url: "https://sealwatch.example.org/runbooks/lost-peer?cluster=lab&node=vault+0"

  - name: "does not fire: a node that runs, and whose certificate is not valid yet"
    interval: 30s
    input_series:
      - { series: 'sealwatch_node_up{vault_cluster="prod",vault_node="vault-2"}', values: "0x20" }
      - series: 'sealwatch_problem{vault_cluster="prod",vault_node="vault-2",problem="certificate-not-begun"}'
        values: "1x20"
    alert_rule_test:
      - { eval_time: 10m, alertname: VaultNodeUnreachable }

  - name: "does not fire: a node that runs, and whose certificate has expired"
    interval: 30s
    input_series:
      - { series: 'sealwatch_node_up{vault_cluster="prod",vault_node="vault-2"}', values: "0x20" }
      - {
          series: 'sealwatch_problem{vault_cluster="prod",vault_node="vault-2",problem="certificate-ended"}',
          values: "1x20",
        }
    alert_rule_test:
      - { eval_time: 10m, alertname: VaultNodeUnreachable }

  - name: "does not fire: for a load balancer, because its advice would be to bring back a node"
    interval: 30s
    input_series:
      - { series: 'sealwatch_node_up{vault_cluster="prod",vault_node="client-address"}', values: "0x20" }
      - { series: 'sealwatch_node_up{vault_cluster="test",vault_node="lb"}', values: "0x20" }
      - { series: 'sealwatch_problem{vault_cluster="test",vault_node="lb",problem="balancer-down"}', values: "1x20" }
      - { series: 'sealwatch_node_up{vault_cluster="edge",vault_node="lb"}', values: "0x20" }
      - { series: 'sealwatch_problem{vault_cluster="edge",vault_node="lb",problem="address-down"}', values: "1x20" }
    alert_rule_test:
      - { eval_time: 10m, alertname: VaultNodeUnreachable }

  - name: "does not fire: for a node in maintenance, until five minutes after that has ended"
    interval: 30s
    input_series:
      - { series: 'sealwatch_node_up{vault_cluster="prod",vault_node="vault-2"}', values: "0x40" }
      - series: 'sealwatch_maintenance_end_timestamp_seconds{vault_cluster="prod",vault_node="vault-2",run="R1"}'
        values: "1800x19 stale"
    promql_expr_test:
      - { expr: 'count(ALERTS{alertstate="firing"})', eval_time: 14m30s }
      - { expr: 'count(ALERTS{alertstate="firing"})', eval_time: 15m, exp_samples: [{ labels: "{}", value: 1 }] }
