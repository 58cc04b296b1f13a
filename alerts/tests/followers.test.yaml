rule_files: [../followers.rules.yaml]
evaluation_interval: 1m

tests:
  - name: "fires: a follower that the leader hears stays far behind"
    interval: 1m
    external_labels: { sealwatch_url: "https://sealwatch.example.org" }
    input_series:
      - series: 'sealwatch_raft_peer_index_lag{vault_cluster="prod",raft_node_id="c",vault_node="vault-2"}'
        values: "1200000x30"
      - series: 'sealwatch_raft_peer_healthy{vault_cluster="prod",raft_node_id="c",vault_node="vault-2"}'
        values: "0x30"
      - series: 'sealwatch_raft_peer_last_contact_seconds{vault_cluster="prod",raft_node_id="c",vault_node="vault-2"}'
        values: "2x30"
    alert_rule_test:
      - { eval_time: 9m, alertname: VaultFollowerLagging }
      - eval_time: 10m
        alertname: VaultFollowerLagging
        exp_alerts:
          - exp_labels: { severity: warning, runbook: lost-peer, vault_cluster: prod, vault_node: vault-2 }
            exp_annotations:
              summary: "vault-2 of prod is 1.2M raft entries behind the leader."
              description: "It cannot take over until it has caught up."
              runbook_url: "https://sealwatch.example.org/runbooks/lost-peer?cluster=prod&node=vault-2"

  - name: "fires: one entry above the threshold, and not at it"
    interval: 1m
    input_series:
      - series: 'sealwatch_raft_peer_index_lag{vault_cluster="prod",raft_node_id="c",vault_node="vault-2"}'
        values: "1000x14 1001x15"
      - series: 'sealwatch_raft_peer_healthy{vault_cluster="prod",raft_node_id="c",vault_node="vault-2"}'
        values: "0x30"
      - series: 'sealwatch_raft_peer_last_contact_seconds{vault_cluster="prod",raft_node_id="c",vault_node="vault-2"}'
        values: "2x30"
    promql_expr_test:
      - { expr: 'count(ALERTS{alertname="VaultFollowerLagging",alertstate="firing"})', eval_time: 24m }
      - expr: count(ALERTS{alertname="VaultFollowerLagging",alertstate="firing"})
        eval_time: 25m
        exp_samples: [{ labels: "{}", value: 1 }]

  - name: "does not fire: under many writes, when only autopilot's old index lags"
    interval: 1m
    input_series:
      - series: 'sealwatch_raft_peer_index_lag{vault_cluster="prod",raft_node_id="c",vault_node="vault-2"}'
        values: "5000x30"
      - series: 'sealwatch_raft_peer_healthy{vault_cluster="prod",raft_node_id="c",vault_node="vault-2"}'
        values: "1x30"
      - series: 'sealwatch_raft_peer_last_contact_seconds{vault_cluster="prod",raft_node_id="c",vault_node="vault-2"}'
        values: "2x30"
    promql_expr_test:
      - { expr: 'count_over_time(ALERTS{alertname="VaultFollowerLagging",alertstate="firing"}[30m])', eval_time: 30m }

  - name: "does not fire: for a member that is no configured node, whose own index is unknown"
    interval: 1m
    input_series:
      - { series: 'sealwatch_raft_peer_index_lag{vault_cluster="prod",raft_node_id="f00d"}', values: "5000x30" }
      - { series: 'sealwatch_raft_peer_healthy{vault_cluster="prod",raft_node_id="f00d"}', values: "0x30" }
      - { series: 'sealwatch_raft_peer_last_contact_seconds{vault_cluster="prod",raft_node_id="f00d"}', values: "2x30" }
    promql_expr_test:
      - { expr: 'count_over_time(ALERTS{alertname="VaultFollowerLagging",alertstate="firing"}[30m])', eval_time: 30m }

  - name: "does not fire: for a node that the leader does not hear"
    interval: 1m
    input_series:
      - series: 'sealwatch_raft_peer_index_lag{vault_cluster="prod",raft_node_id="c",vault_node="vault-2"}'
        values: "5000x30"
      - series: 'sealwatch_raft_peer_healthy{vault_cluster="prod",raft_node_id="c",vault_node="vault-2"}'
        values: "0x30"
      - series: 'sealwatch_raft_peer_last_contact_seconds{vault_cluster="prod",raft_node_id="c",vault_node="vault-2"}'
        values: "30+60x30"
    promql_expr_test:
      - { expr: 'count_over_time(ALERTS{alertname="VaultFollowerLagging",alertstate="firing"}[30m])', eval_time: 30m }

  - name: "does not fire: for a standby that gets no data at all, which is VaultStandbyStalled"
    interval: 1m
    input_series:
      - series: 'sealwatch_raft_peer_index_lag{vault_cluster="prod",raft_node_id="c",vault_node="vault-2"}'
        values: "5000x30"
      - series: 'sealwatch_raft_peer_healthy{vault_cluster="prod",raft_node_id="c",vault_node="vault-2"}'
        values: "0x30"
      - series: 'sealwatch_raft_peer_last_contact_seconds{vault_cluster="prod",raft_node_id="c",vault_node="vault-2"}'
        values: "2x30"
      - series: 'sealwatch_problem{vault_cluster="prod",problem="stalled-standby",vault_node="vault-2"}'
        values: "1x30"
      - series: 'ALERTS{alertname="VaultStandbyStalled",alertstate="firing",vault_cluster="prod",vault_node="vault-2"}'
        values: "_x5 1x25"
    promql_expr_test:
      - { expr: 'count_over_time(ALERTS{alertname="VaultFollowerLagging",alertstate="firing"}[30m])', eval_time: 30m }

  - name: "fires: a follower on a slow disk, whose index stands still for a moment again and again"
    interval: 1m
    input_series:
      - series: 'sealwatch_raft_peer_index_lag{vault_cluster="prod",raft_node_id="c",vault_node="vault-2"}'
        values: "5000x15"
      - series: 'sealwatch_raft_peer_healthy{vault_cluster="prod",raft_node_id="c",vault_node="vault-2"}'
        values: "0x15"
      - series: 'sealwatch_raft_peer_last_contact_seconds{vault_cluster="prod",raft_node_id="c",vault_node="vault-2"}'
        values: "2x15"
      - series: 'sealwatch_problem{vault_cluster="prod",problem="stalled-standby",vault_node="vault-2"}'
        values: "_ _ _ 1 stale _ _ 1 stale _ _ 1 stale _ _ 1"
    promql_expr_test:
      - expr: count_over_time(ALERTS{alertstate="firing"}[15m])
        eval_time: 15m
        exp_samples:
          - labels: '{alertname="VaultFollowerLagging",alertstate="firing",runbook="lost-peer",severity="warning",vault_cluster="prod",vault_node="vault-2"}'
            value: 6

  - name: "fires: a new member gets no vote, and is named by its id when it is no configured node"
    interval: 1m
    external_labels: { sealwatch_url: "https://sealwatch.example.org" }
    input_series:
      - { series: 'sealwatch_raft_peer_awaits_vote{vault_cluster="prod",raft_node_id="f00d"}', values: "1x40" }
    alert_rule_test:
      - { eval_time: 29m, alertname: VaultNonVoterStuck }
      - eval_time: 30m
        alertname: VaultNonVoterStuck
        exp_alerts:
          - exp_labels: { severity: warning, runbook: diagnose, vault_cluster: prod, raft_node_id: f00d }
            exp_annotations:
              summary: "f00d has joined prod, but gets no vote."
              description: "It cannot stand in for a lost node. `vault operator raft autopilot state` shows whether it is healthy."
              runbook_url: "https://sealwatch.example.org/runbooks/diagnose?cluster=prod&alert=VaultNonVoterStuck"

  - name: "does not fire: for a permanent non-voter, nor for a member that gets its vote after a long copy"
    interval: 1m
    input_series:
      - { series: 'sealwatch_raft_peer_awaits_vote{vault_cluster="prod",raft_node_id="reader"}', values: "0x60" }
      - series: 'sealwatch_raft_peer_awaits_vote{vault_cluster="prod",raft_node_id="c",vault_node="vault-2"}'
        values: "1x25 stale"
    promql_expr_test:
      - { expr: 'count_over_time(ALERTS{alertname="VaultNonVoterStuck",alertstate="firing"}[1h])', eval_time: 1h }

  - name: "absent series: the ticket for a missing vote stays while raft cannot be read, and ends with the vote"
    interval: 1m
    input_series:
      - series: 'sealwatch_raft_peer_awaits_vote{vault_cluster="prod",raft_node_id="c",vault_node="vault-2"}'
        values: "1x35 stale"
      - { series: 'sealwatch_raft_margin{vault_cluster="prod"}', values: "1x35 stale _x13 1x10" }
      - { series: 'sealwatch_cluster_expected_nodes{vault_cluster="prod"}', values: "4x60" }
    promql_expr_test:
      - expr: count(ALERTS{alertname="VaultNonVoterStuck",alertstate="firing"})
        eval_time: 49m
        exp_samples: [{ labels: "{}", value: 1 }]
      - { expr: 'count(ALERTS{alertname="VaultNonVoterStuck",alertstate="firing"})', eval_time: 50m }
