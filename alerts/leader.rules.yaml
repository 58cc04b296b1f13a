# A cluster without a steady leader. See seal.rules.yaml for what all files here have in common.
#
# The first two rules are cases of VaultNoActiveNode, and Alertmanager sends them instead. They share its group and
# wait no longer, so that they never fire after it.
groups:
  - name: sealwatch-leader
    # Whatever the global evaluation_interval is: a sealed cluster must page within 45 s.
    interval: 5s
    rules:
      - alert: VaultClusterUnreachable
        # max: one replica that gets an answer proves that the cluster is there.
        # A node that runs and refuses sealwatch, is another cluster's or hangs as the leader has an alert that says so.
        expr: |
          max by (vault_cluster) (sealwatch_cluster_reachable_nodes) == 0
            unless on (vault_cluster) sealwatch_node_failure_info{reason=~"rate-limited|wrong-cluster"}
            unless on (vault_cluster) sealwatch_problem{problem=~"certificate-(ended|not-begun|other-name|unknown-authority)"}
            unless on (vault_cluster) sealwatch_problem{problem=~"client-certificate-refused|hanging-(leader|takeover)|storage-down"}
        for: 1m
        labels:
          severity: critical
          runbook: no-leader
        annotations:
          summary: No node of {{ $labels.vault_cluster }} answers sealwatch.
          description: The cluster is down, or sealwatch's network path to it is.
          runbook_url: "{{ $externalLabels.sealwatch_url }}/runbooks/no-leader?cluster={{ $labels.vault_cluster }}"

      - alert: VaultClusterSealed
        # The diagnosis knows the voters, and whether unsealing is enough. Without it, the second part counts nodes:
        # with half of them sealed, the others have no quorum.
        expr: |
          (
            max by (vault_cluster) (sealwatch_problem{problem=~"majority-sealed|waiting-pods"})
            or
            2 * sum by (vault_cluster) (max by (vault_cluster, vault_node) (sealwatch_node_sealed{vault_node!="client-address"}))
              >= max by (vault_cluster) (sealwatch_cluster_expected_nodes > 0)
              unless on (vault_cluster) sealwatch_problem_judged{problem="majority-sealed"} == 1
          )
            unless on (vault_cluster) sealwatch_cluster_active_nodes >= 1
        # Keep it above the scrape interval: one scrape may fall into a restart with auto-unseal.
        for: 20s
        labels:
          severity: critical
          runbook: no-leader
        annotations:
          summary: "Too many nodes of {{ $labels.vault_cluster }} are sealed: there is no leader, and all requests fail."
          description: The cluster may have been sealed on purpose. `sealwatch status` says whether to unseal it.
          runbook_url: "{{ $externalLabels.sealwatch_url }}/runbooks/no-leader?cluster={{ $labels.vault_cluster }}"

      - alert: VaultNoActiveNode
        # Not `active_nodes == 0`: the expected nodes come from sealwatch's configuration and are always there, so this also fires when
        # the count of active nodes is missing. Each cluster is compared with itself alone.
        # The last part: the diagnosis has run, and finds a leader. Then standbys follow one that only sealwatch cannot reach.
        expr: |
          max by (vault_cluster) (sealwatch_cluster_expected_nodes)
            unless on (vault_cluster) max by (vault_cluster) (sealwatch_cluster_active_nodes) >= 1
            unless on (vault_cluster) (
              sealwatch_problem_judged{problem="no-leader"} == 1
                unless on (vault_cluster) sealwatch_problem{problem=~"address-down|empty-cluster|failing-takeovers|hanging-leader|hanging-takeover|majority-lost"}
                unless on (vault_cluster) sealwatch_problem{problem=~"majority-sealed|no-leader|several-clusters|storage-down|unseen-leader|voteless-nodes|waiting-pods"}
            )
        for: 1m
        labels:
          severity: critical
          runbook: no-leader
        annotations:
          summary: sealwatch finds no active node in {{ $labels.vault_cluster }}.
          description: Without an active node, all requests fail. `sealwatch status` shows the cause and the next step.
          runbook_url: "{{ $externalLabels.sealwatch_url }}/runbooks/no-leader?cluster={{ $labels.vault_cluster }}"

      - record: cluster:sealwatch_threshold:last
        labels: { name: leaderChanges }
        expr: |
          max by (vault_cluster) (sealwatch_threshold{name="leaderChanges"})
          or max by (vault_cluster) (last_over_time(sealwatch_threshold{name="leaderChanges"}[1h]))
          or 5 * group by (vault_cluster) (last_over_time(sealwatch_cluster_leader_changes_total[20m]))

      - alert: VaultLeaderFlapping
        # More than five in an hour is often published, and a rolling upgrade of five nodes makes five at most.
        # round: increase() extrapolates, and would make 5.04 of five. The second part resolves the alert once the leader
        # stays. A ticket: each change costs seconds, and a cluster that stays without a leader is VaultNoActiveNode.
        expr: |
          round(max by (vault_cluster) (increase(sealwatch_cluster_leader_changes_total[1h])))
            > on (vault_cluster) cluster:sealwatch_threshold:last{name="leaderChanges"}
            and on (vault_cluster) increase(sealwatch_cluster_leader_changes_total[20m]) > 0
        for: 1m
        labels:
          severity: warning
          runbook: no-leader
        annotations:
          summary: The leader of {{ $labels.vault_cluster }} has changed {{ $value }} times within an hour.
          description: Requests fail for some seconds at each change.
          runbook_url: "{{ $externalLabels.sealwatch_url }}/runbooks/no-leader?cluster={{ $labels.vault_cluster }}"
