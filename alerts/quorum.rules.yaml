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
            unless on (vault_cluster) (
              sealwatch_problem_judged{problem="quorum-at-risk"} == 1
                unless on (vault_cluster) sealwatch_problem{problem=~"foreign-node|leader-writes-nothing|missing-key|quorum-at-risk|sealed-node|two-leaders"}
            )
          or on (vault_cluster)
          max by (vault_cluster, vault_node, raft_node_id) (sealwatch_raft_peer_voter)
            and on (vault_cluster, vault_node) sealwatch_problem{problem="quorum-at-risk", vault_node!=""}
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
          summary: >-
            {{/* says */}}{{ $all := printf "sealwatch_problem{vault_cluster=%q,vault_node=%q,problem=~'quorum-at-risk'}" $labels.vault_cluster $labels.vault_node | query }}{{ with printf "sealwatch_operation_start_timestamp_seconds{vault_cluster=%[1]q,operation='upgrade'}" $labels.vault_cluster | query }}Upgrade in progress ({{ . | first | label "run" }}). {{ end }}{{ $seals := printf "sealwatch_operation_start_timestamp_seconds{vault_cluster=%[1]q,operation=~'seal|reopen',vault_node=''} or sealwatch_operation_start_timestamp_seconds{vault_cluster=%[1]q,operation=~'seal|reopen',vault_node=%[2]q}" $labels.vault_cluster $labels.vault_node | query }}{{ if $seals }}{{ $seal := first $seals }}{{ or $seal.Labels.vault_node $labels.vault_cluster }} was sealed on purpose{{ if eq $seal.Labels.operation "reopen" }}, and {{ $seal.Labels.run }} is reopening it.{{ else }} at {{ $seal.Value | humanizeTimestamp | reReplaceAll ":[0-9.]+ [+]0000" "" }} ({{ $seal.Labels.run }}). Do not unseal.{{ end }}{{ else if $all }}{{ $found := first $all }}{{ if eq $found.Labels.problem "quorum-at-risk" }}{{ $labels.vault_cluster }} is up, but one more failure takes it down.{{ end }}{{ else -}}
            {{ $labels.vault_cluster }} stops if it loses one more voter{{ end }}
          description: >-
            {{ if $labels.raft_node_id }}Voter {{ $labels.raft_node_id }}{{ if $labels.vault_node }} ({{ $labels.vault_node }}){{ end }} is lost or unhealthy.{{ else }}sealwatch cannot say which voter is lost.{{ end }}
            Healthy voters: {{ with printf "sealwatch_raft_healthy_voters{vault_cluster=%q}" $labels.vault_cluster | query }}{{ . | first | value }}{{ else }}unknown{{ end }} of {{ with printf "sealwatch_raft_voters{vault_cluster=%q}" $labels.vault_cluster | query }}{{ . | first | value }}{{ else }}unknown{{ end }}; quorum: {{ with printf "sealwatch_raft_quorum{vault_cluster=%q}" $labels.vault_cluster | query }}{{ . | first | value }}{{ else }}unknown{{ end }}.
            {{ $labels.vault_cluster }} is up, but its failure tolerance is 0.
            Next: {{/* helps */}}{{ $all := printf "sealwatch_problem{vault_cluster=%q,vault_node=%q,problem=~'quorum-at-risk'}" $labels.vault_cluster $labels.vault_node | query }}{{ range printf "max by (vault_node) (sealwatch_problem{vault_cluster=%q,problem='outdated-version'})" $labels.vault_cluster | query }}Install the newer version on {{ .Labels.vault_node }} before you start or unseal it. {{ end }}{{ range printf "max by (vault_node) (sealwatch_problem{vault_cluster=%q,problem='outdated-seal'})" $labels.vault_cluster | query }}Configure the new seal on {{ .Labels.vault_node }} before you start or unseal it. {{ end }}{{ if not $labels.vault_node }}{{ range printf "max by (vault_node) (sealwatch_operation_start_timestamp_seconds{vault_cluster=%[1]q,operation=~'seal|reopen',vault_node!=''})" $labels.vault_cluster | query }}Do not unseal {{ .Labels.vault_node }}: it was sealed on purpose. For the other nodes: {{ end }}{{ end }}{{ $seals := printf "sealwatch_operation_start_timestamp_seconds{vault_cluster=%[1]q,operation=~'seal|reopen',vault_node=''} or sealwatch_operation_start_timestamp_seconds{vault_cluster=%[1]q,operation=~'seal|reopen',vault_node=%[2]q}" $labels.vault_cluster $labels.vault_node | query }}{{ if $seals }}{{ $seal := first $seals }}{{ if eq $seal.Labels.operation "reopen" }}Unseal only when {{ $seal.Labels.run }} asks for it.{{ else }}Do not unseal. Do not start or restart a node with auto-unseal. When the incident is over, lift the seal with reopen-after-seal.{{ end }}{{ else if $all }}{{ $found := first $all }}{{ if eq $found.Labels.problem "quorum-at-risk" }}{{ if printf `sealwatch_problem_advice_withheld{vault_cluster=%q,vault_node=%q,problem='quorum-at-risk'}` $found.Labels.vault_cluster $found.Labels.vault_node | query }}Stop every planned restart and upgrade of it. The usual next step is not safe now: `sealwatch status` says why.{{ else }}Stop every planned restart and upgrade of it. Bring back the node that is unavailable, with its data. Remove it from raft only when its machine is gone for good.{{ end }} No restart now: {{ $labels.vault_cluster }} would lose quorum.{{ end }}{{ else -}}
            stop every planned restart and upgrade of it, then bring the same node back with its data; remove it from raft only when its machine is gone for good.{{ end }}
          runbook_url: "{{ $externalLabels.sealwatch_url }}/runbooks/{{ if $labels.vault_node }}lost-peer{{ else }}diagnose{{ end }}?cluster={{ $labels.vault_cluster | urlquery }}{{ with $labels.vault_node }}&node={{ . | urlquery }}{{ end }}"
