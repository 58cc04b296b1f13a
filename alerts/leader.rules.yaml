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
          summary: >-
            {{/* says */}}{{ $all := printf "sealwatch_problem{vault_cluster=%q,problem=~'majority-lost|unseen-leader'}" $labels.vault_cluster | query }}{{ with printf "sealwatch_operation_start_timestamp_seconds{vault_cluster=%[1]q,operation='upgrade'}" $labels.vault_cluster | query }}Upgrade in progress ({{ . | first | label "run" }}). {{ end }}{{ $seals := printf "sealwatch_operation_start_timestamp_seconds{vault_cluster=%[1]q,operation=~'seal|reopen',vault_node=''} or sealwatch_operation_start_timestamp_seconds{vault_cluster=%[1]q,operation=~'seal|reopen',vault_node=%[2]q}" $labels.vault_cluster $labels.vault_node | query }}{{ if $seals }}{{ $seal := first $seals }}{{ or $seal.Labels.vault_node $labels.vault_cluster }} was sealed on purpose{{ if eq $seal.Labels.operation "reopen" }}, and {{ $seal.Labels.run }} is reopening it.{{ else }} at {{ $seal.Value | humanizeTimestamp | reReplaceAll ":[0-9.]+ [+]0000" "" }} ({{ $seal.Labels.run }}). Do not unseal.{{ end }}{{ else if $all }}{{ $found := first $all }}{{ if eq $found.Labels.problem "majority-lost" }}Too few nodes of {{ $labels.vault_cluster }} are available: there is no leader, and all requests fail.{{ end }}{{ if eq $found.Labels.problem "unseen-leader" }}It is not known whether {{ $labels.vault_cluster }} has a leader: too few of its nodes answer sealwatch.{{ end }}{{ else -}}
            No node of {{ $labels.vault_cluster }} answers sealwatch.{{ end }}
          description: >-
            No node of {{ $labels.vault_cluster }} answers sealwatch.
            {{- range printf "max by (vault_node, reason) (sealwatch_node_failure_info{vault_cluster=%q})"
            $labels.vault_cluster | query | sortByLabel "vault_node" }}
            {{ .Labels.vault_node }}: {{ .Labels.reason }}.{{ end }}
            Next: {{/* helps */}}{{ $all := printf "sealwatch_problem{vault_cluster=%q,problem=~'majority-lost|unseen-leader'}" $labels.vault_cluster | query }}{{ range printf "max by (vault_node) (sealwatch_problem{vault_cluster=%q,problem='outdated-version'})" $labels.vault_cluster | query }}Install the newer version on {{ .Labels.vault_node }} before you start or unseal it. {{ end }}{{ range printf "max by (vault_node) (sealwatch_problem{vault_cluster=%q,problem='outdated-seal'})" $labels.vault_cluster | query }}Configure the new seal on {{ .Labels.vault_node }} before you start or unseal it. {{ end }}{{ if not $labels.vault_node }}{{ range printf "max by (vault_node) (sealwatch_operation_start_timestamp_seconds{vault_cluster=%[1]q,operation=~'seal|reopen',vault_node!=''})" $labels.vault_cluster | query }}Do not unseal {{ .Labels.vault_node }}: it was sealed on purpose. For the other nodes: {{ end }}{{ end }}{{ $seals := printf "sealwatch_operation_start_timestamp_seconds{vault_cluster=%[1]q,operation=~'seal|reopen',vault_node=''} or sealwatch_operation_start_timestamp_seconds{vault_cluster=%[1]q,operation=~'seal|reopen',vault_node=%[2]q}" $labels.vault_cluster $labels.vault_node | query }}{{ if $seals }}{{ $seal := first $seals }}{{ if eq $seal.Labels.operation "reopen" }}Unseal only when {{ $seal.Labels.run }} asks for it.{{ else }}Do not unseal. Do not start or restart a node with auto-unseal. When the incident is over, lift the seal with reopen-after-seal.{{ end }}{{ else if $all }}{{ $found := first $all }}{{ if eq $found.Labels.problem "majority-lost" }}{{ if printf `sealwatch_problem_advice_withheld{vault_cluster=%q,vault_node=%q,problem='majority-lost'}` $found.Labels.vault_cluster $found.Labels.vault_node | query }}Do not restart an unsealed node. Only when their machines or disks are gone for good, start the runbook, which recovers from the remaining nodes. The usual next step is not safe now: `sealwatch status` says why.{{ else }}Start the stopped nodes with their data, and unseal them. Do not restart an unsealed node. Only when their machines or disks are gone for good, start the runbook, which recovers from the remaining nodes.{{ end }}{{ end }}{{ if eq $found.Labels.problem "unseen-leader" }}{{ if printf `sealwatch_problem_advice_withheld{vault_cluster=%q,vault_node=%q,problem='unseen-leader'}` $found.Labels.vault_cluster $found.Labels.vault_node | query }}Ask each node from another machine: `vault status -address=…`. If one says that it is active, fix the network between sealwatch and the nodes. The usual next step is not safe now: `sealwatch status` says why.{{ else }}Ask each node from another machine: `vault status -address=…`. If one says that it is active, fix the network between sealwatch and the nodes. If none answers there either, bring back the nodes with the data that they have.{{ end }}{{ end }}{{ else -}}
            run `vault status` from another machine. If it gets an answer, fix the network between sealwatch and the
            nodes. If not, bring back the nodes with the data that they have, except any that were removed.{{ end }}
          runbook_url: "{{ $externalLabels.sealwatch_url }}/runbooks/no-leader?cluster={{ $labels.vault_cluster | urlquery }}"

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
          summary: >-
            {{/* says */}}{{ $all := printf "sealwatch_problem{vault_cluster=%q,vault_node=%q,problem=~'majority-sealed'}" $labels.vault_cluster $labels.vault_node | query }}{{ with printf "sealwatch_operation_start_timestamp_seconds{vault_cluster=%[1]q,operation='upgrade'}" $labels.vault_cluster | query }}Upgrade in progress ({{ . | first | label "run" }}). {{ end }}{{ $seals := printf "sealwatch_operation_start_timestamp_seconds{vault_cluster=%[1]q,operation=~'seal|reopen',vault_node=''} or sealwatch_operation_start_timestamp_seconds{vault_cluster=%[1]q,operation=~'seal|reopen',vault_node=%[2]q}" $labels.vault_cluster $labels.vault_node | query }}{{ if $seals }}{{ $seal := first $seals }}{{ or $seal.Labels.vault_node $labels.vault_cluster }} was sealed on purpose{{ if eq $seal.Labels.operation "reopen" }}, and {{ $seal.Labels.run }} is reopening it.{{ else }} at {{ $seal.Value | humanizeTimestamp | reReplaceAll ":[0-9.]+ [+]0000" "" }} ({{ $seal.Labels.run }}). Do not unseal.{{ end }}{{ else if $all }}{{ $found := first $all }}{{ if eq $found.Labels.problem "majority-sealed" }}Too many nodes of {{ $labels.vault_cluster }} are sealed: there is no leader, and all requests fail.{{ end }}{{ else -}}
            Too many nodes of {{ $labels.vault_cluster }} are sealed to elect a leader.{{ end }}
          description: >-
            Sealed:
            {{- range $index, $node := printf "max by (vault_node) (sealwatch_node_sealed{vault_cluster=%q}) == 1"
            $labels.vault_cluster | query | sortByLabel "vault_node" }}{{ if $index }},{{ end }}
            {{ $node.Labels.vault_node }}{{ else }} unknown{{ end }}.
            Next: {{/* helps */}}{{ $all := printf "sealwatch_problem{vault_cluster=%q,vault_node=%q,problem=~'majority-sealed'}" $labels.vault_cluster $labels.vault_node | query }}{{ range printf "max by (vault_node) (sealwatch_problem{vault_cluster=%q,problem='outdated-version'})" $labels.vault_cluster | query }}Install the newer version on {{ .Labels.vault_node }} before you start or unseal it. {{ end }}{{ range printf "max by (vault_node) (sealwatch_problem{vault_cluster=%q,problem='outdated-seal'})" $labels.vault_cluster | query }}Configure the new seal on {{ .Labels.vault_node }} before you start or unseal it. {{ end }}{{ if not $labels.vault_node }}{{ range printf "max by (vault_node) (sealwatch_operation_start_timestamp_seconds{vault_cluster=%[1]q,operation=~'seal|reopen',vault_node!=''})" $labels.vault_cluster | query }}Do not unseal {{ .Labels.vault_node }}: it was sealed on purpose. For the other nodes: {{ end }}{{ end }}{{ $seals := printf "sealwatch_operation_start_timestamp_seconds{vault_cluster=%[1]q,operation=~'seal|reopen',vault_node=''} or sealwatch_operation_start_timestamp_seconds{vault_cluster=%[1]q,operation=~'seal|reopen',vault_node=%[2]q}" $labels.vault_cluster $labels.vault_node | query }}{{ if $seals }}{{ $seal := first $seals }}{{ if eq $seal.Labels.operation "reopen" }}Unseal only when {{ $seal.Labels.run }} asks for it.{{ else }}Do not unseal. Do not start or restart a node with auto-unseal. When the incident is over, lift the seal with reopen-after-seal.{{ end }}{{ else if $all }}{{ $found := first $all }}{{ if eq $found.Labels.problem "majority-sealed" }}{{ if printf `sealwatch_problem_advice_withheld{vault_cluster=%q,vault_node=%q,problem='majority-sealed'}` $found.Labels.vault_cluster $found.Labels.vault_node | query }}Do not restart an unsealed node. The usual next step is not safe now: `sealwatch status` says why.{{ else }}Unseal them. With key shares, the holders enter them at each sealed node. With auto-unseal, check the KMS first. Do not restart an unsealed node.{{ end }} No removal from raft now: the sealed nodes have their data. No `peers.json` now: the sealed nodes have their data.{{ end }}{{ else -}}
            open the runbook, which says how many must be unsealed. Do not restart unsealed nodes.{{ end }}
          runbook_url: "{{ $externalLabels.sealwatch_url }}/runbooks/no-leader?cluster={{ $labels.vault_cluster | urlquery }}"

      - alert: VaultNoActiveNode
        # Not `active_nodes == 0`: the expected nodes come from sealwatch's configuration and are always there, so this also fires when
        # the count of active nodes is missing. Each cluster is compared with itself alone.
        # The last part: the diagnosis has run, and finds a leader. Then standbys follow one that only sealwatch cannot reach.
        expr: |
          max by (vault_cluster) (sealwatch_cluster_expected_nodes)
            unless on (vault_cluster) max by (vault_cluster) (sealwatch_cluster_active_nodes) >= 1
            unless on (vault_cluster) (
              sealwatch_problem_judged{problem="no-leader"} == 1
                unless on (vault_cluster) sealwatch_problem{problem=~"empty-cluster|failing-takeovers|hanging-leader|hanging-takeover|majority-lost|majority-sealed|no-leader|several-clusters|storage-down|unseen-leader|voteless-nodes|waiting-pods"}
            )
        for: 1m
        labels:
          severity: critical
          runbook: no-leader
        annotations:
          summary: >-
            {{/* says */}}{{ $all := printf "sealwatch_problem{vault_cluster=%q,problem=~'empty-cluster|majority-lost|majority-sealed|no-leader|unseen-leader|voteless-nodes|waiting-pods'}" $labels.vault_cluster | query }}{{ with printf "sealwatch_operation_start_timestamp_seconds{vault_cluster=%[1]q,operation='upgrade'}" $labels.vault_cluster | query }}Upgrade in progress ({{ . | first | label "run" }}). {{ end }}{{ $seals := printf "sealwatch_operation_start_timestamp_seconds{vault_cluster=%[1]q,operation=~'seal|reopen',vault_node=''} or sealwatch_operation_start_timestamp_seconds{vault_cluster=%[1]q,operation=~'seal|reopen',vault_node=%[2]q}" $labels.vault_cluster $labels.vault_node | query }}{{ if $seals }}{{ $seal := first $seals }}{{ or $seal.Labels.vault_node $labels.vault_cluster }} was sealed on purpose{{ if eq $seal.Labels.operation "reopen" }}, and {{ $seal.Labels.run }} is reopening it.{{ else }} at {{ $seal.Value | humanizeTimestamp | reReplaceAll ":[0-9.]+ [+]0000" "" }} ({{ $seal.Labels.run }}). Do not unseal.{{ end }}{{ else if $all }}{{ $found := first $all }}{{ if eq $found.Labels.problem "empty-cluster" }}No node of {{ $labels.vault_cluster }} has any data.{{ end }}{{ if eq $found.Labels.problem "majority-lost" }}Too few nodes of {{ $labels.vault_cluster }} are available: there is no leader, and all requests fail.{{ end }}{{ if eq $found.Labels.problem "majority-sealed" }}Too many nodes of {{ $labels.vault_cluster }} are sealed: there is no leader, and all requests fail.{{ end }}{{ if eq $found.Labels.problem "no-leader" }}{{ $labels.vault_cluster }} has no leader: all requests fail.{{ end }}{{ if eq $found.Labels.problem "unseen-leader" }}It is not known whether {{ $labels.vault_cluster }} has a leader: too few of its nodes answer sealwatch.{{ end }}{{ if eq $found.Labels.problem "voteless-nodes" }}The unsealed nodes of {{ $labels.vault_cluster }} are non-voters and cannot elect a leader: all requests fail.{{ end }}{{ if eq $found.Labels.problem "waiting-pods" }}A pod of {{ $labels.vault_cluster }} is sealed, and the pods after it are missing.{{ end }}{{ else -}}
            {{ $labels.vault_cluster }} has no active node{{ end }}
          description: >-
            None of the {{ $value }} nodes of {{ $labels.vault_cluster }} reports that it is active.
            Answering: {{ with printf "sealwatch_cluster_reachable_nodes{vault_cluster=%q}" $labels.vault_cluster | query }}{{ . | first | value }}{{ else }}unknown{{ end }}.
            Unsealed: {{ with printf "sealwatch_cluster_unsealed_nodes{vault_cluster=%q}" $labels.vault_cluster | query }}{{ . | first | value }}{{ else }}unknown{{ end }}.
            Next: {{/* helps */}}{{ $all := printf "sealwatch_problem{vault_cluster=%q,problem=~'empty-cluster|majority-lost|majority-sealed|no-leader|unseen-leader|voteless-nodes|waiting-pods'}" $labels.vault_cluster | query }}{{ range printf "max by (vault_node) (sealwatch_problem{vault_cluster=%q,problem='outdated-version'})" $labels.vault_cluster | query }}Install the newer version on {{ .Labels.vault_node }} before you start or unseal it. {{ end }}{{ range printf "max by (vault_node) (sealwatch_problem{vault_cluster=%q,problem='outdated-seal'})" $labels.vault_cluster | query }}Configure the new seal on {{ .Labels.vault_node }} before you start or unseal it. {{ end }}{{ if not $labels.vault_node }}{{ range printf "max by (vault_node) (sealwatch_operation_start_timestamp_seconds{vault_cluster=%[1]q,operation=~'seal|reopen',vault_node!=''})" $labels.vault_cluster | query }}Do not unseal {{ .Labels.vault_node }}: it was sealed on purpose. For the other nodes: {{ end }}{{ end }}{{ $seals := printf "sealwatch_operation_start_timestamp_seconds{vault_cluster=%[1]q,operation=~'seal|reopen',vault_node=''} or sealwatch_operation_start_timestamp_seconds{vault_cluster=%[1]q,operation=~'seal|reopen',vault_node=%[2]q}" $labels.vault_cluster $labels.vault_node | query }}{{ if $seals }}{{ $seal := first $seals }}{{ if eq $seal.Labels.operation "reopen" }}Unseal only when {{ $seal.Labels.run }} asks for it.{{ else }}Do not unseal. Do not start or restart a node with auto-unseal. When the incident is over, lift the seal with reopen-after-seal.{{ end }}{{ else if $all }}{{ $found := first $all }}{{ if eq $found.Labels.problem "empty-cluster" }}Do not initialise any node if {{ $labels.vault_cluster }} was in use: the nodes started without their volumes, or a backup must be restored. If {{ $labels.vault_cluster }} is new, initialise one node, and let the others join it. No unsealing now: there is nothing to unseal. No `peers.json` now: no node has data to recover from.{{ end }}{{ if eq $found.Labels.problem "majority-lost" }}{{ if printf `sealwatch_problem_advice_withheld{vault_cluster=%q,vault_node=%q,problem='majority-lost'}` $found.Labels.vault_cluster $found.Labels.vault_node | query }}Do not restart an unsealed node. Only when their machines or disks are gone for good, start the runbook, which recovers from the remaining nodes. The usual next step is not safe now: `sealwatch status` says why.{{ else }}Start the stopped nodes with their data, and unseal them. Do not restart an unsealed node. Only when their machines or disks are gone for good, start the runbook, which recovers from the remaining nodes.{{ end }}{{ end }}{{ if eq $found.Labels.problem "majority-sealed" }}{{ if printf `sealwatch_problem_advice_withheld{vault_cluster=%q,vault_node=%q,problem='majority-sealed'}` $found.Labels.vault_cluster $found.Labels.vault_node | query }}Do not restart an unsealed node. The usual next step is not safe now: `sealwatch status` says why.{{ else }}Unseal them. With key shares, the holders enter them at each sealed node. With auto-unseal, check the KMS first. Do not restart an unsealed node.{{ end }} No removal from raft now: the sealed nodes have their data. No `peers.json` now: the sealed nodes have their data.{{ end }}{{ if eq $found.Labels.problem "no-leader" }}Start the runbook: it checks for sealed nodes, lost quorum and a node that is still taking over. Do not restart an unsealed node.{{ end }}{{ if eq $found.Labels.problem "unseen-leader" }}{{ if printf `sealwatch_problem_advice_withheld{vault_cluster=%q,vault_node=%q,problem='unseen-leader'}` $found.Labels.vault_cluster $found.Labels.vault_node | query }}Ask each node from another machine: `vault status -address=…`. If one says that it is active, fix the network between sealwatch and the nodes. The usual next step is not safe now: `sealwatch status` says why.{{ else }}Ask each node from another machine: `vault status -address=…`. If one says that it is active, fix the network between sealwatch and the nodes. If none answers there either, bring back the nodes with the data that they have.{{ end }}{{ end }}{{ if eq $found.Labels.problem "voteless-nodes" }}{{ if printf `sealwatch_problem_advice_withheld{vault_cluster=%q,vault_node=%q,problem='voteless-nodes'}` $found.Labels.vault_cluster $found.Labels.vault_node | query }}The usual next step is not safe now: `sealwatch status` says why.{{ else }}Start and unseal the nodes that have a vote, with the data that they have.{{ end }}{{ end }}{{ if eq $found.Labels.problem "waiting-pods" }}{{ if printf `sealwatch_problem_advice_withheld{vault_cluster=%q,vault_node=%q,problem='waiting-pods'}` $found.Labels.vault_cluster $found.Labels.vault_node | query }}The usual next step is not safe now: `sealwatch status` says why.{{ else }}Unseal it. With `OrderedReady`, Kubernetes starts the next pod only then. Unseal each pod as it appears.{{ end }} No removal from raft now: the missing pods may only be waiting for the sealed one. No `peers.json` now: the missing pods may only be waiting for the sealed one.{{ end }}{{ else -}}
            open the runbook, which finds the cause. Do not restart unsealed nodes.{{ end }}
          runbook_url: "{{ $externalLabels.sealwatch_url }}/runbooks/no-leader?cluster={{ $labels.vault_cluster | urlquery }}"

      - alert: VaultLeaderFlapping
        # More than five in an hour is often published, and a rolling upgrade of five nodes makes five at most.
        # round: increase() extrapolates, and would make 5.04 of five. The second part resolves the alert once the leader
        # stays. A ticket: each change costs seconds, and a cluster that stays without a leader is VaultNoActiveNode.
        expr: |
          round(max by (vault_cluster) (increase(sealwatch_cluster_leader_changes_total[1h])))
            > 5 # threshold leaderChanges: Changes of the leader within an hour.
            and on (vault_cluster) increase(sealwatch_cluster_leader_changes_total[20m]) > 0
        for: 1m
        labels:
          severity: warning
          runbook: no-leader
        annotations:
          summary: The leader of {{ $labels.vault_cluster }} keeps changing, and requests fail at each change.
          description: >-
            sealwatch saw {{ $value }} changes within the last hour.
            Next: if no restarts or step-downs explain them, open the runbook, which compares the nodes' clocks, cluster
            ports, disks and processors. Do not restart unsealed nodes.
          runbook_url: "{{ $externalLabels.sealwatch_url }}/runbooks/no-leader?cluster={{ $labels.vault_cluster | urlquery }}"
