# One more lost voter stops the cluster. See seal.rules.yaml for what all files here have in common.
groups:
  - name: sealwatch-quorum
    rules:
      - alert: VaultQuorumAtRisk
        # The first part is one alert for each lost voter, so that the runbook knows which; the second part, without a node, is for a
        # failure tolerance that no unhealthy voter explains. Both hold while:
        # - failure tolerance <= 0: no voter may be lost any more.
        # - expected failure tolerance > 0: three voters or more. One or two never tolerate a failure, and that is not an incident.
        # - unless autopilot calls every server healthy: then it is sealwatch alone that cannot reach a node. Autopilot notices a
        #   really dead one within seconds.
        # - unless the diagnosis has run and finds no voter missing: one that only lags under many writes is not lost.
        # The third part is a voter that gets no data while autopilot calls it healthy.
        # The last part: a firing alert does not resolve because raft cannot be read, while the cluster is up and the node is still unreachable.
        # After an hour of that it leaves the node to VaultNodeUnreachable, because the node may have been replaced since.
        # sealwatch reads all this from the active node at every scrape, so an earlier leader's old numbers play no part.
        expr: |
          (
            max by (vault_cluster, vault_node, raft_node_id) (sealwatch_raft_peer_healthy) == 0
              and max by (vault_cluster, vault_node, raft_node_id) (sealwatch_raft_peer_voter) == 1
            or on (vault_cluster)
            max by (vault_cluster) (sealwatch_raft_margin)
          )
            and on (vault_cluster) max by (vault_cluster) (sealwatch_raft_margin) <= 0
            and on (vault_cluster) max by (vault_cluster) (sealwatch_raft_expected_margin) > 0
            unless on (vault_cluster) max by (vault_cluster) (sealwatch_raft_autopilot_healthy) == 1
            unless on (vault_cluster, vault_node) sealwatch_maintenance_end_timestamp_seconds
            unless on (vault_cluster) (
              sealwatch_problem_judged{problem="quorum-at-risk"} == 1
                unless on (vault_cluster) sealwatch_problem{problem=~"foreign-node|leader-writes-nothing|missing-key|quorum-at-risk|sealed-node|two-leaders"}
            )
          or on (vault_cluster)
          max by (vault_cluster, vault_node, raft_node_id) (sealwatch_raft_peer_voter)
            and on (vault_cluster, vault_node) sealwatch_problem{problem="quorum-at-risk", vault_node!="", maintenance=""}
          or
          max by (vault_cluster, vault_node, raft_node_id) (ALERTS{alertname="VaultQuorumAtRisk", alertstate="firing"})
            and on (vault_cluster, vault_node) max by (vault_cluster, vault_node) (sealwatch_node_up) == 0
            and on (vault_cluster) sealwatch_cluster_active_nodes >= 1
            and on (vault_cluster) count_over_time(sealwatch_raft_margin[1h])
            unless on (vault_cluster) sealwatch_raft_margin
        for: 2m
        labels:
          severity: critical
          # lost-peer takes configured nodes only.
          runbook: "{{ if $labels.vault_node }}lost-peer{{ else }}diagnose{{ end }}"
        annotations:
          summary: "{{ $labels.vault_cluster }} is up, but one more failure takes it down."
          description: >-
            {{ or $labels.vault_node $labels.raft_node_id "A voter" }} is lost or unhealthy.
          runbook_url: >-
            {{ $externalLabels.sealwatch_url }}/runbooks/{{ if $labels.vault_node }}lost-peer{{ else }}diagnose{{ end }}?cluster={{ $labels.vault_cluster }}{{ with
            $labels.vault_node }}&node={{ . | urlquery }}{{ end }}
