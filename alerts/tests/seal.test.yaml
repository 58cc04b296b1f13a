rule_files: [../seal.rules.yaml]
evaluation_interval: 30s

tests:
  - name: "fires: one of three nodes stays sealed for a minute"
    interval: 30s
    external_labels: { sealwatch_url: "https://sealwatch.example.org" }
    input_series:
      - { series: 'sealwatch_node_up{vault_cluster="prod",vault_node="vault-0"}', values: "1x20" }
      - { series: 'sealwatch_node_up{vault_cluster="prod",vault_node="vault-2"}', values: "1x20" }
      - { series: 'sealwatch_node_sealed{vault_cluster="prod",vault_node="vault-0"}', values: "0x20" }
      - { series: 'sealwatch_node_sealed{vault_cluster="prod",vault_node="vault-2"}', values: "0 0 1x18" }
      - series: 'sealwatch_node_seal_info{vault_cluster="prod",vault_node="vault-2",seal_type="shamir",storage_type="raft",recovery_seal="false"}'
        values: "1x20"
      - { series: 'sealwatch_node_seal_progress{vault_cluster="prod",vault_node="vault-2"}', values: "0 0 1x18" }
      - { series: 'sealwatch_node_seal_threshold{vault_cluster="prod",vault_node="vault-2"}', values: "3x20" }
    alert_rule_test:
      - { eval_time: 90s, alertname: VaultNodeSealed }
      - eval_time: 2m
        alertname: VaultNodeSealed
        exp_alerts:
          - exp_labels: { severity: critical, runbook: sealed-node, vault_cluster: prod, vault_node: vault-2 }
            exp_annotations:
              summary: "vault-2 of prod is sealed: it serves no request and cannot take over."
              description: "The node may have been sealed on purpose. `sealwatch status` says whether to unseal it."
              runbook_url: "https://sealwatch.example.org/runbooks/sealed-node?cluster=prod&node=vault-2"

  - name: "fires: once, when two replicas of sealwatch both see the sealed node"
    interval: 30s
    input_series:
      - { series: 'sealwatch_node_sealed{vault_cluster="prod",vault_node="vault-2",instance="a"}', values: "1x20" }
      - { series: 'sealwatch_node_sealed{vault_cluster="prod",vault_node="vault-2",instance="b"}', values: "1x20" }
    promql_expr_test:
      - expr: count(ALERTS{alertname="VaultNodeSealed",alertstate="firing"})
        eval_time: 5m
        exp_samples: [{ labels: "{}", value: 1 }]

  - name: "fires: without a break, when the pod of sealwatch that saw it is replaced"
    interval: 30s
    input_series:
      - {
          series: 'sealwatch_node_sealed{vault_cluster="prod",vault_node="vault-2",instance="old"}',
          values: "1x8 stale",
        }
      - {
          series: 'sealwatch_node_sealed{vault_cluster="prod",vault_node="vault-2",instance="new"}',
          values: "_x9 1x20",
        }
    promql_expr_test:
      - expr: count_over_time(ALERTS{alertname="VaultNodeSealed",alertstate="firing"}[6m1s])
        eval_time: 7m
        exp_samples:
          - labels: '{alertname="VaultNodeSealed",alertstate="firing",severity="critical",runbook="sealed-node",vault_cluster="prod",vault_node="vault-2"}'
            value: 13

  - name: "does not fire: a node that restarts and is unsealed again within the minute"
    interval: 30s
    input_series:
      - { series: 'sealwatch_node_up{vault_cluster="prod",vault_node="vault-2"}', values: "1 1 0 1 1x10" }
      - { series: 'sealwatch_node_sealed{vault_cluster="prod",vault_node="vault-2"}', values: "0 1 stale 1 0x10" }
    promql_expr_test:
      - { expr: 'count_over_time(ALERTS{alertname="VaultNodeSealed",alertstate="firing"}[7m])', eval_time: 7m }

  - name: "does not fire: a healthy standby, a node that is not initialised, and one that never answered"
    interval: 30s
    input_series:
      - { series: 'sealwatch_node_up{vault_cluster="prod",vault_node="standby"}', values: "1x20" }
      - { series: 'sealwatch_node_sealed{vault_cluster="prod",vault_node="standby"}', values: "0x20" }
      - { series: 'sealwatch_node_standby{vault_cluster="prod",vault_node="standby"}', values: "1x20" }
      - { series: 'sealwatch_node_up{vault_cluster="prod",vault_node="empty"}', values: "1x20" }
      - { series: 'sealwatch_node_initialized{vault_cluster="prod",vault_node="empty"}', values: "0x20" }
      - { series: 'sealwatch_node_up{vault_cluster="prod",vault_node="gone"}', values: "0x20" }
    alert_rule_test:
      - { eval_time: 10m, alertname: VaultNodeSealed }

  - name: "absent series: a firing alert goes on while the sealed node does not answer, and ends when it is back unsealed"
    interval: 30s
    input_series:
      - { series: 'sealwatch_node_up{vault_cluster="prod",vault_node="vault-2"}', values: "1x5 0x39 1x20" }
      - { series: 'sealwatch_node_sealed{vault_cluster="prod",vault_node="vault-2"}', values: "1x5 stale _x38 0x20" }
    promql_expr_test:
      - expr: count(ALERTS{alertname="VaultNodeSealed",alertstate="firing"})
        eval_time: 20m
        exp_samples: [{ labels: "{}", value: 1 }]
      - { expr: 'count(ALERTS{alertname="VaultNodeSealed"})', eval_time: 25m }

  - name: "does not fire: any more, when the node is unsealed as one of another cluster, which counts as no answer"
    interval: 30s
    input_series:
      - { series: 'sealwatch_node_up{vault_cluster="prod",vault_node="vault-2"}', values: "1x5 0x40" }
      - { series: 'sealwatch_node_sealed{vault_cluster="prod",vault_node="vault-2"}', values: "1x5 stale" }
      - series: 'sealwatch_node_failure_info{vault_cluster="prod",vault_node="vault-2",reason="wrong-cluster"}'
        values: "_x5 1x40"
    promql_expr_test:
      - expr: count(ALERTS{alertname="VaultNodeSealed",alertstate="firing"})
        eval_time: 2m
        exp_samples: [{ labels: "{}", value: 1 }]
      - { expr: 'count(ALERTS{alertname="VaultNodeSealed"})', eval_time: 10m }

  - name: "absent series: without sealwatch nothing is said here, that is the alert of the job"
    interval: 30s
    input_series:
      - { series: 'sealwatch_node_up{vault_cluster="prod",vault_node="vault-2"}', values: "1x5 stale" }
      - { series: 'sealwatch_node_sealed{vault_cluster="prod",vault_node="vault-2"}', values: "1x5 stale" }
    promql_expr_test:
      - { expr: 'count(ALERTS{alertname="VaultNodeSealed"})', eval_time: 10m }

  - name: "stale ex-leader: it is sealed, while Vault's own gauges still say unsealed and active"
    interval: 30s
    input_series:
      - { series: 'vault_core_unsealed{cluster="vault-cluster-1",instance="vault-0:8200"}', values: "1x20" }
      - { series: 'vault_core_active{cluster="vault-cluster-1",instance="vault-0:8200"}', values: "1x20" }
      - { series: 'sealwatch_node_up{vault_cluster="prod",vault_node="vault-0"}', values: "1x20" }
      - { series: 'sealwatch_node_sealed{vault_cluster="prod",vault_node="vault-0"}', values: "0x4 1x16" }
      - { series: 'sealwatch_node_active{vault_cluster="prod",vault_node="vault-0"}', values: "1x4 0x16" }
    promql_expr_test:
      - expr: sum by (vault_node) (ALERTS{alertname="VaultNodeSealed",alertstate="firing"})
        eval_time: 10m
        exp_samples: [{ labels: '{vault_node="vault-0"}', value: 1 }]

  - name: "stale ex-leader: unsealed again, while Vault's gauge of its start still says sealed"
    interval: 30s
    input_series:
      - { series: 'vault_core_unsealed{cluster="",instance="vault-0:8200"}', values: "0x20" }
      - { series: 'sealwatch_node_up{vault_cluster="prod",vault_node="vault-0"}', values: "1x20" }
      - { series: 'sealwatch_node_sealed{vault_cluster="prod",vault_node="vault-0"}', values: "0x20" }
    alert_rule_test:
      - { eval_time: 10m, alertname: VaultNodeSealed }

  - name: "two clusters: with nodes of the same name, only the sealed one is named"
    interval: 30s
    input_series:
      - { series: 'sealwatch_node_up{vault_cluster="prod",vault_node="vault-0"}', values: "1x20" }
      - { series: 'sealwatch_node_up{vault_cluster="test",vault_node="vault-0"}', values: "0x20" }
      - { series: 'sealwatch_node_sealed{vault_cluster="prod",vault_node="vault-0"}', values: "1x20" }
      - { series: 'sealwatch_node_sealed{vault_cluster="stage",vault_node="vault-0"}', values: "0x20" }
    promql_expr_test:
      - expr: sum by (vault_cluster, vault_node) (ALERTS{alertname="VaultNodeSealed",alertstate="firing"})
        eval_time: 10m
        exp_samples: [{ labels: '{vault_cluster="prod",vault_node="vault-0"}', value: 1 }]

  - name: "one node: a cluster of one fires when sealed"
    interval: 30s
    input_series:
      - { series: 'sealwatch_node_sealed{vault_cluster="lab",vault_node="vault"}', values: "0x4 1x16" }
    promql_expr_test:
      - { expr: 'count(ALERTS{alertname="VaultNodeSealed",alertstate="firing"})', eval_time: 2m }
      - expr: count(ALERTS{alertname="VaultNodeSealed",alertstate="firing"})
        eval_time: 5m
        exp_samples: [{ labels: "{}", value: 1 }]

  - name: "does not fire: a node that was removed, which no key share opens"
    interval: 30s
    input_series:
      - { series: 'sealwatch_node_sealed{vault_cluster="prod",vault_node="vault-2"}', values: "1x20" }
      - {
          series: 'sealwatch_problem{vault_cluster="prod",vault_node="vault-2",problem="removed-node"}',
          values: "1x20",
        }
    alert_rule_test:
      - { eval_time: 10m, alertname: VaultNodeSealed }

  - name: "does not fire: any more, when the sealed node was switched off and then removed from raft"
    interval: 30s
    input_series:
      - { series: 'sealwatch_node_up{vault_cluster="prod",vault_node="vault-2"}', values: "1x5 0x200" }
      - { series: 'sealwatch_node_sealed{vault_cluster="prod",vault_node="vault-2"}', values: "1x5 stale" }
      - series: 'sealwatch_raft_peer_voter{vault_cluster="prod",vault_node="vault-0",raft_node_id="vault-0"}'
        values: "1x200"
      - series: 'sealwatch_raft_peer_voter{vault_cluster="prod",raft_node_id="vault-2",vault_node="vault-2"}'
        values: "1x19 stale"
    promql_expr_test:
      - expr: count(ALERTS{alertname="VaultNodeSealed",alertstate="firing"})
        eval_time: 9m
        exp_samples: [{ labels: "{}", value: 1 }]
      - { expr: 'count(ALERTS{alertname="VaultNodeSealed",alertstate="firing"})', eval_time: 10m }

  - name: "fires: on for a silent node that raft may list under an id that matches no configured node"
    interval: 30s
    input_series:
      - { series: 'sealwatch_node_up{vault_cluster="prod",vault_node="vault-2"}', values: "1x5 0x200" }
      - { series: 'sealwatch_node_sealed{vault_cluster="prod",vault_node="vault-2"}', values: "1x5 stale" }
      - series: 'sealwatch_raft_peer_voter{vault_cluster="prod",vault_node="vault-0",raft_node_id="vault-0"}'
        values: "1x200"
      - { series: 'sealwatch_raft_peer_voter{vault_cluster="prod",raft_node_id="f00d"}', values: "1x200" }
    promql_expr_test:
      - expr: count(ALERTS{alertname="VaultNodeSealed",alertstate="firing"})
        eval_time: 30m
        exp_samples: [{ labels: "{}", value: 1 }]

  - name: "fires: for a node that answers sealed and that raft does not list, because it may be joining"
    interval: 30s
    input_series:
      - { series: 'sealwatch_node_up{vault_cluster="prod",vault_node="vault-2"}', values: "1x20" }
      - { series: 'sealwatch_node_sealed{vault_cluster="prod",vault_node="vault-2"}', values: "1x20" }
      - series: 'sealwatch_raft_peer_voter{vault_cluster="prod",vault_node="vault-0",raft_node_id="vault-0"}'
        values: "1x20"
    promql_expr_test:
      - expr: count(ALERTS{alertname="VaultNodeSealed",alertstate="firing"})
        eval_time: 10m
        exp_samples: [{ labels: "{}", value: 1 }]

  - name: "two clusters: the members of another cluster do not end the alert of a silent node"
    interval: 30s
    input_series:
      - { series: 'sealwatch_node_up{vault_cluster="prod",vault_node="vault-2"}', values: "1x5 0x200" }
      - { series: 'sealwatch_node_sealed{vault_cluster="prod",vault_node="vault-2"}', values: "1x5 stale" }
      - series: 'sealwatch_raft_peer_voter{vault_cluster="test",vault_node="vault-0",raft_node_id="vault-0"}'
        values: "1x200"
    promql_expr_test:
      - expr: count(ALERTS{alertname="VaultNodeSealed",alertstate="firing"})
        eval_time: 30m
        exp_samples: [{ labels: "{}", value: 1 }]

  - name: "absent series: the page ends an hour after the node last said that it is sealed"
    interval: 30s
    input_series:
      - { series: 'sealwatch_node_up{vault_cluster="prod",vault_node="vault-2"}', values: "1x5 0x200" }
      - { series: 'sealwatch_node_sealed{vault_cluster="prod",vault_node="vault-2"}', values: "1x5 stale" }
    promql_expr_test:
      - expr: count(ALERTS{alertname="VaultNodeSealed",alertstate="firing"})
        eval_time: 62m
        exp_samples: [{ labels: "{}", value: 1 }]
      - { expr: 'count(ALERTS{alertname="VaultNodeSealed",alertstate="firing"})', eval_time: 64m }

  - name: "does not fire: for a node in maintenance, until a minute after that has ended; another node does"
    interval: 30s
    input_series:
      - { series: 'sealwatch_node_sealed{vault_cluster="prod",vault_node="vault-1"}', values: "0x9 1x20" }
      - { series: 'sealwatch_node_sealed{vault_cluster="prod",vault_node="vault-2"}', values: "1x30" }
      - series: 'sealwatch_maintenance_end_timestamp_seconds{vault_cluster="prod",vault_node="vault-2",run="R1"}'
        values: "1800x19 stale"
    promql_expr_test:
      - expr: count by (vault_node) (ALERTS{alertstate="firing"})
        eval_time: 10m30s
        exp_samples: [{ labels: '{vault_node="vault-1"}', value: 1 }]
      - { expr: 'count(ALERTS{alertstate="firing"})', eval_time: 11m, exp_samples: [{ labels: "{}", value: 2 }] }
