# Members of raft that run and are not fit to take over. See seal.rules.yaml for what all files here have in common.
groups:
  - name: sealwatch-followers
    rules:
      - record: cluster:sealwatch_threshold:last
        labels: { name: followerLagEntries }
        expr: |
          max by (vault_cluster) (sealwatch_threshold{name="followerLagEntries"})
          or max by (vault_cluster) (last_over_time(sealwatch_threshold{name="followerLagEntries"}[1h]))
          or 1000 * group by (vault_cluster) (sealwatch_raft_peer_index_lag)

      - alert: VaultFollowerLagging
        # 1000 is autopilot's max_trailing_logs. The lag alone proves nothing: autopilot knows a follower's index from
        # up to 5 s ago, so above 200 writes a second all seem to lag. sealwatch_raft_peer_healthy corrects that by the
        # node's own index, which only a configured node reports. So a threshold below autopilot's changes nothing.
        # A node that the leader does not hear, or that gets no data at all, has an alert that says so. A stall counts
        # only once its alert fires, because the index of a follower on a slow disk stands still between two batches.
        expr: |
          min by (vault_cluster, vault_node) (sealwatch_raft_peer_index_lag{vault_node!=""})
            > on (vault_cluster) group_left () cluster:sealwatch_threshold:last{name="followerLagEntries"}
            and max by (vault_cluster, vault_node) (sealwatch_raft_peer_healthy) == 0
            and min by (vault_cluster, vault_node) (sealwatch_raft_peer_last_contact_seconds) < 30
            unless on (vault_cluster, vault_node)
              sealwatch_problem{problem=~"cut-off-standby|misplaced-member|missing-key"}
            unless on (vault_cluster, vault_node) ALERTS{alertname="VaultStandbyStalled", alertstate="firing"}
            unless on (vault_cluster, vault_node) sealwatch_maintenance_end_timestamp_seconds
        for: 10m
        labels:
          severity: warning
          runbook: lost-peer
        annotations:
          summary: >-
            {{ $labels.vault_node }} of {{ $labels.vault_cluster }} is {{ $value | humanize }} raft entries behind the
            leader.
          description: It cannot take over until it has caught up.
          runbook_url: "{{ $externalLabels.sealwatch_url }}/runbooks/lost-peer?cluster={{ $labels.vault_cluster }}&node={{ $labels.vault_node | urlquery }}"

      - alert: VaultNonVoterStuck
        # Autopilot gives a new member its vote once it has been healthy for 10 s; the rest of the time is for copying a
        # large snapshot. A permanent non-voter has the value 0. If the missing vote leaves fewer than three voters,
        # VaultTooFewVoters pages. The second part: a firing alert does not resolve because raft cannot be read.
        expr: |
          max by (vault_cluster, vault_node, raft_node_id) (sealwatch_raft_peer_awaits_vote) == 1
          or
          max by (vault_cluster, vault_node, raft_node_id) (ALERTS{alertname="VaultNonVoterStuck", alertstate="firing"})
            and on (vault_cluster) sealwatch_cluster_expected_nodes
            unless on (vault_cluster) sealwatch_raft_margin
        for: 30m
        labels:
          severity: warning
          runbook: diagnose
        annotations:
          summary: >-
            {{ or $labels.vault_node $labels.raft_node_id }} has joined {{ $labels.vault_cluster }}, but gets no vote.
          description: >-
            It cannot stand in for a lost node. `vault operator raft autopilot state` shows whether it is healthy.
          runbook_url: "{{ $externalLabels.sealwatch_url }}/runbooks/diagnose?cluster={{ $labels.vault_cluster }}&alert=VaultNonVoterStuck"
