# A node that does not answer, seen without a token. See seal.rules.yaml for what all files here have in common.
groups:
  - name: sealwatch-node
    rules:
      - alert: VaultNodeUnreachable
        # Needs no token, so it is what remains when sealwatch may not read raft and VaultQuorumAtRisk cannot fire. A warning: while a
        # majority is left the others serve, and when none is left VaultNoActiveNode is critical. A node that runs and refuses sealwatch, or is
        # another cluster's, has an alert that says so.
        expr: |
          max by (vault_cluster, vault_node) (sealwatch_node_up) == 0
            unless on (vault_cluster, vault_node) sealwatch_problem{problem=~"certificate-ended|certificate-not-begun|certificate-other-name|certificate-unknown-authority|client-certificate-refused|foreign-node"}
        for: 5m
        labels:
          severity: warning
          runbook: lost-peer
        annotations:
          summary: >-
            {{/* says */}}{{ with printf "sealwatch_problem{vault_cluster=%q,vault_node=%q,problem=~'refusing-node|silent-node|stopped-node|unasked-node|unreached-node'}" $labels.vault_cluster $labels.vault_node | query }}{{ $found := first . }}{{ if eq $found.Labels.problem "refusing-node" }}Something answers at the address of {{ $found.Labels.vault_node }} of {{ $labels.vault_cluster }}, but not with the node's state: it is not known whether {{ $found.Labels.vault_node }} runs.{{ end }}{{ if eq $found.Labels.problem "silent-node" }}{{ $found.Labels.vault_node }} of {{ $labels.vault_cluster }} takes connections and does not answer: it is busy or hangs, and still has its data.{{ end }}{{ if eq $found.Labels.problem "stopped-node" }}{{ $found.Labels.vault_node }} of {{ $labels.vault_cluster }} does not run: its machine answers, and nothing listens at its port.{{ end }}{{ if eq $found.Labels.problem "unasked-node" }}sealwatch cannot ask {{ $found.Labels.vault_node }} of {{ $labels.vault_cluster }}, and the fault seems to be on its own side: it is not known whether {{ $found.Labels.vault_node }} runs.{{ end }}{{ if eq $found.Labels.problem "unreached-node" }}sealwatch cannot connect to {{ $found.Labels.vault_node }} of {{ $labels.vault_cluster }}: its machine or the network to it is down.{{ end }}{{ else -}}
            {{ $labels.vault_node }} of {{ $labels.vault_cluster }} does not answer{{ end }}
          description: >-
            sealwatch gets no answer of {{ $labels.vault_node }} that can be believed: {{ with printf "sealwatch_node_failure_info{vault_cluster=%q,vault_node=%q}" $labels.vault_cluster $labels.vault_node | query }}{{ . | first | label "reason" }}{{ else }}the reason is unknown{{ end }}.
            Unsealed nodes: {{ with printf "sealwatch_cluster_unsealed_nodes{vault_cluster=%q}" $labels.vault_cluster | query }}{{ . | first | value }}{{ else }}unknown{{ end }} of {{ with printf "sealwatch_cluster_expected_nodes{vault_cluster=%q}" $labels.vault_cluster | query }}{{ . | first | value }}{{ else }}unknown{{ end }}.
            Next: {{/* helps */}}{{ with printf "sealwatch_problem{vault_cluster=%q,vault_node=%q,problem=~'refusing-node|silent-node|stopped-node|unasked-node|unreached-node'}" $labels.vault_cluster $labels.vault_node | query }}{{ $found := first . }}{{ if eq $found.Labels.problem "refusing-node" }}Ask {{ $found.Labels.vault_node }} on its own machine: `vault status`. If it answers there, look at the proxy or load balancer in front of it, and at the scheme and port of its address in sealwatch's configuration.{{ end }}{{ if eq $found.Labels.problem "silent-node" }}Look at its log, its disk and its processor. Do not remove it. No removal from raft now: {{ $found.Labels.vault_node }} is silent, not lost. No `peers.json` now: {{ $found.Labels.vault_node }} is silent, not lost.{{ end }}{{ if eq $found.Labels.problem "stopped-node" }}Read the end of its log, and start it with the data that it has. With auto-unseal it may end again and again because its key service is away: then fix that first.{{ end }}{{ if eq $found.Labels.problem "unasked-node" }}Look at the name server, the network and the node discovery of sealwatch: its log names the reason. Meanwhile ask {{ $found.Labels.vault_node }} from another machine: `vault status -address=…`.{{ end }}{{ if eq $found.Labels.problem "unreached-node" }}Look whether its machine runs. If it does, look at the network, the firewall and the name between sealwatch and {{ $found.Labels.vault_node }}.{{ end }}{{ else -}}
            look at its machine, its process and the network between it and sealwatch, and bring it back with its data. wrong-cluster means that its address leads to another cluster: correct the address. The runbook tells a silent node from a lost one; remove it from raft only when its machine is gone for good.{{ end }}
          runbook_url: "{{ $externalLabels.sealwatch_url }}/runbooks/lost-peer?cluster={{ $labels.vault_cluster | urlquery }}&node={{ $labels.vault_node | urlquery }}"
