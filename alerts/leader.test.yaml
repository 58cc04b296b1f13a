rule_files: [leader.rules.yaml]
evaluation_interval: 30s

tests:
  - name: "fires: three nodes answer sealed, so none is active for a minute"
    interval: 30s
    external_labels: { sealwatch_url: "https://sealwatch.example.org" }
    input_series:
      - { series: 'sealwatch_cluster_expected_nodes{vault_cluster="prod"}', values: "3x20" }
      - { series: 'sealwatch_cluster_reachable_nodes{vault_cluster="prod"}', values: "3x20" }
      - { series: 'sealwatch_cluster_unsealed_nodes{vault_cluster="prod"}', values: "3 3 0x18" }
      - { series: 'sealwatch_cluster_active_nodes{vault_cluster="prod"}', values: "1 1 0x18" }
    alert_rule_test:
      - { eval_time: 90s, alertname: VaultNoActiveNode }
      - eval_time: 2m
        alertname: VaultNoActiveNode
        exp_alerts:
          - exp_labels: { severity: critical, runbook: no-leader, vault_cluster: prod }
            exp_annotations:
              summary: "prod has no active node"
              description: >-
                None of the 3 nodes of prod tells sealwatch that it is active.
                Answering: 3.
                Unsealed: 0.
                Next: open the runbook, which finds the cause. Restart nothing that is unsealed.
              runbook_url: "https://sealwatch.example.org/runbooks/no-leader?cluster=prod"

  - name: "fires: no node answers any more"
    interval: 30s
    input_series:
      - { series: 'sealwatch_cluster_expected_nodes{vault_cluster="prod"}', values: "3x20" }
      - { series: 'sealwatch_cluster_reachable_nodes{vault_cluster="prod"}', values: "0x20" }
      - { series: 'sealwatch_cluster_active_nodes{vault_cluster="prod"}', values: "0x20" }
    promql_expr_test:
      - expr: sum by (vault_cluster) (ALERTS{alertname="VaultNoActiveNode",alertstate="firing"})
        eval_time: 5m
        exp_samples: [{ labels: '{vault_cluster="prod"}', value: 1 }]

  - name: "does not fire: a healthy cluster, and one with two actives during an election"
    interval: 30s
    input_series:
      - { series: 'sealwatch_cluster_expected_nodes{vault_cluster="prod"}', values: "3x20" }
      - { series: 'sealwatch_cluster_active_nodes{vault_cluster="prod"}', values: "1x8 2 2 1x10" }
    promql_expr_test:
      - { expr: 'count_over_time(ALERTS{alertname="VaultNoActiveNode"}[10m])', eval_time: 10m }

  - name: "does not fire: an election of half a minute"
    interval: 30s
    input_series:
      - { series: 'sealwatch_cluster_expected_nodes{vault_cluster="prod"}', values: "3x20" }
      - { series: 'sealwatch_cluster_active_nodes{vault_cluster="prod"}', values: "1x8 0 0 1x10" }
    promql_expr_test:
      - { expr: 'count_over_time(ALERTS{alertname="VaultNoActiveNode",alertstate="firing"}[10m])', eval_time: 10m }

  - name: "does not fire: when one of two replicas of sealwatch is cut off from Vault"
    interval: 30s
    input_series:
      - { series: 'sealwatch_cluster_expected_nodes{vault_cluster="prod",instance="a"}', values: "3x20" }
      - { series: 'sealwatch_cluster_expected_nodes{vault_cluster="prod",instance="b"}', values: "3x20" }
      - { series: 'sealwatch_cluster_active_nodes{vault_cluster="prod",instance="a"}', values: "0x20" }
      - { series: 'sealwatch_cluster_active_nodes{vault_cluster="prod",instance="b"}', values: "1x20" }
    alert_rule_test:
      - { eval_time: 10m, alertname: VaultNoActiveNode }

  - name: "absent series: the count of active nodes was never there, or is gone, and the cluster is expected"
    interval: 30s
    input_series:
      - { series: 'sealwatch_cluster_expected_nodes{vault_cluster="never"}', values: "3x20" }
      - { series: 'sealwatch_cluster_expected_nodes{vault_cluster="gone"}', values: "5x20" }
      - { series: 'sealwatch_cluster_active_nodes{vault_cluster="gone"}', values: "1x4 stale" }
    promql_expr_test:
      - expr: sum by (vault_cluster) (ALERTS{alertname="VaultNoActiveNode",alertstate="firing"})
        eval_time: 10m
        exp_samples:
          - { labels: '{vault_cluster="never"}', value: 1 }
          - { labels: '{vault_cluster="gone"}', value: 1 }

  - name: "absent series: a cluster that left the configuration is not missed"
    interval: 30s
    input_series:
      - { series: 'sealwatch_cluster_expected_nodes{vault_cluster="prod"}', values: "3x4 stale" }
      - { series: 'sealwatch_cluster_active_nodes{vault_cluster="prod"}', values: "1x4 stale" }
    promql_expr_test:
      - { expr: 'count_over_time(ALERTS{alertname="VaultNoActiveNode"}[10m])', eval_time: 10m }

  - name: "stale ex-leader: Vault's own gauge repeats that it is active, but no node says so now"
    interval: 30s
    input_series:
      - { series: 'vault_core_active{cluster="vault-cluster-1",instance="vault-0:8200"}', values: "1x20" }
      - { series: 'sealwatch_cluster_expected_nodes{vault_cluster="prod"}', values: "3x20" }
      - { series: 'sealwatch_cluster_active_nodes{vault_cluster="prod"}', values: "1x4 0x16" }
      - { series: 'sealwatch_node_active{vault_cluster="prod",vault_node="vault-0"}', values: "1x4 0x16" }
    promql_expr_test:
      - expr: sum by (vault_cluster) (ALERTS{alertname="VaultNoActiveNode",alertstate="firing"})
        eval_time: 10m
        exp_samples: [{ labels: '{vault_cluster="prod"}', value: 1 }]

  - name: "two clusters: the active node of one does not hide that the other has none"
    interval: 30s
    input_series:
      - { series: 'sealwatch_cluster_expected_nodes{vault_cluster="prod"}', values: "3x20" }
      - { series: 'sealwatch_cluster_active_nodes{vault_cluster="prod"}', values: "0x20" }
      - { series: 'sealwatch_cluster_expected_nodes{vault_cluster="stage"}', values: "3x20" }
      - { series: 'sealwatch_cluster_active_nodes{vault_cluster="stage"}', values: "1x20" }
    promql_expr_test:
      - expr: sum by (vault_cluster) (ALERTS{alertname="VaultNoActiveNode",alertstate="firing"})
        eval_time: 10m
        exp_samples: [{ labels: '{vault_cluster="prod"}', value: 1 }]

  - name: "one node: a cluster of one fires only while its node is not active"
    interval: 30s
    input_series:
      - { series: 'sealwatch_cluster_expected_nodes{vault_cluster="lab"}', values: "1x40" }
      - { series: 'sealwatch_cluster_active_nodes{vault_cluster="lab"}', values: "1x20 0x20" }
    promql_expr_test:
      - { expr: 'count_over_time(ALERTS{alertname="VaultNoActiveNode"}[10m])', eval_time: 10m }
      - expr: count(ALERTS{alertname="VaultNoActiveNode",alertstate="firing"})
        eval_time: 15m
        exp_samples: [{ labels: "{}", value: 1 }]

  - name: "does not fire: standbys follow a leader whose certificate has ended"
    interval: 30s
    input_series:
      - { series: 'sealwatch_cluster_expected_nodes{vault_cluster="prod"}', values: "3x20" }
      - { series: 'sealwatch_cluster_active_nodes{vault_cluster="prod"}', values: "0x20" }
      - { series: 'sealwatch_problem_judged{vault_cluster="prod",problem="no-leader"}', values: "1x20" }
      - {
          series: 'sealwatch_problem{vault_cluster="prod",vault_node="vault-2",problem="certificate-ended"}',
          values: "1x20",
        }
    alert_rule_test:
      - { eval_time: 10m, alertname: VaultNoActiveNode }

  - name: "fires: in the words of the problem that the diagnosis found"
    interval: 30s
    input_series:
      - { series: 'sealwatch_cluster_expected_nodes{vault_cluster="prod"}', values: "3x20" }
      - { series: 'sealwatch_cluster_active_nodes{vault_cluster="prod"}', values: "0x20" }
      - { series: 'sealwatch_problem_judged{vault_cluster="prod",problem="no-leader"}', values: "1x20" }
      - { series: 'sealwatch_problem{vault_cluster="prod",problem="voteless-nodes"}', values: "1x20" }
    alert_rule_test:
      - eval_time: 2m
        alertname: VaultNoActiveNode
        exp_alerts:
          - exp_labels: { severity: critical, runbook: no-leader, vault_cluster: prod }
            exp_annotations:
              summary: "The unsealed nodes of prod have no vote yet and cannot elect a leader: no request is answered."
              description: >-
                None of the 3 nodes of prod tells sealwatch that it is active.
                Answering: unknown.
                Unsealed: unknown.
                Next: Start and unseal the nodes that had a vote, with the data that they have. Nothing else helps.
              runbook_url: "/runbooks/no-leader?cluster=prod"
