rule_files: [../leader.rules.yaml]
evaluation_interval: 5s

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
              summary: "sealwatch finds no active node in prod."
              description: "Without an active node, all requests fail. `sealwatch status` shows the cause and the next step."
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

  - name: "does not fire: standbys follow a leader whose certificate has expired"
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

  - name: "fires: for a problem that the diagnosis found"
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
              summary: "sealwatch finds no active node in prod."
              description: "Without an active node, all requests fail. `sealwatch status` shows the cause and the next step."
              runbook_url: "/runbooks/no-leader?cluster=prod"

  - name: "fires: VaultClusterUnreachable together with VaultNoActiveNode"
    interval: 30s
    external_labels: { sealwatch_url: "https://sealwatch.example.org" }
    input_series:
      - { series: 'sealwatch_cluster_expected_nodes{vault_cluster="prod"}', values: "3x20" }
      - { series: 'sealwatch_cluster_active_nodes{vault_cluster="prod"}', values: "1 1 0x18" }
      - { series: 'sealwatch_cluster_reachable_nodes{vault_cluster="prod"}', values: "3 3 0x18" }
      - series: 'sealwatch_node_failure_info{vault_cluster="prod",vault_node="vault-1",reason="timeout"}'
        values: "_ _ 1x18"
      - series: 'sealwatch_node_failure_info{vault_cluster="prod",vault_node="vault-0",reason="unreachable"}'
        values: "_ _ 1x18"
    alert_rule_test:
      - { eval_time: 90s, alertname: VaultClusterUnreachable }
      - eval_time: 2m
        alertname: VaultClusterUnreachable
        exp_alerts:
          - exp_labels: { severity: critical, runbook: no-leader, vault_cluster: prod }
            exp_annotations:
              summary: >-
                No node of prod answers sealwatch.
              description: "The cluster is down, or sealwatch's network path to it is."
              runbook_url: "https://sealwatch.example.org/runbooks/no-leader?cluster=prod"
    promql_expr_test:
      - { expr: 'count(ALERTS{alertname="VaultNoActiveNode",alertstate="firing"})', eval_time: 90s }
      - expr: count(ALERTS{alertname="VaultNoActiveNode",alertstate="firing"})
        eval_time: 2m
        exp_samples: [{ labels: "{}", value: 1 }]

  - name: "fires: VaultClusterUnreachable, although the diagnosis does not know whether the cluster serves"
    interval: 30s
    external_labels: { sealwatch_url: "https://sealwatch.example.org" }
    input_series:
      - { series: 'sealwatch_cluster_reachable_nodes{vault_cluster="prod"}', values: "0x20" }
      - { series: 'sealwatch_problem{vault_cluster="prod",problem="unseen-leader"}', values: "1x20" }
    alert_rule_test:
      - eval_time: 2m
        alertname: VaultClusterUnreachable
        exp_alerts:
          - exp_labels: { severity: critical, runbook: no-leader, vault_cluster: prod }
            exp_annotations:
              summary: "No node of prod answers sealwatch."
              description: "The cluster is down, or sealwatch's network path to it is."
              runbook_url: "https://sealwatch.example.org/runbooks/no-leader?cluster=prod"

  - name: "does not fire: VaultClusterUnreachable when one replica of sealwatch gets an answer"
    interval: 30s
    input_series:
      - { series: 'sealwatch_cluster_reachable_nodes{vault_cluster="prod",instance="a"}', values: "0x20" }
      - { series: 'sealwatch_cluster_reachable_nodes{vault_cluster="prod",instance="b"}', values: "1x20" }
    promql_expr_test:
      - {
          expr: 'count_over_time(ALERTS{alertname="VaultClusterUnreachable",alertstate="firing"}[10m])',
          eval_time: 10m,
        }

  - name: "does not fire: VaultClusterUnreachable for nodes that refuse sealwatch, are another cluster's or hang as leader"
    interval: 30s
    input_series:
      - { series: 'sealwatch_cluster_reachable_nodes{vault_cluster="old"}', values: "0x20" }
      - { series: 'sealwatch_cluster_reachable_nodes{vault_cluster="moved"}', values: "0x20" }
      - { series: 'sealwatch_cluster_reachable_nodes{vault_cluster="hung"}', values: "0x20" }
      - { series: 'sealwatch_cluster_reachable_nodes{vault_cluster="early"}', values: "0x20" }
      - series: 'sealwatch_problem{vault_cluster="early",vault_node="vault-0",problem="certificate-not-begun"}'
        values: "1x20"
      - series: 'sealwatch_problem{vault_cluster="old",vault_node="vault-0",problem="certificate-ended"}'
        values: "1x20"
      - series: 'sealwatch_node_failure_info{vault_cluster="moved",vault_node="vault-0",reason="wrong-cluster"}'
        values: "1x20"
      - series: 'sealwatch_problem{vault_cluster="hung",vault_node="vault-0",problem="hanging-leader"}'
        values: "1x20"
    promql_expr_test:
      - {
          expr: 'count_over_time(ALERTS{alertname="VaultClusterUnreachable",alertstate="firing"}[10m])',
          eval_time: 10m,
        }

  - name: "fires: VaultClusterSealed after 20 s, before VaultNoActiveNode"
    interval: 30s
    external_labels: { sealwatch_url: "https://sealwatch.example.org" }
    input_series:
      - { series: 'sealwatch_cluster_expected_nodes{vault_cluster="prod"}', values: "3x20" }
      - { series: 'sealwatch_cluster_active_nodes{vault_cluster="prod"}', values: "1 1 0x18" }
      - { series: 'sealwatch_node_sealed{vault_cluster="prod",vault_node="vault-0"}', values: "0x20" }
      - { series: 'sealwatch_node_sealed{vault_cluster="prod",vault_node="vault-1"}', values: "0 0 1x18" }
      - { series: 'sealwatch_node_sealed{vault_cluster="prod",vault_node="vault-2"}', values: "0 0 1x18" }
      - { series: 'sealwatch_problem_judged{vault_cluster="prod",problem="majority-sealed"}', values: "1x20" }
      - { series: 'sealwatch_problem{vault_cluster="prod",problem="majority-sealed"}', values: "_ _ 1x18" }
    alert_rule_test:
      - { eval_time: 75s, alertname: VaultClusterSealed }
      - eval_time: 80s
        alertname: VaultClusterSealed
        exp_alerts:
          - exp_labels: { severity: critical, runbook: no-leader, vault_cluster: prod }
            exp_annotations:
              summary: >-
                Too many nodes of prod are sealed: there is no leader, and all requests fail.
              description: "The cluster may have been sealed on purpose. `sealwatch status` says whether to unseal it."
              runbook_url: "https://sealwatch.example.org/runbooks/no-leader?cluster=prod"
    promql_expr_test:
      - { expr: 'count(ALERTS{alertname="VaultNoActiveNode",alertstate="firing"})', eval_time: 90s }
      - expr: count(ALERTS{alertname="VaultNoActiveNode",alertstate="firing"})
        eval_time: 2m
        exp_samples: [{ labels: "{}", value: 1 }]

  - name: "absent series: without the diagnosis, VaultClusterSealed fires when two of four nodes are sealed"
    interval: 30s
    input_series:
      - { series: 'sealwatch_cluster_expected_nodes{vault_cluster="prod"}', values: "4x20" }
      - { series: 'sealwatch_node_sealed{vault_cluster="prod",vault_node="vault-0"}', values: "0x20" }
      - { series: 'sealwatch_node_sealed{vault_cluster="prod",vault_node="vault-1"}', values: "0x20" }
      - { series: 'sealwatch_node_sealed{vault_cluster="prod",vault_node="vault-2"}', values: "1x20" }
      - { series: 'sealwatch_node_sealed{vault_cluster="prod",vault_node="vault-3"}', values: "0x9 1x10" }
    promql_expr_test:
      - { expr: 'count(ALERTS{alertname="VaultClusterSealed",alertstate="firing"})', eval_time: 4m }
      - expr: count(ALERTS{alertname="VaultClusterSealed",alertstate="firing"})
        eval_time: 6m
        exp_samples: [{ labels: "{}", value: 1 }]

  - name: "does not fire: VaultClusterSealed for one sealed node of three, which two replicas see"
    interval: 30s
    input_series:
      - { series: 'sealwatch_cluster_expected_nodes{vault_cluster="prod"}', values: "3x20" }
      - { series: 'sealwatch_cluster_active_nodes{vault_cluster="prod"}', values: "1 1 0x18" }
      - { series: 'sealwatch_node_sealed{vault_cluster="prod",vault_node="vault-0",instance="a"}', values: "1x20" }
      - { series: 'sealwatch_node_sealed{vault_cluster="prod",vault_node="vault-0",instance="b"}', values: "1x20" }
    promql_expr_test:
      - { expr: 'count_over_time(ALERTS{alertname="VaultClusterSealed",alertstate="firing"}[10m])', eval_time: 10m }

  - name: "does not fire: VaultClusterSealed when the diagnosis finds that unsealing is not what is missing"
    interval: 30s
    input_series:
      - { series: 'sealwatch_cluster_expected_nodes{vault_cluster="prod"}', values: "3x20" }
      - { series: 'sealwatch_cluster_active_nodes{vault_cluster="prod"}', values: "1 1 0x18" }
      - { series: 'sealwatch_node_sealed{vault_cluster="prod",vault_node="vault-0"}', values: "0x20" }
      - { series: 'sealwatch_node_sealed{vault_cluster="prod",vault_node="vault-1"}', values: "1x20" }
      - { series: 'sealwatch_node_sealed{vault_cluster="prod",vault_node="vault-2"}', values: "1x20" }
      - { series: 'sealwatch_problem_judged{vault_cluster="prod",problem="majority-sealed"}', values: "1x20" }
    promql_expr_test:
      - { expr: 'count_over_time(ALERTS{alertname="VaultClusterSealed",alertstate="firing"}[10m])', eval_time: 10m }

  - name: "does not fire: VaultClusterSealed while a node leads, as one can with another storage than raft"
    interval: 30s
    input_series:
      - { series: 'sealwatch_cluster_expected_nodes{vault_cluster="prod"}', values: "3x20" }
      - { series: 'sealwatch_cluster_active_nodes{vault_cluster="prod"}', values: "1x20" }
      - { series: 'sealwatch_node_sealed{vault_cluster="prod",vault_node="vault-0"}', values: "0x20" }
      - { series: 'sealwatch_node_sealed{vault_cluster="prod",vault_node="vault-1"}', values: "1x20" }
      - { series: 'sealwatch_node_sealed{vault_cluster="prod",vault_node="vault-2"}', values: "1x20" }
    promql_expr_test:
      - { expr: 'count_over_time(ALERTS{alertname="VaultClusterSealed",alertstate="firing"}[10m])', eval_time: 10m }

  - name: "does not fire: an election of 45 s beside a sealed ex-leader"
    interval: 15s
    input_series:
      - { series: 'sealwatch_cluster_expected_nodes{vault_cluster="prod"}', values: "3x20" }
      - { series: 'sealwatch_cluster_active_nodes{vault_cluster="prod"}', values: "1 1 0 0 0 1x15" }
      - { series: 'sealwatch_node_sealed{vault_cluster="prod",vault_node="vault-0"}', values: "0 0 1 1 1 0x15" }
      - { series: 'sealwatch_problem_judged{vault_cluster="prod",problem="majority-sealed"}', values: "1x20" }
      - { series: 'sealwatch_problem{vault_cluster="prod",problem="no-leader"}', values: "_ _ 1 1 1 stale" }
    promql_expr_test:
      - { expr: 'count_over_time(ALERTS{alertstate="firing"}[5m])', eval_time: 5m }
      - expr: count(count_over_time(ALERTS{alertname="VaultNoActiveNode",alertstate="pending"}[5m]))
        eval_time: 5m
        exp_samples: [{ labels: "{}", value: 1 }]

  - name: "does not fire: a rolling upgrade, in which each node is sealed in turn and the leader goes last"
    interval: 15s
    input_series:
      - { series: 'sealwatch_cluster_expected_nodes{vault_cluster="prod"}', values: "3x20" }
      - { series: 'sealwatch_cluster_active_nodes{vault_cluster="prod"}', values: "1x8 0 0 1x9" }
      - { series: 'sealwatch_node_sealed{vault_cluster="prod",vault_node="vault-2"}', values: "0 1 1 1 0x16" }
      - { series: 'sealwatch_node_sealed{vault_cluster="prod",vault_node="vault-1"}', values: "0x4 1 1 1 0x12" }
      - { series: 'sealwatch_node_sealed{vault_cluster="prod",vault_node="vault-0"}', values: "0x8 1 1 1 0x8" }
    promql_expr_test:
      - { expr: 'count_over_time(ALERTS{alertstate="firing"}[5m])', eval_time: 5m }
      - expr: count(count_over_time(ALERTS{alertname="VaultNoActiveNode",alertstate="pending"}[5m]))
        eval_time: 5m
        exp_samples: [{ labels: "{}", value: 1 }]

  - name: "does not fire: all nodes restart with auto-unseal, one scrape finds them sealed, and the next is 5 s late"
    interval: 5s
    input_series:
      - { series: 'sealwatch_cluster_expected_nodes{vault_cluster="prod"}', values: "3x60" }
      - { series: 'sealwatch_cluster_reachable_nodes{vault_cluster="prod"}', values: "3 _ _ 0 _ _ 3x54" }
      - { series: 'sealwatch_cluster_active_nodes{vault_cluster="prod"}', values: "1 _ _ 0 _ _ 0 _ _ _ 0 _ 1x48" }
      - { series: 'sealwatch_problem_judged{vault_cluster="prod",problem="majority-sealed"}', values: "1x60" }
      - {
          series: 'sealwatch_problem{vault_cluster="prod",problem="majority-sealed"}',
          values: "_ _ _ _ _ _ 1 _ _ _ stale",
        }
    promql_expr_test:
      - { expr: 'count_over_time(ALERTS{alertstate="firing"}[5m])', eval_time: 5m }
      - expr: count(count_over_time(ALERTS{alertname="VaultClusterSealed",alertstate="pending"}[5m]))
        eval_time: 5m
        exp_samples: [{ labels: "{}", value: 1 }]

  - name: "does not fire: the only node restarts with auto-unseal, without the diagnosis"
    interval: 15s
    input_series:
      - { series: 'sealwatch_cluster_expected_nodes{vault_cluster="prod"}', values: "1x20" }
      - { series: 'sealwatch_cluster_active_nodes{vault_cluster="prod"}', values: "1 1 0 0 1x16" }
      - { series: 'sealwatch_node_sealed{vault_cluster="prod",vault_node="vault-0"}', values: "0 0 stale 1 0x16" }
    promql_expr_test:
      - { expr: 'count_over_time(ALERTS{alertstate="firing"}[5m])', eval_time: 5m }
      - expr: count(count_over_time(ALERTS{alertname="VaultClusterSealed",alertstate="pending"}[5m]))
        eval_time: 5m
        exp_samples: [{ labels: "{}", value: 1 }]

  - name: "one node: VaultClusterSealed fires when the only node is sealed"
    interval: 30s
    input_series:
      - { series: 'sealwatch_cluster_expected_nodes{vault_cluster="prod"}', values: "1x20" }
      - { series: 'sealwatch_node_sealed{vault_cluster="prod",vault_node="vault-0"}', values: "1x20" }
    promql_expr_test:
      - expr: count(ALERTS{alertname="VaultClusterSealed",alertstate="firing"})
        eval_time: 2m
        exp_samples: [{ labels: "{}", value: 1 }]

  - name: "fires: VaultLeaderFlapping at the sixth change within an hour, until the leader has stayed for a while"
    interval: 1m
    external_labels: { sealwatch_url: "https://sealwatch.example.org" }
    input_series:
      - { series: 'sealwatch_cluster_leader_changes_total{vault_cluster="prod"}', values: "0x60 1+1x5 6x60" }
    alert_rule_test:
      - { eval_time: 66m, alertname: VaultLeaderFlapping }
      - eval_time: 67m
        alertname: VaultLeaderFlapping
        exp_alerts:
          - exp_labels: { severity: warning, runbook: no-leader, vault_cluster: prod }
            exp_annotations:
              summary: "The leader of prod has changed 6 times within an hour."
              description: "Requests fail for some seconds at each change."
              runbook_url: "https://sealwatch.example.org/runbooks/no-leader?cluster=prod"
    promql_expr_test:
      - expr: count(ALERTS{alertname="VaultLeaderFlapping",alertstate="firing"})
        eval_time: 84m
        exp_samples: [{ labels: "{}", value: 1 }]
      - { expr: 'count(ALERTS{alertname="VaultLeaderFlapping",alertstate="firing"})', eval_time: 87m }

  - name: "does not fire: VaultLeaderFlapping for the five changes of a rolling upgrade, which two replicas see"
    # An hour is no multiple of it, so increase() extrapolates as it does on real scrapes.
    interval: 70s
    input_series:
      - series: 'sealwatch_cluster_leader_changes_total{vault_cluster="prod",instance="a"}'
        values: "0x60 1+1x4 5x60"
      - series: 'sealwatch_cluster_leader_changes_total{vault_cluster="prod",instance="b"}'
        values: "0x60 1+1x4 5x60"
    promql_expr_test:
      - { expr: 'count_over_time(ALERTS{alertname="VaultLeaderFlapping",alertstate="firing"}[2h])', eval_time: 2h }

  - name: "does not fire: VaultLeaderFlapping when sealwatch restarts and counts from 0 again"
    interval: 1m
    input_series:
      - { series: 'sealwatch_cluster_leader_changes_total{vault_cluster="prod"}', values: "40x60 0x60" }
    promql_expr_test:
      - { expr: 'count_over_time(ALERTS{alertname="VaultLeaderFlapping",alertstate="firing"}[2h])', eval_time: 2h }
