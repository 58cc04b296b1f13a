# A sealed node, as it reports in sys/seal-status: Vault's gauge vault_core_unsealed disappears after a seal, or repeats an old 0.
#
# In every file of this folder:
# - `max by (vault_cluster, ...)` makes one series of several sealwatch replicas, and keeps an alert alive while their pods change.
# - After `{{/* says */}}` and `{{/* helps */}}`, `npm run generate` writes the rest of the line: the text of the alert's problems
#   (docs/reference/problems.md). The line below it is shown when the diagnosis names none of them, as without the collector `problems`.
# - Such a rule reads the same facts as its problems, from metrics of their own, so that it also fires without that collector. Where
#   the diagnosis knows more, the rule yields to it.
# - severity: critical wakes somebody, warning is for working hours.
# - No page fires for more than an hour on stale data. A ticket then says what is still known: VaultNodeUnreachable
#   or VaultProblemUnconfirmed.
# - The links begin with Prometheus' external label `sealwatch_url`. `sealwatch alerts` and the chart write `externalUrl` in,
#   for a Prometheus without that label.
# - Evaluate them more often than every 5m: a rule that reads ALERTS must still find its last result.
# - The label `runbook` names the runbook that answers the alert; only these alerts are routed to sealwatch. One without it is about
#   sealwatch itself.
# - Without sealwatch these rules cannot fire. SealwatchDown reports that.
groups:
  - name: sealwatch-seal
    rules:
      - alert: VaultNodeSealed
        # The second part: a firing alert does not resolve because the node stopped answering, which would read as "repaired". One that was
        # unsealed as another cluster's does answer, and VaultForeignNode reports it. No key share unseals one that was removed: VaultNodeRemoved.
        # That part ends when the leader's list of members lacks the node, unless a member that matches no configured node could be it.
        # It also ends an hour after the node's last response: its seal status is stale by then, and VaultNodeUnreachable goes on.
        expr: |
          max by (vault_cluster, vault_node) (sealwatch_node_sealed{vault_node!="client-address"}) == 1
            unless on (vault_cluster, vault_node) sealwatch_problem{problem="removed-node"}
          or
          max by (vault_cluster, vault_node) (sealwatch_node_up) == 0
            and on (vault_cluster, vault_node) ALERTS{alertname="VaultNodeSealed", alertstate="firing"}
            and on (vault_cluster, vault_node) count_over_time(sealwatch_node_sealed[1h])
            unless on (vault_cluster, vault_node) sealwatch_node_failure_info{reason="wrong-cluster"}
            unless on (vault_cluster, vault_node) (
              sealwatch_node_up
                and on (vault_cluster) sealwatch_raft_peer_voter
                unless on (vault_cluster, vault_node) sealwatch_raft_peer_voter
                unless on (vault_cluster) sealwatch_raft_peer_voter{vault_node=""}
            )
        for: 1m
        labels:
          severity: critical
          runbook: sealed-node
        annotations:
          summary: >-
            {{/* says */}}{{ $all := printf "sealwatch_problem{vault_cluster=%q,vault_node=%q,problem=~'sealed-node'}" $labels.vault_cluster $labels.vault_node | query }}{{ with printf "sealwatch_operation_start_timestamp_seconds{vault_cluster=%[1]q,operation='upgrade'}" $labels.vault_cluster | query }}Upgrade in progress ({{ . | first | label "run" }}). {{ end }}{{ $seals := printf "sealwatch_operation_start_timestamp_seconds{vault_cluster=%[1]q,operation=~'seal|reopen',vault_node=''} or sealwatch_operation_start_timestamp_seconds{vault_cluster=%[1]q,operation=~'seal|reopen',vault_node=%[2]q}" $labels.vault_cluster $labels.vault_node | query }}{{ if $seals }}{{ $seal := first $seals }}{{ or $seal.Labels.vault_node $labels.vault_cluster }} was sealed on purpose{{ if eq $seal.Labels.operation "reopen" }}, and {{ $seal.Labels.run }} is reopening it.{{ else }} at {{ $seal.Value | humanizeTimestamp | reReplaceAll ":[0-9.]+ [+]0000" "" }} ({{ $seal.Labels.run }}). Do not unseal.{{ end }}{{ else if $all }}{{ $found := first $all }}{{ if eq $found.Labels.problem "sealed-node" }}{{ $found.Labels.vault_node }} of {{ $labels.vault_cluster }} is sealed: it serves no request and cannot take over.{{ end }}{{ else -}}
            {{ $labels.vault_node }} of {{ $labels.vault_cluster }} is sealed{{ end }}
          description: >-
            {{ $labels.vault_node }} runs but serves no requests: it is sealed.
            Seal: {{ with printf "sealwatch_node_seal_info{vault_cluster=%q,vault_node=%q}" $labels.vault_cluster $labels.vault_node | query }}{{ . | first | label "seal_type" }}{{ else }}unknown, it does not answer now{{ end }}.
            Key shares given: {{ with printf "sealwatch_node_seal_progress{vault_cluster=%q,vault_node=%q}" $labels.vault_cluster $labels.vault_node | query }}{{ . | first | value }}{{ else }}unknown{{ end }} of {{ with printf "sealwatch_node_seal_threshold{vault_cluster=%q,vault_node=%q}" $labels.vault_cluster $labels.vault_node | query }}{{ . | first | value }}{{ else }}unknown{{ end }}.
            Next: {{/* helps */}}{{ $all := printf "sealwatch_problem{vault_cluster=%q,vault_node=%q,problem=~'sealed-node'}" $labels.vault_cluster $labels.vault_node | query }}{{ range printf "max by (vault_node) (sealwatch_problem{vault_cluster=%q,problem='outdated-version'})" $labels.vault_cluster | query }}Install the newer version on {{ .Labels.vault_node }} before you start or unseal it. {{ end }}{{ range printf "max by (vault_node) (sealwatch_problem{vault_cluster=%q,problem='outdated-seal'})" $labels.vault_cluster | query }}Configure the new seal on {{ .Labels.vault_node }} before you start or unseal it. {{ end }}{{ if not $labels.vault_node }}{{ range printf "max by (vault_node) (sealwatch_operation_start_timestamp_seconds{vault_cluster=%[1]q,operation=~'seal|reopen',vault_node!=''})" $labels.vault_cluster | query }}Do not unseal {{ .Labels.vault_node }}: it was sealed on purpose. For the other nodes: {{ end }}{{ end }}{{ $seals := printf "sealwatch_operation_start_timestamp_seconds{vault_cluster=%[1]q,operation=~'seal|reopen',vault_node=''} or sealwatch_operation_start_timestamp_seconds{vault_cluster=%[1]q,operation=~'seal|reopen',vault_node=%[2]q}" $labels.vault_cluster $labels.vault_node | query }}{{ if $seals }}{{ $seal := first $seals }}{{ if eq $seal.Labels.operation "reopen" }}Unseal only when {{ $seal.Labels.run }} asks for it.{{ else }}Do not unseal. Do not start or restart a node with auto-unseal. When the incident is over, lift the seal with reopen-after-seal.{{ end }}{{ else if $all }}{{ $found := first $all }}{{ if eq $found.Labels.problem "sealed-node" }}{{ if printf `sealwatch_problem_advice_withheld{vault_cluster=%q,vault_node=%q,problem='sealed-node'}` $found.Labels.vault_cluster $found.Labels.vault_node | query }}Start the runbook before you restart anything. The usual next step is not safe now: `sealwatch status` says why.{{ else }}Start the runbook before you restart anything. Unseal it. With key shares, their holders enter them at {{ $found.Labels.vault_node }}. With auto-unseal the cause is usually the KMS, unless its seal is being migrated.{{ end }}{{ end }}{{ else -}}
            open the runbook before you restart anything. With auto-unseal the cause is usually the KMS, and a restart then seals a working node too; with shamir, holders of key shares are needed.{{ end }}
          runbook_url: "{{ $externalLabels.sealwatch_url }}/runbooks/sealed-node?cluster={{ $labels.vault_cluster | urlquery }}&node={{ $labels.vault_node | urlquery }}"
