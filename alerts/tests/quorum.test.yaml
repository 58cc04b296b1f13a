rule_files: [../quorum.rules.yaml]
evaluation_interval: 30s

tests:
  - name: "fires: one voter of three is lost for two minutes, and is named"
    interval: 30s
    external_labels: { sealwatch_url: "https://sealwatch.example.org" }
    input_series:
      - { series: 'sealwatch_raft_voters{vault_cluster="prod"}', values: "3x20" }
      - { series: 'sealwatch_raft_healthy_voters{vault_cluster="prod"}', values: "3 3 2x18" }
      - { series: 'sealwatch_raft_quorum{vault_cluster="prod"}', values: "2x20" }
      - { series: 'sealwatch_raft_margin{vault_cluster="prod"}', values: "1 1 0x18" }
      - { series: 'sealwatch_raft_expected_margin{vault_cluster="prod"}', values: "1x20" }
      - { series: 'sealwatch_raft_autopilot_healthy{vault_cluster="prod"}', values: "1 1 1 0x17" }
      - {
          series: 'sealwatch_raft_peer_voter{vault_cluster="prod",vault_node="vault-1",raft_node_id="n1"}',
          values: "1x20",
        }
      - {
          series: 'sealwatch_raft_peer_voter{vault_cluster="prod",vault_node="vault-2",raft_node_id="n2"}',
          values: "1x20",
        }
      - {
          series: 'sealwatch_raft_peer_healthy{vault_cluster="prod",vault_node="vault-1",raft_node_id="n1"}',
          values: "1x20",
        }
      - {
          series: 'sealwatch_raft_peer_healthy{vault_cluster="prod",vault_node="vault-2",raft_node_id="n2"}',
          values: "1 1 0x18",
        }
    alert_rule_test:
      - { eval_time: 3m, alertname: VaultQuorumAtRisk }
      - eval_time: 4m
        alertname: VaultQuorumAtRisk
        exp_alerts:
          - exp_labels:
              { severity: critical, runbook: lost-peer, vault_cluster: prod, vault_node: vault-2, raft_node_id: n2 }
            exp_annotations:
              summary: "prod is up, but one more failure takes it down."
              description: "vault-2 is lost or unhealthy."
              runbook_url: "https://sealwatch.example.org/runbooks/lost-peer?cluster=prod&node=vault-2"

  - name: "fires: once for each of two lost voters of five"
    interval: 30s
    input_series:
      - { series: 'sealwatch_raft_margin{vault_cluster="prod"}', values: "0x20" }
      - { series: 'sealwatch_raft_expected_margin{vault_cluster="prod"}', values: "2x20" }
      - { series: 'sealwatch_raft_autopilot_healthy{vault_cluster="prod"}', values: "0x20" }
      - {
          series: 'sealwatch_raft_peer_voter{vault_cluster="prod",vault_node="vault-2",raft_node_id="n2"}',
          values: "1x20",
        }
      - {
          series: 'sealwatch_raft_peer_voter{vault_cluster="prod",vault_node="vault-3",raft_node_id="n3"}',
          values: "1x20",
        }
      - {
          series: 'sealwatch_raft_peer_healthy{vault_cluster="prod",vault_node="vault-2",raft_node_id="n2"}',
          values: "0x20",
        }
      - {
          series: 'sealwatch_raft_peer_healthy{vault_cluster="prod",vault_node="vault-3",raft_node_id="n3"}',
          values: "0x20",
        }
    promql_expr_test:
      - expr: sum by (vault_node) (ALERTS{alertname="VaultQuorumAtRisk",alertstate="firing"})
        eval_time: 10m
        exp_samples:
          - { labels: '{vault_node="vault-2"}', value: 1 }
          - { labels: '{vault_node="vault-3"}', value: 1 }

  - name: "fires: a lost voter that is not a configured node is named by its raft id, and the link has no node"
    interval: 30s
    external_labels: { sealwatch_url: "https://sealwatch.example.org" }
    input_series:
      - { series: 'sealwatch_raft_margin{vault_cluster="prod"}', values: "0x20" }
      - { series: 'sealwatch_raft_expected_margin{vault_cluster="prod"}', values: "1x20" }
      - { series: 'sealwatch_raft_autopilot_healthy{vault_cluster="prod"}', values: "0x20" }
      - { series: 'sealwatch_raft_peer_voter{vault_cluster="prod",vault_node="",raft_node_id="n9"}', values: "1x20" }
      - { series: 'sealwatch_raft_peer_healthy{vault_cluster="prod",vault_node="",raft_node_id="n9"}', values: "0x20" }
    alert_rule_test:
      - eval_time: 10m
        alertname: VaultQuorumAtRisk
        exp_alerts:
          - exp_labels: { severity: critical, runbook: diagnose, vault_cluster: prod, raft_node_id: n9 }
            exp_annotations:
              summary: "prod is up, but one more failure takes it down."
              description: "n9 is lost or unhealthy."
              runbook_url: "https://sealwatch.example.org/runbooks/diagnose?cluster=prod"

  - name: "does not fire: healthy clusters of three and of four"
    interval: 30s
    input_series:
      - { series: 'sealwatch_raft_margin{vault_cluster="three"}', values: "1x20" }
      - { series: 'sealwatch_raft_expected_margin{vault_cluster="three"}', values: "1x20" }
      - { series: 'sealwatch_raft_autopilot_healthy{vault_cluster="three"}', values: "1x20" }
      - { series: 'sealwatch_raft_margin{vault_cluster="four"}', values: "1x20" }
      - { series: 'sealwatch_raft_expected_margin{vault_cluster="four"}', values: "1x20" }
      - { series: 'sealwatch_raft_autopilot_healthy{vault_cluster="four"}', values: "1x20" }
    promql_expr_test:
      - { expr: 'count_over_time(ALERTS{alertname="VaultQuorumAtRisk"}[10m])', eval_time: 10m }

  - name: "does not fire: one voter of five is lost, or only a member that does not vote"
    interval: 30s
    input_series:
      - { series: 'sealwatch_raft_margin{vault_cluster="five"}', values: "1x20" }
      - { series: 'sealwatch_raft_expected_margin{vault_cluster="five"}', values: "2x20" }
      - { series: 'sealwatch_raft_autopilot_healthy{vault_cluster="five"}', values: "0x20" }
      - {
          series: 'sealwatch_raft_peer_voter{vault_cluster="five",vault_node="vault-4",raft_node_id="n4"}',
          values: "1x20",
        }
      - {
          series: 'sealwatch_raft_peer_healthy{vault_cluster="five",vault_node="vault-4",raft_node_id="n4"}',
          values: "0x20",
        }
      - { series: 'sealwatch_raft_margin{vault_cluster="three"}', values: "1x20" }
      - { series: 'sealwatch_raft_expected_margin{vault_cluster="three"}', values: "1x20" }
      - { series: 'sealwatch_raft_autopilot_healthy{vault_cluster="three"}', values: "0x20" }
      - {
          series: 'sealwatch_raft_peer_voter{vault_cluster="three",vault_node="reader",raft_node_id="r"}',
          values: "0x20",
        }
      - {
          series: 'sealwatch_raft_peer_healthy{vault_cluster="three",vault_node="reader",raft_node_id="r"}',
          values: "0x20",
        }
    promql_expr_test:
      - { expr: 'count_over_time(ALERTS{alertname="VaultQuorumAtRisk"}[10m])', eval_time: 10m }

  - name: "does not fire: a restart of a minute and a half"
    interval: 30s
    input_series:
      - { series: 'sealwatch_raft_margin{vault_cluster="prod"}', values: "1x4 0x2 1x10" }
      - { series: 'sealwatch_raft_expected_margin{vault_cluster="prod"}', values: "1x20" }
      - { series: 'sealwatch_raft_autopilot_healthy{vault_cluster="prod"}', values: "1x4 0x2 1x10" }
    promql_expr_test:
      - { expr: 'count_over_time(ALERTS{alertname="VaultQuorumAtRisk",alertstate="firing"}[10m])', eval_time: 10m }

  - name: "does not fire: sealwatch alone cannot reach a node that autopilot has contact with"
    interval: 30s
    input_series:
      - { series: 'sealwatch_raft_margin{vault_cluster="prod"}', values: "0x20" }
      - { series: 'sealwatch_raft_expected_margin{vault_cluster="prod"}', values: "1x20" }
      - { series: 'sealwatch_raft_autopilot_healthy{vault_cluster="prod"}', values: "1x20" }
      - {
          series: 'sealwatch_raft_peer_voter{vault_cluster="prod",vault_node="vault-2",raft_node_id="n2"}',
          values: "1x20",
        }
      - {
          series: 'sealwatch_raft_peer_healthy{vault_cluster="prod",vault_node="vault-2",raft_node_id="n2"}',
          values: "0x20",
        }
    promql_expr_test:
      - { expr: 'count_over_time(ALERTS{alertname="VaultQuorumAtRisk"}[10m])', eval_time: 10m }

  - name: "absent series: no member is known, but the margin is, so the cluster is named without a node"
    interval: 30s
    input_series:
      - { series: 'sealwatch_raft_margin{vault_cluster="prod"}', values: "0x20" }
      - { series: 'sealwatch_raft_expected_margin{vault_cluster="prod"}', values: "1x20" }
    promql_expr_test:
      - expr: ALERTS{alertname="VaultQuorumAtRisk",alertstate="firing"}
        eval_time: 10m
        exp_samples:
          - labels: 'ALERTS{alertname="VaultQuorumAtRisk",alertstate="firing",severity="critical",runbook="diagnose",vault_cluster="prod"}'
            value: 1

  - name: "absent series: without an active node nothing is known of raft; that is VaultNoActiveNode"
    interval: 30s
    input_series:
      - { series: 'sealwatch_raft_margin{vault_cluster="prod"}', values: "0x10 stale" }
      - { series: 'sealwatch_raft_expected_margin{vault_cluster="prod"}', values: "1x10 stale" }
    promql_expr_test:
      - { expr: 'count(ALERTS{alertname="VaultQuorumAtRisk"})', eval_time: 10m }

  - name: "stale ex-leader: Vault's own gauges of it say healthy with a tolerance of one, the active node says otherwise"
    interval: 30s
    input_series:
      - { series: 'vault_autopilot_healthy{instance="vault-0:8200"}', values: "1x20" }
      - { series: 'vault_autopilot_failure_tolerance{instance="vault-0:8200"}', values: "1x20" }
      - { series: 'sealwatch_raft_margin{vault_cluster="prod"}', values: "0x20" }
      - { series: 'sealwatch_raft_expected_margin{vault_cluster="prod"}', values: "1x20" }
      - { series: 'sealwatch_raft_autopilot_healthy{vault_cluster="prod"}', values: "0x20" }
      - {
          series: 'sealwatch_raft_peer_voter{vault_cluster="prod",vault_node="vault-0",raft_node_id="n0"}',
          values: "1x20",
        }
      - {
          series: 'sealwatch_raft_peer_healthy{vault_cluster="prod",vault_node="vault-0",raft_node_id="n0"}',
          values: "0x20",
        }
    promql_expr_test:
      - expr: sum by (vault_node) (ALERTS{alertname="VaultQuorumAtRisk",alertstate="firing"})
        eval_time: 10m
        exp_samples: [{ labels: '{vault_node="vault-0"}', value: 1 }]

  - name: "stale ex-leader: its gauges say unhealthy without tolerance, the active node says all is well"
    interval: 30s
    input_series:
      - { series: 'vault_autopilot_healthy{instance="vault-0:8200"}', values: "0x20" }
      - { series: 'vault_autopilot_failure_tolerance{instance="vault-0:8200"}', values: "0x20" }
      - { series: 'sealwatch_raft_margin{vault_cluster="prod"}', values: "1x20" }
      - { series: 'sealwatch_raft_expected_margin{vault_cluster="prod"}', values: "1x20" }
      - { series: 'sealwatch_raft_autopilot_healthy{vault_cluster="prod"}', values: "1x20" }
    alert_rule_test:
      - { eval_time: 10m, alertname: VaultQuorumAtRisk }

  - name: "two clusters: a healthy one neither hides the other nor is taken for it"
    interval: 30s
    input_series:
      - { series: 'sealwatch_raft_margin{vault_cluster="prod"}', values: "0x20" }
      - { series: 'sealwatch_raft_expected_margin{vault_cluster="prod"}', values: "1x20" }
      - { series: 'sealwatch_raft_autopilot_healthy{vault_cluster="prod"}', values: "0x20" }
      - {
          series: 'sealwatch_raft_peer_voter{vault_cluster="prod",vault_node="vault-2",raft_node_id="n2"}',
          values: "1x20",
        }
      - {
          series: 'sealwatch_raft_peer_healthy{vault_cluster="prod",vault_node="vault-2",raft_node_id="n2"}',
          values: "0x20",
        }
      - { series: 'sealwatch_raft_margin{vault_cluster="stage"}', values: "1x20" }
      - { series: 'sealwatch_raft_expected_margin{vault_cluster="stage"}', values: "2x20" }
      - { series: 'sealwatch_raft_autopilot_healthy{vault_cluster="stage"}', values: "0x20" }
      - {
          series: 'sealwatch_raft_peer_voter{vault_cluster="stage",vault_node="vault-2",raft_node_id="n2"}',
          values: "1x20",
        }
      - {
          series: 'sealwatch_raft_peer_healthy{vault_cluster="stage",vault_node="vault-2",raft_node_id="n2"}',
          values: "0x20",
        }
    promql_expr_test:
      - expr: sum by (vault_cluster, vault_node) (ALERTS{alertname="VaultQuorumAtRisk",alertstate="firing"})
        eval_time: 10m
        exp_samples: [{ labels: '{vault_cluster="prod",vault_node="vault-2"}', value: 1 }]

  - name: "one node: clusters of one and of two never have a margin, healthy or not"
    interval: 30s
    input_series:
      - { series: 'sealwatch_raft_margin{vault_cluster="one"}', values: "0x20" }
      - { series: 'sealwatch_raft_expected_margin{vault_cluster="one"}', values: "0x20" }
      - { series: 'sealwatch_raft_autopilot_healthy{vault_cluster="one"}', values: "0x20" }
      - { series: 'sealwatch_raft_margin{vault_cluster="two"}', values: "-1x20" }
      - { series: 'sealwatch_raft_expected_margin{vault_cluster="two"}', values: "0x20" }
      - { series: 'sealwatch_raft_autopilot_healthy{vault_cluster="two"}', values: "0x20" }
      - {
          series: 'sealwatch_raft_peer_voter{vault_cluster="two",vault_node="vault-1",raft_node_id="n1"}',
          values: "1x20",
        }
      - {
          series: 'sealwatch_raft_peer_healthy{vault_cluster="two",vault_node="vault-1",raft_node_id="n1"}',
          values: "0x20",
        }
    promql_expr_test:
      - { expr: 'count_over_time(ALERTS{alertname="VaultQuorumAtRisk"}[10m])', eval_time: 10m }

  - name: "fires: a voter gets no data, and autopilot calls it healthy"
    interval: 30s
    input_series:
      - { series: 'sealwatch_raft_autopilot_healthy{vault_cluster="prod"}', values: "1x20" }
      - {
          series: 'sealwatch_raft_peer_voter{vault_cluster="prod",vault_node="vault-2",raft_node_id="c"}',
          values: "1x20",
        }
      - {
          series: 'sealwatch_problem{vault_cluster="prod",vault_node="vault-2",problem="quorum-at-risk"}',
          values: "1x20",
        }
    promql_expr_test:
      - expr: count(ALERTS{alertname="VaultQuorumAtRisk",alertstate="firing"})
        eval_time: 10m
        exp_samples: [{ labels: "{}", value: 1 }]

  - name: "fires: by the diagnosis where it can judge, and by the margin where it cannot"
    interval: 30s
    input_series:
      - { series: 'sealwatch_raft_margin{vault_cluster="busy"}', values: "0x20" }
      - { series: 'sealwatch_raft_expected_margin{vault_cluster="busy"}', values: "1x20" }
      - { series: 'sealwatch_raft_autopilot_healthy{vault_cluster="busy"}', values: "0x20" }
      - { series: 'sealwatch_problem_judged{vault_cluster="busy",problem="quorum-at-risk"}', values: "1x20" }
      - { series: 'sealwatch_raft_margin{vault_cluster="lost"}', values: "0x20" }
      - { series: 'sealwatch_raft_expected_margin{vault_cluster="lost"}', values: "1x20" }
      - { series: 'sealwatch_raft_autopilot_healthy{vault_cluster="lost"}', values: "0x20" }
      - { series: 'sealwatch_problem_judged{vault_cluster="lost",problem="quorum-at-risk"}', values: "1x20" }
      - { series: 'sealwatch_problem{vault_cluster="lost",problem="quorum-at-risk"}', values: "1x20" }
      - { series: 'sealwatch_raft_margin{vault_cluster="untold"}', values: "0x20" }
      - { series: 'sealwatch_raft_expected_margin{vault_cluster="untold"}', values: "1x20" }
      - { series: 'sealwatch_raft_autopilot_healthy{vault_cluster="untold"}', values: "0x20" }
      - { series: 'sealwatch_problem_judged{vault_cluster="untold",problem="quorum-at-risk"}', values: "0x20" }
    promql_expr_test:
      - expr: sum by (vault_cluster) (ALERTS{alertname="VaultQuorumAtRisk",alertstate="firing"})
        eval_time: 10m
        exp_samples: [{ labels: '{vault_cluster="lost"}', value: 1 }, { labels: '{vault_cluster="untold"}', value: 1 }]

  - name: "absent series: while raft cannot be read and the node is still away, the page goes on for an hour"
    interval: 30s
    input_series:
      - { series: 'sealwatch_raft_margin{vault_cluster="prod"}', values: "0x9 stale" }
      - { series: 'sealwatch_raft_expected_margin{vault_cluster="prod"}', values: "1x9 stale" }
      - series: 'sealwatch_raft_peer_voter{vault_cluster="prod",raft_node_id="c",vault_node="vault-2"}'
        values: "1x9 stale"
      - series: 'sealwatch_raft_peer_healthy{vault_cluster="prod",raft_node_id="c",vault_node="vault-2"}'
        values: "0x9 stale"
      - { series: 'sealwatch_node_up{vault_cluster="prod",vault_node="vault-2"}', values: "0x200" }
      - { series: 'sealwatch_cluster_active_nodes{vault_cluster="prod"}', values: "1x200" }
    promql_expr_test:
      - expr: count(ALERTS{alertname="VaultQuorumAtRisk",alertstate="firing"})
        eval_time: 64m
        exp_samples: [{ labels: "{}", value: 1 }]
      - { expr: 'count(ALERTS{alertname="VaultQuorumAtRisk",alertstate="firing"})', eval_time: 66m }

  - name: "absent series: while raft cannot be read, the page ends when the node answers again"
    interval: 30s
    input_series:
      - { series: 'sealwatch_raft_margin{vault_cluster="prod"}', values: "0x9 stale" }
      - { series: 'sealwatch_raft_expected_margin{vault_cluster="prod"}', values: "1x9 stale" }
      - series: 'sealwatch_raft_peer_voter{vault_cluster="prod",raft_node_id="c",vault_node="vault-2"}'
        values: "1x9 stale"
      - series: 'sealwatch_raft_peer_healthy{vault_cluster="prod",raft_node_id="c",vault_node="vault-2"}'
        values: "0x9 stale"
      - { series: 'sealwatch_node_up{vault_cluster="prod",vault_node="vault-2"}', values: "0x19 1x20" }
      - { series: 'sealwatch_cluster_active_nodes{vault_cluster="prod"}', values: "1x40" }
    promql_expr_test:
      - expr: count(ALERTS{alertname="VaultQuorumAtRisk",alertstate="firing"})
        eval_time: 9m
        exp_samples: [{ labels: "{}", value: 1 }]
      - { expr: 'count(ALERTS{alertname="VaultQuorumAtRisk",alertstate="firing"})', eval_time: 10m }

  - name: "absent series: while raft cannot be read, the page ends when the cluster no longer serves"
    interval: 30s
    input_series:
      - { series: 'sealwatch_raft_margin{vault_cluster="prod"}', values: "0x9 stale" }
      - { series: 'sealwatch_raft_expected_margin{vault_cluster="prod"}', values: "1x9 stale" }
      - series: 'sealwatch_raft_peer_voter{vault_cluster="prod",raft_node_id="c",vault_node="vault-2"}'
        values: "1x9 stale"
      - series: 'sealwatch_raft_peer_healthy{vault_cluster="prod",raft_node_id="c",vault_node="vault-2"}'
        values: "0x9 stale"
      - { series: 'sealwatch_node_up{vault_cluster="prod",vault_node="vault-2"}', values: "0x40" }
      - { series: 'sealwatch_cluster_active_nodes{vault_cluster="prod"}', values: "1x19 0x20" }
    promql_expr_test:
      - expr: count(ALERTS{alertname="VaultQuorumAtRisk",alertstate="firing"})
        eval_time: 9m
        exp_samples: [{ labels: "{}", value: 1 }]
      - { expr: 'count(ALERTS{alertname="VaultQuorumAtRisk",alertstate="firing"})', eval_time: 10m }

  - name: "does not fire: any more, when the lost voter was removed from raft and stays switched off"
    interval: 30s
    input_series:
      - { series: 'sealwatch_raft_margin{vault_cluster="prod"}', values: "0x40" }
      - { series: 'sealwatch_raft_expected_margin{vault_cluster="prod"}', values: "1x9 0x30" }
      - series: 'sealwatch_raft_peer_voter{vault_cluster="prod",raft_node_id="c",vault_node="vault-2"}'
        values: "1x9 stale"
      - series: 'sealwatch_raft_peer_healthy{vault_cluster="prod",raft_node_id="c",vault_node="vault-2"}'
        values: "0x9 stale"
      - { series: 'sealwatch_node_up{vault_cluster="prod",vault_node="vault-2"}', values: "0x40" }
      - { series: 'sealwatch_cluster_active_nodes{vault_cluster="prod"}', values: "1x40" }
    promql_expr_test:
      - expr: count(ALERTS{alertname="VaultQuorumAtRisk",alertstate="firing"})
        eval_time: 4m
        exp_samples: [{ labels: "{}", value: 1 }]
      - { expr: 'count(ALERTS{alertname="VaultQuorumAtRisk",alertstate="firing"})', eval_time: 5m }

  - name: "does not fire: for a voter in maintenance; a second voter does"
    interval: 30s
    input_series:
      - { series: 'sealwatch_raft_margin{vault_cluster="prod"}', values: "0x30" }
      - { series: 'sealwatch_raft_expected_margin{vault_cluster="prod"}', values: "1x30" }
      - series: 'sealwatch_raft_peer_voter{vault_cluster="prod",vault_node="vault-1",raft_node_id="n1"}'
        values: "1x30"
      - series: 'sealwatch_raft_peer_voter{vault_cluster="prod",vault_node="vault-2",raft_node_id="n2"}'
        values: "1x30"
      - series: 'sealwatch_raft_peer_healthy{vault_cluster="prod",vault_node="vault-1",raft_node_id="n1"}'
        values: "1x19 0x10"
      - series: 'sealwatch_raft_peer_healthy{vault_cluster="prod",vault_node="vault-2",raft_node_id="n2"}'
        values: "0x30"
      - series: 'sealwatch_problem{vault_cluster="prod",vault_node="vault-2",problem="quorum-at-risk",maintenance="true"}'
        values: "1x30"
      - series: 'sealwatch_maintenance_end_timestamp_seconds{vault_cluster="prod",vault_node="vault-2",run="R1"}'
        values: "1800x30"
    promql_expr_test:
      - { expr: count(ALERTS), eval_time: 9m }
      - expr: count by (vault_node) (ALERTS{alertstate="firing"})
        eval_time: 12m
        exp_samples: [{ labels: '{vault_node="vault-1"}', value: 1 }]
